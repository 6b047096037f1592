import { readFileSync } from 'fs';
import { join } from 'path';
import { App, Duration, Size } from 'cdk8s';
import {
  AppSecret, Durability, KeyValueStoreProps, Metrics, ServerTls, ValkeyEngineProps, ValkeyPurpose, ValkeyVersion,
} from '../../../lib';
import { aStore } from '../../backup/given';
import { aLenientChart, aKeyValueStore, aWebApp, filesOf, objectOf, valkey, warningsOf } from '../../given';

type Engine = Partial<ValkeyEngineProps>;
type Props = Partial<KeyValueStoreProps>;

const TLS = ServerTls.fromSecret(AppSecret.existing('jobs-tls', ['tls.crt', 'tls.key', 'ca.crt']));
const CACHE = { purpose: ValkeyPurpose.CACHE };
const MEBIBYTE = 2 ** 20;

const build = (engine: Engine = {}, props: Props = {}) => aKeyValueStore(aLenientChart(), { engine: valkey(engine), ...props });
const configOf = (engine?: Engine, props?: Props) => JSON.parse(filesOf(build(engine, props), 'jobs', 'member')['config.json']);
const templateOf = (engine?: Engine, props?: Props) => objectOf(build(engine, props), 'StatefulSet', 'jobs').spec.template;

describe('the purpose', () => {
  test('DATA persists keys, never evicts them, and stops a primary without replicas', () => {
    expect(configOf()).toMatchObject({
      persistent: true, maxLagSeconds: 3, parameters: { 'maxmemory-policy': 'noeviction', 'appendfsync': 'everysec' },
    });
  });

  test('CACHE evicts keys, and accepts writes without replicas', () => {
    expect(configOf(CACHE, { storage: undefined }))
      .toMatchObject({ persistent: false, maxLagSeconds: 0, parameters: { 'maxmemory-policy': 'allkeys-lru' } });
  });
});

describe('the settings', () => {
  test.each([[64, 28], [1024, 460], [16_384, 7372]])('give a member of %i MiB a maxmemory of %i MiB', (limit, expected) => {
    const { parameters } = configOf(CACHE, { storage: undefined, resources: { memory: Size.mebibytes(limit) } });

    expect(Math.floor(parameters.maxmemory / MEBIBYTE)).toBe(expected);
  });

  test.each([3, 4, 60])('stop a partitioned primary before a failover after %i s', (seconds) => {
    const { failoverAfterMs, maxLagSeconds } = configOf({ failoverAfter: Duration.seconds(seconds) });

    expect([failoverAfterMs, maxLagSeconds]).toEqual([seconds * 1000, Math.min(3, seconds - 1)]);
  });

  test('keep the limit for replicas beside that for another class', () => {
    expect(configOf({ parameters: { 'client-output-buffer-limit': 'pubsub 8mb 0 0' } }).parameters['client-output-buffer-limit'])
      .toBe(`replica ${256 * MEBIBYTE} 0 0 pubsub 8mb 0 0`);
  });

  test('don\'t depend on the order of the parameters', () => {
    expect(JSON.stringify(configOf({ parameters: { hz: '20', timeout: '1' } })))
      .toBe(JSON.stringify(configOf({ parameters: { timeout: '1', hz: '20' } })));
  });
});

describe('a volume without room for a rewrite causes a warning', () => {
  const sizes = (memory: number, volume: number): Props =>
    ({ resources: { memory: Size.mebibytes(memory) }, storage: { size: Size.mebibytes(volume) } });

  test.each<[Engine, Props, string[]]>([
    [{}, sizes(256, 256), ['storage.size should be at least 461 MiB, got 256Mi']],
    [{}, sizes(256, 461), []],
    [{ parameters: { 'auto-aof-rewrite-percentage': '300' } }, sizes(256, 512), ['at least 692 MiB']],
    [{ parameters: { 'auto-aof-rewrite-min-size': '1gb' } }, sizes(256, 1024), ['at least 1255 MiB']],
    [{ parameters: { 'auto-aof-rewrite-percentage': '0' } }, sizes(256, 9000), ['grows until the volume is full']],
    [CACHE, sizes(256, 256), []],
  ])('case %#', (engine, props, expected) => {
    expect(warningsOf(() => App.of(build(engine, props)).synthYaml())).toEqual(expected.map((text) => expect.stringContaining(text)));
  });
});

describe('a change restarts the members only if the server can\'t apply it', () => {
  test.each<[string, Engine, Props, boolean]>([
    ['a parameter', { parameters: { maxmemory: '100mb' } }, {}, false],
    ['failoverAfter', { failoverAfter: Duration.seconds(10) }, {}, false],
    ['members', {}, { members: 5 }, false],
    ['accounts', {}, { accounts: [{ name: 'a', readOnly: true }, { name: 'b' }] }, false],
    ['metrics', {}, { metrics: Metrics.prometheus() }, false],
    ['databases', { parameters: { databases: '32' } }, {}, true],
    ['purpose', CACHE, {}, true],
    ['tls', { tls: TLS }, {}, true],
  ])('%s', (_, engine, props, restarts) => {
    expect(JSON.stringify(templateOf(engine, props)) !== JSON.stringify(templateOf())).toBe(restarts);
  });
});

describe('clients', () => {
  const bindingOf = (connect: (store: ReturnType<typeof build>) => any, name: string, engine?: Engine, props?: Props) => {
    const store = build(engine, props);
    aWebApp(store.node.scope!).connectTo(connect(store), { proxy: false });
    const secrets = JSON.parse(objectOf(store, 'ConfigMap', 'jobs-credentials').data['secrets.json']);
    const { egress } = objectOf(store, 'NetworkPolicy', 'api').spec;
    const ports = egress.filter(({ to }: any) => JSON.stringify(to).includes('key-value-store')).flatMap((rule: any) => rule.ports);
    const { data: entries } = objectOf(store, 'ConfigMap', `api-binding-${name}`);
    return { entries, uri: secrets.at(-1).strings.uri, ports: ports.map(({ port }: any) => port).sort() };
  };

  test('reach only the server of the primary, with a URI for Redis', () => {
    expect(bindingOf((store) => store, 'jobs')).toEqual({
      entries: { type: 'redis', provider: 'cdk8s-patterns', host: 'jobs-primary.shop.svc', port: '6379', database: '0', tls: 'false' },
      uri: 'redis://jobs:{password}@jobs-primary.{namespace}.svc:6379/0',
      ports: [6379],
    });
  });

  test('get TLS and the database of their account', () => {
    expect(bindingOf((store) => store, 'jobs-api', { tls: TLS }, { accounts: [{ name: 'api', database: 3 }] })).toMatchObject({
      entries: { database: '3', tls: 'true' }, uri: 'rediss://api:{password}@jobs-primary.{namespace}.svc:6379/3',
    });
  });

  test('that use Sentinel reach it and all servers', () => {
    expect(bindingOf((store) => store.sentinels(), 'jobs-sentinel')).toMatchObject({
      entries: {
        'host': 'jobs-sentinel.shop.svc', 'port': '26379', 'sentinel.master': 'jobs',
        'sentinel.nodes': 'jobs-0.shop.svc:26379,jobs-1.shop.svc:26379,jobs-2.shop.svc:26379',
      },
      ports: [26379, 6379],
    });
  });
});

describe('metrics', () => {
  const rulesOf = (engine: Engine, props: Props) => {
    const store = build(engine, { metrics: Metrics.prometheus({ dashboard: true }), ...props });
    const { rules } = objectOf(store, 'PrometheusRule', 'jobs').spec.groups[0];
    return { rules, dashboard: objectOf(store, 'ConfigMap', 'jobs-dashboard').data };
  };

  test('in alerts and panels are all exported', () => {
    const exporter = readFileSync(join(__dirname, '../../../lib/programs/cdk8s_patterns/valkey/member/metrics.py'), 'utf8');
    const used = [...JSON.stringify(rulesOf({}, {})).matchAll(/valkey_(\w+)\{/g)].map(([, name]) => name);

    expect(used.length).toBeGreaterThan(20);
    expect(used.filter((name) => !exporter.includes(`'${name}'`))).toEqual([]);
  });

  test('have no alert for the normal state of a cache', () => {
    expect(rulesOf(CACHE, {}).rules.map(({ alert }: any) => alert)).not.toContain('ValkeyMemoryNearlyFull');
  });
});

describe('an error has the solution for', () => {
  const parameters = (name: string, value: string): Engine => ({ parameters: { [name]: value } });

  test.each<[Engine, Props, string]>([
    [{ purpose: undefined }, {}, 'KeyValueEngine.valkey(): purpose is missing: use ValkeyPurpose.DATA for queues and sessions, or ValkeyPurpose.CACHE'],
    [{}, { storage: undefined }, 'storage is missing, and ValkeyPurpose.DATA keeps its data on volumes: give it a size: { size: Size.gibibytes(5) }, or use ValkeyPurpose.CACHE'],
    [{}, { storage: { size: Size.mebibytes(512) } }, 'storage.size must be at least 922 MiB, twice maxmemory, got 512Mi: a rewrite or a full sync needs room for a second copy, so raise it, or lower resources.memory. For existing volumes, raise storage.expansion.size'],
    [{}, { resources: { memory: Size.mebibytes(32) } }, 'resources.memory must be at least 64 MiB, got 32Mi: less than half of it is for data, so raise it'],
    [{}, { durability: Durability.ZERO_LOSS }, 'durability is \'zero-loss\', which valkey doesn\'t support: use best-effort'],
    [{}, { durability: Durability.AVAILABLE }, 'durability is \'available\', which valkey doesn\'t support: use best-effort'],
    [{}, { accounts: [{ name: 'default', readOnly: true }] }, 'the account \'default\' has readOnly, but Valkey replays its append-only file '
      + 'with the permissions of this user, and would drop writes: leave it out, or use another name'],
    [{}, { accounts: [{ name: 'sentinel' }] }, 'an account can\'t be called \'sentinel\', which Valkey or its cluster needs: use another name'],
    [{}, { accounts: [{ name: 'api', database: 16 }] }, 'database of account \'api\' must be less than 16, the number of databases of valkey, got 16: use a lower number'],
    [CACHE, { backup: { store: aStore() } }, 'a cache keeps no files, so it doesn\'t support backup: leave it out, or use ValkeyPurpose.DATA'],
    [{ version: ValkeyVersion.of('8.1.3') }, {}, 'Valkey 8.1 isn\'t supported, got version \'8.1.3\': use one of 9.1, 9.2'],
    [{ tls: ServerTls.selfSigned() }, {}, 'tls is ServerTls.selfSigned(), and Valkey can\'t create certificates: use ServerTls.generated(), certManager() or fromSecret(), or leave it out'],
    [{ failoverAfter: Duration.seconds(2) }, {}, 'failoverAfter in seconds must be a whole number from 3 to 60, got 2'],
    [parameters('maxmemory', '1gb'), {}, 'parameters: maxmemory must be at most 768 MiB, three quarters of resources.memory, got \'1gb\': lower it, or raise resources.memory'],
    [parameters('maxmemory', '0'), {}, 'parameters: maxmemory must be a size of at least 8mb, got \'0\': use a value such as \'64mb\''],
    [parameters('repl-backlog-size', '400mb'), {}, 'parameters: repl-backlog-size (400 MiB) counts towards maxmemory (461 MiB), and must be at most half of it: lower it, or raise maxmemory'],
    [parameters('maxmemory-policy', 'volatile-lru'), {}, 'parameters: maxmemory-policy must be noeviction with ValkeyPurpose.DATA, got \'volatile-lru\', which evicts jobs and their locks: keep the cache in a second store with ValkeyPurpose.CACHE'],
    [{ ...CACHE, ...parameters('appendfsync', 'always') }, {}, 'parameters: appendfsync has no effect in a cache, which has no append-only file: leave it out, or use ValkeyPurpose.DATA'],
    [parameters('tls-protocols', 'TLSv1.3'), {}, 'parameters: tls-protocols has no effect without tls: set tls, or leave it out'],
    [parameters('max-clients', '100'), {}, 'parameters: max-clients isn\'t among the known parameters of Valkey: did you mean \'maxclients\'?'],
    [parameters('lua-time-limit', '1'), {}, 'parameters: lua-time-limit isn\'t among the known parameters of Valkey: did you mean \'busy-reply-threshold\'?'],
    [parameters('appendonly', 'no'), {}, 'parameters: appendonly follows from the purpose, got \'no\': set purpose'],
    [parameters('slaveof', 'a 1'), {}, 'parameters: slaveof is managed for the failover, got \'a 1\': leave it out'],
    [parameters('loglevel', 'debug\nport 1'), {}, 'parameters: loglevel must be a string on one line, got \'debug\\nport 1\''],
  ])('%j with %j', (engine, props, message) => {
    expect(() => build(engine, props)).toThrow(new Error(`[shop/jobs] ${message}`));
  });
});
