import { Chart, Size } from 'cdk8s';
import {
  ClusterProfile, IWorkload, IpFamily, KeyValueEngine, KeyValueStore, Metrics, NetworkPlugin, Peer, Port, ServiceMesh, StorageClass,
  ValkeyPurpose, ValkeyVersion,
} from '../../../lib';
import { SUPPORTED_MINORS } from '../../../lib/core/manifest';
import { selects } from '../../../lib/analysis/objects';
import {
  Endpoint, Network, PLUGINS, PluginBehaviour, flowsOf, networkOf, reaches, reachesThrough, routesTo,
} from '../../../lib/analysis/reachability';
import { aWebApp, objectsOf } from '../../given';
import { anOperatorDatabase, createdByOperator } from '../../replicated/cloudnative-pg/given';
import { schemaErrors } from '../../schemas/kubernetes-schema';
import { sampleOf } from '../../sweep';
import { CLIENTS, SERVERS, aChartOn, allPatterns } from './given';

type Listener = [endpoint: Endpoint, port: number];

/** A cluster as its provider documents it. Nothing in it is read from a profile. */
interface Cluster {
  readonly plugin?: PluginBehaviour;
  readonly resolvers?: Listener[];
  readonly kubelet?: Endpoint;
  readonly traefik?: Endpoint;
  readonly tunnel?: number;
  readonly controlPlane?: Listener[];
  readonly withBroker?: boolean;
}

const pod = (namespace: string, labels: object): Endpoint => ({ id: namespace, namespace, labels: { ...labels }, address: '10.244.1.5' });
const host = (address: string, ...entities: string[]): Endpoint => ({ id: address, address, entities });

const KUBE_DNS: Listener = [pod('kube-system', { 'k8s-app': 'kube-dns' }), 53];
const GKE_DNS: Listener[] = [KUBE_DNS, [pod('kube-system', { 'k8s-app': 'node-local-dns' }), 53], [host('169.254.169.254'), 53]];
const AKS_DNS: Listener[] = [KUBE_DNS, [host('169.254.10.10', 'host'), 53], [host('169.254.10.11', 'host'), 53]];
const API_SERVER = host('10.0.0.1', 'kube-apiserver');
const PROMETHEUS = pod('monitoring', { 'app.kubernetes.io/name': 'prometheus' });
const OPERATOR = pod('cnpg-system', { 'app.kubernetes.io/name': 'cloudnative-pg' });
const TRAEFIK = pod('traefik', { 'app.kubernetes.io/name': 'traefik' });

const PRESETS: [string, ClusterProfile, Cluster][] = [
  ['a conformant cluster', ClusterProfile.of(), {}],
  ['OpenShift', ClusterProfile.openShift(), { plugin: PLUGINS.ovn, resolvers: [[pod('openshift-dns', {}), 5353]] }],
  ['EKS', ClusterProfile.eks(), { plugin: PLUGINS.eks }],
  ['GKE with Calico', ClusterProfile.gke(), { resolvers: [...GKE_DNS, [host('169.254.20.10', 'host'), 53]] }],
  ['GKE Autopilot', ClusterProfile.gkeAutopilot(), { plugin: PLUGINS.cilium, resolvers: GKE_DNS }],
  ['AKS', ClusterProfile.aks(), { resolvers: AKS_DNS }],
  ['k3s', ClusterProfile.k3s(), { traefik: { ...TRAEFIK, namespace: 'kube-system' } }],
  ['kind', ClusterProfile.kind(), {}],
];

/** Clusters on which the default profile fails. */
const DIFFERENT: [string, ClusterProfile, Cluster][] = [
  ['EKS Auto Mode', ClusterProfile.eksAutoMode(), { plugin: PLUGINS.eks, resolvers: [[host('10.100.0.10', 'host'), 53], [host('fd30:1c53:5f8a::a', 'host'), 53]] }],
  ['AKS with Cilium', ClusterProfile.aks().withFacts({ networkPlugin: NetworkPlugin.cilium(), apiServer: { cidrs: ['10.0.0.1/32'] } }),
    { plugin: PLUGINS.cilium, resolvers: AKS_DNS }],
  ['IPv6', ClusterProfile.of({ ipFamilies: [IpFamily.IPV6] }), { resolvers: [KUBE_DNS, [host('fd00::a', 'host'), 53]], withBroker: false }],
  ['another resolver', ClusterProfile.of({ dnsResolvers: [{ peer: Peer.pods({ app: 'unbound' }, 'dns'), ports: [5300] }] }),
    { resolvers: [[pod('dns', { app: 'unbound' }), 5300]] }],
  ['Istio ambient', ClusterProfile.of({ serviceMesh: ServiceMesh.istioAmbient() }), { plugin: PLUGINS.cilium, tunnel: 15008, kubelet: host('169.254.7.127') }],
  ['Istio sidecars', ClusterProfile.of({ serviceMesh: ServiceMesh.istioSidecar() }), { controlPlane: [[pod('istio-system', { app: 'istiod' }), 15012]] }],
  ['Linkerd', ClusterProfile.of({ serviceMesh: ServiceMesh.linkerd() }),
    { tunnel: 4143, controlPlane: [8080, 8086, 8090].map((port) => [pod('linkerd', {}), port]) }],
];

/** The servers with Services of another shape: of an operator, of each member, and for a sidecar. */
const FURTHER_SERVERS: [string, number][] = [
  ['stock-1', 5432], ['stock-pooler-rw', 5432], ['jobs', 6379], ['jobs', 26379], ['legacy', 8443],
];

function addFurtherServers(chart: Chart): Chart {
  const stock = anOperatorDatabase(chart, { pooler: {}, metrics: Metrics.prometheus() }, 'stock');
  const jobs = new KeyValueStore(chart, 'jobs', {
    engine: KeyValueEngine.valkey({ version: ValkeyVersion.V9_1, purpose: ValkeyPurpose.DATA }),
    storage: { size: Size.gibibytes(5) }, metrics: Metrics.prometheus(),
  });
  const legacy = aWebApp(chart, {
    sidecars: [{ name: 'proxy', command: ['proxy'], ports: [Port.http('proxy', 8443)] }], service: { targetPort: 'proxy' },
  }, 'legacy');
  for (const client of CLIENTS.map((id) => chart.node.findChild(id) as IWorkload)) {
    [stock, jobs, jobs.sentinels(), legacy].forEach((server) => client.connectTo(server));
    client.connectTo(stock.pooled('stock'), { name: 'pooled' });
  }
  return chart;
}

type Attempt = [from: Endpoint, to: Endpoint, port: number, protocol?: string];

/** The connections that must work, and those that must not. */
function attemptsOf(objects: any[], { pods }: Network, cluster: Cluster): { open: Attempt[]; closed: Attempt[] } {
  const { resolvers = [KUBE_DNS], kubelet = host('10.0.1.1', 'host'), traefik = TRAEFIK, tunnel, controlPlane = [] } = cluster;
  const named = (name: string) => pods.find(({ manifest }) => manifest.metadata.name.replace(/-[0-9a-f]{10}$/, '') === name)!;
  const servers = [...Object.entries(SERVERS), ...FURTHER_SERVERS].filter(([name]) => name !== 'events' || cluster.withBroker !== false);
  const ports = pods.flatMap((one) => one.ports!.map(({ port }): Listener => [one, port]));
  const scraped = objects.filter(({ kind }) => kind === 'PodMonitor').map(({ spec }): Listener => {
    const target = pods.find(({ labels }) => selects(spec.selector, labels))!;
    return [target, target.ports!.find(({ name }) => name === spec.podMetricsEndpoints[0].port)!.port];
  });
  expect(scraped.length).toBeGreaterThan(2);
  const betweenPods: Attempt[] = [
    ...CLIENTS.flatMap((client) => servers.map(([server, port]): Attempt => [named(client), named(server), port])),
    ...['orders', 'orders-controller', 'orders-backup'].map((client): Attempt => [named(client), named('orders'), 5432]),
    ...['blog', 'blog-controller'].map((client): Attempt => [named(client), named('blog'), 3306]),
    ...['stock-1', 'stock-2-join', 'stock-pooler-rw'].map((client): Attempt => [named(client), named('stock-1'), 5432]),
    ...[OPERATOR, named('stock-1')].map((client): Attempt => [client, named('stock-1'), 8000]),
    ...[6379, 26379, 9121].map((port): Attempt => [named('jobs'), named('jobs'), port]),
    [named('jobs-controller'), named('jobs'), 9121],
    [named('queue'), named('queue'), 7000],
    [traefik, named('api'), 8080],
    ...scraped.map((target): Attempt => [PROMETHEUS, ...target]),
  ];
  const unrelated = [pod('shop', { app: 'other' }), pod('other', named('api').labels!)];
  const hasToken = ({ manifest }: Endpoint) => /"automountServiceAccountToken":true|"serviceAccountToken"/.test(JSON.stringify(manifest));
  return {
    open: [
      ...pods.flatMap((one) => resolvers.flatMap((resolver) => ['UDP', 'TCP'].map((protocol): Attempt => [one, ...resolver, protocol]))),
      ...pods.flatMap((one) => controlPlane.map((target): Attempt => [one, ...target])),
      ...pods.filter(hasToken).map((one): Attempt => [one, API_SERVER, 6443]),
      ...ports.map((target): Attempt => [kubelet, ...target]),
      ...betweenPods,
      ...betweenPods.map(([from, to, port]): Attempt => [from, to, tunnel ?? port]),
    ],
    closed: [
      ...unrelated.flatMap((from) => ports.flatMap(([to, port]): Attempt[] => [[from, to, port], [from, to, tunnel ?? port]])),
      ...pods.flatMap((one): Attempt[] => [[one, unrelated[0], tunnel ?? 8080], [one, host('169.254.169.254'), 80]]),
      ...pods.filter((one) => !hasToken(one)).map((one): Attempt => [one, API_SERVER, 6443]),
      [traefik, named('api'), 9797],
      [named('api'), named('queue'), 7000],
      [named('site'), named('orders'), tunnel ?? 5432],
    ],
  };
}

function problemsOn(cluster: Cluster, objects: any[]): string[] {
  const network = networkOf([...objects, ...createdByOperator('stock')], cluster);
  const toPods = Object.entries(attemptsOf(objects, network, cluster)).flatMap(([wanted, attempts]) => attempts
    .filter(([from, to, port, protocol]) => reaches(network, from, to, { port, protocol }) !== (wanted === 'open'))
    .map(([from, to, port]) => `${from.id} to ${to.id}:${port} must be ${wanted}`));
  return [...toPods, ...closedServices(network)];
}

/** A pod that may connect to another must also reach it through each of its Services. */
function closedServices(network: Network): string[] {
  // all other plugins see only the pods
  const flows = network.plugin.filtersBeforeServices ? flowsOf(network) : [];
  return flows.flatMap(({ from, to, port }) => routesTo(network, to, port).filter((route) => !reachesThrough(network, from, route))
    .map(({ service }) => `${from.id} to the Service ${service.metadata.name} must be open`));
}

function render(profile: ClusterProfile, cluster: Cluster = {}): any[] {
  const storageClass = cluster.plugin === PLUGINS.eks ? StorageClass.awsEbs() : undefined;
  const chart = aChartOn(profile.withFacts({ networkPoliciesEnforced: true }), { storageClass });
  return objectsOf(addFurtherServers(allPatterns(chart, cluster)));
}

// workloads.test.ts asserts the warnings about meshes, and job-eviction.test.ts those about Jobs
beforeAll(() => jest.spyOn(console, 'warn').mockImplementation((text) =>
  expect(text).toMatch(/serviceMesh|^warning: \[shop\/\w+\] (the node autoscaler can evict|connectTo\('jobs-sentinel'\) gets no proxy)/)));
afterAll(() => jest.restoreAllMocks());

describe('all patterns resolve names, reach their connections, admit probes and scrapers, and reject unrelated pods', () => {
  test.each(sampleOf([...PRESETS, ...DIFFERENT], PRESETS.length + DIFFERENT.length))('on %s', (_, profile, cluster) => {
    const objects = render(profile, cluster);
    expect(problemsOn(cluster, objects)).toEqual([]);
    expect(objects.flatMap((object) => schemaErrors(object, SUPPORTED_MINORS[0]))).toEqual([]);
  });

  test('on EKS, only with labels and ports by which it finds the Services', () => {
    const eks = { plugin: PLUGINS.eks };
    const json = JSON.stringify(render(ClusterProfile.eks(), eks));
    const closedWith = (pattern: RegExp, text: string) => problemsOn(eks, JSON.parse(json.replace(pattern, text)));
    expect(problemsOn(eks, JSON.parse(json))).toEqual([]);
    expect([
      ...closedWith(/(?<="matchLabels":{"cnpg.io\/cluster":"stock")}/g, ',"cnpg.io/podRole":"instance"}'),
      ...closedWith(/(?<="selector":{)[^}]*(?="statefulset.kubernetes.io\/pod-name")/g, ''),
      ...closedWith(/,{"port":"proxy","protocol":"TCP"}/g, ''),
    ]).toEqual(expect.arrayContaining([
      ...['Deployment/api', 'Pod/stock-2-join', 'Pod/stock-pooler-rw'].map((from) => `shop/${from} to the Service stock-rw must be open`),
      ...['Deployment/api', 'StatefulSet/jobs'].map((from) => `shop/${from} to the Service jobs-2 must be open`),
      'shop/Deployment/api to the Service legacy must be open',
    ]));
  });

  test('but not without the profile', () => {
    const objects = render(ClusterProfile.of());
    expect(DIFFERENT.filter(([, , cluster]) => problemsOn(cluster, objects).length === 0).map(([name]) => name)).toEqual([]);
  });
});
