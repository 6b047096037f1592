import { Chart } from 'cdk8s';
import * as fc from 'fast-check';
import { AppSecret, Credentials, DatabaseEngine, DatabasePrivileges, PostgresVersion, ReplicatedDatabaseProps, ServerTls } from '../../lib';
import { aChart, aDatabase, aWebApp, filesOf, mysql, objectOf, postgresql } from '../given';
import { runs } from '../sweep';

const pooled = (props: Partial<ReplicatedDatabaseProps> = {}) => aDatabase(aChart(), { pooler: {}, ...props });
const iniOf = (props?: Partial<ReplicatedDatabaseProps>) => filesOf(Chart.of(pooled(props)), 'orders-pooler', 'pooler')['pgbouncer.ini'];
const withTls = (tls: ServerTls) => ({ engine: DatabaseEngine.postgresql({ version: PostgresVersion.V17, tls }) });
const withParameters = (parameters: { [name: string]: string }) => ({ pooler: { parameters } });

describe('a pooler', () => {
  test('has this configuration', () => {
    expect(iniOf()).toMatchSnapshot();
  });

  test('restarts no member, and needs no new certificate', () => {
    const [without, added] = [undefined, {}].map((pooler) => Chart.of(pooled({ pooler, ...withTls(ServerTls.certManager('ca')) })))
      .map((chart) => [objectOf(chart, 'StatefulSet', 'orders').spec, objectOf(chart, 'Certificate', 'orders-server-tls')]);

    expect(added).toEqual(without);
    expect(added[1].spec.dnsNames).toContain('orders-pooler.shop.svc');
  });

  test('has no token, and no Secret but its own and those of the certificate', () => {
    const { spec } = objectOf(Chart.of(pooled()), 'Deployment', 'orders-pooler').spec.template;

    expect([spec.automountServiceAccountToken, spec.volumes.flatMap(({ secret }: any) => secret?.secretName ?? [])])
      .toEqual([false, ['orders-generated-ca', 'orders-pooler', 'orders-generated-tls']]);
  });

  test('is the only pod that its clients reach', () => {
    const database = pooled();
    aWebApp(Chart.of(database)).connectTo(database.pooled('orders'));
    const clientsOf = (policy: string) => objectOf(Chart.of(database), 'NetworkPolicy', policy).spec.ingress
      .flatMap(({ from }: any) => from).map(({ podSelector }: any) => podSelector.matchLabels)
      .map((labels: any) => labels['app.kubernetes.io/component']).sort();

    expect([clientsOf('orders-pooler'), clientsOf('orders')]).toEqual([['web'], ['controller', 'database', 'pooler']]);
  });

  test.each([
    ['pooler-uri', {}, ''],
    ['pooler-uri', withTls(ServerTls.fromSecret(AppSecret.existing('own', ['tls.crt', 'tls.key', 'ca.crt']))), '?sslmode=require'],
    ['verifying-pooler-uri', withTls(ServerTls.certManager('ca')), '?sslmode=verify-full&sslrootcert=/etc/server-ca/orders-server-tls/ca.crt'],
  ])('gives clients a uri, and requires TLS only with tls: %#', (key, props, query) => {
    const database = pooled(props);
    const chart = Chart.of(database);
    aWebApp(chart).connectTo(database.pooled('orders'), { env: { URL: 'uri' } });

    expect(objectOf(chart, 'Deployment', 'api').spec.template.spec.containers[0].env)
      .toContainEqual({ name: 'URL', valueFrom: { secretKeyRef: { name: 'orders-db-orders', key } } });
    expect(JSON.parse(filesOf(chart, 'orders-controller', 'controller')['want.json']).secrets[1].strings[key])
      .toBe(`postgresql://orders:{password}@orders-pooler.{namespace}.svc:5432/orders${query}`);
    expect(iniOf(props).match(/.*sslmode.*/g)).toEqual(query ? ['client_tls_sslmode = require', 'server_tls_sslmode = verify-full'] : ['client_tls_sslmode = prefer']);
  });

  test('isn\'t bypassed by the uri of an existing Secret', () => {
    const database = pooled({ databases: [{ name: 'orders', credentials: Credentials.fromSecret('own') }] });
    aWebApp(Chart.of(database)).connectTo(database.pooled('orders'));

    expect(JSON.stringify(objectOf(Chart.of(database), 'Deployment', 'api')).match(/"key":"[\w-]*uri"/g)).toEqual(['"key":"pooler-uri"']);
  });

  test('hibernates with its database', () => {
    expect([false, true].map((hibernate) => pooled({ hibernate }).poolerDeployment!.toJson().spec.replicas)).toEqual([2, 0]);
  });

  test('has default pools that fit max_connections and each connectionLimit', async () => {
    const from = (min: number, max: number) => fc.integer({ min, max });
    await fc.assert(fc.property(from(1, 5), from(100, 500), fc.array(from(5, 90), { minLength: 1, maxLength: 6 }), (replicas, most, limits) => {
      const databases = limits.map((connectionLimit, i) => ({ name: `db${i}`, connectionLimit }));
      const ini = iniOf({ pooler: { replicas }, databases, engine: postgresql({ max_connections: String(most) }) });
      const opened = [...ini.matchAll(/max_db_connections=(\d+)/g)].map(([, limit]) => replicas * Number(limit));

      expect(opened.reduce((sum, one) => sum + one, replicas)).toBeLessThan(most - 9);
      expect(limits.filter((limit, i) => !(opened[i] > 0 && opened[i] <= limit))).toEqual([]);
    }), { numRuns: runs(50), seed: 1 });
  });

  test('gives other users the connections that a connectionLimit leaves', () => {
    expect(iniOf({ databases: [{ name: 'a' }, { name: 'b', connectionLimit: 4 }] }).match(/(default_pool_size = |b = max_user_connections=)\d+/g))
      .toEqual(['b = max_user_connections=2', 'default_pool_size = 32']);
  });

  test('accepts the largest pool that fits', () => {
    expect(iniOf(withParameters({ default_pool_size: '42' }))).toContain('max_db_connections=42 ');
  });

  test.each([
    [withParameters({ default_pool_size: '43' }), 'pooler can open 92 server connections (2 pods, each with 43 in its pools and 3 for itself), and max_connections leaves 91 for clients: lower default_pool_size in pooler.parameters or pooler.replicas, or raise max_connections by 1'],
    [withParameters({ default_pool_size: '40', reserve_pool_size: '5' }), 'pooler can open 96 server connections'],
    [{ pooler: { replicas: 30 } }, 'pooler can open 120 server connections'],
    [withParameters({ default_pool_size: '0' }), 'pooler.parameters: default_pool_size must be a whole number from 1 to 999999999, got \'0\': use a number in this range'],
    [withParameters({ min_pool_size: '35' }), 'pooler.parameters: min_pool_size must be at most the pool size of 34, got \'35\': lower it'],
    [withParameters({ query_timeout: '5s' }), 'pooler.parameters: query_timeout must be a number of seconds, without a unit, got \'5s\': use a value such as \'30\''],
    [withParameters({ max_client_conns: '5' }), 'pooler.parameters: max_client_conns isn\'t among the known parameters of PgBouncer: did you mean \'max_client_conn\'?'],
    [withParameters({ auth_type: 'trust' }), 'pooler.parameters: auth_type is reserved for the library, got \'trust\': leave it out'],
    [withParameters({ server_tls_sslmode: 'disable' }), 'pooler.parameters: server_tls_sslmode follows from tls of the engine, got \'disable\': leave it out'],
    [withParameters({ pool_mode: 'session' }), 'pooler.parameters: pool_mode has a prop, got \'session\': use pooler.poolMode'],
    [{ engine: mysql() }, 'pooler is PgBouncer, which works only with DatabaseEngine.postgresql(), got mysql: leave it out'],
    [{ databases: [{ name: 'pgbouncer' }] }, 'pooler reserves the name \'pgbouncer\' for its console: rename that database or user'],
    [{ databases: [{ name: 'a', connectionLimit: 1 }] }, 'connectionLimit of \'a\' must allow a connection for each of the pooler\'s 2 pods, got 1: raise it'],
  ])('refuses wrong props: %#', (props, message) => {
    expect(() => pooled(props)).toThrow(`[shop/orders] ${message}`);
  });

  test('refuses the connections that it can\'t serve', () => {
    const databases = [{ name: 'orders', users: [{ name: 'cdc', privileges: DatabasePrivileges.REPLICATION }] }];

    expect(() => pooled({ databases }).pooledUser('cdc')).toThrow('\'cdc\' is a replication user, which the pooler doesn\'t accept: use user(\'cdc\')');
    expect(() => aDatabase(aChart()).pooled('orders')).toThrow('it has no pooler: set pooler: {}, or use database() or user()');
  });
});
