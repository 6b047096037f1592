import { App, Chart } from 'cdk8s';
import { formerName, podTemplateOf } from '../../lib/analysis/objects';
import { statusOf } from '../../lib/cli/progress/diagnosis';
import { readRecording } from '../analysis/status/recording';
import { everything } from '../everything';
import { aChart, aDatabase, aMigration, aWebApp, aWorker, objectsOf } from '../given';

const rewritten = (object: any, fields: object) => ({ ...object, metadata: { ...object.metadata, ...fields } });

beforeEach(() => jest.spyOn(console, 'warn').mockImplementation());
afterEach(() => jest.restoreAllMocks());

test('each workload shows another name or namespace', () => {
  const workloads = objectsOf(everything(aChart())).filter(podTemplateOf);

  expect(new Set(workloads.map(({ kind }) => kind))).toEqual(new Set(['CronJob', 'Deployment', 'Job', 'StatefulSet']));
  for (const workload of workloads) {
    const { name, namespace } = workload.metadata;
    const changes = [{}, { name: `staging-${name}` }, { namespace: 'staging' }];
    expect(changes.map((fields) => formerName(rewritten(workload, fields))))
      .toEqual([undefined, `${namespace}/${name}`, `${namespace}/${name}`]);
  }
});

test('a chart without a namespace may get any', () => {
  const deployment = aWebApp(new Chart(new App(), 'shop')).deployment.toJson();

  expect(formerName(rewritten(deployment, { namespace: 'staging' }))).toBeUndefined();
  expect(formerName(rewritten(deployment, { name: 'staging-api' }))).toBe('api');
});

test('only a workload that waits for a migration has its image in an annotation', () => {
  const [chart, image] = [aChart(), 'ghcr.io/acme/api:1.4.2'];
  const apps = [aWebApp(chart, { image }), aWorker(chart)];
  aMigration(chart, { before: [apps[0]] }).connectTo(aDatabase(chart));

  expect(apps.map(({ deployment }) => deployment.toJson().metadata.annotations['cdk8s-patterns/synthesized-image']))
    .toEqual([image, undefined]);
});

test('status names a rewritten workload, and keeps its state', () => {
  const snapshot = { ...readRecording('cpu').at(-1)!, declared: undefined };
  const { state } = statusOf(snapshot);
  const { metadata } = snapshot.live.find(({ kind }) => kind === 'StatefulSet')!;
  metadata.annotations['cdk8s-patterns/synthesized-as'] = 'production/app';

  expect(statusOf(snapshot).state).toBe(state);
  expect(JSON.stringify(statusOf(snapshot))).toContain('it was synthesised as production/app');
});
