import { ApiObject } from 'cdk8s';
import { Connection, Expose, FileSource, Ordering } from '../../../lib';
import { Inventory, leftoversOf } from '../../../lib/cli/releases/rules';
import { isVersioned } from '../../../lib/analysis/objects';
import { isKept } from '../../../lib/analysis/updates';
import { aStore } from '../../backup/given';
import { aDatabase, aMigration, aOneOffJob, aScheduledJob, aWebApp, aWorker } from '../../given';
import { Build, beside, clusterAfter, deployed, manifestsOf, namesOf, podOf, recordOf } from './given';

const SERVER = Connection.postgresql({ host: '203.0.113.1' });
const web = (props = {}): Build => (chart) => aWebApp(chart, props);
const withFile = (text: string) => web({ files: { '/etc/a': FileSource.text(text) } });
const scaled = web({ autoscaling: { maxReplicas: 9 } });
const pruned = (inventory: Inventory, isRolledOut = true): string[] => namesOf(leftoversOf(inventory, isRolledOut).prune);

describe('pruning deletes', () => {
  test.each<[Build, string[]]>([
    [scaled, ['HorizontalPodAutoscaler api']],
    [web({ expose: Expose.loadBalancer({ sourceRanges: ['10.0.0.0/8'] }) }), ['Service api-lb']],
    [withFile('a'), ['ConfigMap api-files']],
  ])('what a removed prop leaves: %#', (before, expected) => {
    expect(pruned(deployed(before, web()))).toEqual(expected);
  });

  test('the schedules of backups', () => {
    expect(pruned(deployed((chart) => aDatabase(chart, { backup: { store: aStore() } }), (chart) => aDatabase(chart))))
      .toEqual(expect.arrayContaining(['CronJob orders-backup', 'ReplicaSet orders-backup-now', 'CronJob orders-drill']));
  });

  test('a workload with all that only its pods use', () => {
    const worker: Build = (chart) => aWorker(chart, { files: { '/etc/a': FileSource.text('a') } });
    const inventory = deployed(worker, web());

    expect(pruned(beside(inventory, podOf(inventory.live.ofType('Deployment')[0])))).toEqual(namesOf(manifestsOf(worker)));
  });

  test('the objects of a failed deploy, also if it was killed before it recorded their UIDs', () => {
    const inventory = deployed(web(), scaled, web());
    inventory.own[0].entries.forEach((entry) => Object.assign(entry, { uid: undefined }));

    expect(pruned(inventory)).toEqual(['HorizontalPodAutoscaler api']);
  });
});

describe('pruning keeps', () => {
  test.each([
    ['v1', 'PersistentVolumeClaim', {}, 'it may hold data'],
    ['v1', 'Secret', {}, 'it may hold data'],
    ['example.com/v1', 'Service', {}, 'it may hold data'],
    ['postgresql.cnpg.io/v1', 'Cluster', {}, 'it may hold data'],
    ['v1', 'Namespace', {}, 'it is cluster-wide'],
    ['apiextensions.k8s.io/v1', 'CustomResourceDefinition', {}, 'it is cluster-wide'],
    ['v1', 'ConfigMap', { 'helm.sh/resource-policy': 'keep' }, 'an annotation excludes it from pruning'],
  ])('a %s %s with %j', (apiVersion, kind, annotations, reason) => {
    const { prune, keep } = leftoversOf(deployed((chart) => new ApiObject(chart, 'a', { apiVersion, kind, metadata: { annotations } }), web()), true);

    expect([prune, [...keep.values()]]).toEqual([[], [reason]]);
  });

  test('a removed database with all that it needs to run', () => {
    const inventory = deployed((chart) => aDatabase(chart, { backup: { store: aStore() } }), web());
    const running = JSON.stringify(inventory.live.ofType('StatefulSet', 'Deployment', 'CronJob'));

    expect(leftoversOf(inventory, true).prune.filter((object) => !isVersioned(object) || running.includes(object.metadata.name))).toEqual([]);
  });

  test.each<[string, object]>([
    ['was recreated', { uid: 'other' }],
    ['Helm has adopted', { annotations: { 'meta.helm.sh/release-name': 'a' } }],
    ['an operator has adopted', { ownerReferences: [{ kind: 'Thing', name: 'a', uid: 'a' }] }],
    ['kapp has adopted', { labels: { ...manifestsOf(scaled)[0].metadata.labels, 'kapp.k14s.io/app': '1' } }],
    ['another application has taken', { labels: {} }],
  ])('an object that %s', (_, metadata) => {
    const inventory = deployed(scaled, web());
    Object.assign(inventory.live.ofType('HorizontalPodAutoscaler')[0].metadata, metadata);

    expect(pruned(inventory)).toEqual([]);
  });

  test('objects that another chart has too, and those that only have the labels', () => {
    const unrecorded = [...manifestsOf((chart) => aWorker(chart)), ...manifestsOf(withFile('a'), 'other').filter(isVersioned)];

    expect(pruned({ ...deployed(scaled, web()), others: [recordOf(manifestsOf(scaled), 'other')] })).toEqual([]);
    expect(pruned(beside(deployed(web()), ...clusterAfter(unrecorded).all))).toEqual([]);
  });

  test.each(['Pod', 'ReplicaSet', 'ControllerRevision', 'Job', 'CronJob', 'DaemonSet'])('an old ConfigMap that a %s names in any way', (kind) => {
    const inventory = deployed(withFile('a'), withFile('b'));
    const { name } = inventory.live.ofType('ConfigMap')[0].metadata;
    const pods = [
      { volumes: [{ configMap: { name } }] },
      { volumes: [{ projected: { sources: [{ secret: {} }, { configMap: { name } }] } }] },
      { initContainers: [{ envFrom: [{ configMapRef: { name } }] }] },
    ];
    for (const pod of pods) {
      const spec = { template: { spec: pod } };
      const fields = { Pod: { spec: pod }, ControllerRevision: { data: { spec } }, CronJob: { spec: { jobTemplate: { spec } } } }[kind] ?? { spec };
      expect(pruned(beside(inventory, { apiVersion: 'v1', kind, metadata: { name: 'a', namespace: 'shop', uid: 'a' }, ...fields }))).toEqual([]);
    }
  });

  test('all old ConfigMaps if the revisions can\'t be read', () => {
    expect(pruned({ ...deployed(withFile('a'), withFile('b')), unread: ['ControllerRevision'] })).toEqual([]);
  });

  test('a binding that a pod still mounts after the rollout', () => {
    const connected: Build = (chart) => aWebApp(chart).connectTo(SERVER);
    const inventory = beside(deployed(connected, web()), podOf(manifestsOf(connected).find(({ kind }) => kind === 'Deployment')!));

    expect([false, true].map((isRolledOut) => pruned(inventory, isRolledOut).length)).toEqual([1, 0]);
  });

  test('what the running Job of a removed schedule needs', () => {
    const inventory = deployed((chart) => aScheduledJob(chart), web());
    const [{ metadata, spec }] = inventory.live.ofType('CronJob');
    const ofJob = { ...metadata, name: 'run', uid: 'Job/shop/run', ownerReferences: [{ uid: metadata.uid }] };
    const job = { apiVersion: 'batch/v1', kind: 'Job', metadata: ofJob, spec: spec.jobTemplate.spec };

    expect(pruned(beside(inventory, job, podOf(job, { run: { running: {} } })))).toEqual([`CronJob ${metadata.name}`]);
  });

  test('a OneOffJob that has run or runs, but not one that never started', () => {
    const inventory = deployed((chart) => aOneOffJob(chart), web());
    expect(pruned(inventory)).toEqual(['NetworkPolicy import', 'ServiceAccount import']);

    const job = Object.assign(inventory.live.ofType('Job')[0], { status: {} });
    expect(pruned(beside(inventory, podOf(job, { import: { running: {} } })))).toEqual([]);
    expect(pruned(inventory)).toContain('Job import');
  });
});

test.each<[string, Build, boolean]>([
  ['a OneOffJob', (chart) => aOneOffJob(chart), true],
  ['a Migration', (chart) => aMigration(chart, { before: [aWebApp(chart)] }).connectTo(SERVER), true],
  ['a hook', (chart) => aMigration(chart, { before: [aWebApp(chart)], ordering: Ordering.helmHooks() }).connectTo(SERVER), false],
  ['the generator of Secrets', (chart) => aDatabase(chart), false],
])('other tools are kept from pruning only a Job that a rollback must not run: %s', (_, build, expected) => {
  expect(manifestsOf(build).filter(({ kind }) => kind === 'Job').map(isKept)).toEqual([expected]);
});

test.each([['Validate=false', 'Prune=false,Validate=false'], ['Prune=confirm', 'Prune=confirm']])('a Job with the sync options %s gets %s', (given, expected) => {
  const key = 'argocd.argoproj.io/sync-options';
  const objects = manifestsOf((chart) => aOneOffJob(chart, { metadata: { annotations: { [key]: given } } }));

  expect(objects.find(({ kind }) => kind === 'Job')!.metadata.annotations[key]).toBe(expected);
});
