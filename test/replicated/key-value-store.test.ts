import { Size } from 'cdk8s';
import {
  AppSecret, BackupStore, Connection, EngineConformance, EnginePrograms, EngineSpec, FileSource, IConnectable,
  KeyValueStoreProps, Probe, ScalingTrigger, ServerTls,
} from '../../lib';
import { MemoEngine } from '../engines/memo';
import {
  aBroker, aChart, aLenientChart, aDatabase, aKeyValueStore, aWebApp, aWorker, objectOf, objectsOf, postgresql, rabbitmq, valkey,
} from '../given';

const URI = 'memo://{username}:{password}@{host}:{port}/{databaseNumber}';
const PORTS = [{ name: 'memo', port: 7000 }, { name: 'finder', port: 7001 }];
/** A custom engine with everything that a store can have. */
const FULL: Partial<EngineSpec> = {
  ports: PORTS,
  endpoints: [
    { suffix: 'client', ports: ['memo'] },
    { suffix: 'finder', ports: ['finder'], login: { memberPorts: ['memo'], entries: { group: 'a' } } },
  ],
  memberServicePorts: ['memo'],
  clientUri: URI,
  clientType: 'redis',
  keyValueSupport: { databases: 4, withoutStorage: true },
  sidecars: [{ name: 'agent', image: EnginePrograms.python().image, sharesAll: true, liveness: Probe.tcp({ port: 7001 }) }],
};
const custom = (spec: Partial<EngineSpec> = {}, props: Partial<KeyValueStoreProps> = {}) =>
  aKeyValueStore(aLenientChart(), { engine: new MemoEngine(() => ({ ...FULL, ...spec })), ...props });
const TWO = { accounts: [{ name: 'a' }, { name: 'b', database: 2 }] };

describe('a store with a custom engine', () => {
  test('passes the conformance tests', () => {
    const warn = jest.spyOn(console, 'warn').mockImplementation();
    const findings = EngineConformance.findings(new MemoEngine(() => FULL));
    warn.mockRestore();

    expect(findings).toEqual([]);
  });

  test('has a Service for each member, which selects it before it is ready', () => {
    expect(objectOf(custom(), 'Service', 'jobs-2').spec).toMatchObject({
      type: 'ClusterIP', publishNotReadyAddresses: true, ports: [{ port: 7000 }],
      selector: { 'app.kubernetes.io/instance': 'jobs', 'statefulset.kubernetes.io/pod-name': 'jobs-2' },
    });
  });

  test('probes a sidecar by the number of a member\'s port', () => {
    const [sidecar] = objectOf(custom(), 'StatefulSet', 'jobs').spec.template.spec.initContainers;

    expect(sidecar.livenessProbe.tcpSocket).toEqual({ port: 7001 });
  });

  test('without storage has no claims, and an emptyDir that its limits allow for', () => {
    const { volumeClaimTemplates, template: { spec } } = objectOf(custom({}, { storage: undefined }), 'StatefulSet', 'jobs').spec;

    expect(volumeClaimTemplates).toBeUndefined();
    expect(spec.volumes).toContainEqual({ name: 'data', emptyDir: { sizeLimit: '1Gi' } });
    expect(spec.containers[0].resources.limits['ephemeral-storage']).toBe('1280Mi');
  });

  test('gives clients of an additional endpoint their credentials, but not the uri of another Service', () => {
    const store = custom({}, TWO);
    aWebApp(store.node.scope!).connectTo(store.additionalEndpointAs('finder', 'b'), { proxy: false });
    const { volumes } = objectOf(store, 'Deployment', 'api').spec.template.spec;
    const [, { secret }] = volumes.find(({ name }: any) => name === 'binding-jobs-b-finder').projected.sources;

    expect(objectOf(store, 'ConfigMap', 'api-binding-jobs-b-finder').data)
      .toMatchObject({ type: 'redis', host: 'jobs-finder.shop.svc', port: '7001', database: '2', group: 'a' });
    expect([secret.name, ...secret.items.map(({ key }: any) => key)]).toEqual(['jobs-account-b', 'username', 'password']);
  });
});

describe('an error has the solution for', () => {
  const account = (more: object) => ({ accounts: [{ name: 'a', ...more }] });

  test.each<[() => unknown, string]>([
    [() => aBroker(aChart(), undefined, { engine: valkey() }, 'jobs'), 'valkey is a key-value store: use KeyValueStore, or another engine'],
    [() => aDatabase(aChart(), { engine: valkey() }, 'jobs'), 'valkey is a key-value store: use KeyValueStore, or another engine'],
    [() => custom({}, { engine: rabbitmq() }), 'rabbitmq isn\'t a key-value store: use MessageBroker, or an engine with keyValueSupport'],
    [() => custom({}, { engine: postgresql() }), 'postgresql is a database: use ReplicatedDatabase, or another engine'],
    [() => custom({}, { members: 2 }), 'members must be odd to keep a quorum, and from 1 to 7, got 2: use 3, or 1 for a key-value-store that isn\'t replicated'],
    [() => custom({ keyValueSupport: {} }, { storage: undefined }), 'storage is missing, and memo keeps its data on a volume: give it a size: { size: Size.gibibytes(5) }'],
    [() => custom({}, { storage: undefined, resources: { ephemeralStorage: Size.gibibytes(1) } }),
      'resources.ephemeralStorage must be more than resources.memory (1Gi) without storage, got 1Gi: a member would be evicted while it copies the data, so raise it, or leave it out'],
    [() => custom({}, { backup: { store: BackupStore.snapshots() } }),
      'backup.store must be an object store, got BackupStore.snapshots(), which can\'t capture a running key-value-store consistently: use one such as BackupStore.s3()'],
    [() => custom({}, account({ readOnly: true })), 'readOnly of account \'a\' isn\'t supported by memo, got true: leave it out'],
    [() => custom({}, account({ keyPrefixes: [] })), 'keyPrefixes of account \'a\' is empty: name a prefix, or leave it out for all keys'],
    ...['bull:*', 'a +@all', ''].map((prefix): [() => unknown, string] => [() => custom({}, account({ keyPrefixes: [prefix] })),
      `keyPrefixes of account 'a' must be printable ASCII without spaces, quotes and any of *?[]\\, got '${prefix}': use the beginning of the keys, such as 'session:'`]),
    [() => custom({}, TWO).endpoint, 'it has 2 accounts (a, b): connect as one of them, by account(\'a\')'],
    [() => custom({}, TWO).sentinels(), 'it has 2 accounts (a, b): connect as one of them, by sentinels(\'a\')'],
    [() => custom({}, TWO).additionalEndpoint('finder'), 'it has 2 accounts (a, b): connect as one of them, by additionalEndpointAs(\'finder\', \'a\')'],
    [() => custom().sentinels(), 'memo has no additional endpoint \'sentinel\': use one of finder'],
    [() => custom().account('c'), 'it has no account \'c\': use one of jobs, or declare it'],
    [() => custom({ memberServicePorts: ['a'] }), 'engine.memberServicePorts[0] must be the name of one of the engine\'s ports (memo, finder), got \'a\''],
    [() => custom({ endpoints: [{ suffix: 'client', ports: ['memo'], login: {} }] }),
      'engine.endpoints[0].login is for additional endpoints, and the first always has one: leave it out'],
  ])('case %#', (step, message) => {
    expect(step).toThrow(new Error(`[shop/jobs] ${message}`));
  });
});

describe('ScalingTrigger.redisListIn()', () => {
  const scaled = (target: (chart: ReturnType<typeof aChart>) => IConnectable) => {
    const chart = aLenientChart();
    const triggers = [ScalingTrigger.redisListIn(target(chart), { listName: 'celery', listLength: 20 })];
    aWorker(chart, { eventScaling: { maxReplicas: 5, triggers } });
    return chart;
  };
  const external = { host: 'cache.example.com', cidrs: ['203.0.113.0/24'] };

  test('gives KEDA the address, the login and the CA of a store, and opens its port', () => {
    const tls = ServerTls.fromSecret(AppSecret.existing('jobs-tls', ['tls.crt', 'tls.key', 'ca.crt']));
    const chart = scaled((scope) => aKeyValueStore(scope, { engine: valkey({ tls }), ...TWO }).account('b'));

    expect(objectOf(chart, 'ScaledObject', 'mailer').spec.triggers[0].metadata)
      .toEqual({ address: 'jobs-primary.shop.svc:6379', listName: 'celery', listLength: '20', databaseIndex: '2', enableTLS: 'true' });
    expect(objectOf(chart, 'TriggerAuthentication', 'mailer-trigger-0').spec.secretTargetRef).toEqual([
      ...['username', 'password'].map((key) => ({ parameter: key, name: 'jobs-account-b', key })),
      { parameter: 'ca', name: 'jobs-tls', key: 'ca.crt' },
    ]);
    expect(objectOf(chart, 'NetworkPolicy', 'jobs').spec.ingress).toContainEqual({
      from: [expect.objectContaining({ podSelector: { matchLabels: { app: 'keda-operator' } } })], ports: [{ port: 6379, protocol: 'TCP' }],
    });
  });

  test('needs no TriggerAuthentication for a server without a password', () => {
    expect(objectsOf(scaled(() => Connection.redis(external))).map(({ kind }) => kind)).not.toContain('TriggerAuthentication');
  });

  test.each<[Parameters<typeof scaled>[0], string]>([
    [(chart) => aDatabase(chart), '\'orders\', which isn\'t for Redis: use a KeyValueStore or Connection.redis()'],
    [(chart) => aKeyValueStore(chart).sentinels(), '\'jobs-sentinel\', which points to Sentinels: use the store itself, or one of its accounts'],
    [(chart) => aKeyValueStore(chart, { accounts: [{ name: 'jobs', keyPrefixes: ['bull:'] }] }),
      '\'jobs\', whose keyPrefixes don\'t cover the list \'celery\': add its prefix, or use another account'],
    [() => Connection.redis({ ...external, tls: true, ca: FileSource.text('a') }), '\'redis\', whose ca KEDA can read only from a Secret: use FileSource.secret()'],
    [() => Connection.redis({ ...external, secret: AppSecret.existing('login', ['uri']) }),
      '\'redis\', whose Secret \'login\' has no key password, from which KEDA logs in: add that key, or use a connection without the Secret'],
  ])('rejects connection %#', (target, message) => {
    expect(() => scaled(target)).toThrow(new Error(`[shop/mailer] eventScaling.triggers[0] has the connection ${message}`));
  });
});
