import { ApiObject, Chart, Size } from 'cdk8s';
import {
  AppProtocol, ClaimRetention, Health, HostSpread, PersistentFolder, PodManagementPolicy, Port, Probe, StatefulApp, StatefulAppProps, UpdateStrategy,
  Volume,
} from '../../lib';
import { objectOf, objectsOf } from '../declared';
import { aChart, aDatabase, aOneOffJob, aStatefulApp, aWebApp, aWorker } from '../given';
import { brokenReferences } from '../../lib/replicated/references';

function specOf(props: Partial<StatefulAppProps> = {}): any {
  return objectOf(aStatefulApp(aChart(), props), 'StatefulSet', 'queue').spec;
}

function podOf(props: Partial<StatefulAppProps> = {}): any {
  return specOf(props).template.spec;
}

function policyOf(props: Partial<StatefulAppProps> = {}): any {
  return objectOf(aStatefulApp(aChart(), props), 'NetworkPolicy', 'queue').spec;
}

const MEMBERS = { podSelector: { matchLabels: { 'app.kubernetes.io/instance': 'queue', 'app.kubernetes.io/component': 'stateful' } } };
const folder = (chart: Chart) => Volume.claim(new PersistentFolder(chart, 'spool', { size: Size.gibibytes(1) }));

describe('StatefulApp with only the required props', () => {
  const chart = aChart();
  const app = aStatefulApp(chart);

  test('gives each member a DNS name, also before it is ready', () => {
    expect(app.memberNames).toEqual(['queue-0', 'queue-1', 'queue-2']);
    expect(app.memberNames.map((_, i) => app.member(i))).toEqual([0, 1, 2].map((i) => `queue-${i}.queue-headless.shop.svc`));
    expect(objectOf(app, 'Service', 'queue-headless').spec).toMatchObject({ clusterIP: 'None', publishNotReadyAddresses: true });
    expect(objectOf(app, 'StatefulSet', 'queue').spec.serviceName).toBe('queue-headless');
  });

  test('gives each member a PersistentVolumeClaim that is kept', () => {
    const { volumeClaimTemplates, persistentVolumeClaimRetentionPolicy, template: { spec: { containers, volumes } } } = specOf();
    expect(volumeClaimTemplates).toMatchObject([{ metadata: { name: 'data' }, spec: { resources: { requests: { storage: '10Gi' } } } }]);
    expect(persistentVolumeClaimRetentionPolicy).toEqual({ whenDeleted: 'Retain', whenScaled: 'Retain' });
    expect(containers[0].volumeMounts).toContainEqual({ name: 'data', mountPath: '/var/lib/queue' });
    expect(volumes).toEqual([{ name: 'tmp', emptyDir: { sizeLimit: '64Mi' } }]);
  });

  test('has a PodDisruptionBudget of one member', () => {
    expect(objectOf(app, 'PodDisruptionBudget', 'queue').spec.maxUnavailable).toBe(1);
  });

  test('has the StatefulSet as its default object', () => {
    expect(ApiObject.of(app)).toBe(app.statefulSet);
    expect(brokenReferences(objectsOf(app))).toEqual([]);
  });

  test('reserves the names of its claims', () => {
    const other = new ApiObject(chart, 'Claim', { apiVersion: 'v1', kind: 'PersistentVolumeClaim', metadata: { name: 'data-queue-1' } });
    expect(() => objectsOf(app)).toThrow('[shop/Claim] the PersistentVolumeClaim \'data-queue-1\' is one that '
      + 'the StatefulSet creates for shop/queue/Workload: give it another name');
    chart.node.tryRemoveChild(other.node.id);
  });
});

describe('StatefulApp rollout', () => {
  test('starts members in parallel, and updates them one at a time', () => {
    expect(specOf()).toMatchObject({ podManagementPolicy: 'Parallel', updateStrategy: { type: 'RollingUpdate' }, minReadySeconds: 5 });
  });

  test('starts and stops members in order with OrderedReady', () => {
    expect(specOf({ podManagementPolicy: PodManagementPolicy.ORDERED_READY }).podManagementPolicy).toBe('OrderedReady');
  });

  test('updates only the last members with a partition', () => {
    expect(specOf({ updateStrategy: UpdateStrategy.rolling({ partition: 2 }) }).updateStrategy).toEqual({ type: 'RollingUpdate', rollingUpdate: { partition: 2 } });
  });

  test('leaves updates to the user with OnDelete', () => {
    const spec = specOf({ updateStrategy: UpdateStrategy.onDelete() });
    expect(spec.updateStrategy).toEqual({ type: 'OnDelete' });
    expect(spec).not.toHaveProperty('minReadySeconds');
  });
});

describe('StatefulApp volumes', () => {
  test('can be several for each member, also only for a sidecar', () => {
    const log = Volume.perPod(Size.gibibytes(1), { name: 'log', subPath: 'segments' });
    const { volumeClaimTemplates, template: { spec } } = specOf({
      volumes: { '/data': Volume.perPod(Size.gibibytes(10)) },
      sidecars: [{ name: 'shipper', image: 'ghcr.io/acme/shipper:1.0.0', volumes: { '/log': log } }],
    });
    expect(volumeClaimTemplates.map(({ metadata }: any) => metadata.name)).toEqual(['data', 'log']);
    expect(spec.containers[0].volumeMounts.map(({ mountPath }: any) => mountPath)).toEqual(['/data', '/tmp']);
    expect(spec.initContainers[0].volumeMounts).toContainEqual({ name: 'log', mountPath: '/log', subPath: 'segments' });
  });

  test('are mounted in init containers', () => {
    expect(podOf({ init: [{ name: 'prepare', command: ['prepare'] }] }).initContainers[0].volumeMounts).toContainEqual({ name: 'data', mountPath: '/var/lib/queue' });
  });

  test('are optional', () => {
    expect(specOf({ volumes: {} })).not.toHaveProperty('volumeClaimTemplates');
  });

  test('can be deleted when scaling down', () => {
    expect(specOf({ whenScaled: ClaimRetention.DELETE }).persistentVolumeClaimRetentionPolicy).toEqual({ whenDeleted: 'Retain', whenScaled: 'Delete' });
  });

  test('can be an existing claim for a single member', () => {
    const chart = aChart();
    expect(() => aStatefulApp(chart, { members: 1, volumes: { '/data': folder(chart) } })).not.toThrow();
  });
});

describe('connections to a StatefulApp', () => {
  test('are allowed between members on all ports, and for no other pod', () => {
    const { ingress, egress } = policyOf();
    const ports = [7000, 8080, 'peers', 'http'].map((port) => ({ protocol: 'TCP', port }));
    expect(ingress).toEqual([{ from: [MEMBERS], ports }]);
    expect(egress).toContainEqual({ to: [MEMBERS], ports });
  });

  test('use the Service of all ready members', () => {
    const chart = aChart();
    const queue = aStatefulApp(chart);
    aWebApp(chart).connectTo(queue, { env: { QUEUE: 'uri' } });
    expect(objectOf(chart, 'ConfigMap', 'api-binding-queue').data).toEqual({
      type: 'http', provider: 'cdk8s-patterns', host: 'queue.shop.svc', port: '8080', uri: 'http://queue.shop.svc:8080',
    });
    expect(objectOf(chart, 'NetworkPolicy', 'queue').spec.ingress).toContainEqual({
      from: [{ podSelector: { matchLabels: { 'app.kubernetes.io/instance': 'api', 'app.kubernetes.io/component': 'web' } } }],
      ports: [{ protocol: 'TCP', port: 8080 }, { protocol: 'TCP', port: 'http' }],
    });
    expect(objectOf(chart, 'Service', 'queue').spec.ports).toEqual([{ name: 'http', port: 8080, targetPort: 'http', protocol: 'TCP', appProtocol: AppProtocol.HTTP }]);
    expect(brokenReferences(objectsOf(chart))).toEqual([]);
  });

  test('can use additional ports by name, also of sidecars', () => {
    const chart = aChart();
    const queue = aStatefulApp(chart, { sidecars: [{ name: 'admin', image: 'ghcr.io/acme/admin:1.0.0', ports: [Port.grpc('admin', 9090, { servicePort: 90 })] }] });
    aWorker(chart).connectTo(queue.port('admin'));
    expect(objectOf(chart, 'ConfigMap', 'mailer-binding-queue-admin').data).toMatchObject({ type: 'grpc', port: '90' });
    expect(brokenReferences(objectsOf(chart))).toEqual([]);
  });

  test('have no Service if all ports are internal', () => {
    const chart = aChart();
    const queue = aStatefulApp(chart, { ports: [Port.tcp('peers', 7000, { internal: true })], health: Health.exec(['alive'], ['ready']) });
    expect(queue.service).toBeUndefined();
    expect(objectsOf(chart).filter(({ kind }) => kind === 'Service').map(({ metadata }) => metadata.name)).toEqual(['queue-headless']);
    expect(() => aWebApp(chart).connectTo(queue)).toThrow('[shop/queue] it has no port for clients: add one to ports that isn\'t internal');
  });

  test('are blocked without ports', () => {
    const props = { ports: [], health: Health.none('its end says that it failed') };
    expect(policyOf(props)).not.toHaveProperty('ingress');
    expect(brokenReferences(objectsOf(aStatefulApp(aChart(), props)))).toEqual([]);
  });

  test('are drained by a preStop sleep, only if there is a public port', () => {
    expect(podOf().containers[0].lifecycle.preStop).toEqual({ sleep: { seconds: 10 } });
    expect(podOf({ ports: [Port.tcp('peers', 7000, { internal: true })], health: Health.exec(['alive']) }).containers[0]).not.toHaveProperty('lifecycle');
  });
});

describe('connections from a StatefulApp', () => {
  test('set variables and network policies', () => {
    const chart = aChart();
    aStatefulApp(chart).connectTo(aDatabase(chart), { env: { PGHOST: 'host' } });
    const [container] = objectOf(chart, 'StatefulSet', 'queue').spec.template.spec.containers;
    expect(container.env).toContainEqual({ name: 'PGHOST', value: 'orders-primary.shop.svc' });
    expect(brokenReferences(objectsOf(chart))).toEqual([]);
  });
});

describe('StatefulApp with a quorum', () => {
  test('requires a node for each member by default', () => {
    const required = 'requiredDuringSchedulingIgnoredDuringExecution';
    expect(podOf().affinity.podAntiAffinity).not.toHaveProperty(required);
    expect(podOf({ quorum: true }).affinity.podAntiAffinity).toHaveProperty(required);
    expect(podOf({ quorum: true, scheduling: { hostSpread: HostSpread.PREFERRED } }).affinity.podAntiAffinity).not.toHaveProperty(required);
  });

  test('allows a PodDisruptionBudget that keeps a majority', () => {
    const chart = aChart();
    aStatefulApp(chart, { quorum: true, members: 5, maxUnavailable: 2, scheduling: { zones: ['a', 'b', 'c'] } });
    expect(objectOf(chart, 'PodDisruptionBudget', 'queue').spec.maxUnavailable).toBe(2);
  });

  test('can have a single member', () => {
    expect(() => aStatefulApp(aChart(), { quorum: true, members: 1 })).not.toThrow();
  });
});

const queue = (props: Partial<StatefulAppProps>) => (chart: Chart) => aStatefulApp(chart, props);
const untyped = (value: unknown): any => value;

describe('StatefulApp with invalid props', () => {
  test.each<[string, (chart: Chart) => unknown, string]>([
    ['missing props', (chart) => new StatefulApp(chart, 'queue', untyped(undefined)), '[shop/queue] props must be an object such as { name: value }, got undefined'],
    ['missing members', queue({ members: undefined }), '[shop/queue] members is missing: set the number of pods'],
    ['zero members', queue({ members: 0 }), '[shop/queue] members must be a whole number from 1 to 1000, got 0'],
    ['too many members', queue({ members: 1001 }), '[shop/queue] members must be a whole number from 1 to 1000, got 1001'],
    ['missing health', queue({ health: undefined }), '[shop/queue] health is missing: set probes such as Health.http(\'/readyz\', \'/healthz\')'],
    ['the same readiness and liveness probe', queue({ health: Health.of({ readiness: Probe.http('/'), liveness: Probe.http('/') }) }),
      '[shop/queue] readiness and liveness probes are the same (GET / on port 8080), so an outage of a dependency would restart every pod: use a liveness probe that depends on nothing outside the pod'],
    ['an even number of members with a quorum', queue({ quorum: true, members: 4 }),
      '[shop/queue] members must be odd with a quorum, got 4: an even number tolerates no additional failure, so use 3 or 5'],
    ['a maxUnavailable that breaks the quorum', queue({ quorum: true, maxUnavailable: 2 }),
      '[shop/queue] maxUnavailable must leave a majority of the 3 members, so at most 1, got 2: lower it'],
    ['two zones with a quorum', queue({ quorum: true, scheduling: { zones: ['a', 'b'] } }), '[shop/queue] 3 members in 2 zones lose their quorum with one zone: name 3 zones, or one'],
    ['a maxUnavailable of all members', queue({ maxUnavailable: 3 }), '[shop/queue] maxUnavailable must be less than the number of members (3), got 3: a node drain could evict all of them'],
    ['a maxUnavailable of 0', queue({ maxUnavailable: 0 }), '[shop/queue] maxUnavailable must be at least 1, got 0: no node could ever be drained'],
    ['an unknown podManagementPolicy', queue({ podManagementPolicy: untyped('Sorted') }), '[shop/queue] podManagementPolicy must be one of Parallel, OrderedReady, got \'Sorted\''],
    ['an unknown updateStrategy', queue({ updateStrategy: untyped('RollingUpdate') }),
      '[shop/queue] updateStrategy must be made by UpdateStrategy.rolling() or UpdateStrategy.onDelete(), got \'RollingUpdate\''],
    ['a partition that updates no member', queue({ updateStrategy: UpdateStrategy.rolling({ partition: 3 }) }),
      '[shop/queue] updateStrategy.partition must be less than members (3), got 3: no member would ever be updated, so lower it'],
    ['an unknown claim retention', queue({ whenScaled: untyped('Keep') }), '[shop/queue] whenScaled must be one of Retain, Delete, got \'Keep\''],
    ['two volumes with the same name', queue({ volumes: { '/a': Volume.perPod(Size.gibibytes(1)), '/b': Volume.perPod(Size.gibibytes(2)) } }),
      '[shop/queue] volumes: /b has the name \'data\', like another volume of the pod: give it another name, or use the same Volume'],
    ['a volume with a reserved name', queue({ volumes: { '/data': Volume.perPod(Size.gibibytes(1), { name: 'tmp' }) } }),
      '[shop/queue] the pod has a volume \'tmp\' already: use another name'],
    ['a volume with an invalid size', queue({ volumes: { '/data': Volume.perPod(untyped('10Gi')) } }), '[shop/queue] volumes: /data must be a Size such as Size.gibibytes(1), got \'10Gi\''],
    ['an invalid storage class', queue({ volumes: { '/data': Volume.perPod(Size.gibibytes(1), { storageClass: untyped('fast') }) } }),
      '[shop/queue] volumes: /data: storageClass must be made by a factory such as StorageClass.existing(\'fast\'), got \'fast\''],
    ['one ReadWriteOnce volume for all members', (chart) => aStatefulApp(chart, { volumes: { '/data': folder(chart) } }),
      '[shop/queue] volumes: /data can be mounted on only one node at a time, but there are 3 members: make it shared, or use Volume.perPod(), which gives each member its own volume'],
    ['a name that is too long', (chart) => aStatefulApp(chart, {}, 'q'.repeat(53)),
      `[shop/${'q'.repeat(53)}] name must have at most 52 characters so that the names derived from it fit, got 53 ('${'q'.repeat(53)}'): use a shorter name`],
    ['an unknown member', (chart) => aStatefulApp(chart).member(3), '[shop/queue] a member\'s ordinal must be a whole number from 0 to 2, got 3'],
    ['an unknown port', (chart) => aStatefulApp(chart).port('admin'),
      '[shop/queue] port(\'admin\'): it has no additional port for clients: add it to ports, or use one of these'],
    ['a connection to an internal port', (chart) => aStatefulApp(chart, { ports: [Port.http('http', 8080), Port.grpc('admin', 9090), Port.tcp('peers', 7000, { internal: true })] }).port('peers'),
      '[shop/queue] port(\'peers\'): it has admin: add it to ports, or use one of these'],
    ['a duplicate servicePort', queue({ ports: [Port.http('http', 8080), Port.grpc('admin', 9090, { servicePort: 8080 })] }),
      '[shop/queue] two ports of the Service are 8080: give \'admin\' another servicePort'],
  ])('%s is rejected', (_, build, error) => {
    expect(() => build(aChart())).toThrow(new Error(error));
  });
});

describe('Volume.perPod in workloads without stable pod names', () => {
  const volumes = { '/data': Volume.perPod(Size.gibibytes(1)) };
  const why = 'is a Volume.perPod(), but a recreated pod of this workload has a new name and wouldn\'t get its claim again: '
    + 'use StatefulApp, or Volume.scratch() for temporary files';

  test.each<[string, (chart: Chart) => unknown, string]>([
    ['a web app', (chart) => aWebApp(chart, { volumes }), `[shop/api] volumes: /data ${why}`],
    ['a worker', (chart) => aWorker(chart, { volumes }), `[shop/mailer] volumes: /data ${why}`],
    ['a job', (chart) => aOneOffJob(chart, { volumes }), `[shop/import] volumes: /data ${why}`],
    ['a sidecar of a web app', (chart) => aWebApp(chart, { sidecars: [{ name: 'agent', volumes }] }), `[shop/api] sidecars[0].volumes: /data ${why}`],
    ['two pods with a ReadWriteOnce volume', (chart) => aWebApp(chart, { volumes: { '/data': Volume.existingClaim('files') } }),
      '[shop/api] volumes: /data can be mounted on only one node at a time, but there can be several pods: make it shared, give replicas: 1, or use StatefulApp with Volume.perPod(), which gives each pod its own volume'],
  ])('is rejected for %s, with a hint to StatefulApp', (_, build, error) => {
    expect(() => build(aChart())).toThrow(new Error(error));
  });
});
