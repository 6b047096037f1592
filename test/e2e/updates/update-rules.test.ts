// @engines postgresql-18
// @needs main readme postgresql-17
// @set-up updates/set-up.ts
import { App, Chart } from 'cdk8s';
import { PatternDefaults } from '../../../lib';
import type { KubeObject } from '../../../lib/analysis/objects';
import { analyzeUpdate } from '../../../lib/analysis/updates';
import { folderWith, invoke } from '../../cli/invoke';
import { aBroker, aDatabase, aMigration, aScheduledJob, aStatefulApp, aWebApp, rabbitmq } from '../../given';
import { UPDATES } from '../../analysis/updates/cases/all';
import { OUTSIDE, apply, kubectl, list, sleep, tryKubectl, waitFor } from '../helpers/cluster';

const IN_NAMESPACE = ['-n', OUTSIDE];
const ROLLED = ['DaemonSet', 'Deployment', 'StatefulSet'];
const KINDS = [...ROLLED, 'ConfigMap', 'CronJob', 'Ingress', 'Job', 'NetworkPolicy', 'PersistentVolumeClaim', 'PodDisruptionBudget', 'RoleBinding', 'Secret', 'Service', 'StorageClass'];
/** These need a provisioned volume, two applies, a CustomResourceDefinition, or a client-side apply. */
const LEFT_OUT = ['a larger bound claim', 'two definitions', 'a variable that was there twice', 'a custom resource with the kind Job'];
/**
 * The cluster doesn't show that a previous manifest had an object without labels, or a key in `stringData`.
 * No pod starts here, so the cluster does show that the members have made no backup.
 */
const ONLY_IN_FILES = ['a removed ConfigMap that a pod mounts', 'a key that leaves stringData', 'backups that lose their passphrase'];
/** The time for the controllers to create revisions that no rule has predicted. */
const SETTLE_SECONDS = 10;

/** Annotations are for Helm and Flux, which the test doesn't use. */
const isPlain = ({ kind, metadata }: KubeObject) => KINDS.includes(kind) && metadata.name && !metadata.namespace && !metadata.annotations;
const CASES = UPDATES.filter(([name, before, after]) => !LEFT_OUT.includes(name) && after.length > 0 && [...before, ...after].every(isPlain));

const asList = (items: object[]) => JSON.stringify({ apiVersion: 'v1', kind: 'List', items });
const nameOf = (object: any) => `${object.kind.toLowerCase()}/${object.name ?? object.metadata.name}`;
const objectsWith = (findings: any[], effect: string) =>
  [...new Set(findings.filter((found) => found.effect === effect).map(({ object }) => nameOf(object)))].sort();
const remove = (objects: object[]) => kubectl([...IN_NAMESPACE, 'delete', '-f', '-', '--ignore-not-found', '--wait=false'], { input: asList(objects) });

async function diffWithCluster(objects: object[], flags: string[]): Promise<any> {
  const { stdout, stderr } = await invoke('diff', '--cluster', folderWith({ 'new.json': objects }), ...IN_NAMESPACE, '--format=json', ...flags);
  expect(stderr).not.toContain('error');
  return JSON.parse(stdout);
}

/** The workloads for which their controllers have created at least a number of revisions. */
async function withRevisions(count: number): Promise<string[]> {
  const owners = (await list('replicasets,controllerrevisions', '', ...IN_NAMESPACE)).flatMap(({ metadata }: any) => metadata.ownerReferences ?? []).map(nameOf);
  return [...new Set(owners)].filter((owner) => owners.filter((other) => other === owner).length >= count).sort();
}

beforeAll(async () => {
  await kubectl([...IN_NAMESPACE, 'create', 'quota', 'no-pods', '--hard=pods=0']);
});
afterAll(async () => {
  await kubectl([...IN_NAMESPACE, 'delete', 'daemonsets,deployments,statefulsets,jobs,cronjobs', '--all']);
});

describe.each([['client', []], ['server', ['--server-side']]])('with a %s-side apply', (side, flags) => {
  const cases = CASES.map(([name, ...states], i) => {
    const prefix = `${side}${i}-`;
    const [before, after]: KubeObject[][] = JSON.parse(JSON.stringify(states).replace(/my-/g, prefix));
    return { name, prefix, before, after };
  });
  const [olds, news] = [cases.flatMap(({ before }) => before), cases.flatMap(({ after }) => after)];
  let [unchanged, predicted, rejected, revised]: [any, any, string[], string[]] = [undefined, undefined, [], []];

  beforeAll(async () => {
    await apply(asList(olds), ...IN_NAMESPACE, ...flags);
    await waitFor('the first revisions', 120, async () => {
      const found = await withRevisions(1);
      return olds.every((object) => !ROLLED.includes(object.kind) || found.includes(nameOf(object)));
    });
    [unchanged, predicted] = [await diffWithCluster(olds, flags), await diffWithCluster(news, flags)];
    const { stdout } = await tryKubectl(['apply', '-f', '-', ...IN_NAMESPACE, ...flags], { input: asList(news) });
    const accepted = stdout.split('\n').map((line) => line.split(' ')[0].replace(/\.[^/]*\//, '/'));
    rejected = news.map(nameOf).filter((name) => !accepted.includes(name)).sort();
    await waitFor('the controllers to see the update', 120, async () => (await list('deployments', '', ...IN_NAMESPACE))
      .every(({ metadata, status }) => status.observedGeneration === metadata.generation));
    await sleep(SETTLE_SECONDS);
    revised = await withRevisions(2);
    process.stdout.write(`e2e updates: ${cases.length} updates, ${side}-side: ${rejected.length} objects rejected, ${revised.filter((name) => name.includes(side)).length} with a new revision\n`);
  });
  afterAll(() => remove([...olds, ...news]));

  test('the applied manifests have no changes', () => {
    expect(unchanged).toMatchObject({ findings: [], objects: [] });
  });

  test.each(cases)('Kubernetes rejects and restarts what diff predicts: $name', ({ name: update, prefix, before, after }) => {
    const fromFiles = analyzeUpdate(before, after, { serverSide: side === 'server' }).findings;
    const fromCluster = predicted.findings.filter(({ object }: any) => object.name.includes(prefix));
    // a StatefulSet has a revision even if it replaces no pod
    const deferred = fromFiles.filter(({ rule, object }) => rule === 'restart-deferred' && object.kind === 'StatefulSet').map(({ object }) => nameOf(object));

    expect(objectsWith(fromFiles, 'rejected')).toEqual(rejected.filter((name) => name.includes(prefix)));
    expect([...objectsWith(fromFiles, 'restart'), ...deferred]).toEqual(revised.filter((name) => name.includes(prefix)));
    if (!ONLY_IN_FILES.includes(update)) expect(fromCluster.map(({ rule }: any) => rule)).toEqual(fromFiles.map(({ rule }) => rule));
  });

  test('the constructs have no changes after an apply and a manual restart', async () => {
    const chart = new Chart(new App(), side, { namespace: OUTSIDE });
    PatternDefaults.of(chart).set({ strict: false, separatePrograms: false });
    const [api, orders] = [aWebApp(chart, { autoscaling: { maxReplicas: 5 }, resources: { cpu: '500m' } }), aDatabase(chart)];
    [api, aMigration(chart, { before: [api] }), aScheduledJob(chart), aStatefulApp(chart)].forEach((client) => client.connectTo(orders));
    aBroker(chart, undefined, { engine: rabbitmq() });
    await kubectl(['apply', '-f', '-', ...IN_NAMESPACE, ...flags], { input: asList(chart.toJson()) });
    await kubectl([...IN_NAMESPACE, 'rollout', 'restart', 'deployment/api']);

    const report = await diffWithCluster(chart.toJson(), flags);
    await remove(chart.toJson());

    expect(report).toMatchObject({ findings: [], objects: [] });
  });
});
