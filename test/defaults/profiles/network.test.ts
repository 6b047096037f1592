import { ApiObject, Chart } from 'cdk8s';
import {
  Account, ClusterDns, ClusterProfile, Connection, EgressByName, ForeignWorkload, IpFamily, NetworkPlugin, PatternDefaults, Peer,
  ServiceMesh,
} from '../../../lib';
import { SUPPORTED_MINORS } from '../../../lib/core/manifest';
import { Endpoint, PLUGINS, networkOf, reaches } from '../../../lib/analysis/reachability';
import { aChart, aWebApp, aWorker, objectOf, objectsOf, warningsOf as printedBy } from '../../given';
import { schemaErrors } from '../../schemas/kubernetes-schema';
import { aChartOn, warningsOf } from './given';

const PAYMENTS = Connection.external({ host: 'pay.example.com', ports: [443] });
const ENFORCED = { networkPoliciesEnforced: true };
const { IPV4, IPV6 } = IpFamily;

/** Whether the first pod of a chart reaches a destination. */
function canReach(chart: Chart, to: Partial<Endpoint>, port = 443): boolean {
  const network = networkOf(chart.toJson());
  return reaches(network, network.pods[0], { id: 'destination', ...to }, { port });
}

const policiesOf = (chart: Chart) => chart.toJson().filter(({ kind }) => /.NetworkPolicy$/.test(kind));

describe('networkPlugin', () => {
  test.each([
    ['CiliumNetworkPolicy api', NetworkPlugin.cilium()],
    ['FQDNNetworkPolicy api', NetworkPlugin.gkeDataplaneV2({ egressByName: true })],
    ['ApplicationNetworkPolicy api-by-name', NetworkPlugin.eksAutoMode()],
  ])('allows only the host name of a connection with the %s', (expected, networkPlugin) => {
    const chart = aChartOn({ networkPlugin });
    aWebApp(chart).connectTo(PAYMENTS);
    const [policy] = policiesOf(chart);
    expect([`${policy.kind} ${policy.metadata.name}`, schemaErrors(policy, SUPPORTED_MINORS[0])]).toEqual([expected, []]);
    expect(['pay.example.com', 'other.example.com'].map((hostName) => canReach(chart, { hostName }))).toEqual([true, false]);
  });

  test.each([NetworkPlugin.gkeDataplaneV2(), NetworkPlugin.cilium({ egressByName: false })])('opens public addresses without egressByName (%#)', (networkPlugin) => {
    const chart = aChartOn({ networkPlugin });
    aWebApp(chart).connectTo(PAYMENTS);
    expect(warningsOf(chart)).toEqual([expect.stringContaining('to all public IPv4 addresses')]);
  });

  test('is the same fact as EgressByName, which overrides the profile', () => {
    const [byProfile, byCall] = [NetworkPlugin.cilium(), NetworkPlugin.awsVpcCni()].map((networkPlugin) => aChartOn({ networkPlugin }));
    EgressByName.of(byCall).useCilium();
    [byProfile, byCall].forEach((chart) => aWebApp(chart, { account: Account.eksPodIdentity() }).connectTo(PAYMENTS));
    expect(objectsOf(byCall)).toEqual(objectsOf(byProfile));
  });

  test('sends queries to a resolver on the node through the DNS proxy of Cilium', () => {
    const chart = aChartOn(ClusterProfile.aks().withFacts({ ...ENFORCED, networkPlugin: NetworkPlugin.cilium() }));
    aWebApp(chart).connectTo(PAYMENTS);
    expect(policiesOf(chart)[0].spec.egress.find(({ toEntities }: any) => toEntities).toPorts[0].rules).toEqual({ dns: [{ matchPattern: '*' }] });
  });

  test('admits an entity of Cilium, and no other source', () => {
    const chart = aChart();
    aWebApp(chart).networkPolicy.allowFrom(Peer.ciliumEntity('ingress'), [8080]);
    const network = networkOf(objectsOf(chart), { plugin: PLUGINS.cilium });
    expect(['ingress', 'world'].map((id) => reaches(network, { id, entities: [id] }, network.pods[0], { port: 8080 }))).toEqual([true, false]);
    expect(schemaErrors(policiesOf(chart)[0], SUPPORTED_MINORS[0])).toEqual([]);
  });
});

describe('addresses', () => {
  const [PUBLIC_V4, PUBLIC_V6] = ['203.0.113.1', '2001:db8:2::1'];

  test.each([[[IPV4], [PUBLIC_V4]], [[IPV6], [PUBLIC_V6]], [[IPV6, IPV4], [PUBLIC_V4, PUBLIC_V6]]])('of the internet with %j exclude the cluster', (ipFamilies, open) => {
    const chart = aChartOn({ ipFamilies, clusterCidrs: ['2001:db8:1::/56', '198.18.0.0/15'], metadataServers: [{ cidrs: ['192.0.0.192/32'], ports: [80] }] });
    aWebApp(chart).networkPolicy.allowTo(Peer.internet(), [443]);
    const all = [PUBLIC_V4, PUBLIC_V6, '2001:db8:1::1', '198.18.0.1', '192.0.0.192', 'fd00:ec2::254', '10.0.0.1'];
    expect(all.filter((address) => canReach(chart, { address }))).toEqual(open);
  });

  test.each([[IPV4, /"cidr":"[^"]*:/], [IPV6, /"cidr":"[^"]*\./]])('of the other family are left out with only %s', (family, other) => {
    const chart = aChartOn({ ipFamilies: [family], serviceMesh: ServiceMesh.istioAmbient() });
    aWebApp(chart, { account: Account.eksPodIdentity() });
    expect(JSON.stringify(objectsOf(chart))).not.toMatch(other);
  });

  test('of metadata servers are open to pods with a workload identity', () => {
    const chart = aChartOn(ClusterProfile.gkeAutopilot());
    aWebApp(chart, { account: Account.gcp('api-shop@my-project.iam.gserviceaccount.com') });
    expect([80, 8080, 443].map((port) => canReach(chart, { address: '169.254.169.254' }, port))).toEqual([true, true, false]);
  });

  test('of the API server are those of the nearest scope', () => {
    const [outer, inner] = ['10.0.0.1/32', '10.0.0.2/32'].map((cidr) => ({ apiServer: { cidrs: [cidr] } }));
    const charts = [aChartOn(outer), aChartOn({}, outer), aChartOn(outer, inner)];
    PatternDefaults.of(charts[0]).set(inner);
    PatternDefaults.of(charts[1]).set({ cluster: ClusterProfile.of(inner) });
    for (const chart of charts) {
      aWebApp(chart, { account: Account.withRights([{ resource: 'pods', verbs: ['get'] }]) });
      expect(['10.0.0.1', '10.0.0.2'].map((address) => canReach(chart, { address }))).toEqual([false, true]);
    }
  });

  test('of resolvers in the profile and in ClusterDns add up', () => {
    const chart = aChartOn({ dnsResolvers: [{ peer: Peer.cidrs(['192.0.2.1/32']) }] });
    aWebApp(chart);
    ClusterDns.of(chart).addResolver(Peer.cidrs(['192.0.2.2/32']));
    expect([1, 2, 3].map((last) => canReach(chart, { address: `192.0.2.${last}` }, 53))).toEqual([true, true, false]);
  });
});

describe('serviceMesh', () => {
  const [peer, endpoint] = [Peer.pods({ app: 'mesh' }, 'mesh'), { namespace: 'mesh', labels: { app: 'mesh' } }];

  test.each([[15012, ServiceMesh.istioSidecar({ controlPlane: peer })], [15008, ServiceMesh.istioAmbient({ waypoints: [peer] })]])('opens port %d of its pods', (port, serviceMesh) => {
    const chart = aChartOn({ serviceMesh });
    aWorker(chart);
    expect([port, 80].map((one) => canReach(chart, endpoint, one))).toEqual([true, false]);
  });

  test('opens no tunnel for addresses', () => {
    const api = aWebApp(aChartOn({ serviceMesh: ServiceMesh.istioAmbient() }));
    api.networkPolicy.allowFrom(Peer.anywhere(), [8080]);
    expect(JSON.stringify(objectOf(api, 'NetworkPolicy', 'api'))).not.toContain('15008');
  });
});

describe('a rule without effect causes one warning', () => {
  test.each<[string, Parameters<typeof aChartOn>[0], number]>([
    ['ignores NetworkPolicies', ClusterProfile.eks(), 1],
    ['ignores NetworkPolicies', ClusterProfile.eksAutoMode(), 1],
    ['ignores NetworkPolicies', ClusterProfile.gke(), 1],
    ['ignores NetworkPolicies', ClusterProfile.aks(), 1],
    ['matches neither pods nor nodes', { networkPlugin: NetworkPlugin.of({ ipBlocksMatchPods: false }), clusterCidrs: ['10.0.0.0/8'] }, 1],
  ])('%s (%#)', (text, cluster, length) => {
    const chart = aChartOn(cluster);
    aWorker(chart);
    aWebApp(chart).networkPolicy.allowTo(Peer.cidrs(['10.1.0.0/16']), Array.from({ length }, (_, i) => 8000 + i));
    expect(warningsOf(chart)).toEqual([expect.stringContaining(text)]);
  });

  test.each<[string, Parameters<typeof aChartOn>[0], number]>([
    ['has only IPv6', { ipFamilies: [IPV6] }, 1],
    ['supports 24 ports', { networkPlugin: NetworkPlugin.awsVpcCni() }, 25],
  ])('or an error if the cluster %s', (text, cluster, length) => {
    const { networkPolicy } = aWebApp(aChartOn(cluster));
    expect(() => networkPolicy.allowTo(Peer.cidrs(['10.1.0.0/16']), Array.from({ length }, (_, i) => 8000 + i))).toThrow(text);
  });
});

describe('a connection to pods behind a Service of the app', () => {
  const warningsOn = (profile: ClusterProfile, podLabels?: { [label: string]: string }, service = {}) => {
    const chart = aChartOn(profile.withFacts(ENFORCED));
    const [labels, metadata] = [{ app: 'reports', version: 'v2' }, { name: 'reports' }];
    const template = { metadata: { labels }, spec: { containers: [{ name: 'reports' }] } };
    const deployment = new ApiObject(chart, 'pods', { apiVersion: 'apps/v1', kind: 'Deployment', metadata, spec: { selector: { matchLabels: labels }, template } });
    const { pods, networkPolicy } = ForeignWorkload.of(deployment, { podLabels });
    networkPolicy.allowTo(Peer.internet(), [443]);
    aWorker(chart).connectTo(Connection.http({ host: 'reports.shop.svc', pods, podPort: 3000 }));
    new ApiObject(chart, 'service', { apiVersion: 'v1', kind: 'Service', metadata, spec: { selector: { app: 'reports' }, ...service } });
    return printedBy(() => objectsOf(chart));
  };

  test('is rejected on EKS if it has a label that the Service lacks', () => {
    const eks = ClusterProfile.eks();
    expect(() => warningsOn(eks)).toThrow('it lacks version');
    expect([warningsOn(eks, { app: 'reports' }), warningsOn(eks, undefined, { clusterIP: 'None' }), warningsOn(ClusterProfile.k3s())])
      .toEqual([[], [], []]);
  });
});
