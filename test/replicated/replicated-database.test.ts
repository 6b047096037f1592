import { ApiObject, Size } from 'cdk8s';
import { Credentials, HostSpread, ReplicatedDatabaseProps } from '../../lib';
import { aChart, aLenientChart, aDatabase, aWebApp, objectOf, objectsOf, printed } from '../given';

function statefulSetOf(props: Partial<ReplicatedDatabaseProps> = {}): any {
  return objectOf(aDatabase(aLenientChart(), props), 'StatefulSet', 'orders');
}

/** The Secrets that the Job creates. */
function generatedBy(props: Partial<ReplicatedDatabaseProps> = {}): any[] {
  return JSON.parse(objectOf(aDatabase(aLenientChart(), props), 'ConfigMap', 'orders-credentials').data['secrets.json']);
}

const OF_CERTIFICATE = {
  apiGroups: [''], resources: ['secrets'], verbs: ['get', 'watch', 'create', 'patch'],
  resourceNames: ['orders-generated-tls', 'orders-generated-ca'],
};

describe('a ReplicatedDatabase with only the required props', () => {
  const database = aDatabase(aLenientChart());
  const { spec } = objectOf(database, 'StatefulSet', 'orders');
  const pod = spec.template.spec;

  test('has three members that start in parallel', () => {
    expect(spec).toMatchObject({ replicas: 3, podManagementPolicy: 'Parallel', serviceName: 'orders-headless' });
    expect(database.memberNames).toEqual(['orders-0', 'orders-1', 'orders-2']);
    expect(database.quorum).toBe(2);
  });

  test('the StatefulSet leaves rolling updates to the controller, which knows the roles', () => {
    expect(spec.updateStrategy).toEqual({ type: 'OnDelete' });
  });

  test('members run on different nodes', () => {
    expect(pod.affinity.podAntiAffinity.requiredDuringSchedulingIgnoredDuringExecution[0]).toMatchObject({
      topologyKey: 'kubernetes.io/hostname', labelSelector: { matchLabels: spec.selector.matchLabels },
    });
  });

  test('a restart doesn\'t change the permissions of the data directory', () => {
    expect(pod.securityContext).toMatchObject({ runAsUser: 26, fsGroup: 26, fsGroupChangePolicy: 'OnRootMismatch' });
  });

  test('has a Service for writes, one for reads and a headless Service', () => {
    const members = { 'app.kubernetes.io/instance': 'orders', 'app.kubernetes.io/component': 'database' };
    expect(objectOf(database, 'Service', 'orders-primary').spec.selector).toEqual({ ...members, role: 'primary' });
    expect(objectOf(database, 'Service', 'orders-replicas').spec.selector).toEqual({ ...members, role: 'replica' });
    expect(objectOf(database, 'Service', 'orders-headless').spec).toMatchObject({ clusterIP: 'None', publishNotReadyAddresses: true, selector: members });
  });

  test('the PodDisruptionBudget allows one eviction at a time', () => {
    expect(objectOf(database, 'PodDisruptionBudget', 'orders').spec.maxUnavailable).toBe(1);
  });

  test('exposes its parts', () => {
    expect(ApiObject.of(database)).toBe(database.statefulSet);
    expect([database.headlessService, database.primaryService, database.replicasService].map(({ name }) => name))
      .toEqual(['orders-headless', 'orders-primary', 'orders-replicas']);
    expect([database.serviceAccount, database.podDisruptionBudget].map((object) => object?.kind)).toEqual(['ServiceAccount', 'PodDisruptionBudget']);
  });
});

describe('scheduling of members', () => {
  test('members are spread across the given zones', () => {
    expect(statefulSetOf({ scheduling: { zones: ['a', 'b', 'c'] } }).spec.template.spec.affinity.nodeAffinity.requiredDuringSchedulingIgnoredDuringExecution.nodeSelectorTerms)
      .toEqual([{ matchExpressions: [{ key: 'topology.kubernetes.io/zone', operator: 'In', values: ['a', 'b', 'c'] }] }]);
  });

  test('accepts five members in three zones, and any number in one zone', () => {
    expect(() => aDatabase(aChart(), { members: 5, scheduling: { zones: ['a', 'b', 'c'] } })).not.toThrow();
    expect(() => aDatabase(aChart(), { members: 3, scheduling: { zones: ['a'] } })).not.toThrow();
  });

  test('accepts a single member with several zones', () => {
    const warnings = jest.spyOn(console, 'warn').mockImplementation();
    const { nodeAffinity } = statefulSetOf({ members: 1, scheduling: { zones: ['a', 'b'] } }).spec.template.spec.affinity;
    expect(nodeAffinity.requiredDuringSchedulingIgnoredDuringExecution.nodeSelectorTerms[0].matchExpressions[0].values).toEqual(['a', 'b']);
    warnings.mockRestore();
  });

  test('can run all members on one node for tests', () => {
    expect(statefulSetOf({ scheduling: { hostSpread: HostSpread.PREFERRED } }).spec.template.spec.affinity.podAntiAffinity)
      .not.toHaveProperty('requiredDuringSchedulingIgnoredDuringExecution');
  });
});

describe('generated credentials', () => {
  test('are created in the cluster and aren\'t in the YAML', () => {
    expect(generatedBy().map(({ name, passwords }) => ({ name, passwords }))).toEqual([
      { name: 'orders-system', passwords: ['superuser-password', 'replication-password', 'rewind-password', 'restapi-password'] },
      { name: 'orders-db-orders', passwords: ['password'] },
    ]);
    expect(objectsOf(aDatabase(aChart())).filter(({ kind }) => kind === 'Secret')).toEqual([]);
  });

  test('follow the Service Binding specification', () => {
    expect(generatedBy()[1]).toMatchObject({
      type: 'servicebinding.io/postgresql',
      strings: {
        type: 'postgresql', host: 'orders-primary.{namespace}.svc', port: '5432', username: 'orders', database: 'orders',
        uri: 'postgresql://orders:{password}@orders-primary.{namespace}.svc:5432/orders',
      },
    });
  });

  test('the Job may only create these Secrets, and only read those with a user name', () => {
    expect(objectOf(aDatabase(aChart()), 'Role', 'orders-credentials').rules).toEqual([
      { apiGroups: [''], resources: ['secrets'], resourceNames: ['orders-system', 'orders-db-orders'], verbs: ['create', 'patch'] },
      { apiGroups: [''], resources: ['secrets'], resourceNames: ['orders-db-orders'], verbs: ['get'] },
    ]);
  });

  test('aren\'t deleted by pruning or by label selectors', () => {
    for (const secret of JSON.parse(objectOf(aDatabase(aChart()), 'ConfigMap', 'orders-credentials').data['secrets.json'])) {
      expect(secret).not.toHaveProperty('labels');
      expect(secret.annotations).toMatchObject({ 'argocd.argoproj.io/sync-options': 'Prune=false' });
    }
  });
});

describe('existing Secrets', () => {
  const props = {
    systemCredentials: Credentials.fromSecret('our-system'),
    databases: [{ name: 'orders', owner: 'clerk', credentials: Credentials.fromSecret('our-clerk') }],
  };

  test('need no Job', () => {
    expect(objectsOf(aDatabase(aChart(), props)).filter(({ kind }) => kind === 'Job')).toEqual([]);
  });

  test('the controller may read them, update those of clients, and create only those of the certificate', () => {
    const { rules } = objectOf(aDatabase(aChart(), props), 'Role', 'orders-controller');
    expect(rules.filter(({ resources }: any) => resources.includes('secrets')))
      .toEqual([{ apiGroups: [''], resources: ['secrets'], resourceNames: ['our-system', 'our-clerk'], verbs: ['get', 'watch'] },
        { apiGroups: [''], resources: ['secrets'], resourceNames: ['our-clerk'], verbs: ['patch'] }, OF_CERTIFICATE]);
  });

  test('contain the passwords of the members', () => {
    expect(statefulSetOf(props).spec.template.spec.containers[0].env).toContainEqual({
      name: 'PATRONI_SUPERUSER_PASSWORD', valueFrom: { secretKeyRef: { name: 'our-system', key: 'superuser-password', optional: true } },
    });
  });

  test('are mounted for clients, with a uri only if the Secret has one', () => {
    const chart = aChart();
    const app = aWebApp(chart);
    app.connectTo(aDatabase(chart, props));
    const volume = objectOf(app, 'Deployment', 'api').spec.template.spec.volumes.find(({ name }: any) => name === 'binding-orders');
    expect(volume.projected.sources.slice(1)).toEqual([
      { secret: { name: 'our-clerk', items: [{ key: 'username', path: 'username' }, { key: 'password', path: 'password' }] } },
      { secret: { name: 'our-clerk', items: [{ key: 'uri', path: 'uri' }], optional: true } },
      { secret: { name: 'orders-generated-ca', items: ['ca.crt', 'sslmode'].map((key) => ({ key, path: key })) } },
    ]);
  });

  test('are combined with generated ones', () => {
    expect(generatedBy({ systemCredentials: props.systemCredentials }).map(({ name }) => name)).toEqual(['orders-db-orders']);
  });
});

describe('databases and owners', () => {
  test('the default name is the construct\'s, as a SQL identifier', () => {
    const database = aDatabase(aChart(), {}, 'old-orders');
    expect(JSON.parse(objectOf(database, 'ConfigMap', 'old-orders-controller').data['want.json']).databases)
      .toEqual([{ name: 'old_orders', owner: 'old_orders', secretName: 'old-orders-db-old-orders', folder: '/secrets/old_orders' }]);
  });

  test('an app can connect to one of several by name', () => {
    const chart = aChart();
    const app = aWebApp(chart);
    app.connectTo(aDatabase(chart, { databases: [{ name: 'orders' }, { name: 'stock_items', owner: 'clerk' }] }).database('stock_items'));
    expect(objectOf(app, 'ConfigMap', 'api-binding-orders-stock-items').data).toMatchObject({ host: 'orders-primary.shop.svc', database: 'stock_items' });
  });
});

describe('a single member', () => {
  let warn: jest.SpyInstance;
  beforeEach(() => (warn = jest.spyOn(console, 'warn').mockImplementation()));
  afterEach(() => warn.mockRestore());

  test('warns once that the data isn\'t replicated', () => {
    const database = aDatabase(aLenientChart(), { members: 1 });
    expect(warn).not.toHaveBeenCalled();
    objectsOf(database);
    objectsOf(database);
    expect(warn.mock.calls).toEqual([
      [printed('[shop/orders] it has one member, so it isn\'t replicated: its data is lost with its volume, and it is unavailable whenever its node is', 'single-member')],
    ]);
  });

  test('three members cause no warning', () => {
    objectsOf(aDatabase(aChart()));
    expect(warn).not.toHaveBeenCalled();
  });
});

test('labels and volume names have at most 63 characters with the longest names', () => {
  const name = 'n'.repeat(40);
  const objects = objectsOf(aDatabase(aChart(), { name, databases: [{ name: 'd'.repeat(63) }] }));
  const volumes = objects.flatMap(({ spec }) => spec?.template?.spec.volumes ?? []).map((volume: any) => volume.name);
  expect([...objects.map(({ metadata }) => metadata.name).filter((one) => !one.includes('-db-')), ...volumes].filter((one) => one.length > 63)).toEqual([]);
  expect(objects.find(({ kind }) => kind === 'Job').metadata.name).toHaveLength(63);
});

test('the size of /dev/shm depends on the member\'s memory', () => {
  expect(statefulSetOf({ resources: { memory: Size.gibibytes(8) } }).spec.template.spec.volumes)
    .toContainEqual({ name: 'shm', emptyDir: { medium: 'Memory', sizeLimit: '2Gi' } });
});

describe('the controller of a database', () => {
  const specOf = (kind: string): any => objectOf(aDatabase(aLenientChart()), kind, 'orders-controller');

  test('may only delete the claims and pods of its members and Patroni\'s ConfigMaps', () => {
    const deletes = specOf('Role').rules.filter(({ verbs }: any) => verbs.includes('delete'));
    expect(deletes.map(({ resources, resourceNames, verbs }: any) => [resources, resourceNames, verbs])).toEqual([
      [['pods'], ['orders-0', 'orders-1', 'orders-2'], ['delete']],
      [['persistentvolumeclaims'], ['data-orders-0', 'data-orders-1', 'data-orders-2'], ['delete']],
      [['configmaps'], ['orders-config', 'orders-leader', 'orders-sync', 'orders-failover'], ['delete']],
    ]);
  });

  test('reports what it waits for in a ConfigMap and in Events', () => {
    expect(specOf('Role').rules).toEqual(expect.arrayContaining([
      { apiGroups: [''], resources: ['configmaps'], resourceNames: ['orders-status'], verbs: ['get', 'patch'] },
      { apiGroups: ['apps'], resources: ['statefulsets/scale'], resourceNames: ['orders'], verbs: ['patch'] },
      { apiGroups: [''], resources: ['events'], verbs: ['create', 'list'] },
    ]));
  });

  test('may only read and create the Secrets of its database', () => {
    const names = ['orders-system', 'orders-db-orders'];
    expect(specOf('Role').rules.filter(({ resources }: any) => resources.includes('secrets'))).toEqual([
      { apiGroups: [''], resources: ['secrets'], resourceNames: names, verbs: ['get', 'watch'] },
      { apiGroups: [''], resources: ['secrets'], resourceNames: names, verbs: ['create', 'patch'] },
      OF_CERTIFICATE,
    ]);
  });

  test('runs and reports it if a Secret is missing', () => {
    const { containers: [{ env }], volumes } = specOf('Deployment').spec.template.spec;
    expect(env.filter(({ valueFrom }: any) => !valueFrom?.fieldRef)).toEqual([{ name: 'PATRONI_RESTAPI_USERNAME', value: 'patroni' }]);
    expect(volumes.filter(({ secret }: any) => secret).map(({ secret }: any) => [secret.secretName, secret.optional]))
      .toEqual([['orders-db-orders', true], ['orders-system', true]]);
  });

  test('is evicted quickly from a lost node', () => {
    expect(specOf('Deployment').spec.template.spec.tolerations).toEqual(['unreachable', 'not-ready'].map((what) =>
      ({ key: `node.kubernetes.io/${what}`, operator: 'Exists', effect: 'NoExecute', tolerationSeconds: 30 })));
  });
});

describe('a namespace with resource limits', () => {
  const sized = objectsOf(aDatabase(aLenientChart(), {
    controllerResources: { cpu: '50m', memory: Size.mebibytes(128) }, credentialsResources: { cpu: '60m', memory: Size.mebibytes(160) },
  }));
  const requestsOf = (kind: string): any => sized.find((object) => object.kind === kind)!.spec.template.spec.containers[0].resources.requests;

  test('controller and Job have the same sizes as the members', () => {
    expect(requestsOf('Deployment')).toMatchObject({ cpu: '50m', memory: '128Mi' });
    expect(requestsOf('Job')).toMatchObject({ cpu: '60m', memory: '160Mi' });
  });
});

describe('a PostgreSQL member', () => {
  const [container] = statefulSetOf().spec.template.spec.containers;

  test('detects broken connections to other members within seconds', () => {
    expect(container.env).toContainEqual({ name: 'PGCONNECT_TIMEOUT', value: '3' });
  });

  test('a standby reconnects when the primary is lost, with a timeout that no variable can change', () => {
    expect(container.env).toContainEqual({ name: 'PGSERVICE', value: 'members' });
    expect(container.env).toContainEqual({ name: 'PGSERVICEFILE', value: '/etc/patroni/pg_service.conf' });
    expect(objectOf(aDatabase(aChart()), 'ConfigMap', 'orders-patroni').data['pg_service.conf']).toBe('[members]\ntcp_user_timeout=5000\n');
  });

  test('the start program checks the data directory before it runs Patroni', () => {
    expect(container.command.slice(3)).toEqual(['python3', '/etc/patroni/start.py', '/usr/pgsql-17/bin', '/var/lib/postgresql/pgdata', '/etc/patroni/patroni.yml']);
  });
});
