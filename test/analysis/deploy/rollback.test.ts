import { ApiObject, Duration, Size } from 'cdk8s';
import {
  BrokerEngine, Connection, DatabaseEngine, Expose, FileSource, MysqlVersion, PostgresVersion, RabbitmqRemoval, RabbitmqVersion, Rollout, ServerTls,
  AppSecret, PersistentFolder, ValkeyPurpose, Volume,
} from '../../../lib';
import { Aftermath, rollbackOf } from '../../../lib/cli/releases/rules';
import { ObjectSet, idOf } from '../../../lib/analysis/objects';
import { analyzeUpdate } from '../../../lib/analysis/updates';
import { planOf } from '../../../lib/cli/releases/plan';
import { liveObjects } from '../../../lib/cli/cluster/live-objects';
import { aStore } from '../../backup/given';
import {
  aBroker, aDatabase, aKeyValueStore, aMigration, aOneOffJob, aStatefulApp, aWebApp, aWorker, mysql, postgresql, rabbitmq, valkey,
} from '../../given';
import { sampleOf } from '../../sweep';
import { Build, beside, deployed, manifestsOf, namesOf, podOf } from './given';

const NEWER = { image: 'ghcr.io/acme/api:1.5.0' };
const LARGER = { resources: { cpu: '3', memory: Size.gibibytes(8) } };
const NOT_PULLED = { waiting: { reason: 'ImagePullBackOff' } };
const server = (host = '203.0.113.1') => Connection.postgresql({ host });

const web = (props = {}): Build => (chart) => aWebApp(chart, props);
const database = (props = {}): Build => (chart) => aDatabase(chart, props);
const store = (props = {}): Build => (chart) => aKeyValueStore(chart, props);
const broker = (props = {}, own = {}): Build => (chart) => aBroker(chart, undefined, { engine: rabbitmq(props), ...own });
const stateful = (props = {}): Build => (chart) => aStatefulApp(chart, props);
const raw = (apiVersion: string, kind: string, fields: object): Build => (chart) =>
  [aWorker(chart), new ApiObject(chart, 'raw', { apiVersion, kind, metadata: { name: 'raw' }, ...fields })];
const standby = (isStandby: boolean) => database({ databases: [{ name: 'orders' }], restoreFrom: { store: aStore(), path: 'old', standby: isStandby } });
const extension = (version: string) =>
  database({ engine: DatabaseEngine.postgresql({ version: PostgresVersion.V17, extensions: [{ name: 'hstore', version }] }) });
const importing = (cutOver: boolean): Build => (chart) =>
  aDatabase(chart, { dataImport: { sources: { orders: aDatabase(chart, {}, 'old') }, offline: true, cutOver } });
const migrating = (order: 'before' | 'after', props = {}, ofApp = {}, ofJob = {}): Build => (chart) =>
  aMigration(chart, { ...props, ...ofJob, [order]: [aWebApp(chart, { ...props, ...ofApp })] }).connectTo(server());
const obstaclesOf = (inventory: Aftermath): string => rollbackOf(inventory).obstacles.join('\n');

describe('a failed deploy is rolled back', () => {
  test.each<[string, Build]>([
    ['a cache', store({ engine: valkey({ purpose: ValkeyPurpose.CACHE }), storage: undefined })],
    ['a StatefulApp', stateful({ volumes: undefined })],
  ])('beside %s without claim templates', (_, other) => {
    const version = (props = {}): Build => (chart) => [other(chart), aWebApp(chart, props)];
    expect(obstaclesOf(deployed(version(), version(NEWER)))).toBe('');
  });

  test.each(sampleOf<[string, Build, Build]>([
    ['an image', web(), web(NEWER)],
    ['a port, variables and files', web(), web({ port: 9090, env: { A: 'b' }, files: { '/etc/a': FileSource.text('a') } })],
    ['an autoscaler and a load balancer', web(), web({ autoscaling: { maxReplicas: 9 }, expose: Expose.loadBalancer({ sourceRanges: ['10.0.0.0/8'] }) })],
    ['a new client of a database', database(), (chart) => aWorker(chart).connectTo(aDatabase(chart))],
    ['a migration before the app', migrating('before'), migrating('before', NEWER)],
    ['a OneOffJob', (chart) => aOneOffJob(chart), (chart) => aOneOffJob(chart, NEWER)],
    ['the resources of a StatefulApp', stateful(), stateful(LARGER)],
    ['the resources of PostgreSQL', database(), database(LARGER)],
    ['the resources of PostgreSQL with backups', database({ backup: { store: aStore() } }), database({ backup: { store: aStore() }, ...LARGER })],
    ['parameters of PostgreSQL', database(), database({ engine: postgresql({ work_mem: '9MB', max_connections: '77', shared_preload_libraries: 'x' }) })],
    ['the resources and a parameter of MySQL', database({ engine: mysql() }), database({ engine: mysql({ max_connections: '77' }), ...LARGER })],
    ['the resources and a parameter of RabbitMQ', broker(), broker({ parameters: { heartbeat: '33' } }, LARGER)],
    ['the CPU and a parameter of Valkey', store(), store({ engine: valkey({ parameters: { hz: '20' } }), resources: { cpu: '3' } })],
  ], 7))('after a change of %s', (_, before, after) => {
    const { obstacles, previous } = rollbackOf(deployed(before, after));

    expect(obstacles).toEqual([]);
    const manifests = manifestsOf(before);
    expect(manifests.map((object) => previous.get(idOf(object)))).toEqual(manifests);
  });
});

describe('a failed deploy is not rolled back', () => {
  const expanded = (size: number) => ({ size: Size.gibibytes(50), expansion: { size: Size.gibibytes(size) } });
  const recreating = { rollout: Rollout.recreate() };

  test.each(sampleOf<[string, Build, Build, string]>([
    ['nothing', web(), web(), 'has changed nothing'],
    ['MySQL\'s series', database({ engine: DatabaseEngine.mysql({ version: MysqlVersion.V8_4 }) }), database({ engine: mysql() }), 'from version 9.7 to 8.4'],
    ['RabbitMQ\'s series', broker(), broker({}, { engine: BrokerEngine.rabbitmq({ version: RabbitmqVersion.V4_4 }) }), 'from version 4.4 to 4.3'],
    ['cutOver', importing(false), importing(true), 'cutOver'],
    ['standby', standby(true), standby(false), 'standby'],
    ['members', database({ members: 1 }), database(), 'spec.replicas'],
    ['the members of a StatefulApp', stateful(), stateful({ members: 5 }), 'spec.replicas'],
    ['hibernate', database(), database({ hibernate: true }), 'spec.replicas'],
    ['expansion', database({ storage: expanded(60) }), database({ storage: expanded(70) }), 'expansion'],
    ['the expansion of a StatefulApp', ...[60, 70].map((size) =>
      stateful({ volumes: { '/data': Volume.perPod(Size.gibibytes(50), { expansion: expanded(size).expansion }) } })) as [Build, Build], 'expansion'],
    ['databases', database(), database({ databases: [{ name: 'orders' }, { name: 'stock' }] }), 'want.json.databases'],
    ['a new database', web(), (chart) => aWebApp(chart).connectTo(aDatabase(chart)), 'StatefulSet shop/orders is new'],
    ['the path of backups', database({ backup: { store: aStore() } }), database({ backup: { store: aStore(), path: 'new' } }), 'path'],
    ['an extension', extension('1.7'), extension('1.8'), 'extensions'],
    ['wal_level', database(), database({ engine: postgresql({ wal_level: 'logical' }) }), 'wal_level'],
    ['Valkey\'s tls', store(), store({ engine: valkey({ tls: ServerTls.fromSecret(AppSecret.existing('tls', ['tls.crt', 'tls.key', 'ca.crt'])) }) }), 'StatefulSet shop/jobs'],
    ['Valkey\'s memory', store(), store({ resources: { memory: Size.gibibytes(4) } }), 'maxmemory shrinks'],
    ['an app\'s server', (chart) => aWebApp(chart).connectTo(server()), (chart) => aWebApp(chart).connectTo(server('203.0.113.2')), 'another server'],
    ['an app\'s database', ...[0, 1].map((i): Build => (chart) =>
      aWebApp(chart).connectTo([aDatabase(chart), aDatabase(chart, {}, 'b')][i])) as [Build, Build], 'another server'],
    ['a migration after the app', migrating('after'), migrating('after', NEWER), 'has started'],
    ['a migration of a stopped app', migrating('before', {}, recreating), migrating('before', NEWER, recreating), 'has started'],
    ['a Secret', raw('v1', 'Secret', { data: { a: 'YQ==' } }), raw('v1', 'Secret', { data: { a: 'Yg==' } }), 'data.a'],
    ['an unknown kind', raw('example.com/v1', 'Thing', { spec: { a: 1 } }), raw('example.com/v1', 'Thing', { spec: { a: 2 } }), 'spec.a'],
  ], 7))('after a change of %s', (_, before, after, reason) => {
    expect(obstaclesOf(deployed(before, after))).toContain(reason);
  });

  test('after a migration that keepFor has deleted', () => {
    const inventory = deployed(web(), migrating('after', NEWER, {}, { keepFor: Duration.seconds(1) }));

    expect(obstaclesOf({ ...inventory, live: new ObjectSet(inventory.live.all.filter(({ kind }) => kind !== 'Job')) })).toContain('has started');
  });

  test('after kubectl set image, while an autoscaler is no obstacle', () => {
    const autoscaling = { maxReplicas: 9 };
    const inventory = deployed(web({ autoscaling }), web({ autoscaling, ...NEWER }));
    const [{ spec }] = inventory.live.ofType('Deployment');

    spec.replicas = 7;
    expect(obstaclesOf(inventory)).toBe('');
    spec.template.spec.containers[0].image = 'ghcr.io/acme/api:hotfix';
    expect(obstaclesOf(inventory)).toContain('Deployment shop/api was changed');
  });
});

test.each([[NOT_PULLED, 0], [{ running: {} }, 1], [{ terminated: {} }, 1], [{ waiting: { reason: 'ContainerCreating' } }, 0]])(
  'a new image on a volume, in the state %j, makes %i obstacles', (state, count) => {
    const inventory = deployed(stateful(), stateful({ image: 'ghcr.io/acme/queue:2.4.0' }));

    const pod = podOf(inventory.live.ofType('StatefulSet')[0], { queue: state });
    pod.metadata.name = 'queue-0';
    const { obstacles, awaited } = rollbackOf(beside(inventory, pod));

    expect([obstacles.length, awaited.length]).toEqual([count, 1 - count]);
  });

test.each([
  ['that both versions share', {}, []],
  ['of an app that is alone on it', { replicas: 1, rollout: Rollout.recreate() }, [expect.stringContaining('converted')]],
])('a new image has started on a folder %s', (_, props, expected) => {
  const version = (own: object): Build => (chart) => aWebApp(chart, {
    ...props, ...own, volumes: { '/data': Volume.claim(new PersistentFolder(chart, 'files', { size: Size.gibibytes(1) })) },
  });
  const inventory = deployed(version({}), version(NEWER));
  const [deployment] = inventory.live.ofType('Deployment');
  const ownerReferences = [{ uid: deployment.metadata.uid, kind: 'Deployment' }];
  const set: any = { ...deployment, kind: 'ReplicaSet' };
  set.metadata = { name: 'api-new', namespace: 'shop', ownerReferences };
  set.metadata.uid = idOf(set);
  deployment.status.updatedReplicas = 1;

  const { obstacles } = rollbackOf(beside(inventory, set, podOf(set, { api: { terminated: {} } })));

  expect(obstacles).toEqual(expected);
});

test.each<['before' | 'after', { [container: string]: object }, string]>([
  ['before', { migrate: NOT_PULLED }, 'deleted'],
  ['before', { migrate: { running: {} } }, 'awaited'],
  ['after', { 'await-rollout': { running: {} } }, 'deleted'],
  ['after', { 'await-rollout': { terminated: {} } }, 'an obstacle'],
])('an unfinished migration %s the app with %j is %s', (order, states, expected) => {
  const inventory = deployed(web(), migrating(order, NEWER));
  const job = Object.assign(inventory.live.ofType('Job')[0], { status: {} });

  const { obstacles, started, unstarted } = rollbackOf(beside(inventory, podOf(job, states)));

  expect(namesOf(expected === 'deleted' ? unstarted : started)).toEqual(['Job migrate']);
  expect(obstacles).toHaveLength(expected === 'an obstacle' ? 1 : 0);
});

describe('diff reports what can\'t be taken back', () => {
  const removal = broker({ removed: [RabbitmqRemoval.queue('/', 'old')] });

  test.each<[string, Build, Build, string[]]>([
    ['a cut-over', importing(false), importing(true), ['error']],
    ['a new import with its cut-over', web(), importing(true), ['error']],
    ['a new import', web(), importing(false), []],
    ['a past cut-over', importing(true), importing(true), []],
    ['a promotion', standby(true), standby(false), ['error']],
    ['a standby without its source', standby(true), database(), ['error']],
    ['a removed queue', broker(), removal, ['error']],
    ['a past removal', removal, removal, []],
    ['an extension', extension('1.7'), extension('1.8'), ['error']],
    ['a migration after the app', migrating('after'), migrating('after', NEWER), ['warning']],
    ['a migration before the app', migrating('before'), migrating('before', NEWER), []],
  ])('%s', (_, before, after, severities) => {
    const { findings } = analyzeUpdate(manifestsOf(before), manifestsOf(after));

    expect(findings.filter(({ rule }) => rule === 'irreversible').map(({ severity }) => severity)).toEqual(severities);
  });

  test('also with --cluster, and in the plan of deploy', async () => {
    const inventory = { ...deployed(importing(false)), manifests: manifestsOf(importing(true)) };
    const { live, manifests } = inventory;
    const cluster: any = {
      listPermitted: () => ({ objects: live.all, refusals: [] }),
      find: () => manifests.flatMap((object) => live.get(idOf(object)) ?? []),
    };
    const { previous, others } = await liveObjects(cluster, manifests, { namespace: 'shop', warn: () => {} });

    for (const { findings } of [analyzeUpdate(previous, manifests, { others }), planOf(inventory, { allow: [] })]) {
      expect(findings.map(({ rule }) => rule)).toContain('irreversible');
    }
  });

  test('and the attempt to take a cut-over back', () => {
    expect(analyzeUpdate(manifestsOf(importing(true)), manifestsOf(importing(false))).findings.map(({ rule }) => rule)).toContain('change-ignored');
  });
});
