import { Size } from 'cdk8s';
import { parse } from 'yaml';
import { AppSecret, DatabaseEngine, Durability, PostgresImage, PostgresVersion, ReplicatedDatabaseProps, ServerTls } from '../../../lib';
import { aChart, aLenientChart, aDatabase, aWebApp, filesOf, objectOf, objectsOf, postgresql } from '../../given';

/** The Patroni configuration of a database with these props. */
function patroniOf(props: Partial<ReplicatedDatabaseProps> = {}): any {
  return parse(filesOf(aDatabase(aLenientChart(), props), 'orders', 'patroni')['patroni.yml']);
}

/** The settings that the controller applies. */
function controllerSettings(props: Partial<ReplicatedDatabaseProps> = {}): any {
  return JSON.parse(objectOf(aDatabase(aLenientChart(), props), 'ConfigMap', 'orders-controller').data['want.json']);
}

const LOCAL_RULES = ['local all all peer', 'local replication replicator peer map=patroni'];

describe('durability', () => {
  beforeAll(() => jest.spyOn(console, 'warn').mockImplementation());
  afterAll(() => jest.restoreAllMocks());

  test.each([
    { members: 3, durability: undefined, mode: 'quorum', strict: true, nodes: 1 },
    { members: 3, durability: Durability.ZERO_LOSS, mode: 'quorum', strict: true, nodes: 1 },
    { members: 5, durability: Durability.ZERO_LOSS, mode: 'quorum', strict: true, nodes: 2 },
    { members: 7, durability: Durability.ZERO_LOSS, mode: 'quorum', strict: true, nodes: 3 },
    { members: 3, durability: Durability.AVAILABLE, mode: 'quorum', strict: false, nodes: 1 },
    { members: 3, durability: Durability.BEST_EFFORT, mode: 'off', strict: false, nodes: 1 },
    { members: 1, durability: undefined, mode: 'off', strict: false, nodes: 1 },
  ])('$members members with $durability have synchronous_mode $mode, strict $strict, and $nodes synchronous standbys', ({ members, durability, mode, strict, nodes }) => {
    const settings = { synchronous_mode: mode, synchronous_mode_strict: strict, synchronous_node_count: nodes };
    expect(patroniOf({ members, durability }).bootstrap.dcs).toMatchObject(settings);
    expect(controllerSettings({ members, durability }).config).toMatchObject(settings);
  });

  test.each([
    [3, Durability.ZERO_LOSS, 'off'], [3, Durability.AVAILABLE, 'off'], [3, Durability.BEST_EFFORT, 'on'], [1, undefined, 'on'],
  ])('%d members with %s have restart_after_crash %s', (members, durability, value) => {
    expect(controllerSettings({ members, durability }).config.postgresql.parameters.restart_after_crash).toBe(value);
  });
});

describe('the Patroni configuration', () => {
  test('ttl, loop_wait and retry_timeout satisfy Patroni\'s condition', () => {
    const { ttl, loop_wait: loop, retry_timeout: retry } = patroniOf().bootstrap.dcs;
    expect(loop + 2 * retry).toBeLessThanOrEqual(ttl);
  });

  test('a diverged member is rewound or reinitialized automatically', () => {
    const { bootstrap: { dcs, initdb }, postgresql: local } = patroniOf();
    expect(dcs).toMatchObject({ failsafe_mode: true, check_timeline: true, postgresql: { use_pg_rewind: true, use_slots: true } });
    expect(initdb).toContain('data-checksums');
    expect(local).toMatchObject({ remove_data_directory_on_rewind_failure: true, remove_data_directory_on_diverged_timelines: true });
  });

  test('members listen on IPv4 and IPv6', () => {
    const { restapi, postgresql: local } = patroniOf();
    expect([restapi.listen, local.listen]).toEqual(['*:8008', '*:5432']);
  });

  test.each([
    { given: undefined, used: 'off' },
    { given: 'on', used: 'on' },
  ])('huge pages $given are $used, and always off in initdb', ({ given, used }) => {
    const { bootstrap, postgresql: local } = patroniOf({ engine: postgresql(given ? { huge_pages: given } : {}) });
    expect(bootstrap.initdb).toContainEqual({ set: 'huge_pages=off' });
    expect(local.parameters).toMatchObject({ huge_pages: used });
  });

  test('connections are reserved for system users', () => {
    expect(patroniOf().postgresql.parameters).toMatchObject({ reserved_connections: '3', superuser_reserved_connections: '6' });
  });

  test('a member without complete data is no synchronous standby', () => {
    expect(patroniOf().postgresql.basebackup).toContain('no-slot');
  });

  test('Patroni selects its members by labels that the pods have', () => {
    const { kubernetes, scope } = patroniOf();
    const { labels } = objectOf(aDatabase(aChart()), 'StatefulSet', 'orders').spec.template.metadata;
    expect(labels).toMatchObject({ ...kubernetes.labels, [kubernetes.scope_label]: scope });
  });

  test('all connections require a password, except for the server\'s own user in its own pod', () => {
    expect(patroniOf().postgresql.pg_hba).toEqual([
      ...LOCAL_RULES, 'host replication replicator all scram-sha-256', 'host all all all scram-sha-256',
    ]);
  });

  test('Patroni reads the timeline of its own replica without a password, which may have changed', () => {
    expect(patroniOf().postgresql)
      .toMatchObject({ use_unix_socket_repl: true, pg_ident: ['patroni postgres replicator'] });
  });

  test('the paths of the programs contain the version', () => {
    const engine = DatabaseEngine.postgresql({ version: PostgresVersion.of('16.15') });
    expect(patroniOf({ engine }).postgresql.bin_dir).toBe('/usr/pgsql-16/bin');
  });

  test('a custom image can have other program paths', () => {
    const image = PostgresImage.of({ image: 'ghcr.io/acme/postgresql:17', user: 101, programs: '/usr/lib/postgresql/17/bin' });
    const engine = DatabaseEngine.postgresql({ version: PostgresVersion.V17, image });
    expect(patroniOf({ engine }).postgresql.bin_dir).toBe('/usr/lib/postgresql/17/bin');
    expect(objectOf(aDatabase(aChart(), { engine }), 'StatefulSet', 'orders').spec.template.spec.securityContext.runAsUser).toBe(101);
  });

  test('a changed setting restarts the pods', () => {
    const configOf = (props: Partial<ReplicatedDatabaseProps>) =>
      objectOf(aDatabase(aChart(), props), 'StatefulSet', 'orders').spec.template.metadata.annotations['cdk8s-patterns/config'];
    expect(configOf({ engine: postgresql({ work_mem: '8MB' }) })).not.toBe(configOf({}));
    expect(configOf({})).toBe(configOf({}));
  });
});

describe('certificates from a Secret', () => {
  const tls = ServerTls.fromSecret(AppSecret.existing('orders-tls', ['tls.crt', 'tls.key', 'ca.crt']));
  const engine = DatabaseEngine.postgresql({ version: PostgresVersion.V17, tls });

  test('are used by the server, and TLS is required', () => {
    const { postgresql: { parameters, pg_hba } } = patroniOf({ engine });
    expect(parameters).toMatchObject({ ssl: 'on', ssl_cert_file: '/etc/member-tls/tls.crt', ssl_key_file: '/etc/member-tls/tls.key' });
    expect(pg_hba).toEqual([...LOCAL_RULES, 'hostssl replication replicator all scram-sha-256', 'hostssl all all all scram-sha-256']);
  });

  test('are mounted with file permissions that PostgreSQL accepts', () => {
    const { spec } = objectOf(aDatabase(aChart(), { engine }), 'StatefulSet', 'orders').spec.template;
    const { name } = spec.volumes.find(({ secret }: any) => secret?.secretName === 'orders-tls');
    expect(spec.volumes.find((volume: any) => volume.name === name).secret.defaultMode).toBe(0o440);
    expect(spec.containers[0].volumeMounts).toContainEqual(expect.objectContaining({ name, mountPath: '/etc/member-tls', readOnly: true }));
    expect(spec.securityContext.fsGroup).toBe(spec.securityContext.runAsUser);
  });

  test('clients get sslmode=require', () => {
    const chart = aChart();
    const orders = aDatabase(chart, { engine });
    aWebApp(chart).connectTo(orders);
    const [secret] = JSON.parse(objectOf(chart, 'ConfigMap', 'orders-credentials').data['secrets.json']).filter(({ strings }: any) => strings.uri);
    expect(secret.strings.uri).toMatch(/\/orders\?sslmode=require$/);
    expect(objectOf(chart, 'ConfigMap', 'api-binding-orders').data.jdbc).toBe('jdbc:postgresql://orders-primary.shop.svc:5432/orders?sslmode=require');
  });
});

describe('the permissions of Patroni', () => {
  const { rules } = objectOf(aDatabase(aLenientChart()), 'Role', 'orders');

  test('allow only Patroni\'s ConfigMaps and the members\' own pods', () => {
    const named = rules.filter(({ resourceNames }: any) => resourceNames);
    expect(named.map(({ resources, resourceNames }: any) => [...resources, ...resourceNames])).toEqual([
      ['configmaps', 'orders-config', 'orders-leader', 'orders-sync', 'orders-failover'],
      ['pods', 'orders-0', 'orders-1', 'orders-2', 'orders-3', 'orders-4', 'orders-5', 'orders-6'],
      ['statefulsets', 'orders'],
      ['persistentvolumeclaims', ...[0, 1, 2, 3, 4, 5, 6].map((ordinal) => `data-orders-${ordinal}`)],
      ['secrets', 'orders-system'],
    ]);
    expect(named.map(({ verbs }: any) => verbs)).toEqual([['get', 'patch'], ['patch'], ['get'], ['get'], ['get', 'watch']]);
  });

  test('allow no deletions, and of the Secrets only reading the system passwords', () => {
    expect(rules.flatMap(({ verbs }: any) => verbs)).not.toContain('delete');
    expect(rules.filter(({ resources }: any) => resources.includes('secrets'))).toMatchObject([{ verbs: ['get', 'watch'], resourceNames: ['orders-system'] }]);
  });

  test('no other object has the name of a Patroni ConfigMap', () => {
    const patronis = ['orders-config', 'orders-leader', 'orders-sync', 'orders-failover'];
    expect(objectsOf(aDatabase(aChart())).filter(({ metadata }) => patronis.includes(metadata.name))).toEqual([]);
  });
});

describe('the settings of the controller', () => {
  test('contain the DNS names of all members', () => {
    expect(controllerSettings({ members: 5 })).toMatchObject({
      name: 'orders',
      members: [0, 1, 2, 3, 4].map((i) => `orders-${i}`),
      hosts: [0, 1, 2, 3, 4].map((i) => `orders-${i}.orders-headless.shop.svc`),
    });
  });

  test('contain the parameters that must be the same on all members', () => {
    expect(controllerSettings({ engine: postgresql({ max_connections: '200', work_mem: '8MB' }), resources: { memory: Size.gibibytes(4) } }).config.postgresql.parameters)
      .toEqual({ wal_level: 'replica', wal_log_hints: 'on', restart_after_crash: 'off', max_connections: '200' });
  });
});

describe('maximumReplicaLag', () => {
  const readiness = (maximumReplicaLag?: Size): string =>
    objectOf(aDatabase(aLenientChart(), { engine: DatabaseEngine.postgresql({ version: PostgresVersion.V17, maximumReplicaLag }) }), 'StatefulSet', 'orders')
      .spec.template.spec.containers[0].readinessProbe.httpGet.path;

  test('a replica with a higher lag isn\'t ready, and the primary doesn\'t depend on the replicas', () => {
    expect(readiness()).toBe('/read-only?lag=65536kB');
    expect(readiness(Size.gibibytes(1))).toBe('/read-only?lag=1048576kB');
  });
});
