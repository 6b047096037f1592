import { ApiObject, Duration, Size } from 'cdk8s';
import {
  BrokerEngine, Connection, DatabaseEngine, Expose, FileSource, MysqlVersion, PostgresVersion, RabbitmqRemoval, RabbitmqVersion, Rollout, ServerTls,
  AppSecret, ValkeyPurpose, Volume,
} from '../../../lib';
import { Aftermath, rollbackOf } from '../../../lib/analysis/deploy';
import { ObjectSet, analyzeUpdate, idOf } from '../../../lib/analysis/updates';
import { planOf } from '../../../lib/cli/deploy/plan';
import { liveObjects } from '../../../lib/cli/diff/live-objects';
import { aStore } from '../../backup/given';
import {
  aBroker, aDatabase, aKeyValueStore, aMigration, aOneOffJob, aStatefulApp, aWebApp, aWorker, mysql, postgresql, rabbitmq, valkey,
} from '../../given';
import { sampleOf } from '../../sweep';
import { Build, beside, clusterAfter, deployed, manifestsOf, namesOf, podOf } from './given';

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
  new ApiObject(chart, 'raw', { apiVersion, kind, metadata: { name: 'raw' }, ...fields });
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
    const { obstacles, charts } = rollbackOf(deployed(before, after));

    expect(obstacles).toEqual([]);
    expect(charts[0].objects).toEqual(manifestsOf(before));
  });
});

describe('a failed deploy is not rolled back', () => {
  const expanded = (size: number) => ({ size: Size.gibibytes(50), expansion: { size: Size.gibibytes(size) } });
  const recreating = { rollout: Rollout.recreate() };

  test.each(sampleOf<[string, Build, Build, string]>([
    ['nothing', web(), web(), 'those of the last successful deploy'],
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
    ['a migration after the app', migrating('after'), migrating('after', NEWER), 'has started'],
    ['a migration of a stopped app', migrating('before', {}, recreating), migrating('before', NEWER, recreating), 'has started'],
    ['a Secret', raw('v1', 'Secret', { data: { a: 'YQ==' } }), raw('v1', 'Secret', { data: { a: 'Yg==' } }), 'data.a'],
    ['an unknown kind', raw('example.com/v1', 'Thing', { spec: { a: 1 } }), raw('example.com/v1', 'Thing', { spec: { a: 2 } }), 'spec.a'],
  ], 7))('after a change of %s', (_, before, after, reason) => {
    expect(obstaclesOf(deployed(before, after))).toContain(reason);
  });

  test('after an earlier deploy that hasn\'t succeeded', () => {
    expect(obstaclesOf(deployed(web(), web(NEWER), web({ port: 81 })))).toContain('its version may have run');
  });

  test('after a migration that keepFor has deleted', () => {
    const inventory = deployed(web(), migrating('after', NEWER, {}, { keepFor: Duration.seconds(1) }));

    expect(obstaclesOf({ ...inventory, live: new ObjectSet(inventory.live.all.filter(({ kind }) => kind !== 'Job')) })).toContain('has started');
  });

  test.each([[{ port: 81 }], [NEWER]])('after a manual apply of %j', (props) => {
    const inventory = deployed(web(), web(NEWER));
    const before = { ...inventory.before, live: clusterAfter(manifestsOf(web(props))) };

    expect(obstaclesOf({ ...inventory, before })).toContain('was changed since the last successful deploy');
  });

  test.each<[string, (spec: any) => unknown]>([
    ['kubectl set resources', (spec) => spec.template.spec.containers[0].resources.limits.memory = '9Gi'],
    ['a scale-down to zero', (spec) => spec.replicas = 0],
  ])('after %s', (_, change) => {
    const inventory = deployed(web(), web(NEWER));
    change(inventory.before.live.ofType('Deployment')[0].spec);

    expect(obstaclesOf(inventory)).toContain('was changed since the last successful deploy');
  });

  test.each([[{}, 1], [{ autoscaling: { maxReplicas: 9 } }, 0]])('if it would scale down a removed app with %j', (props, count) => {
    const inventory = deployed(web(props), (chart) => aWorker(chart));
    inventory.before.live.ofType('Deployment')[0].spec.replicas = 7;

    expect(rollbackOf(inventory).obstacles).toHaveLength(count);
  });

  test('if it would undo a manual scale-down that the failed version has adopted', () => {
    const inventory = deployed(web({ replicas: 5 }), web({ replicas: 3 }));
    inventory.before.live.ofType('Deployment')[0].spec.replicas = 3;

    expect(rollbackOf(inventory).obstacles).toEqual([expect.stringContaining('as before in spec.replicas')]);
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

describe('with plain objects', () => {
  const templateOf = (image: string, pod = {}) => ({
    spec: {
      containers: [{ name: 'a', image, volumeMounts: [{ name: 'a', mountPath: '/a' }] }],
      volumes: [{ name: 'a', persistentVolumeClaim: { claimName: 'a' } }],
      ...pod,
    },
  });
  const deployment = (spec = {}, pod = {}) => raw('apps/v1', 'Deployment', { spec: { template: templateOf('a:1', pod), ...spec } });
  const settings = (data: object) => raw('v1', 'ConfigMap', { data });
  const nodeSelector = { disk: 'ssd' };

  test.each([
    ['DaemonSet', undefined], ['Deployment', '100%'], ['Deployment', 1],
  ])('a %s with two pods and maxUnavailable %s may have converted its claim', (kind, maxUnavailable) => {
    const spec = maxUnavailable ? { replicas: 2, strategy: { rollingUpdate: { maxUnavailable } } } : {};
    const versions = ['a:1', 'a:2'].map((image) => raw('apps/v1', kind, { spec: { ...spec, template: templateOf(image) } }));

    expect(obstaclesOf(deployed(...versions))).toContain('may have converted');
  });

  test.each([['a:1', false], ['a:2', true]])('a CronJob with a run of %s may have converted its claim: %s', (ran, expected) => {
    const versions = ['a:1', 'a:2'].map((image) => raw('batch/v1', 'CronJob', { spec: { jobTemplate: { spec: { template: templateOf(image) } } } }));
    const metadata = { name: 'run', namespace: 'shop', ownerReferences: [{ name: 'raw' }] };
    const job = { apiVersion: 'batch/v1', kind: 'Job', metadata, spec: { template: templateOf(ran) } };

    expect(obstaclesOf(beside(deployed(...versions), job)).includes('may have converted')).toBe(expected);
  });

  test.each<[string, Build, Build, (live: any) => unknown]>([
    ['data.b', settings({ a: '1' }), settings({ a: '1', b: '2' }), ({ data }) => data.b = '2'],
    ['spec.replicas', deployment({ replicas: 1 }), deployment({ replicas: 5 }), ({ spec }) => spec.replicas = 5],
    ['nodeSelector', deployment(), deployment({}, { nodeSelector }), ({ spec }) => spec.template.spec.nodeSelector = nodeSelector],
    ['serviceAccountName', deployment(), deployment({}, { serviceAccountName: 'a' }), () => {}],
  ])('there is no rollback that wouldn\'t restore %s', (field, before, after, change) => {
    const inventory = deployed(before, after);
    change(inventory.before.live.all[0]);

    expect(obstaclesOf(inventory)).toMatch(new RegExp(`wouldn't be as before in .*${field}`));
  });
});

test.each([[NOT_PULLED, 0], [{ running: {} }, 1], [{ terminated: {} }, 1], [{ waiting: { reason: 'ContainerCreating' } }, 1]])(
  'a new image on a volume, in the state %j, makes %i obstacles', (state, count) => {
    const inventory = deployed(stateful(), stateful({ image: 'ghcr.io/acme/queue:2.4.0' }));

    expect(rollbackOf(beside(inventory, podOf(inventory.live.ofType('StatefulSet')[0], { queue: state }))).obstacles).toHaveLength(count);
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
    ['a cut-over', importing(false), importing(true), ['warning']],
    ['a new import with its cut-over', web(), importing(true), ['warning']],
    ['a new import', web(), importing(false), []],
    ['a past cut-over', importing(true), importing(true), []],
    ['a promotion', standby(true), standby(false), ['warning']],
    ['a standby without its source', standby(true), database(), ['warning']],
    ['a removed queue', broker(), removal, ['warning']],
    ['a past removal', removal, removal, []],
    ['an extension', extension('1.7'), extension('1.8'), ['warning']],
    ['a migration after the app', migrating('after'), migrating('after', NEWER), ['warning']],
    ['a migration before the app', migrating('before'), migrating('before', NEWER), []],
  ])('%s', (_, before, after, severities) => {
    const { findings } = analyzeUpdate(manifestsOf(before), manifestsOf(after));

    expect(findings.filter(({ rule }) => rule === 'irreversible').map(({ severity }) => severity)).toEqual(severities);
  });

  test('also with --cluster, and in the plan of deploy', async () => {
    const inventory = { ...deployed(importing(false)), manifests: manifestsOf(importing(true)) };
    const { live, manifests } = inventory;
    const cluster: any = { list: () => live.all, find: () => manifests.flatMap((object) => live.get(idOf(object)) ?? []) };
    const { previous, others } = await liveObjects(cluster, manifests, { namespace: 'shop', warn: () => {} });

    for (const { findings } of [analyzeUpdate(previous, manifests, { others }), planOf(inventory, { allow: [] })]) {
      expect(findings.map(({ rule }) => rule)).toContain('irreversible');
    }
  });

  test('and the attempt to take a cut-over back', () => {
    expect(analyzeUpdate(manifestsOf(importing(true)), manifestsOf(importing(false))).findings.map(({ rule }) => rule)).toContain('change-ignored');
  });
});
