import { ApiObject, Chart } from 'cdk8s';
import {
  AppSecret, Connection, DatabaseEngine, EnvFrom, ForeignWorkload, MysqlVersion, PatternDefaults, Peer,
  PostgresSslMode, PostgresVersion, ServerTls,
} from '../../lib';
import {
  aBroker, aChart, aDatabase, aKeyValueStore, aOneOffJob, aWebApp, filesOf, objectOf, objectsOf, rabbitmq, valkey,
} from '../given';
import { anOperatorDatabase } from './cloudnative-pg/given';

const tls = ServerTls.generated();
const postgresql = (given?: ServerTls) => DatabaseEngine.postgresql({ version: PostgresVersion.V18, tls: given });
const CA_FILE = '/etc/server-ca/orders-generated-ca/ca.crt';
const BUNDLE = '/etc/server-ca/_all/ca.crt';
const podOf = (chart: Chart) => objectOf(chart, 'Deployment', 'api').spec.template.spec;
const wantOf = (chart: Chart) => JSON.parse(filesOf(chart, 'orders-controller', 'controller')['want.json']);

/** The variables for TLS of a container, with `secret/key` for a reference. */
function variablesOf({ env }: any): Record<string, string> {
  return Object.fromEntries(env.filter(({ name }: any) => /SSL|CERTS|URL/.test(name))
    .map(({ name, value, valueFrom }: any) =>
      [name, value ?? `${valueFrom.secretKeyRef.name}/${valueFrom.secretKeyRef.key}`]));
}
const variables = (chart: Chart) => variablesOf(podOf(chart).containers[0]);
const verifying = (file: string, secret = 'orders-generated-ca') =>
  ({ PGSSLMODE: `${secret}/PGSSLMODE`, PGSSL: `${secret}/PGSSLMODE`, PGSSLROOTCERT: file, NODE_EXTRA_CA_CERTS: file });

describe.each(Object.entries({
  'PostgreSQL by default': (chart: Chart) => aDatabase(chart, { pooler: {} }),
  'PostgreSQL': (chart: Chart) => aDatabase(chart, { engine: postgresql(tls) }),
  'MySQL': (chart: Chart) => aDatabase(chart, { engine: DatabaseEngine.mysql({ version: MysqlVersion.V9_7, tls }) }),
  'RabbitMQ': (chart: Chart) => aBroker(chart, undefined, { engine: rabbitmq({ tls }) }, 'orders'),
  'Valkey': (chart: Chart) => aKeyValueStore(chart, { engine: valkey({ tls }) }, 'orders'),
}))('the generated certificate of %s', (_, create) => {
  test('has the name of each Service, also in a chart without a namespace', () => {
    const chart = aChart();
    create(chart);
    const services = objectsOf(chart).filter(({ kind, spec }) => kind === 'Service' && spec.clusterIP !== 'None');
    const bare = new Chart(chart.node.scope!, 'bare');
    create(bare);

    expect(wantOf(bare).certificate.hosts)
      .toEqual(expect.arrayContaining(services.map(({ metadata }) => `${metadata.name}.{namespace}.svc`)));
  });

  test('reaches clients without its key', () => {
    const chart = aChart();
    const cluster = create(chart);
    aWebApp(chart).connectTo(cluster, { proxy: false, env: { SSL_CERT_FILE: 'ca-file' } });
    const ofClient = JSON.stringify(podOf(chart));

    expect(variables(chart).SSL_CERT_FILE).toBe(CA_FILE);
    expect([ofClient.includes('"orders-generated-ca"'), ofClient.includes('generated-tls')]).toEqual([true, false]);
  });
});

describe('an app that connects to PostgreSQL', () => {
  test('verifies it with nothing but connectTo, and has a URI without a query', () => {
    const chart = aChart();
    aWebApp(chart).connectTo(aDatabase(chart), { env: { URL: 'uri' } });

    expect(variables(chart)).toEqual({ ...verifying(CA_FILE), URL: 'orders-db-orders/uri' });
    expect(JSON.stringify(objectsOf(chart))).not.toContain('?sslmode');
  });

  test('has a JDBC URL that verifies, unless another variable adds the query', () => {
    const chart = aChart();
    const url = 'jdbc:postgresql://orders-primary.shop.svc:5432/orders';
    aWebApp(chart, { env: { TUNED_URL: '$(BASE_URL)?socketTimeout=10' } })
      .connectTo(aDatabase(chart), { env: { URL: 'jdbc', BASE_URL: 'jdbc' } });

    expect(variables(chart)).toMatchObject({
      URL_SSLMODE: 'orders-generated-ca/verification', URL: `${url}?sslmode=$(URL_SSLMODE)&sslrootcert=${CA_FILE}`,
      BASE_URL: url,
    });
  });

  test('gets the CAs of two databases and a store in one file, whatever the order of connections', () => {
    const [pod, reversed] = [1, -1].map((order) => {
      const chart = aChart();
      const app = aWebApp(chart);
      const store = aKeyValueStore(chart, { engine: valkey({ tls }) });
      const env = { NODE_EXTRA_CA_CERTS: 'ca-file' };
      [aDatabase(chart), aDatabase(chart, {}, 'stock'), store].sort(() => order)
        .forEach((server) => app.connectTo(server, server === store ? { env } : {}));
      return podOf(chart);
    });
    const joiner = pod.initContainers.find(({ name }: any) => name === 'server-cas');

    expect(variablesOf(pod.containers[0])).toEqual(verifying(BUNDLE));
    expect(joiner.command.slice(3))
      .toEqual([BUNDLE, ...['jobs', 'orders', 'stock'].map((name) => CA_FILE.replace('orders', name))]);
    expect(Object.values(variablesOf(joiner)))
      .toEqual(['orders-generated-ca/PGSSLMODE', 'stock-generated-ca/PGSSLMODE']);
    expect(reversed).toEqual(pod);
  });

  test.each(Object.entries({
    'a managed one': () => Connection.postgresql({
      name: 'managed', host: 'db.example.com', cidrs: ['10.0.0.0/24'], database: 'feeds',
      sslMode: PostgresSslMode.REQUIRE, secret: AppSecret.existing('managed', ['username', 'password']),
    }),
    'a bare port': () => Connection.external({ host: 'db.example.com', cidrs: ['10.0.0.0/24'], ports: [5432] }),
    'a port that its host has assigned': () =>
      Connection.external({ host: 'db.example.com', cidrs: ['10.0.0.0/24'], ports: [25060] }),
    'CloudNativePG': (chart: Chart) => anOperatorDatabase(chart, {}, 'stock'),
  }))('isn\'t locked out of %s by variables of libpq', (_, other) => {
    const chart = aChart();
    const app = aWebApp(chart);
    app.connectTo(aDatabase(chart));
    app.connectTo(other(chart));

    expect(variables(chart)).toEqual({ NODE_EXTRA_CA_CERTS: CA_FILE });
  });

  test.each([
    [[443, 587, 3306, 9200], verifying(CA_FILE)],
    ...[5432, 5433, 6432, 6543, 25060].map((port) => [[443, port], { NODE_EXTRA_CA_CERTS: CA_FILE }]),
  ])('that may reach the ports %j gets %j', (ports: any, expected) => {
    const chart = aChart();
    const app = aWebApp(chart);
    app.connectTo(aDatabase(chart));
    app.networkPolicy.allowTo(Peer.internet(), ports);

    expect(variables(chart)).toEqual(expected);
  });

  test.each([
    ['SECRET_KEY', verifying(CA_FILE)],
    ['PGSSLMODE', { PGSSLROOTCERT: CA_FILE, NODE_EXTRA_CA_CERTS: CA_FILE }],
    ['NODE_EXTRA_CA_CERTS', { PGSSLROOTCERT: CA_FILE }],
  ])('keeps the key %s of a Secret in envFrom', (key, added) => {
    const chart = aChart();
    aWebApp(chart, { envFrom: [EnvFrom.secret(AppSecret.existing('settings', [key]))] }).connectTo(aDatabase(chart));

    expect(variables(chart)).toEqual(added);
  });

  test.each([
    [{ PGSSLMODE: 'disable' }, { PGSSLROOTCERT: CA_FILE, NODE_EXTRA_CA_CERTS: CA_FILE }],
    [{ PGSSL: 'require' }, { ...verifying(CA_FILE), PGSSL: 'require' }],
    [{ NODE_EXTRA_CA_CERTS: '/etc/company.crt' }, { PGSSLROOTCERT: CA_FILE }],
  ])('keeps its own %j', (env, added) => {
    const chart = aChart();
    aWebApp(chart, { env }).connectTo(aDatabase(chart));

    expect(variables(chart)).toEqual({ ...env, ...added });
  });

  test('follows the rolling update of the members with the entry sslmode, as a variable and as a file', () => {
    const chart = aChart();
    const orders = aDatabase(chart);
    const variable = orders.endpoint.variable('sslmode');
    aWebApp(chart, { variables: { DB_SSL: variable } }).connectTo(orders);

    expect(variables(chart).DB_SSL).toBe('orders-generated-ca/sslmode');
    expect(objectOf(chart, 'ConfigMap', 'api-binding-orders').data.sslmode).toBeUndefined();
  });

  test('starts only when its file has the CA of a declared certificate too', () => {
    const chart = aChart();
    const own = ServerTls.fromSecret(AppSecret.existing('own', ['tls.crt', 'tls.key', 'ca.crt']));
    aWebApp(chart).connectTo(aDatabase(chart, { engine: postgresql(own) }));

    expect(podOf(chart).volumes).toContainEqual({
      name: 'ca-orders-generated-ca',
      secret: { secretName: 'orders-generated-ca', items: [{ key: 'with-own.crt', path: 'ca.crt' }] },
    });
    expect(wantOf(chart).certificate.declared).toBe('own');
  });

  test('gets the variables as a ForeignWorkload', () => {
    const chart = aChart();
    const labels = { app: 'api' };
    const template = { metadata: { labels }, spec: { containers: [{ name: 'api', image: 'ghcr.io/acme/api:1.0.0' }] } };
    const spec = { selector: { matchLabels: labels }, template };
    const metadata = { name: 'api' };
    const object = new ApiObject(chart, 'api', { apiVersion: 'apps/v1', kind: 'Deployment', metadata, spec });
    ForeignWorkload.of(object).connectTo(aDatabase(chart));
    ForeignWorkload.of(object).networkPolicy.allowTo(Peer.internet(), [443]);

    expect(variables(chart)).toEqual(verifying(CA_FILE));
  });

  test('takes the variables from the last binding of another namespace, which sees all others', () => {
    const chart = aChart('sales');
    PatternDefaults.of(chart).set({ apiServer: { cidrs: ['10.96.0.1/32'] } });
    const app = aWebApp(chart);
    [Connection.shared('stock', 'shop'), Connection.shared('jobs', 'shop'), aDatabase(chart)]
      .forEach((server) => app.connectTo(server, { proxy: false }));
    const [first, last] = podOf(chart).initContainers;

    expect(variables(chart)).toEqual({
      ...Object.fromEntries(Object.keys(verifying('')).map((name) => [name, `api-binding-jobs/${name}`])),
      PGSSL: 'api-binding-jobs/PGSSLMODE',
    });
    expect([first.command.at(-1), last.command.at(-1)]).toEqual(['/etc/binding/binding.json', BUNDLE]);
    expect(last.volumeMounts.map(({ mountPath }: any) => mountPath))
      .toEqual(expect.arrayContaining(['/bindings/stock', '/bindings/jobs', '/bindings/orders']));
  });
});

test('a OneOffJob keeps its template, and its binding requires TLS', () => {
  const chart = aChart();
  aOneOffJob(chart).connectTo(aDatabase(chart), { env: { PGSSLMODE: 'sslmode' } });
  const { spec } = objectsOf(chart).find(({ kind, metadata }) => kind === 'Job' && metadata.name.startsWith('import'));

  expect(JSON.stringify(spec)).not.toContain('generated');
  expect(variablesOf(spec.template.spec.containers[0])).toEqual({ PGSSLMODE: 'disable' });
  expect(objectOf(chart, 'ConfigMap', 'import-binding-orders').data.sslmode).toBe('require');
});

test.each(Object.entries({
  'use ServerTls.selfSigned()': (chart: Chart) => anOperatorDatabase(chart, { engine: postgresql(tls) }),
  'the engine has no controller': (chart: Chart) =>
    aBroker(chart, (cluster) => ({ files: cluster.resolveTls(tls).files })),
}))('ServerTls.generated() is refused where nothing generates it: %s', (message, create) => {
  expect(() => create(aChart())).toThrow(message);
});
