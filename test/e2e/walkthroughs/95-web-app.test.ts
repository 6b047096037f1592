// @engines postgresql-18
// @needs test/e2e/drivers/haproxy.image readme postgresql-17
// @set-up real/set-up.ts
import * as cdk8s from 'cdk8s';
import * as library from '../../../lib';
import { PYTHON } from '../../../lib/workload';
import { blocksOf } from '../../markdown';
import { NAMESPACE, get, resetNamespaces } from '../helpers/cluster';
import { documentedCommands } from '../helpers/documented-commands';
import { scenario } from '../helpers/scenario';
import { failing, follow } from './steps';

const [PROGRAM] = blocksOf('docs/how-to/web-app.md', 'Declare the app', 'ts');
const SERVER = ['sh', '-c', 'cd /tmp && touch readyz healthz && exec python3 -m http.server 8080'];
const steps = (heading: string): string[] => documentedCommands('how-to/web-app.md', heading)
  .map((block) => block.replace('kubectl create namespace shop\n', '').replace('-n shop ', ''));

/** Synthesises the page's program, with Python's web server in place of its image. */
function synth(program: string): string {
  const body = program.replace(/^import [^;]*;/gm, '')
    .replace('namespace: \'shop\'', `namespace: '${NAMESPACE}'`)
    .replace(/image: .*/, `image: '${PYTHON.image}', command: ${JSON.stringify(SERVER)},`)
    .replace('app.synth()', 'return app.synthYaml()');
  const known = { ...cdk8s, ...library };
  return new Function(...Object.keys(known), body)(...Object.values(known));
}

describe('the steps of the manual', () => {
  scenario('deploy a web app, and roll a broken update back', async () => {
    await resetNamespaces();
    await follow(steps('Deploy it'), synth(PROGRAM));
    const before = await get('deployment/web');

    const broken = synth(PROGRAM.replace('\'/readyz\', \'/healthz\'', '\'/ready\', \'/live\''));
    const output = await follow(steps('Update and roll back').map(failing), broken);

    const quoted = blocksOf('docs/how-to/web-app.md', 'Update and roll back', 'text')[0].split('\n')
      .map((line) => line.trim().replace(/^shop| \(Pod .*|…/g, ''));
    expect(quoted.filter((line) => !output.includes(line))).toEqual([]);
    const after = await get('deployment/web');
    expect(after.status.observedGeneration).toBeGreaterThan(before.status.observedGeneration);
    expect(after.spec.template).toEqual(before.spec.template);
    expect(after.status.availableReplicas).toBe(2);
  });
});
