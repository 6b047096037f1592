import { BootstrapJob } from '../../../lib';
import { aChart, objectsOf } from '../../given';
import { diagnosisOf } from './failing-app';

test.each([
  ['Failed', /delete job seed-launch-\w+ seed"/],
  ['Complete', /delete job seed-launch-\w+"/],
])('a failed launcher whose Job is %s gets the command %s', (type, command) => {
  const chart = aChart();
  new BootstrapJob(chart, 'seed', { image: 'acme/seed:1.0.0', command: ['seed'] });
  const launcher = objectsOf(chart).find(({ kind }) => kind === 'Job');
  const ended = (result: string) => ({ ...launcher, status: { conditions: [{ type: result, status: 'True' }] } });
  const live = [ended('Failed'), { ...ended(type), metadata: { name: 'seed', namespace: 'shop' } }];

  expect(diagnosisOf(live, {}, launcher.metadata.name).solutions?.at(-1)?.advice).toMatch(command);
});
