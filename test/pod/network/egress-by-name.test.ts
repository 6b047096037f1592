import { App, Chart } from 'cdk8s';
import { Account, ClusterDns, Connection, EgressByName, Peer, ReplicatedDatabase } from '../../../lib';
import { aChart, aLenientChart, aDatabase, aWebApp, objectOf, objectsOf, warningsOf } from '../../given';
import { KUBERNETES_MINORS, schemaErrors } from '../../schemas/kubernetes-schema';

const PAY = Connection.external({ host: 'pay.example.com', ports: [443, 8443] });
const LABELS = { 'app.kubernetes.io/instance': 'api', 'app.kubernetes.io/component': 'web' };

function connected(usePlugin: (app: App) => void, ...targets: Connection[]): Chart {
  const app = new App();
  usePlugin(app);
  const chart = aLenientChart('shop', app);
  targets.forEach((target) => aWebApp(chart, {}, 'api').connectTo(target));
  return chart;
}

const cilium = (app: App) => EgressByName.of(app).useCilium();
const gke = (app: App) => EgressByName.of(app).useGke();

describe('host names in Cilium network policies', () => {
  const chart = connected(cilium, PAY);
  const { spec } = objectOf(chart, 'CiliumNetworkPolicy', 'api');

  test('the host name is allowed on its ports, and no IP address', () => {
    expect(spec.endpointSelector).toEqual({ matchLabels: LABELS });
    expect(spec.egress).toContainEqual({ toFQDNs: [{ matchName: 'pay.example.com' }], toPorts: [{ ports: [{ port: '443', protocol: 'TCP' }, { port: '8443', protocol: 'TCP' }] }] });
    expect(objectOf(chart, 'NetworkPolicy', 'api').spec.egress).toHaveLength(3);
  });

  test('a wildcard matches host names of any depth', () => {
    const { spec: { egress } } = objectOf(connected(cilium, Connection.external({ host: '*.example.com', ports: [443] })), 'CiliumNetworkPolicy', 'api');
    expect(egress.flatMap(({ toFQDNs = [] }: any) => toFQDNs)).toEqual([{ matchPattern: '**.example.com' }]);
  });

  test('DNS traffic passes Cilium\'s proxy, which learns the addresses', () => {
    expect(spec.egress[0]).toEqual({
      toEndpoints: [{
        matchExpressions: [
          { key: 'k8s:io.kubernetes.pod.namespace', operator: 'Exists' },
          { key: 'k8s:k8s-app', operator: 'In', values: ['coredns', 'kube-dns', 'node-local-dns'] },
        ],
      }],
      toPorts: [{
        ports: [53, 53, 8053, 8053].map((port, i) => ({ port: String(port), protocol: i % 2 === 0 ? 'UDP' : 'TCP' })),
        rules: { dns: [{ matchPattern: '*' }] },
      }],
    });
    expect(spec.egress.filter(({ toFQDNs }: any) => toFQDNs === undefined).every(({ toPorts }: any) => toPorts[0].rules.dns)).toBe(true);
  });

  test('custom DNS servers pass Cilium\'s proxy too', () => {
    const own = connected((app) => {
      cilium(app);
      ClusterDns.of(app).addResolver(Peer.pods({ 'k8s-app': 'node-local-dns' }, 'kube-system'));
      ClusterDns.of(app).addResolver(Peer.namespaces({ tenant: 'dns' }));
    }, PAY);
    expect(objectOf(own, 'CiliumNetworkPolicy', 'api').spec.egress.map(({ toEndpoints }: any) => toEndpoints?.[0].matchLabels)).toEqual(expect.arrayContaining([
      { 'k8s:io.kubernetes.pod.namespace': 'kube-system', 'k8s:k8s-app': 'node-local-dns' },
      { 'k8s:io.cilium.k8s.namespace.labels.tenant': 'dns' },
    ]));
  });

  test('there are no warnings', () => {
    expect(chart.node.findAll().flatMap(({ node }) => node.metadata.filter(({ type }) => type.includes('warning')))).toEqual([]);
  });
});

describe('access to nodes with Cilium', () => {
  const nodesOf = (chart: Chart, name: string) => objectsOf(chart).find(({ kind, metadata }) => kind === 'CiliumNetworkPolicy' && metadata.name === name)?.spec.egress;
  const toApiServer = [{ toEntities: ['kube-apiserver'], toPorts: [{ ports: [{ port: '443', protocol: 'TCP' }, { port: '6443', protocol: 'TCP' }] }] }];
  const database = (pluginFirst: boolean, usePlugin = cilium) => {
    const app = new App();
    const chart = aLenientChart('shop', app);
    if (pluginFirst) usePlugin(app);
    aDatabase(chart);
    if (!pluginFirst) usePlugin(app);
    return chart;
  };

  test.each([true, false])('clients of the API server can reach it, as Cilium matches no node by IP block (plugin set first: %s)', (pluginFirst) => {
    const chart = database(pluginFirst);
    expect(['orders', 'orders-controller', 'orders-credentials'].map((name) => nodesOf(chart, name))).toEqual([toApiServer, toApiServer, toApiServer]);
    expect(objectsOf(chart).flatMap((object) => schemaErrors(object, KUBERNETES_MINORS[0]))).toEqual([]);
  });

  test.each([true, false])('they reach no other address on its ports (plugin set first: %s)', (pluginFirst) => {
    const policies = objectsOf(database(pluginFirst)).filter(({ kind }) => kind === 'NetworkPolicy');
    expect(policies.flatMap(({ spec }) => spec.egress).filter(({ to }) => to === undefined)).toEqual([]);
  });

  test('an app with rights gets no rule for all addresses either', () => {
    const chart = database(true);
    aWebApp(chart, { account: Account.withRights([{ resource: 'pods', verbs: ['list'] }]) }, 'watcher');
    expect(objectOf(chart, 'NetworkPolicy', 'watcher').spec.egress.filter(({ to }: any) => to === undefined)).toEqual([]);
  });

  test('a declared rule for all addresses on the same ports remains', () => {
    const chart = database(true);
    (chart.node.findChild('orders') as ReplicatedDatabase).networkPolicy.allowTo(Peer.anywhere(), [443, 6443]);
    expect(objectOf(chart, 'NetworkPolicy', 'orders').spec.egress.filter(({ to }: any) => to === undefined)).toHaveLength(1);
  });

  test('pods with cloud credentials can reach the metadata server on their node, with IPv4 and IPv6', () => {
    const chart = connected(cilium);
    aWebApp(chart, { account: Account.eksPodIdentity() }, 'api');
    expect(nodesOf(chart, 'api')).toEqual([{ toEntities: ['host'], toPorts: [{ ports: [{ port: '80', protocol: 'TCP' }] }] }]);
    const blocks = objectOf(chart, 'NetworkPolicy', 'api').spec.egress.flatMap(({ to }: any) => to.map(({ ipBlock }: any) => ipBlock?.cidr));
    expect(blocks).toEqual(expect.arrayContaining(['169.254.170.23/32', 'fd00:ec2::23/128']));
  });

  test('other network plugins use IP blocks', () => {
    expect(objectsOf(database(true, gke)).map(({ kind }) => kind)).not.toContain('FQDNNetworkPolicy');
  });
});

describe('host names in GKE network policies', () => {
  test('FQDNNetworkPolicy contains the host name, and a wildcard as a pattern', () => {
    const chart = connected(gke, PAY);
    expect(objectOf(chart, 'FQDNNetworkPolicy', 'api').spec).toEqual({
      podSelector: { matchLabels: LABELS },
      egress: [{ matches: [{ name: 'pay.example.com' }], ports: [{ protocol: 'TCP', port: 443 }, { protocol: 'TCP', port: 8443 }] }],
    });
    const all = connected(gke, Connection.external({ host: '*.example.com', ports: [443] }));
    expect(objectOf(all, 'FQDNNetworkPolicy', 'api').spec.egress[0].matches).toEqual([{ pattern: '*.example.com' }]);
  });
});

describe.each([['Cilium', cilium], ['Google', gke]])('the network policy of %s', (_, usePlugin) => {
  const several = () => {
    const chart = connected(usePlugin);
    const app = aWebApp(chart);
    [PAY, Connection.external({ host: '*.example.com', ports: [443] }), Connection.smtp({ host: 'mail.example.com' }), PAY].forEach((target) => app.connectTo(target));
    return chart;
  };

  test.each(KUBERNETES_MINORS)('is valid for its CustomResourceDefinition and Kubernetes %s', (minor) => {
    expect(objectsOf(several()).flatMap((object) => schemaErrors(object, minor))).toEqual([]);
  });

  test('is one object without duplicates, in a stable order', () => {
    const policies = objectsOf(several()).filter(({ kind }) => /^(Cilium|FQDN)/.test(kind));
    expect(policies).toHaveLength(1);
    const names = JSON.stringify(policies[0].spec.egress).match(/[*a-z]+\.example\.com/g)!.map((name) => name.replace('**', '*'));
    expect(names).toEqual(['*.example.com', 'mail.example.com', 'pay.example.com']);
  });

  test('contains no connections with IP blocks', () => {
    const chart = connected(usePlugin, Connection.http({ host: 'pay.example.com', cidrs: ['203.0.113.0/24'] }));
    expect(objectsOf(chart).map(({ kind }) => kind)).not.toContain(/^(Cilium|FQDN)/);
    expect(objectOf(chart, 'NetworkPolicy', 'api').spec.egress).toHaveLength(4);
  });
});

describe('EgressByName', () => {
  beforeAll(() => jest.spyOn(console, 'warn').mockImplementation());
  afterAll(() => jest.restoreAllMocks());

  test('the closest setting applies', () => {
    const app = new App();
    EgressByName.of(app).useCilium();
    const chart = aChart('shop', app);
    EgressByName.of(chart).useGke();
    aWebApp(chart).connectTo(PAY);
    expect(objectsOf(chart).map(({ kind }) => kind)).toContain('FQDNNetworkPolicy');
  });

  test('must be set before the first connection', () => {
    const chart = aChart();
    aWebApp(chart).connectTo(PAY);
    expect(() => EgressByName.of(chart).useCilium()).toThrow(new Error('[shop] EgressByName: shop/api/Workload is connected already: select the plugin before the first connectTo()'));
  });

  test('rejects two network plugins', () => {
    const app = new App();
    cilium(app);
    expect(() => gke(app)).toThrow(new Error('[] EgressByName: two network plugins are selected: select only the plugin of the cluster'));
    expect(() => cilium(app)).not.toThrow();
  });

  test('rejects a missing scope', () => {
    expect(() => EgressByName.of(undefined as any)).toThrow(new Error('[] EgressByName.of() needs an app, a chart or another construct, got undefined: pass the app'));
  });
});

describe('the hosts that the SDK of a cloud calls', () => {
  test.each([
    [{ host: 's3.example.com' }, ['files.s3.example.com']],
    [{ host: 's3.example.com', pathStyle: true }, []],
    [{ host: 's3.example.com', bucket: 'a..b' }, []],
    [{ host: 's3.us-east-1.amazonaws.com' }, ['files.s3.amazonaws.com', 'files.s3.us-east-1.amazonaws.com']],
  ])('are allowed for the bucket at %j', (props, others) => {
    for (const [plugin, kind] of [[cilium, 'CiliumNetworkPolicy'], [gke, 'FQDNNetworkPolicy']] as const) {
      const { spec } = objectOf(connected(plugin, Connection.s3({ bucket: 'files', ...props })), kind, 'api');

      expect(JSON.stringify(spec).match(/[\w.-]+\.com/g)!.sort()).toEqual([...others, props.host]);
    }
  });

  const [aws, azure] = [Account.aws('arn:aws:iam::123456789012:role/api'), Account.azure('6f1c4c51-8a2c-4b1e-9f0a-3d5b7c9e1a2b')];
  const [SQS, BLOB] = ['sqs.eu-west-1.amazonaws.com', 'shop.blob.core.windows.net'];

  test.each([
    [[SQS], 0, aws], [[SQS, 'sts.eu-west-1.amazonaws.com'], 0, aws], [['*.eu-west-1.amazonaws.com'], 0, aws], [[SQS, '10.0.0.7'], 0, aws],
    [[SQS], 0, Account.eksPodIdentity()], [['pay.example.com'], 1, aws], [[BLOB], 0, azure], [[BLOB, 'login.microsoftonline.com'], 0, azure],
  ])('include the token service: %j has %d warnings', (hosts, count, account) => {
    const api = aWebApp(connected(cilium), { account });
    hosts.forEach((host) => api.connectTo(Connection.external({ host, ports: [443] })));

    expect(warningsOf(() => objectsOf(api))).toEqual(Array(count).fill(expect.stringContaining('blocks the token service')));
  });
});
