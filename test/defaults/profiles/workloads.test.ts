import { execFileSync } from 'child_process';
import { Chart, Duration, Size } from 'cdk8s';
import {
  ClusterProfile, Health, HostSpread, NodeAutoscaler, PatternDefaults, PersistentFolder, Port, Rollout, ServiceMesh, Stage,
  StorageClass, Volume, VolumeAttributesClass,
} from '../../../lib';
import { podTemplateOf } from '../../../lib/analysis/objects';
import { aStore } from '../../backup/given';
import { aBroker, aChart, aDatabase, aStatefulApp, aWebApp, aWorker, objectOf, objectsOf, rabbitmq } from '../../given';
import { anOperatorDatabase } from '../../replicated/cloudnative-pg/given';
import { aChartOn, allPatterns, warningsOf } from './given';

const workloadsOf = (chart: Chart) =>
  objectsOf(chart).filter(podTemplateOf).map((object) => ({ name: object.metadata.name, ...podTemplateOf(object) }));
const podOf = (chart: Chart) => workloadsOf(chart)[0].spec;
const size = Size.gibibytes(10);

afterEach(() => jest.restoreAllMocks());

describe('assigned user IDs', () => {
  const chart = allPatterns(aChartOn(ClusterProfile.openShift()));
  const workloads = workloadsOf(chart);

  test('are left out of all objects, and pods still can\'t run as root', () => {
    expect(JSON.stringify(objectsOf(chart))).not.toMatch(/"(runAsUser|runAsGroup|fsGroup)\\?"/);
    workloads.forEach(({ spec }) => expect(spec.securityContext).toMatchObject({ runAsNonRoot: true, fsGroupChangePolicy: 'OnRootMismatch' }));
  });

  test('get the name that an engine needs', () => {
    const named = workloads.filter(({ spec }) => spec.containers[0].volumeMounts.some(({ mountPath }: any) => mountPath === '/etc/passwd'));
    expect(named.map(({ name }) => name).sort())
      .toEqual(['orders', 'orders-backup', 'orders-backup-now', 'orders-controller', 'orders-drill']);
    const [shell, ...args]: string[] = named[0].spec.initContainers[0].command;
    expect(String(execFileSync(shell, args.map((arg) => arg.replace(/ > \S+$/, ''))))).toContain(`\npostgres:x:${process.getuid!()}:${process.getgid!()}:`);
  });

  test.each([
    [{ user: 33 }, [33, 33, 33]], [{ user: 10001 }, [10001, 10001, 10001]], [{ group: 44 }, [undefined, 44, 44]],
  ])('don\'t replace %j in props or defaults, which causes a warning', (security, ids) => {
    jest.spyOn(console, 'warn').mockImplementation();
    const charts = [aChartOn(ClusterProfile.openShift()), aChartOn(ClusterProfile.openShift(), { security })];
    aWebApp(charts[0], { security });
    aWebApp(charts[1]);
    for (const one of charts) {
      const { runAsUser, runAsGroup, fsGroup } = podOf(one).securityContext;
      expect([[runAsUser, runAsGroup, fsGroup], warningsOf(one)]).toEqual([ids, [expect.stringContaining('the platform assigns IDs')]]);
    }
  });

  test('are explained by their fact', () => {
    expect(PatternDefaults.explain(chart).text.split('\n').filter((line) => line.startsWith('shop/api: security.user')))
      .toEqual(['shop/api: security.user is \'assigned by the platform\', from userIds in the cluster profile of the app']);
  });
});

describe('a profile', () => {
  test('replaces that of an enclosing scope completely', () => {
    const chart = aChartOn(ClusterProfile.openShift());
    PatternDefaults.of(chart).set({ cluster: ClusterProfile.of() });
    expect(objectsOf(aWebApp(chart))).toEqual(objectsOf(aWebApp(aChart())));
  });

  test('isn\'t changed by withFacts', () => {
    const profile = ClusterProfile.of();
    profile.withFacts({ roomForSurge: false });
    expect(objectsOf(aWebApp(aChartOn(profile)))).toEqual(objectsOf(aWebApp(aChart())));
  });
});

describe('a mesh with sidecars', () => {
  test('is a native sidecar of all pods, so that it starts first and Jobs end', () => {
    const chart = allPatterns(aChartOn({ serviceMesh: ServiceMesh.istioSidecar() }), { withBroker: false });
    PatternDefaults.of(chart).acknowledge('missing-proxy', 'the drivers have timeouts');
    workloadsOf(chart).forEach(({ metadata }) => expect(metadata.annotations).toMatchObject({ 'sidecar.istio.io/nativeSidecar': 'true' }));
  });

  test.each([aWebApp, aWorker])('isn\'t counted by the autoscaler (%#)', (create) => {
    const chart = aChartOn({ serviceMesh: ServiceMesh.istioSidecar() });
    create(chart, { resources: { cpu: '500m' }, autoscaling: { maxReplicas: 5, memoryUtilization: 80 } }, 'api');
    expect(objectOf(chart, 'HorizontalPodAutoscaler', 'api').spec.metrics)
      .toMatchObject(['cpu', 'memory'].map((name) => ({ type: 'ContainerResource', containerResource: { name, container: podOf(chart).containers[0].name } })));
  });
});

describe('a quota without room for a surge', () => {
  const strategiesOf = (chart: Chart) => objectsOf(chart).flatMap(({ spec }) => spec?.strategy?.rollingUpdate ?? []);

  test('makes all Deployments stop a pod first', () => {
    expect(strategiesOf(allPatterns(aChartOn({ roomForSurge: false })))).toEqual(Array(3).fill({ maxSurge: 0, maxUnavailable: 1 }));
  });

  test('applies to the pooler of an operator', () => {
    const objects = objectsOf(anOperatorDatabase(aChartOn({ roomForSurge: false }), { pooler: {} }));
    expect(objects.find(({ kind }) => kind === 'Pooler').spec.deploymentStrategy.rollingUpdate).toEqual({ maxSurge: 0, maxUnavailable: 1 });
  });

  test.each([
    [{ maxSurge: 1 }, { maxSurge: 1, maxUnavailable: 0 }], [{ maxUnavailable: 2 }, { maxSurge: 0, maxUnavailable: 2 }],
    [{ maxUnavailable: 0 }, { maxSurge: 1, maxUnavailable: 0 }], [{ revisions: 2 }, { maxSurge: 0, maxUnavailable: 1 }],
  ])('keeps the options %j', (options, strategy) => {
    const chart = aChartOn({ roomForSurge: false });
    aWebApp(chart, { replicas: 4, rollout: Rollout.rolling(options) });
    expect(strategiesOf(chart)).toEqual([strategy]);
  });
});

describe('Karpenter', () => {
  const karpenter = { nodeAutoscaler: NodeAutoscaler.KARPENTER };
  const onOwnNodes = (chart: Chart) => workloadsOf(chart).filter(({ spec }) => JSON.stringify(spec).includes('kubernetes.io/hostname')).map(({ name }) => name);

  test('adds a node for each pod only for the members of a quorum', () => {
    const chart = allPatterns(aChartOn(karpenter));
    PatternDefaults.of(chart).acknowledge('job-may-be-evicted', 'not the subject of this test');
    expect(onOwnNodes(chart).sort()).toEqual(['blog', 'events', 'orders']);
  });

  test('adds no node for each member in development', () => {
    const chart = aChartOn(karpenter, { stage: Stage.DEVELOPMENT });
    aDatabase(chart, { members: 3 });
    expect(onOwnNodes(chart)).toEqual([]);
  });

  test('keeps the spread over zones, and a preference in props', () => {
    const chart = aChartOn(karpenter);
    aWorker(chart);
    aWebApp(chart, { scheduling: { hostSpread: HostSpread.PREFERRED } });
    expect(podOf(chart).topologySpreadConstraints).toMatchObject([{ topologyKey: 'topology.kubernetes.io/zone' }]);
    expect(onOwnNodes(chart)).toEqual(['api']);
  });
});

describe('a conflict with the cluster causes a warning', () => {
  test.each<[string, Parameters<typeof aChartOn>[0], Parameters<typeof aWebApp>[1]]>([
    ['its only pod stops', { roomForSurge: false }, { replicas: 1 }],
    ['always succeeds', { serviceMesh: ServiceMesh.linkerd() }, { health: Health.tcp() }],
    ['the user of the container \'agent\' is 33', ClusterProfile.openShift(), { sidecars: [{ name: 'agent', command: ['agent'], user: 33 }] }],
  ])('%s', (text, cluster, props) => {
    const warn = jest.spyOn(console, 'warn').mockImplementation();
    objectsOf(aWebApp(aChartOn(cluster), props));
    expect(warn.mock.calls).toEqual([[expect.stringContaining(text)]]);
  });

  test.each([['kubernetes.io/h2c', ServiceMesh.linkerd()], ['grpc', ServiceMesh.istioSidecar()]])('gRPC is %s in Services', (protocol, serviceMesh) => {
    const [chart, ports] = [aChartOn({ serviceMesh }), [Port.http('web', 8081), Port.grpc('grpc', 9090)]];
    const services = [aWebApp(chart, { ports }), aStatefulApp(chart, { ports })].map((app) => objectOf(chart, 'Service', app.node.id));
    expect(services.map(({ spec }) => spec.ports.at(-1).appProtocol)).toEqual([protocol, protocol]);
  });

  test.each([
    [{ labels: { 'sidecar.istio.io/inject': 'false' } }, ServiceMesh.istioSidecar()],
    [{ labels: { 'istio.io/dataplane-mode': 'none' } }, ServiceMesh.istioAmbient()],
    [{ annotations: { 'linkerd.io/inject': 'disabled' } }, ServiceMesh.linkerd()],
  ])('RabbitMQ opts out of a mesh with %j', (metadata, serviceMesh) => {
    const warn = jest.spyOn(console, 'warn').mockImplementation();
    expect(objectOf(aBroker(aChartOn({ serviceMesh }), undefined, { engine: rabbitmq() }), 'StatefulSet', 'events').spec.template).toMatchObject({ metadata });
    expect(warn.mock.calls).toEqual([[expect.stringContaining('opt out')]]);
  });
});

describe('podLimits', () => {
  test.each([[35, 0], [25, 1]])('with %d s to stop cause %d warnings', (seconds, count) => {
    const warn = jest.spyOn(console, 'warn').mockImplementation();
    objectsOf(aWebApp(aChartOn({ podLimits: { maxTerminationGrace: Duration.seconds(seconds) } })));
    expect(warn.mock.calls).toEqual(Array(count).fill([expect.stringContaining('may need 35 s to stop')]));
  });

  test('don\'t add an init container to the containers that run after it', () => {
    const api = aWebApp(aChartOn(ClusterProfile.gkeAutopilot()), { resources: { ephemeralStorage: size }, init: [{ name: 'prepare', command: ['prepare'] }] });
    expect(() => objectsOf(api)).not.toThrow();
  });
});

describe('storage', () => {
  test.each([['ebs.csi.aws.com', ClusterProfile.eks()], ['ebs.csi.eks.amazonaws.com', ClusterProfile.eksAutoMode()]])('has the driver %s', (driver, profile) => {
    const chart = aChartOn(profile.withFacts({ networkPoliciesEnforced: true, kubernetesVersion: '1.34' }), { storageClass: StorageClass.awsEbs() });
    aDatabase(chart, { storage: { size, volumeAttributes: VolumeAttributesClass.awsEbs({ iops: 4000 }) } });
    expect(objectsOf(chart).flatMap(({ provisioner, driverName }) => provisioner ?? driverName ?? [])).toEqual([driver, driver]);
  });

  test.each([
    [ClusterProfile.k3s(), undefined, 1],
    [ClusterProfile.kind(), undefined, 1],
    [ClusterProfile.k3s(), StorageClass.existing('longhorn'), 0],
    [ClusterProfile.of(), undefined, 0],
  ])('rejects expansion where volumes are folders of a node (%#)', (profile, storageClass, count) => {
    const [chart, expansion] = [aChartOn(profile, { storageClass }), { maxSize: Size.gibibytes(100) }];
    for (const create of [
      () => aDatabase(chart, { storage: { size, expansion } }),
      () => aStatefulApp(chart, { volumes: { '/data': Volume.perPod(size, { expansion }) } }),
    ]) {
      (count > 0 ? expect(create) : expect(create).not).toThrow('can\'t grow');
    }
  });

  test('deletes the disks of drills on a cluster without a default class', () => {
    const withBackup = (storageClass: StorageClass) =>
      aDatabase(aChartOn({ storage: { hasDefaultClass: false } }, { storageClass }), { backup: { store: aStore() } });
    const orders = withBackup(StorageClass.awsEbs());
    expect(['ebs-gp3', 'ebs-gp3-temporary'].map((name) => objectOf(orders, 'StorageClass', name).reclaimPolicy)).toEqual(['Retain', 'Delete']);
    expect(JSON.stringify(objectOf(orders, 'CronJob', 'orders-drill'))).toContain('"storageClassName":"ebs-gp3-temporary"');
    expect(() => withBackup(StorageClass.existing('fast'))).toThrow('backup.scratchStorage.storageClass is missing');
  });

  test('needs no class for an adopted claim', () => {
    expect(() => new PersistentFolder(aChartOn(ClusterProfile.eks()), 'files', { size, adopt: { volumeName: 'files' } })).not.toThrow();
  });
});
