import { execFileSync } from 'child_process';
import { ApiObject, App, Chart, Size } from 'cdk8s';
import { Construct } from 'constructs';
import {
  ClaimRetention, DatabaseEngine, Durability, ForeignWorkload, Health, Port, PostgresVersion, ReplicatedDatabaseProps,
  StatefulAppProps, StatelessWebAppProps, StorageClass, UpdateStrategy, Volume,
} from '../../lib';
import { Shop } from '../../apps/shop/shop';
import { aChart, aDatabase, aOneOffJob, aScheduledJob, aStatefulApp, aWebApp, aWorker, objectOf, objectsOf, postgresql, withTestData } from '../given';
import { identities, immutable, names } from '../identities';
import { testIfFull } from '../sweep';

// Names, ids, selectors and immutable fields that existing clusters and tools depend on. A change is breaking: it replaces objects or loses data.

describe('compatibility of StatelessWebApp', () => {
  test('keeps the names and ids of its objects', () => {
    expect(identities(aWebApp(aChart()))).toEqual([
      'ServiceAccount api shop/api/Workload/ServiceAccount',
      'Deployment api shop/api/Workload/Resource',
      'PodDisruptionBudget api shop/api/Workload/DisruptionBudget',
      'NetworkPolicy api shop/api/Workload/NetworkPolicy/Resource',
      'Service api shop/api/Service',
    ]);
  });

  test('keeps the names and ids of optional objects', () => {
    const chart = aChart();
    const app = aWebApp(chart, { autoscaling: { maxReplicas: 5 }, resources: { cpu: '500m' } });
    app.connectTo(aDatabase(chart));
    expect(identities(app).slice(4)).toEqual([
      'ConfigMap api-binding-orders shop/api/Workload/Binding-orders/Resource',
      'Service api shop/api/Service',
      'HorizontalPodAutoscaler api shop/api/Autoscaler',
    ]);
  });

  test('keeps the selector of its pods', () => {
    expect(objectOf(aWebApp(aChart()), 'Deployment', 'api').spec.selector.matchLabels).toEqual({
      'app.kubernetes.io/instance': 'api', 'app.kubernetes.io/component': 'web',
    });
  });
});

describe('compatibility of workloads without a Service', () => {
  test('keeps the names and ids of its objects', () => {
    const chart = aChart();
    const all = [aWorker(chart), aScheduledJob(chart), aOneOffJob(chart)];
    expect(all.flatMap(identities)).toEqual([
      'ServiceAccount mailer shop/mailer/Workload/ServiceAccount',
      'Deployment mailer shop/mailer/Workload/Resource',
      'PodDisruptionBudget mailer shop/mailer/Workload/DisruptionBudget',
      'NetworkPolicy mailer shop/mailer/Workload/NetworkPolicy/Resource',
      'ServiceAccount report shop/report/Workload/ServiceAccount',
      'CronJob report shop/report/Workload/Resource',
      'NetworkPolicy report shop/report/Workload/NetworkPolicy/Resource',
      'ServiceAccount import shop/import/Workload/ServiceAccount',
      'Job import shop/import/Workload/Resource',
      'NetworkPolicy import shop/import/Workload/NetworkPolicy/Resource',
    ]);
  });
});

describe('compatibility of StatefulApp', () => {
  test('keeps the names and ids of its objects', () => {
    expect(identities(aStatefulApp(aChart()))).toEqual([
      'ServiceAccount queue shop/queue/Workload/ServiceAccount',
      'Service queue-headless shop/queue/Workload/HeadlessService',
      'StatefulSet queue shop/queue/Workload/Resource',
      'PodDisruptionBudget queue shop/queue/Workload/DisruptionBudget',
      'NetworkPolicy queue shop/queue/Workload/NetworkPolicy/Resource',
      'Service queue shop/queue/Service',
    ]);
  });

  test('keeps the fields that its claims depend on', () => {
    const volumes = { '/data': Volume.perPod(Size.gibibytes(10), { storageClass: StorageClass.existing('fast') }) };
    const { spec } = objectOf(aStatefulApp(aChart(), { volumes }), 'StatefulSet', 'queue');
    const members = { 'app.kubernetes.io/instance': 'queue', 'app.kubernetes.io/component': 'stateful' };
    expect(spec).toMatchObject({ serviceName: 'queue-headless', podManagementPolicy: 'Parallel', selector: { matchLabels: members } });
    expect(spec.volumeClaimTemplates).toEqual([{
      apiVersion: 'v1',
      kind: 'PersistentVolumeClaim',
      metadata: { name: 'data', labels: members },
      spec: {
        accessModes: ['ReadWriteOnce'], volumeMode: 'Filesystem', storageClassName: 'fast', resources: { requests: { storage: '10Gi' } },
      },
      status: { phase: 'Pending' },
    }]);
  });

  test('renders the same claims in any order of volumes', () => {
    const [data, log] = [Volume.perPod(Size.gibibytes(10)), Volume.perPod(Size.gibibytes(1), { name: 'log' })];
    const specs = [{ '/data': data, '/log': log }, { '/log': log, '/data': data }]
      .map((volumes) => objectOf(aStatefulApp(aChart(), { volumes }), 'StatefulSet', 'queue').spec);
    expect(specs[0]).toEqual(specs[1]);
    expect(specs[0].volumeClaimTemplates.map(({ metadata }: any) => metadata.name)).toEqual(['data', 'log']);
  });
});

describe('compatibility of ForeignWorkload', () => {
  test('keeps the names and ids of additional objects', () => {
    const chart = aChart();
    const spec = { containers: [{ name: 'reports', image: 'ghcr.io/acme/reports:2.0.0' }] };
    const object = new ApiObject(chart, 'reports', { apiVersion: 'v1', kind: 'Pod', metadata: { name: 'reports', labels: { app: 'reports' } }, spec });
    ForeignWorkload.of(object).connectTo(aDatabase(chart));
    expect(identities(object)).toEqual([
      'Pod reports shop/reports',
      'NetworkPolicy reports-connections shop/reports/ForeignWorkload/NetworkPolicy/Resource',
      'ConfigMap reports-binding-orders shop/reports/ForeignWorkload/Binding-orders/Resource',
    ]);
  });
});

describe('compatibility of ReplicatedDatabase', () => {
  test('keeps the names and ids of its objects', () => {
    expect(identities(aDatabase(aChart()))).toEqual([
      'ConfigMap orders-patroni-<digest> shop/orders/StartupFiles',
      'ConfigMap orders-patroni-reloadable shop/orders/ConfigMap',
      'ServiceAccount orders shop/orders/Workload/ServiceAccount',
      'Role orders shop/orders/Workload/Role',
      'RoleBinding orders shop/orders/Workload/RoleBinding',
      'Service orders-headless shop/orders/Workload/HeadlessService',
      'StatefulSet orders shop/orders/Workload/Resource',
      'PodDisruptionBudget orders shop/orders/Workload/DisruptionBudget',
      'NetworkPolicy orders shop/orders/Workload/NetworkPolicy/Resource',
      'Service orders-primary shop/orders/Service-primary',
      'Service orders-replicas shop/orders/Service-replicas',
      'ServiceAccount orders-credentials shop/orders/Credentials/ServiceAccount',
      'Role orders-credentials shop/orders/Credentials/Role',
      'RoleBinding orders-credentials shop/orders/Credentials/RoleBinding',
      'ConfigMap orders-credentials-<digest> shop/orders/Credentials/ConfigMap',
      'NetworkPolicy orders-credentials shop/orders/Credentials/NetworkPolicy/Resource',
      'Job orders-credentials shop/orders/Credentials/Resource',
      'ConfigMap orders-controller-<digest> shop/orders/Controller/ConfigMap',
      'ServiceAccount orders-controller shop/orders/Controller/Workload/ServiceAccount',
      'Role orders-controller shop/orders/Controller/Workload/Role',
      'RoleBinding orders-controller shop/orders/Controller/Workload/RoleBinding',
      'Deployment orders-controller shop/orders/Controller/Workload/Resource',
      'NetworkPolicy orders-controller shop/orders/Controller/Workload/NetworkPolicy/Resource',
      'ConfigMap orders-status shop/orders/Controller/Reports',
    ]);
  });

  test('keeps the fields that its claims depend on', () => {
    const { spec } = objectOf(aDatabase(aChart(), { storage: { size: Size.gibibytes(50), storageClass: StorageClass.existing('fast') } }), 'StatefulSet', 'orders');
    const members = { 'app.kubernetes.io/instance': 'orders', 'app.kubernetes.io/component': 'database' };
    expect(spec).toMatchObject({ serviceName: 'orders-headless', podManagementPolicy: 'Parallel', selector: { matchLabels: members } });
    expect(spec.volumeClaimTemplates).toEqual([{
      apiVersion: 'v1',
      kind: 'PersistentVolumeClaim',
      metadata: { name: 'data', labels: members },
      spec: {
        accessModes: ['ReadWriteOnce'], volumeMode: 'Filesystem', storageClassName: 'fast', resources: { requests: { storage: '50Gi' } },
      },
      status: { phase: 'Pending' },
    }]);
  });

  test('keeps the names of generated Secrets', () => {
    const wanted = JSON.parse(objectOf(aDatabase(aChart()), 'ConfigMap', 'orders-credentials').data['secrets.json']);
    expect(wanted.map(({ name }: any) => name)).toEqual(['orders-system', 'orders-db-orders']);
  });
});

describe('constructs that move in the construct tree', () => {
  /** The objects of three constructs in this scope. */
  const placed = (scope: Construct): any[] => {
    const app = aWebApp(scope);
    app.connectTo(aDatabase(scope));
    app.connectTo(aStatefulApp(scope));
    return objectsOf(scope);
  };

  test.each([
    ['another chart', () => aChart('site')],
    ['a construct in between', () => new Construct(new Construct(aChart(), 'Backend'), 'Services')],
    ['an app with more charts', () => new Chart(new Chart(withTestData(new App()), 'everything'), 'shop', { namespace: 'shop' })],
  ])('keep names and immutable fields in %s', (_, place) => {
    const [here, there] = [placed(aChart()), placed(place())];
    expect(names(there)).toEqual(names(here));
    expect(immutable(there)).toEqual(immutable(here));
  });

  test('keep their objects with another id and the same name', () => {
    expect(immutable(objectsOf(aDatabase(aChart(), { name: 'orders' }, 'Database')))).toEqual(immutable(objectsOf(aDatabase(aChart()))));
  });
});

describe('changes of a StatelessWebApp', () => {
  const changes: [string, Partial<StatelessWebAppProps>][] = [
    ['image', { image: 'ghcr.io/acme/api:2.0.0' }],
    ['port', { port: 9000 }],
    ['replicas', { replicas: 5 }],
    ['resources', { resources: { cpu: '1', memory: Size.gibibytes(1) } }],
    ['env', { env: { LOG_LEVEL: 'debug' } }],
    ['partOf', { metadata: { partOf: 'site' } }],
  ];

  test.each(changes)('don\'t change immutable fields: %s', (_, props) => {
    expect(immutable(objectsOf(aWebApp(aChart(), props)))).toEqual(immutable(objectsOf(aWebApp(aChart()))));
  });
});

describe('changes of a StatefulApp', () => {
  const changes: [string, Partial<StatefulAppProps>][] = [
    ['image', { image: 'ghcr.io/acme/queue:3.0.0' }],
    ['number of members', { members: 5 }],
    ['size of members', { resources: { cpu: '2', memory: Size.gibibytes(8) } }],
    ['list of ports', { ports: [Port.http('http', 9000), Port.tcp('peers', 7001, { internal: true }), Port.grpc('admin', 9090)] }],
    ['health', { health: Health.exec(['alive'], ['ready']) }],
    ['path of the volume', { volumes: { '/data': Volume.perPod(Size.gibibytes(10)), '/tmp': Volume.scratch(Size.gibibytes(1)) } }],
    ['update strategy', { updateStrategy: UpdateStrategy.onDelete() }],
    ['quorum', { quorum: true, scheduling: { zones: ['a', 'b', 'c'] } }],
    ['budget', { maxUnavailable: 2 }],
    ['retention', { whenDeleted: ClaimRetention.DELETE, whenScaled: ClaimRetention.DELETE }],
    ['sidecar', { sidecars: [{ name: 'agent', image: 'ghcr.io/acme/agent:1.0.0' }] }],
    ['label', { metadata: { partOf: 'site', labels: { team: 'queue' } } }],
  ];

  test.each(changes)('don\'t change immutable fields: %s', (_, props) => {
    expect(immutable(objectsOf(aStatefulApp(aChart(), props)))).toEqual(immutable(objectsOf(aStatefulApp(aChart()))));
  });

  test.each<[string, Partial<StatefulAppProps>]>([
    ['more members', { members: 5 }],
    ['another update strategy', { updateStrategy: UpdateStrategy.rolling({ partition: 2 }) }],
    ['another budget', { maxUnavailable: 2 }],
    ['another retention', { whenScaled: ClaimRetention.DELETE }],
  ])('don\'t restart pods: %s', (_, props) => {
    const templateOf = (given: Partial<StatefulAppProps>) => objectOf(aStatefulApp(aChart(), given), 'StatefulSet', 'queue').spec.template;
    expect(templateOf(props)).toEqual(templateOf({}));
  });
});

describe('changes of a running database', () => {
  const templateOf = (props: Partial<ReplicatedDatabaseProps> = {}): any => objectOf(aDatabase(aChart(), props), 'StatefulSet', 'orders').spec.template;

  test.each<[string, Partial<ReplicatedDatabaseProps>]>([
    ['more members', { members: 5 }],
    ['another durability', { durability: Durability.AVAILABLE }],
    ['another database', { databases: [{ name: 'orders' }, { name: 'stock' }] }],
  ])('don\'t restart pods: %s', (_, props) => {
    expect(templateOf(props)).toEqual(templateOf());
  });

  test.each<{ [name: string]: string }>([{ work_mem: '8MB' }, { max_connections: '200' }])('restart the members for the parameter %j', (parameters) => {
    expect(templateOf({ engine: postgresql(parameters) })).not.toEqual(templateOf());
  });
});

describe('Job that generates passwords', () => {
  const jobOf = (props: Partial<ReplicatedDatabaseProps> = {}): any => objectsOf(aDatabase(aChart(), props)).find(({ kind }) => kind === 'Job');

  test('gets a new name for any change, because Jobs are immutable', () => {
    const names = [
      {},
      { databases: [{ name: 'orders' }, { name: 'stock' }] },
      { engine: DatabaseEngine.postgresql({ version: PostgresVersion.of('17.11') }) },
      { credentialsResources: { cpu: '60m' } },
    ].map((props) => jobOf(props).metadata.name);
    expect(new Set(names).size).toBe(names.length);
    expect(names).toEqual(names.map(() => expect.stringMatching(/^orders-credentials-[0-9a-f]{10}$/)));
  });

  test('doesn\'t change with unrelated props', () => {
    expect(jobOf({ members: 5, resources: { memory: Size.gibibytes(4) }, engine: postgresql({ work_mem: '8MB' }) })).toEqual(jobOf());
  });
});

describe('reproducible output', () => {
  const here = withTestData(new App());
  new Shop(here, 'shop');

  test('a second synthesis renders the same bytes', () => {
    const again = withTestData(new App());
    new Shop(again, 'shop');
    expect(here.synthYaml()).toBe(here.synthYaml());
    expect(again.synthYaml()).toBe(here.synthYaml());
  });

  testIfFull('another process renders the same bytes', () => {
    const program = 'const { App } = require("cdk8s"); const app = new App(); new (require("./apps/shop/shop").Shop)(app, "shop"); process.stdout.write(app.synthYaml());';
    const there = execFileSync(process.execPath, ['-r', 'ts-node/register', '-e', program], { cwd: `${__dirname}/../..`, encoding: 'utf8', maxBuffer: 1 << 24 });
    expect(there).toBe(here.synthYaml());
  });
});
