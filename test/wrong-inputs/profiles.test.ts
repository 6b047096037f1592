import { App, Chart, Size } from 'cdk8s';
import {
  ClusterProfile, ClusterProfileProps, IpFamily, NetworkPlugin, PatternDefaults, Peer, PersistentFolder, ServiceMesh, StorageClass,
  VolumeAttributesClass,
} from '../../lib';
import { aBroker, aChart, aDatabase, aStatefulApp, aWebApp, aWorker, objectsOf, rabbitmq } from '../given';
import { aChartOn } from '../defaults/profiles/given';
import { attributes, testRejected, untyped } from './table';

const facts = (given: ClusterProfileProps) => () => aChartOn(given);
const on = (cluster: ClusterProfile | ClusterProfileProps, build: (chart: Chart) => unknown) => () => build(aChartOn(cluster));
const size = Size.gibibytes(10);
const PROP = '[] PatternDefaults.cluster';
const NO_CLASS = 'the cluster has no default StorageClass, so the claim would stay Pending: set storageClass here or in PatternDefaults, or storage.hasDefaultClass in the cluster profile';

testRejected('in a cluster profile', [
  ['a name instead of a profile', (chart) => PatternDefaults.of(chart).set({ cluster: untyped('eks') }),
    '[shop] PatternDefaults.cluster must be made by a factory such as ClusterProfile.eks() or ClusterProfile.of(), got \'eks\''],
  ['no IP family', facts({ ipFamilies: [] }), `${PROP}.ipFamilies must have one or both families, each only once, got []`],
  ['a patch version', facts({ kubernetesVersion: '1.35.2' }), `${PROP}.kubernetesVersion must be a minor version such as '1.35', got '1.35.2'`],
  ['an old version', facts({ kubernetesVersion: '1.9' }),
    `${PROP}.kubernetesVersion must be at least 1.30, whose preStop sleep and native sidecars the pods need, got '1.9': upgrade the cluster`],
  ['an entity as a resolver', facts({ dnsResolvers: [{ peer: Peer.ciliumEntity('host') }] }),
    `${PROP}.dnsResolvers[0] can't be an entity, got 'host': use Peer.pods() or Peer.cidrs()`],
  ['a metadata server without ports', facts({ metadataServers: [{ cidrs: ['192.0.2.1/32'], ports: [] }] }), `${PROP}.metadataServers[0].ports is empty: name a port`],
]);

testRejected('on a cluster that can\'t run it', [
  ['a database without a class', on({ storage: { hasDefaultClass: false } }, aDatabase), `[shop/orders] ${NO_CLASS}`],
  ['a StatefulApp without a class', on({ storage: { hasDefaultClass: false } }, aStatefulApp), `[shop/queue] ${NO_CLASS}`],
  ['a shared folder', on(ClusterProfile.k3s(), (chart) => new PersistentFolder(chart, 'files', { size, shared: true })),
    '[shop/files] the default StorageClass doesn\'t support ReadWriteMany, so the claim would stay Pending: set storageClass to a file store, or storage.defaultReadWriteMany in the cluster profile'],
  ['a class of another cloud', on(ClusterProfile.gke(), attributes(undefined, StorageClass.awsEbs())),
    '[shop/orders] storage class: it needs the driver ebs.csi.aws.com, and the cluster has pd.csi.storage.gke.io: use a class of the cluster, or add the driver to storage.drivers in the cluster profile'],
  ['a VolumeAttributesClass', on({ kubernetesVersion: '1.33' }, attributes(VolumeAttributesClass.existing('fast'))),
    '[shop/orders] volume attributes class: it needs Kubernetes 1.34, and the kubernetesVersion is 1.33: leave volumeAttributes out'],
  ['an entity', on({ networkPlugin: NetworkPlugin.awsVpcCni() }, (chart) => aWebApp(chart).networkPolicy.allowFrom(Peer.ciliumEntity('ingress'), [8080])),
    '[shop/api/Workload/NetworkPolicy] the entity \'ingress\' needs Cilium, and the cluster has another networkPlugin: use Peer.pods() or Peer.cidrs()'],
  ['RabbitMQ', on({ ipFamilies: [IpFamily.IPV6] }, (chart) => aBroker(chart, undefined, { engine: rabbitmq() })),
    '[shop/events] the members of RabbitMQ connect to each other by IPv4, and the cluster has only IPv6 (ipFamilies): use a dual-stack cluster'],
]);

testRejected('in a transition', [
  ['the wrong order of ports', (chart) => aWebApp(chart).networkPolicy.allowPreviousPort(8080, 3000),
    '[shop/api/Workload/NetworkPolicy] allowPreviousPort: current must be a port of the pods (8080), got 3000: pass the previous number first'],
  ['a variable without a binding', (chart) => aWorker(chart).connectTo(aWebApp(chart), { networkOnly: true, env: { API: 'uri' } }),
    '[shop/mailer] connectTo(\'api\'): networkOnly adds no binding, so it takes no name and no env: leave them out'],
]);

describe('the synthesis fails', () => {
  const autopilot = () => aChartOn(ClusterProfile.gkeAutopilot());

  test.each([
    ['[shop/api] a pod may have 10Gi of ephemeral storage in this cluster (podLimits), got 10496Mi',
      () => aWebApp(autopilot(), { resources: { ephemeralStorage: size }, sidecars: [{ name: 'agent', command: ['agent'] }] })],
    ['[shop/orders] a pod with HostSpread.REQUIRED must request 500m CPU in this cluster (podLimits), got 250m', () => aDatabase(autopilot(), { resources: { cpu: '250m' } })],
    ['[shop/api] port 15001 is used by the proxy of the serviceMesh', () => aWebApp(aChartOn({ serviceMesh: ServiceMesh.istioSidecar() }), { port: 15001 })],
    ['if the charts are for different clusters, create an app with its own outdir for each cluster',
      () => aWebApp(aChart('us', App.of(aWebApp(aChart('eu')))))],
  ])('with "%s"', (message, build) => {
    expect(() => objectsOf(build())).toThrow(message);
  });
});

testRejected('unknown facts', [
  ['a misspelt fact', (chart) => PatternDefaults.of(chart).set({ cluster: ClusterProfile.eks().withFacts(untyped({ userId: 'assigned' })) }),
    '[shop] PatternDefaults.cluster: unknown prop \'userId\': did you mean \'userIds\'?'],
]);
