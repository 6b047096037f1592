import { execFileSync } from 'child_process';
import { join } from 'path';
import { ApiObject, Chart, Size } from 'cdk8s';
import {
  AppSecret, Connection, Credentials, FileSource, ForeignWorkload, IConnectable, MessageBroker, MysqlSslMode,
  Peer, PostgresSslMode, Variable,
} from '../../../lib';
import {
  aChart, aLenientChart, aDatabase, aKeyValueStore, aMigration, aWebApp, filesOf, mysql, objectOf, objectsOf, rabbitmq, warningsOf,
} from '../../given';
import { describeWithPython } from '../../python';
import { anOperatorDatabase } from '../../replicated/cloudnative-pg/given';
import { aTeam } from './given';

const secret = AppSecret.existing('login', ['username', 'password']);
const onlyPassword = AppSecret.existing('login', ['password']);
const ca = FileSource.secret(AppSecret.existing('ca', ['pem']), 'pem');
const server = { host: '10.1.1.1', secret };
const own = [{ name: 'orders', credentials: Credentials.fromSecret('login') }];
const managed = Connection.postgresql({ ...server, database: 'orders' });
const LOGIN = '{username}:{password}';
const env = { DATABASE_URL: 'uri' };
const podOf = (chart: Chart) => objectOf(chart, 'Deployment', 'api').spec.template.spec;

describe('a variable with the uri, whose Secret has only the login,', () => {
  test.each<[string, (chart: Chart) => IConnectable]>([
    [`postgresql://${LOGIN}@10.1.1.1:5432/orders`, () => managed],
    [`postgresql://${LOGIN}@10.1.1.1:5432?sslmode=verify-ca&sslrootcert=/bindings/db/ca.crt`,
      () => Connection.postgresql({ ...server, ca, sslMode: PostgresSslMode.VERIFY_CA })],
    ['postgresql://me%40db:{password}@[fd00::1]:5432/%7Bpassword%7D', () => Connection.postgresql(
      { host: 'fd00::1', secret: onlyPassword, database: '{password}', entries: { username: 'me@db' } })],
    [`mysql://${LOGIN}@10.1.1.1:3306/blog?ssl-mode=REQUIRED`,
      () => Connection.mysql({ ...server, database: 'blog', sslMode: MysqlSslMode.REQUIRED })],
    ['rediss://default:{password}@10.1.1.1:6379/2',
      () => Connection.redis({ ...server, secret: onlyPassword, tls: true, database: 2 })],
    [`postgresql://${LOGIN}@orders-primary.shop.svc:5432/orders`, (chart) => aDatabase(chart, { databases: own })],
    [`postgresql://${LOGIN}@orders-pooler.shop.svc:5432/orders`,
      (chart) => aDatabase(chart, { databases: own, pooler: {} }).pooled('orders')],
    [`postgresql://${LOGIN}@orders-rw.shop.svc:5432/orders?sslmode=require`,
      (chart) => anOperatorDatabase(chart, { databases: own })],
    [`mysql://${LOGIN}@orders-primary.shop.svc:3306/orders`,
      (chart) => aDatabase(chart, { databases: own, engine: mysql() })],
    [`redis://${LOGIN}@jobs-primary.shop.svc:6379/0`, (chart) => aKeyValueStore(chart, { accounts: own })],
    [`amqp://${LOGIN}@events-client.shop.svc:5672/%2F`, (chart) =>
      new MessageBroker(chart, 'events', { engine: rabbitmq(), storage: { size: Size.gibibytes(10) }, accounts: own })],
  ])('is %s', (uri, target) => {
    const chart = aTeam();
    aWebApp(chart).connectTo(target(chart), { name: 'db', env });

    const settings = JSON.parse(filesOf(chart, 'api', 'bind-db')['binding.json']);
    expect(settings.templates.uri).toBe(uri);
    expect(podOf(chart).containers[0].env)
      .toContainEqual({ name: 'DATABASE_URL', valueFrom: { secretKeyRef: { name: settings.secret, key: 'uri' } } });
  });

  test('is written before any other container starts, by the only one with a token', () => {
    const chart = aTeam();
    aWebApp(chart, { sidecars: [{ name: 'side', args: ['a'] }], init: [{ name: 'init', args: ['b'] }] })
      .connectTo(managed, { env });

    const { initContainers, containers, automountServiceAccountToken } = podOf(chart);
    const hasToken = ({ volumeMounts }: any) => volumeMounts.some(({ name }: any) => name.startsWith('token-'));
    expect([...initContainers, ...containers].map((one) => [one.name, hasToken(one)]))
      .toEqual([['bind-postgresql', true], ['side', false], ['init', false], ['api', false]]);
    expect(automountServiceAccountToken).toBe(false);
  });

  test('is the same by variable(), which needs the binding under its own name', () => {
    const [byEnv, byVariable, renamed] = [aTeam(), aTeam(), aTeam()];
    const variables = { DATABASE_URL: managed.variable('uri') };
    aWebApp(byEnv).connectTo(managed, { env });
    aWebApp(byVariable, { variables }).connectTo(managed);
    aWebApp(renamed, { variables }).connectTo(managed, { name: 'other' });

    expect(objectsOf(byVariable)).toEqual(objectsOf(byEnv));
    expect(() => objectsOf(renamed)).toThrow('call connectTo() without name and networkOnly');
  });

  test.each([
    [managed, Connection.postgresql({ host: '10.2.2.2', secret })],
    [managed, Connection.postgresql({ ...server, database: 'orders', secret: AppSecret.existing('b', secret.keys) })],
    [Connection.shared('orders', 'production'), Connection.shared('orders', 'staging')],
  ])('is never that of another connection with the same name (%#)', (first, second) => {
    const api = aWebApp(aTeam(), { variables: { SECOND: second.variable('uri') } });
    api.connectTo(first);
    api.connectTo(second, { name: 'second' });

    expect(() => objectsOf(api)).toThrow('or set the variable in its env');
  });

  test.each([
    [['user', 'password'], '{ username: \'user\' }'],
    [['username', 'postgres-password'], '{ password: \'postgres-password\' }'],
  ])('is rejected with the keys %j', (keys, solution) => {
    const target = Connection.postgresql({ ...server, secret: AppSecret.existing('login', keys) });

    expect(() => aWebApp(aTeam()).connectTo(target, { env })).toThrow(solution);
  });

  test('restarts the app for another host, and migrates its database', () => {
    const [before, after] = ['10.1.1.1', '10.1.1.2'].map((host) => {
      const chart = aTeam();
      const api = aWebApp(chart);
      [api, aMigration(chart, { before: [api] })]
        .forEach((one) => one.connectTo(Connection.mysql({ host, secret }), { env }));
      return { job: objectsOf(chart).find(({ kind }) => kind === 'Job'), app: objectOf(chart, 'Deployment', 'api') };
    });

    expect(after.job.metadata.name).not.toBe(before.job.metadata.name);
    expect(after.app.spec.template).not.toEqual(before.app.spec.template);
  });

  test('needs a ServiceAccount of its own in a foreign workload', () => {
    const connect = (serviceAccountName?: string) => {
      const chart = aTeam();
      const template = { metadata: { labels: { a: 'b' } }, spec: { serviceAccountName, containers: [{ name: 'a' }] } };
      const spec = { template, selector: { matchLabels: { a: 'b' } } };
      const props = { apiVersion: 'apps/v1', kind: 'Deployment', metadata: { name: 'api' }, spec };
      const foreign = ForeignWorkload.of(new ApiObject(chart, 'api', props));
      foreign.connectTo(managed, { env });
      foreign.networkPolicy.allowTo(Peer.internet(), [443]);
      return chart;
    };

    expect(podOf(connect('own')).initContainers).toMatchObject([{ name: 'bind-postgresql' }]);
    expect(objectOf(connect('own'), 'RoleBinding', 'api-binding-postgresql').subjects[0].name).toBe('own');
    expect(() => connect()).toThrow('give the pods a ServiceAccount of their own');
  });

  test('warns if its pods would reach any address', () => {
    const api = aWebApp(aLenientChart());
    api.connectTo(managed, { env });

    expect(warningsOf(() => objectsOf(api))).toEqual([expect.stringContaining('set apiServer in PatternDefaults')]);
  });
});

describe('a derived entry without a secret is a plain variable:', () => {
  const verified = { ...server, sslMode: PostgresSslMode.VERIFY_FULL };

  test.each([
    ['jdbc', 'jdbc:postgresql://10.1.1.1:5432/orders', managed],
    ['jdbc', 'jdbc:postgresql://10.1.1.1:5432/?sslmode=verify-full&sslfactory=org.postgresql.ssl.DefaultJavaSSLFactory',
      Connection.postgresql({ ...verified, entries: { sslrootcert: 'system' } })],
    ['jdbc', 'jdbc:mysql://10.1.1.1:3306/blog', Connection.mysql({ ...server, database: 'blog' })],
    ['sslmode', 'prefer', managed],
    ['ca-file', '/bindings/postgresql/ca.crt', Connection.postgresql({ ...verified, ca })],
    ['uri', 'postgresql://iam@10.1.1.1:5432',
      Connection.postgresql({ host: '10.1.1.1', entries: { username: 'iam' } })],
    ['database', '0', Connection.redis(server)],
  ])('%s is %s', (entry, value, target) => {
    const chart = aChart();
    aWebApp(chart).connectTo(target, { env: { A: entry } });

    expect(podOf(chart).containers[0].env).toContainEqual({ name: 'A', value });
    expect(podOf(chart).initContainers).toBeUndefined();
  });
});

describe('the encoded parts of a login', () => {
  const FILL = `import json, sys
from cdk8s_patterns.jobs.complete_binding import filled
entries = filled(json.loads(sys.argv[1]), {'username': b'me@db', 'password': b'a#b?c/d %'})
print(json.dumps({name: value.decode() for name, value in entries.items()}))`;

  describeWithPython('give a valid URL', () => {
    test.each<[string, (chart: Chart) => Connection]>([
      ['a managed server', () => managed],
      ['a mail server', () => Connection.smtp(server)],
      ['a database with your own Secret', (chart) => aDatabase(chart, { databases: own }).endpoint],
    ])('for %s', (_, target) => {
      const chart = aTeam();
      const connection = target(chart);
      const [user, password] = ['encoded-username', 'encoded-password'].map((entry) => connection.variable(entry));
      const variables = { URL: Variable.compose('other://{user}:{password}@10.1.1.1/', { user, password }) };
      aWebApp(chart, { variables }).connectTo(connection);
      const { templates } = JSON.parse(filesOf(chart, 'api', `bind-${connection.name}`)['binding.json']);
      const cwd = join(__dirname, '../../../lib/programs');
      const written = JSON.parse(execFileSync('python3', ['-Bc', FILL, JSON.stringify(templates)], { cwd }).toString());

      const byName = Object.fromEntries(podOf(chart).containers[0].env.map((one) => [one.name, one]));
      const url = new URL(byName.URL.value
        .replace(/\$\((\w+)\)/g, (__, name) => written[byName[name].valueFrom.secretKeyRef.key]));
      expect([url.username, url.password, url.host].map(decodeURIComponent)).toEqual(['me@db', 'a#b?c/d %', '10.1.1.1']);
    });
  });
});
