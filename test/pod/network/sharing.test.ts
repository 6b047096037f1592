import { App, Chart, Size } from 'cdk8s';
import {
  AppSecret, Connection, Credentials, DatabaseEngine, DatabasePrivileges, Expose, Exposure, MessageBroker, PatternDefaults, Peer,
  PostgresVersion, ScalingTrigger, ServerTls,
} from '../../../lib';
import { aDatabase, aKeyValueStore, aWebApp, aWorker, objectOf, objectsOf, rabbitmq, warningsOf } from '../../given';
import { anOperatorDatabase } from '../../replicated/cloudnative-pg/given';
import { aTeam } from './given';

const databases = [{ name: 'orders', users: [{ name: 'reports', privileges: DatabasePrivileges.READ_ONLY }] }];
const GRANT = 'orders.for.reports.sales';
const peer = (instance: string, namespace: string) => ({
  podSelector: { matchLabels: { 'app.kubernetes.io/instance': instance } },
  namespaceSelector: { matchLabels: { 'kubernetes.io/metadata.name': namespace } },
});
const offerOf = (chart: Chart) => JSON.parse(objectOf(chart, 'ConfigMap', GRANT).data['offer.json']);
const readable = (chart: Chart) => objectOf(chart, 'Role', GRANT).rules
  .flatMap(({ verbs, resourceNames }: any) => resourceNames.map((name: string) => `${verbs} ${name}`));

describe('the owner of a shared connection', () => {
  test.each<[string, number, string[], (chart: Chart) => Connection]>([
    ['primary', 5432, ['user-reports', 'generated-ca'], (chart) => aDatabase(chart, { databases }).user('reports')],
    ['pooler', 5432, ['user-reports', 'generated-ca'], (chart) => aDatabase(chart, { databases, pooler: {} }).pooledUser('reports')],
    ['rw', 5432, ['app'], (chart) => anOperatorDatabase(chart).endpoint],
    ['primary', 6379, ['account-orders'], (chart) => aKeyValueStore(chart, {}, 'orders').endpoint],
    ['client', 5672, ['account-orders'], (chart) =>
      new MessageBroker(chart, 'orders', { engine: rabbitmq(), storage: { size: Size.gibibytes(10) } }).endpoint],
    ['orders', 8080, [], (chart) => aWebApp(chart, {}, 'orders').endpoint],
  ])('to %s:%d opens one port, shows one login, and restarts nothing', (service, port, secrets, connection) => {
    const chart = aTeam();
    const shared = connection(chart);
    const others = () => objectsOf(chart).filter((one) => one.kind !== 'NetworkPolicy' && one.metadata.name !== GRANT);
    const before = others();

    shared.allowClient('reports', 'sales');
    if (port === 6379 || port === 5672) PatternDefaults.of(chart).acknowledge('shared-account-unlimited', 'one client');

    const rules = objectsOf(chart).flatMap(({ spec }) => spec?.ingress ?? [])
      .filter((rule) => JSON.stringify(rule).includes('sales'));
    expect(rules.map(({ from }) => from)).toEqual([[peer('reports', 'sales')]]);
    expect(rules[0].ports.map((one: any) => one.port).filter(Number)).toEqual([port]);
    expect(readable(chart)).toEqual([`get ${GRANT}`, ...secrets.map((name) => `get orders-${name}`)]);
    expect(objectOf(chart, 'RoleBinding', GRANT).subjects)
      .toEqual([{ kind: 'ServiceAccount', name: 'reports', namespace: 'sales' }]);
    expect(offerOf(chart).templates.uri ?? offerOf(chart).entries.uri).toContain(`${service}.shop.svc`);
    expect(others()).toEqual(before);
  });

  const credentials = Credentials.fromSecret('all');
  const accounts = [{ name: 'a', credentials }];
  test.each<[string | undefined, (chart: Chart) => Connection]>([
    [undefined, (chart) => aKeyValueStore(chart, { accounts }).endpoint],
    ['replication-password',
      (chart) => aDatabase(chart, { databases: accounts, systemCredentials: credentials }).endpoint],
    ['admin', (chart) => aWebApp(chart).endpoint.withSecret(AppSecret.existing('all', ['a', 'admin']), { token: 'a' })],
    ['other', (chart) => {
      aWorker(chart).connectTo(Connection.redis({ host: '10.1.1.1', secret: AppSecret.existing('all', ['other']) }));
      return aKeyValueStore(chart, { accounts }).endpoint;
    }],
  ])('is warned of the other keys in the Secret: %s', (key, connection) => {
    const chart = aTeam();
    PatternDefaults.of(chart).set({ strict: false });
    connection(chart).allowClient('reports', 'sales');

    expect(/which also has ([\w-]+)/.exec(warningsOf(() => objectsOf(chart)).join())?.[1]).toBe(key);
  });

  test('never shows the Secret with its private key, and requires the CA of a client with a fixed template', () => {
    const chart = aTeam();
    const engine = DatabaseEngine.postgresql({ version: PostgresVersion.V18, tls: ServerTls.certManager('ca') });
    aDatabase(chart, { engine }).endpoint.allowClient('reports', 'sales');

    expect(readable(chart)).toEqual([`get ${GRANT}`, 'get orders-db-orders', 'get orders-generated-ca']);
    expect(offerOf(chart).needsCa).toBe(true);
    expect(offerOf(chart).templates.uri).toContain('sslmode=verify-full&sslrootcert=/bindings/*/ca.crt');
    expect(JSON.stringify(offerOf(chart))).not.toContain('"orders-server-tls"');
  });

  test.each<[string, (connection: Connection) => void]>([
    ['has a connection to it already', (one) => [1, 2].forEach(() => one.allowClient('reports', 'sales'))],
    ['allowClient: namespace', (one) => one.allowClient('reports', '*')],
    ['all pods with the ServiceAccount', (one) => one.allowClient('reports', 'sales', 'default')],
    ['the chart has none', () => aWebApp(new Chart(new App(), 'a')).endpoint.allowClient('reports', 'sales')],
    ['call it in the app of the owner', () => Connection.shared('orders', 'shop').allowClient('reports', 'sales')],
  ])('gets the error: %s', (message, call) => {
    expect(() => call(aWebApp(aTeam()).endpoint)).toThrow(message);
  });
});

describe('a client in another namespace', () => {
  test('reaches only the pods of the owner, and mounts what its init container has fetched', () => {
    const chart = aTeam('sales');
    aWorker(chart, {}, 'reports').connectTo(Connection.shared('orders', 'shop'));

    const { initContainers, containers } = objectOf(chart, 'Deployment', 'reports').spec.template.spec;
    const mount = { name: 'fetched-orders', mountPath: '/bindings/orders' };
    expect(initContainers[0].volumeMounts).toContainEqual(mount);
    expect(containers[0].volumeMounts).toContainEqual({ ...mount, readOnly: true });
    expect(objectOf(chart, 'NetworkPolicy', 'reports').spec.egress)
      .toContainEqual({ to: [peer('orders', 'shop')], ports: [{ protocol: 'TCP' }] });
    expect(objectsOf(chart).filter(({ kind }) => kind === 'Role').flatMap(({ rules }) => rules).map((rule) => rule.resourceNames))
      .toEqual([['reports-binding-orders.tools'], ['reports-binding-orders']]);
  });

  test('of the same App gets both lines as an error, unless it needs only the network', () => {
    const app = new App();
    const [orders, reports] = [aDatabase(aTeam('shop', app)), aWorker(aTeam('sales', app))];

    expect(() => reports.connectTo(orders)).toThrow('Connection.shared(\'orders\', \'shop\')');
    reports.connectTo(orders, { networkOnly: true });
    expect(JSON.stringify(objectOf(orders, 'NetworkPolicy', 'orders').spec.ingress)).toContain('sales');
  });

  test('gets an error for a trigger of KEDA', () => {
    const triggers = [ScalingTrigger.redisListIn(Connection.shared('jobs', 'shop'), { listName: 'a', listLength: 5 })];

    expect(() => aWorker(aTeam('sales'), { eventScaling: { maxReplicas: 3, triggers } })).toThrow('another namespace');
  });

  test('is warned if it opens the port of a Service instead of that of the pods', () => {
    const reports = aWorker(aTeam('sales'));
    const pods = Peer.pods({ 'app.kubernetes.io/instance': 'api' }, 'shop');
    reports.connectTo(Connection.http({ host: 'api.shop.svc', pods }));

    expect(warningsOf(() => objectsOf(reports))).toEqual([expect.stringContaining('set podPort')]);
  });
});

describe('a client in a private network', () => {
  test.each<[string, string, (chart: Chart) => Connection]>([
    ['orders-primary', 'orders', (chart) => aDatabase(chart).endpoint],
    ['orders-pooler', 'orders-pooler', (chart) => aDatabase(chart, { pooler: {} }).pooled('orders')],
    ['jobs-primary', 'jobs', (chart) => aKeyValueStore(chart).endpoint],
  ])('reaches the pods of %s through a load balancer', (service, policy, target) => {
    const chart = aTeam();
    const expose = Expose.loadBalancer({ sourceRanges: ['10.8.0.0/16'] });
    new Exposure(chart, 'vpn', { target: target(chart), expose });

    const { selector, ports: [{ port, targetPort }] } = objectOf(chart, 'Service', service).spec;
    expect(objectOf(chart, 'Service', `${service}-lb`).spec).toMatchObject({ selector, ports: [{ port, targetPort }] });
    expect(objectOf(chart, 'NetworkPolicy', policy).spec.ingress)
      .toContainEqual({ from: [{ ipBlock: { cidr: '10.8.0.0/16' } }], ports: [{ protocol: 'TCP', port }] });
  });
});
