import { Chart } from 'cdk8s';
import { Connection, ExternalConnectionProps, IConnectable } from '../../../lib';
import { aChart, aLenientChart, aDatabase, aWebApp, objectOf, objectsOf } from '../../given';

const tcp = (...ports: (number | string)[]) => ports.map((port) => ({ protocol: 'TCP', port }));
const web = (instance: string) => ({ podSelector: { matchLabels: { 'app.kubernetes.io/instance': instance, 'app.kubernetes.io/component': 'web' } } });
const inNamespace = (name: string) => ({ namespaceSelector: { matchLabels: { 'kubernetes.io/metadata.name': name } } });
const MEMBERS = { podSelector: { matchLabels: { 'app.kubernetes.io/instance': 'orders', 'app.kubernetes.io/component': 'database' } } };

/** The egress rules of a policy, without DNS, which the first three rules allow. */
function egressOf(policy: any): any[] {
  return policy.spec.egress.slice(3);
}

describe('a connection between two apps', () => {
  const chart = aLenientChart();
  const [frontend, api] = [aWebApp(chart, {}, 'frontend'), aWebApp(chart, { port: 9000 }, 'api')];
  frontend.connectTo(api);

  test('both network policies allow the pods\' port only', () => {
    expect(egressOf(objectOf(chart, 'NetworkPolicy', 'frontend'))).toEqual([{ to: [web('api')], ports: tcp(9000, 'http') }]);
    expect(objectOf(chart, 'NetworkPolicy', 'api').spec.ingress).toEqual([{ from: [web('frontend')], ports: tcp(9000, 'http') }]);
  });

  test('only one direction is allowed', () => {
    expect(egressOf(objectOf(chart, 'NetworkPolicy', 'api'))).toEqual([]);
    expect(objectOf(chart, 'NetworkPolicy', 'frontend').spec).not.toHaveProperty('ingress');
  });
});

describe('a connection between an app and a database', () => {
  const chart = aLenientChart();
  aWebApp(chart).connectTo(aDatabase(chart));

  test('the app can reach the server, but not Patroni', () => {
    expect(egressOf(objectOf(chart, 'NetworkPolicy', 'api'))).toEqual([{ to: [MEMBERS], ports: tcp(5432) }]);
  });

  test('the database accepts its members, the app and the controller', () => {
    const controller = { podSelector: { matchLabels: { 'app.kubernetes.io/instance': 'orders', 'app.kubernetes.io/component': 'controller' } } };
    expect(objectOf(chart, 'NetworkPolicy', 'orders').spec.ingress).toEqual([
      { from: [web('api')], ports: tcp(5432) },
      { from: [controller], ports: tcp(5432, 8008) },
      { from: [MEMBERS], ports: tcp(5432, 8008) },
    ]);
  });

  test('members can reach each other and the API server', () => {
    expect(egressOf(objectOf(chart, 'NetworkPolicy', 'orders'))).toEqual([{ to: [MEMBERS], ports: tcp(5432, 8008) }, { ports: tcp(443, 6443) }]);
  });
});

describe('a connection between two namespaces', () => {
  const shop = aLenientChart('shop');
  const site = new Chart(shop.node.root, 'site', { namespace: 'site' });
  const stock = aWebApp(shop, {}, 'stock');
  aWebApp(site, {}, 'pages').connectTo(stock);

  test('each network policy selects the other namespace', () => {
    expect(egressOf(objectOf(site, 'NetworkPolicy', 'pages'))).toEqual([{ to: [{ ...web('stock'), ...inNamespace('shop') }], ports: tcp(8080, 'http') }]);
    expect(objectOf(shop, 'NetworkPolicy', 'stock').spec.ingress).toEqual([{ from: [{ ...web('pages'), ...inNamespace('site') }], ports: tcp(8080, 'http') }]);
  });

  test('the host name contains the namespace', () => {
    expect(objectOf(site, 'ConfigMap', 'pages-binding-stock').data.host).toBe('stock.shop.svc');
  });
});

describe('a connection to an external service', () => {
  const connected = (props: Partial<ExternalConnectionProps>, times = 1): any => {
    const app = aWebApp(aLenientChart());
    for (let i = 0; i < times; i++) {
      app.connectTo(Connection.external({ host: 'pay.example.com', ports: [443], ...props }));
    }
    return objectOf(app, 'NetworkPolicy', 'api');
  };

  beforeAll(() => jest.spyOn(console, 'warn').mockImplementation());
  afterAll(() => jest.restoreAllMocks());

  test('allows all public addresses on its ports, and no internal address', () => {
    const [{ to: [{ ipBlock }], ports }] = egressOf(connected({ ports: [443, 8443] }));
    expect(ports).toEqual(tcp(443, 8443));
    expect(ipBlock.cidr).toBe('0.0.0.0/0');
    expect(ipBlock.except).toEqual(expect.arrayContaining(['10.0.0.0/8', '169.254.0.0/16', '172.16.0.0/12', '192.168.0.0/16']));
  });

  test('warns once about the allowed addresses', () => {
    const app = aWebApp(aChart());
    [1, 2].forEach(() => app.connectTo(Connection.external({ host: 'pay.example.com', ports: [443] })));
    expect(app.node.metadata.map(({ data }) => data)).toEqual([
      'connectTo(\'pay.example.com\') opens port 443 to all public IPv4 addresses, and to no private address: NetworkPolicies don\'t support host names. '
      + 'Set cidrs, or choose a network plugin that supports them with EgressByName.of(app)',
    ]);
  });

  test.each([['192.0.2.7', '192.0.2.7/32'], ['2001:db8::7', '2001:db8::7/128']])('allows only %s', (host, cidr) => {
    expect(egressOf(connected({ host }))).toEqual([{ to: [{ ipBlock: { cidr } }], ports: tcp(443) }]);
  });

  test('rejects a block that Kubernetes 1.36 and later reject', () => {
    const app = aWebApp(aChart());
    const cidrs = ['192.168.0.5/24', '192.168.0.0/24', '::ffff:10.1.2.3/128'];
    expect(() => app.connectTo(Connection.external({ host: 'pay.example.com', ports: [443], cidrs })))
      .toThrow(/write '192.168.0.0\/24', or '192.168.0.5\/32' for a single address\n.*write '10.1.2.3\/32'$/);
  });

  test('allows only the given blocks', () => {
    expect(egressOf(connected({ cidrs: ['203.0.113.0/24', '2001:db8::/32'] })))
      .toEqual([{ to: [{ ipBlock: { cidr: '2001:db8::/32' } }, { ipBlock: { cidr: '203.0.113.0/24' } }], ports: tcp(443) }]);
  });

  test('renders a repeated connection once', () => {
    expect(egressOf(connected({}, 3))).toHaveLength(1);
  });
});

describe('a rejected connection', () => {
  test.each([
    ['its name is in use', { name: 'stock' }],
    ['its name is invalid', { name: 'My Orders' }],
    ['the target has no such entry', { env: { PGHOST: 'hostname' } }],
    ['a variable is in use', { env: { REGION: 'host' } }],
  ])('changes no network policy if %s', (_, options) => {
    const chart = aChart();
    const [app, orders] = [aWebApp(chart, { env: { REGION: 'eu' } }), aDatabase(chart)];
    app.connectTo(aDatabase(chart, {}, 'stock'));
    const before = objectsOf(chart);
    expect(() => app.connectTo(orders, options)).toThrow();
    expect(objectsOf(chart)).toEqual(before);
    expect(egressOf(objectOf(chart, 'NetworkPolicy', 'api')).flatMap(({ to }) => to)).toEqual([
      { podSelector: { matchLabels: { 'app.kubernetes.io/instance': 'stock', 'app.kubernetes.io/component': 'database' } } },
    ]);
    expect(JSON.stringify(objectOf(chart, 'NetworkPolicy', 'orders').spec.ingress)).not.toContain('"api"');
  });
});

test('a construct of the user\'s own can be connected to', () => {
  const mailer: IConnectable = { endpoint: Connection.external({ host: '192.0.2.7', ports: [587] }) };
  const app = aWebApp(aChart());
  app.connectTo(mailer);
  expect(egressOf(objectOf(app, 'NetworkPolicy', 'api'))).toEqual([{ to: [{ ipBlock: { cidr: '192.0.2.7/32' } }], ports: tcp(587) }]);
});
