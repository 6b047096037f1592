import { DatabaseEngine, PostgresVersion } from '../../../lib';
import { OldFailures } from '../../../lib/cli/releases/rules';
import { statusOf } from '../../../lib/cli/progress/diagnosis';
import { ObjectSet } from '../../../lib/analysis/objects';
import { analyzeUpdate, remnantsOf } from '../../../lib/analysis/updates';
import { planOf } from '../../../lib/cli/releases/plan';
import { aDatabase, aWorker } from '../../given';
import { Build, beside, clusterAfter, deployed, manifestsOf } from './given';

const worker = (props = {}) => manifestsOf((chart) => aWorker(chart, props)).find(({ kind }) => kind === 'Deployment')!;

test.each([
  ['a crash before the apply', 'old', 5, 100, 'waiting'],
  ['a further crash', 'old', 6, 100, 'failed'],
  ['no attempt for longer than any back-off', 'old', 5, 400, 'failed'],
  ['a crash of a new pod', 'new', 5, 0, 'failed'],
])('the verdict after %s', (_, uid, restarts, seconds, expected) => {
  const pod = (id: string, restartCount: number) => ({
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name: 'a', namespace: 'shop', uid: id },
    status: { containerStatuses: [{ restartCount, state: { waiting: {} } }] },
  });
  const diagnoses = [{ state: 'failed', cause: 'crash', object: 'Pod a' }];
  const status: any = { constructs: [{ namespace: 'shop', name: 'api', diagnoses }] };
  const failures = new OldFailures({ live: new ObjectSet([pod('old', 5)]), status });
  failures.judge(status, { now: 0, live: [pod(uid, 5)] } as any);

  expect(failures.judge(status, { now: seconds * 1000, live: [pod(uid, restarts)] } as any).state).toBe(expected);
});

test.each([['done', 'error'], ['returned', 'warning']])('a revert in the phase %s: %s', (phase, severity) => {
  const { V17, V18 } = PostgresVersion;
  const database = (props: any): Build => (chart) => aDatabase(chart, { engine: DatabaseEngine.postgresql(props) });
  const annotations = { 'cdk8s-patterns/upgrade': JSON.stringify({ phase, major: 18 }) };
  const metadata = { name: 'orders-config', namespace: 'shop', uid: 'config', annotations };
  const upgraded = deployed(database({ version: V18, upgradeFrom: V17 }));
  const inventory = beside(upgraded, { apiVersion: 'v1', kind: 'ConfigMap', metadata });

  expect(planOf({ ...inventory, manifests: manifestsOf(database({ version: V17 })) }, { allow: [] }).findings)
    .toContainEqual(expect.objectContaining({ rule: 'major-version', severity }));
});

test.each([['helm', 1], ['an-injector', 0]])('a surplus variable of %s: %i reports', (manager, count) => {
  const { metadata, ...old } = worker({ env: { OLD: 'a' } });
  const containers = { [`k:{"name":"${metadata.name}"}`]: { 'f:env': { 'k:{"name":"OLD"}': { 'f:value': {} } } } };
  const fieldsV1 = { 'f:spec': { 'f:template': { 'f:spec': { 'f:containers': containers } } } };
  const live = { ...old, metadata: { ...metadata, uid: 'a', managedFields: [{ manager, fieldsV1 }] } };

  expect(remnantsOf(worker(), live)).toEqual(Array(count).fill(`containers[${metadata.name}].env[OLD]`));
  expect(remnantsOf(worker({ env: { OLD: 'b' } }), live)).toEqual([]);
});

test.each([[{}, 1], [{ suspend: false }, 0]])('a suspended CronJob whose manifest has %j: %i reports', (fields, count) => {
  const spec = { jobTemplate: { spec: { template: worker().spec.template } }, ...fields };
  const manifest = { apiVersion: 'batch/v1', kind: 'CronJob', metadata: { name: 'a' }, spec };
  const [live] = clusterAfter([manifest]).all;
  live.spec.suspend = true;
  live.metadata.managedFields = [{ manager: 'kubectl-patch', fieldsV1: { 'f:spec': { 'f:suspend': {} } } }];

  expect(remnantsOf(manifest, live)).toHaveLength(count);
});

test.each([[true, 'rollout'], [false, 'not-applied']])('other replicas, autoscaled %s: %s', (isScaled, cause) => {
  const declared = [worker({ replicas: 2 })];
  const [{ kind, metadata: { name, namespace } }] = declared;
  const live = clusterAfter(declared).all;
  live[0].spec.replicas = 3;
  const spec = { scaleTargetRef: { kind, name: isScaled ? name : 'other' } };
  live.push({ apiVersion: 'autoscaling/v2', kind: 'HorizontalPodAutoscaler', metadata: { name, namespace }, spec });

  const { constructs } = statusOf({ now: 0, namespaces: [namespace], declared, live, unread: [], logs: {} });
  expect(constructs[0].diagnoses).toMatchObject([{ cause }]);
});

test.each([
  ['Pending', 'False', 'waiting'], ['Running', 'True', 'done'],
  ['Succeeded', 'False', 'done'], ['Failed', 'False', 'failed'],
])('a Pod of the manifests in the phase %s, with Ready=%s, is %s', (phase, status, state) => {
  const metadata = { name: 'a', namespace: 'shop' };
  const declared = [{ apiVersion: 'v1', kind: 'Pod', metadata, spec: { containers: [{ name: 'a', image: 'a:1' }] } }];
  const live = [{ ...clusterAfter(declared).all[0], status: { phase, conditions: [{ type: 'Ready', status }] } }];

  expect(statusOf({ now: 0, namespaces: ['shop'], declared, live, unread: [], logs: {} }).state).toBe(state);
});

test('diff stops at a removed HelmRelease, and takes no namespace for default', () => {
  const release = { apiVersion: 'helm.toolkit.fluxcd.io/v2', kind: 'HelmRelease', metadata: { name: 'a' } };

  expect(analyzeUpdate([release], []).findings).toMatchObject([{ rule: 'data-removed', severity: 'error' }]);
  expect(analyzeUpdate([release], [{ ...release, metadata: { name: 'a', namespace: 'default' } }]).objects).toEqual([]);
});
