import { Chart, Size } from 'cdk8s';
import {
  AppSecret, BackupStore, CloudNativePgDatabase, ClusterProfile, Connection, DatabaseEngine, Expose, Exposure,
  IConnectable, MysqlSslMode, PatternApp, PatternDefaults, PatternDefaultsProps, Peer, PostgresSslMode,
  PostgresVersion, ServerTls, SmtpSecurity,
} from '../../lib';
import {
  aBroker, aDatabase, aKeyValueStore, aWorker, mysql, objectsOf, postgresql, rabbitmq, valkey, warningsOf,
} from '../given';

type Build = (chart: Chart, props?: any) => any;

const keys = AppSecret.existing('backups', ['access-key-id', 'secret-access-key', 'passphrase']);
const storeIn = (bucket: string) => BackupStore.s3({ bucket, region: 'eu-west-1', credentials: keys });
const store = storeIn('acme');

function aStrictChart(defaults: PatternDefaultsProps = {}): Chart {
  const app = new PatternApp();
  PatternDefaults.of(app).set(defaults);
  PatternDefaults.of(app).acknowledge('missing-backup', 'it has test data');
  return new Chart(app, 'shop', { namespace: 'shop' });
}

/** Returns the ids of the warnings about encryption. */
function idsOf(build: (chart: Chart) => unknown, defaults: PatternDefaultsProps = {}): string[] {
  const chart = aStrictChart({ strict: false, ...defaults });
  build(chart);
  return warningsOf(() => objectsOf(chart)).flatMap((line) => /(?<=acknowledge\(')unencrypted-\w+/.exec(line) ?? []);
}

const aRabbit: Build = (chart, props) => aBroker(chart, undefined, { engine: rabbitmq(), ...props });

describe('backups without a passphrase', () => {
  test.each<[string, Build]>([
    ['PostgreSQL', aDatabase],
    ['MySQL', (chart, props) => aDatabase(chart, { engine: mysql(), ...props })],
    ['Valkey', aKeyValueStore],
    ['RabbitMQ', aRabbit],
  ])('of %s are a warning', (_, build) => {
    expect(idsOf((chart) => build(chart, { backup: { store } }))).toEqual(['unencrypted-backup']);
    expect(idsOf(build, { backup: { store } })).toEqual(['unencrypted-backup']);
    expect(idsOf((chart) => build(chart, { backup: { store } }), { backup: { store, passphrase: keys } })).toEqual([]);
  });

  test('of CloudNativePG are one too, and volume snapshots are none', () => {
    const props = { engine: postgresql(), storage: { size: Size.gibibytes(10) }, backup: { store } };

    expect(idsOf((chart) => new CloudNativePgDatabase(chart, 'orders', props))).toEqual(['unencrypted-backup']);
    expect(idsOf((chart) => aDatabase(chart, { backup: { store: BackupStore.snapshots() } }))).toEqual([]);
  });

  test('fail in a second store until that is acknowledged, and its path then stays unencrypted', () => {
    const [refused, accepted] = [1, 2].map(() =>
      aDatabase(aStrictChart({ backup: { store, passphrase: keys } }), { backup: { store: storeIn('second') } }));
    PatternDefaults.of(accepted).acknowledge('unencrypted-backup', 'the store encrypts');

    expect(() => objectsOf(refused)).toThrow(/PatternDefaults is only for its own store.*'shop\/orders'.*a new path/);
    expect(JSON.stringify(objectsOf(accepted))).not.toContain('store/passphrase');
  });
});

describe('a connection without TLS', () => {
  const secret = AppSecret.existing('login', ['username', 'password']);
  const idsTo = (connection: Connection, networkOnly = false) =>
    idsOf((chart) => aWorker(chart).connectTo(connection, { networkOnly }));
  const host = 'db.example.com';

  test.each<[keyof typeof Connection, object, object]>([
    ['postgresql', {}, { sslMode: PostgresSslMode.REQUIRE }],
    ['postgresql', { sslMode: PostgresSslMode.PREFER }, { entries: { sslmode: 'require' } }],
    ['mysql', {}, { sslMode: MysqlSslMode.REQUIRED }],
    ['mysql', { sslMode: MysqlSslMode.PREFERRED }, { entries: { 'ssl-mode': 'REQUIRED' } }],
    ['redis', {}, { tls: true }],
    ['s3', { bucket: 'acme', tls: false }, { bucket: 'acme' }],
    ['smtp', { secret, security: SmtpSecurity.NONE }, { secret }],
    ['smtp', { secret, security: SmtpSecurity.NONE }, { security: SmtpSecurity.NONE }],
    ['http', { secret, tls: false }, { secret }],
    ['http', { secret, tls: false }, { tls: false }],
  ])('is a warning for a public host of %s (%#)', (factory, plain, harmless) => {
    const found = [plain, harmless].map((props) => idsTo((Connection[factory] as any)({ host, ...props })));

    expect(found).toEqual([['unencrypted-connection'], []]);
  });

  test.each<[object, boolean]>([
    [{ host: '203.0.113.7' }, true],
    [{ host: '2001:db8::7' }, true],
    [{ cidrs: ['10.20.0.0/16', '203.0.113.0/24'] }, true],
    [{ cidrs: ['10.0.0.0/7'] }, true],
    [{ cidrs: ['10.0.0.0/8', 'fd00::/8'] }, false],
    [{ host: '127.0.0.1' }, false],
    [{ host: '::1' }, false],
    [{ host: 'db.internal' }, false],
    [{ host: 'db', pods: Peer.pods({ app: 'db' }) }, false],
  ])('depends on the location %j', (location, isPublic) => {
    expect(idsTo(Connection.redis({ host, ...location }))).toEqual(isPublic ? ['unencrypted-connection'] : []);
  });

  test('is no warning while only its rule remains', () => {
    expect(idsTo(Connection.redis({ host }), true)).toEqual([]);
  });
});

describe('the Exposure of a server', () => {
  const everyone = Expose.loadBalancer({ sourceRanges: ['0.0.0.0/0'] });
  const idsFor = (target: (chart: Chart) => IConnectable, expose: Expose, defaults?: PatternDefaultsProps) =>
    idsOf((chart) => new Exposure(chart, 'way', { target: target(chart), expose }), defaults);
  const postgres = (tls?: ServerTls) => DatabaseEngine.postgresql({ version: PostgresVersion.V17, tls });

  test.each<[string, (chart: Chart, tls?: ServerTls) => IConnectable]>([
    ['PostgreSQL', (chart, tls) => aDatabase(chart, { engine: postgres(tls) })],
    ['its pooler', (chart, tls) => aDatabase(chart, { engine: postgres(tls), pooler: {} }).pooled('orders')],
    ['Valkey', (chart, tls) => aKeyValueStore(chart, { engine: valkey({ tls }) })],
    ['RabbitMQ', (chart, tls) => aRabbit(chart, { engine: rabbitmq({ tls }) })],
  ])('needs tls for %s', (_, build) => {
    expect(idsFor(build, everyone)).toEqual(['unencrypted-exposure']);
    expect(idsFor((chart) => build(chart, ServerTls.certManager('internal')), everyone)).toEqual([]);
  });

  test('needs nothing for MySQL, which always requires TLS', () => {
    expect(idsFor((chart) => aDatabase(chart, { engine: mysql() }), everyone)).toEqual([]);
  });

  test.each<[string, Expose, boolean]>([
    ['an office', Expose.loadBalancer({ sourceRanges: ['203.0.113.0/24'] }), true],
    ['a private network', Expose.loadBalancer({ sourceRanges: ['10.8.0.0/16'] }), false],
    ['an internal load balancer', Expose.loadBalancer({ sourceRanges: ['0.0.0.0/0'], internal: true }), false],
    ['a public node port', Expose.nodePort({ peer: Peer.anywhere() }), true],
    ['a private node port', Expose.nodePort({ peer: Peer.cidrs(['192.168.0.0/24']) }), false],
    ['a gateway', Expose.tcpRoute({ gateway: 'main', listener: 'db', peer: Peer.pods({ app: 'envoy' }) }), true],
  ])('depends on its clients: %s', (_, expose, isPublic) => {
    expect(idsFor(aDatabase, expose, { cluster: ClusterProfile.gkeAutopilot() }))
      .toEqual(isPublic ? ['unencrypted-exposure'] : []);
  });
});

describe.each<[string, object, number]>([
  ['may reach another PostgreSQL', {}, 5432],
  ['has CAs of its own', { NODE_EXTRA_CA_CERTS: '/etc/company.crt' }, 443],
])('a pod that gets no PGSSLMODE, because it %s,', (_, env: any, port) => {
  const idsWith = (entries?: any, tls?: ServerTls) => idsOf((chart) => {
    const worker = aWorker(chart, { env });
    const engine = DatabaseEngine.postgresql({ version: PostgresVersion.V18, tls });
    worker.connectTo(aDatabase(chart, { engine }), { env: entries });
    worker.networkPolicy.allowTo(Peer.internet(), [port]);
  });

  test('is a warning', () => {
    expect(idsWith({ DATABASE_URL: 'uri' })).toEqual(['unencrypted-connection']);
  });

  test('is a warning if the CA is only in a variable that starts no TLS', () => {
    expect(idsWith({ DATABASE_URL: 'uri', PGSSLROOTCERT: 'ca-file' })).toEqual(['unencrypted-connection']);
  });

  test('is none if its driver gets the CA, or the server refuses plain text', () => {
    expect(idsWith({ DB_SSL_MODE: 'sslmode', DB_SSL_CA: 'ca-file' })).toEqual([]);
    expect(idsWith({ DB_URL: 'jdbc' })).toEqual([]);
    expect(idsWith({ DATABASE_URL: 'uri' }, ServerTls.generated())).toEqual([]);
  });
});
