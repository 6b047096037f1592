import { Size } from 'cdk8s';
import {
  Account, AppSecret, BackupStore, ClaimRetention, CloudNativePgDatabaseProps, ClusterProfile, Credentials, DatabasePrivileges, Durability,
  HostSpread, Metrics, Patch, PatternDefaults, PatternDefaultsProps, PoolMode, RecoveryTarget, ServerTls, Stage, StorageClass, Toleration,
  VolumeAttributesClass,
} from '../../../lib';
import { CIDRS, aStore } from '../../backup/given';
import { aChart, aLenientChart, aDatabase, filesOf, objectOf, objectsOf } from '../../given';
import { KUBERNETES_MINORS, schemaErrors } from '../../schemas/kubernetes-schema';
import { OPERATOR_RELEASES } from '../../schemas/operator-resources';
import { anOperatorDatabase, postgresqlWith, withAllObjects } from './given';

type Props = Partial<CloudNativePgDatabaseProps>;

const TERMS = { requiredDuringSchedulingIgnoredDuringExecution: [{ labelSelector: { matchLabels: { app: 'a' } } }] };

const errorsOf = (object: any) => schemaErrors(object, KUBERNETES_MINORS[0]);

/** Returns the spec of the first object of each kind. All objects must be valid for the published schemas. */
function specs(props: Props, defaults?: PatternDefaultsProps, chart = aLenientChart()): { [kind: string]: any } {
  if (defaults) PatternDefaults.of(chart).set(defaults);
  const objects = objectsOf(anOperatorDatabase(chart, props));
  expect(objects.flatMap(errorsOf)).toEqual([]);
  return Object.fromEntries(objects.reverse().map(({ kind, spec }) => [kind, spec]));
}

describe('the Cluster', () => {
  test.each<[Props, object | undefined]>([
    [{}, { method: 'any', number: 1, dataDurability: 'required', failoverQuorum: true }],
    [{ members: 7 }, { method: 'any', number: 3, dataDurability: 'required', failoverQuorum: true }],
    [{ members: 5, durability: Durability.AVAILABLE }, { method: 'any', number: 2, dataDurability: 'preferred', failoverQuorum: false }],
    [{ durability: Durability.BEST_EFFORT }, undefined],
  ])('has the synchronous replication for %j', (props, synchronous) => {
    expect(specs(props).Cluster.postgresql.synchronous).toEqual(synchronous);
  });

  test.each<[string, Props, object]>([
    ['storage', { storage: { size: Size.gibibytes(5), storageClass: StorageClass.existing('ssd'), volumeAttributes: VolumeAttributesClass.existing('fast') } },
      { storage: { size: '5Gi', storageClass: 'ssd', pvcTemplate: { volumeAttributesClassName: 'fast' } } }],
    ['resources and parameters', { resources: { cpu: '4', memory: Size.gibibytes(8) }, engine: postgresqlWith({ parameters: { work_mem: '7MB' } }) },
      { resources: { requests: { cpu: '4', memory: '8Gi' } }, postgresql: { parameters: { shared_buffers: '2048MB', max_parallel_workers: '4', work_mem: '7MB' } } }],
    ['scheduling', { scheduling: { hostSpread: HostSpread.PREFERRED, priorityClass: 'high', nodeSelector: { pool: 'db' }, tolerations: [Toleration.of('db')], zones: ['a'] } },
      { priorityClassName: 'high', affinity: { podAntiAffinityType: 'preferred', nodeSelector: { pool: 'db' }, tolerations: [{ key: 'db' }], nodeAffinity: {} } }],
    ['shared nodes', { scheduling: { hostSpread: HostSpread.NONE, schedulerName: 'mine', podAffinity: [{ labels: { app: 'a' } }] } },
      { schedulerName: 'mine', affinity: { enablePodAntiAffinity: false, additionalPodAffinity: TERMS } }],
    ['anti-affinity to other pods', { scheduling: { hostSpread: HostSpread.PREFERRED, podAntiAffinity: [{ labels: { app: 'a' } }] } },
      { affinity: { podAntiAffinityType: 'preferred', additionalPodAntiAffinity: TERMS } }],
    ['an image', { imageName: 'ghcr.io/acme/postgis:17-3.5', imagePull: { secrets: ['registry'] }, security: { user: 999, supplementalGroups: [7] } },
      { imageName: 'ghcr.io/acme/postgis:17-3.5', imagePullSecrets: [{ name: 'registry' }], postgresUID: 999, podSecurityContext: { fsGroup: 999, supplementalGroups: [7] } }],
    ['initdb', { engine: postgresqlWith({ initdb: { icuLocale: 'de-DE', dataChecksums: false, walSegmentSize: Size.mebibytes(64) } }) },
      { bootstrap: { initdb: { localeProvider: 'icu', icuLocale: 'de-DE', localeCType: 'C.UTF-8', dataChecksums: false, walSegmentSize: 64 } } }],
    ['tls', { engine: postgresqlWith({ tls: ServerTls.fromSecret(AppSecret.existing('tls', ['tls.crt', 'tls.key', 'ca.crt'])) }) },
      { certificates: { serverTLSSecret: 'tls', serverCASecret: 'tls' }, postgresql: { pg_hba: ['hostssl "orders" "orders" all scram-sha-256', 'host all all all reject'] } }],
    ['existing credentials', { databases: [{ name: 'shop', owner: 'app', credentials: Credentials.fromSecret('mine') }, { name: 'audit' }] },
      { bootstrap: { initdb: { database: 'shop', owner: 'app', secret: { name: 'mine' } } } }],
    ['the database with its name, in any position', { databases: [{ name: 'audit' }, { name: 'orders' }] }, { bootstrap: { initdb: { database: 'orders' } } }],
  ])('has the fields for %s', (_, props, fields) => {
    expect(specs(props).Cluster).toMatchObject(fields);
  });

  test('follows PatternDefaults, as does the pooler', () => {
    const defaults = { stage: Stage.DEVELOPMENT, labels: { team: 'shop' }, registryMirrors: { 'ghcr.io': 'mirror.example.com' }, scheduling: { priorityClass: 'low' } };
    const { Cluster, Pooler } = specs({ pooler: {}, metadata: { podAnnotations: { a: 'b' } } }, defaults);
    const [image, metadata] = [expect.stringMatching(/^mirror/), { labels: { team: 'shop' }, annotations: { a: 'b' } }];
    expect(Cluster).toMatchObject({ instances: 1, enablePDB: false, imageName: image, priorityClassName: 'low' });
    expect([Cluster.inheritedMetadata, Cluster.postgresql.synchronous]).toEqual([metadata, undefined]);
    expect(Pooler).toMatchObject({ instances: 1, template: { metadata, spec: { priorityClassName: 'low', containers: [{ image }] } } });
  });

  test('has no user IDs if the platform assigns them', () => {
    expect(JSON.stringify(specs({ pooler: {} }, { cluster: ClusterProfile.openShift() }))).not.toMatch(/runAsUser|postgresUID|"fsGroup"/);
  });

  test.each([[undefined, 'keep'], [ClaimRetention.DELETE, undefined]])('with whenDeleted %s has the resource policy %s', (whenDeleted, policy) => {
    const { cluster } = anOperatorDatabase(aChart(), { storage: { size: Size.gibibytes(1), whenDeleted } });
    expect(cluster.toJson().metadata.annotations?.['helm.sh/resource-policy']).toBe(policy);
  });

  test('has the annotations of metadata', () => {
    const annotations = { 'cnpg.io/hibernation': 'on' };
    expect(anOperatorDatabase(aChart(), { metadata: { annotations } }).cluster.toJson().metadata.annotations).toMatchObject(annotations);
  });

  test('imports from a ReplicatedDatabase as its superuser', () => {
    const chart = aChart();
    const importFrom = aDatabase(chart, { databases: [{ name: 'orders' }] }, 'old');
    expect(specs({ importFrom }, undefined, chart).Cluster).toMatchObject({
      bootstrap: { initdb: { import: { type: 'monolith', source: { externalCluster: 'source' } } } },
      externalClusters: [{ name: 'source', connectionParameters: { host: 'old-primary' }, password: { name: 'old-system', key: 'superuser-password' } }],
    });
  });
});

describe('databases and roles', () => {
  test.each([
    [DatabasePrivileges.READ_WRITE, { inRoles: ['pg_read_all_data', 'pg_write_all_data'] }],
    [DatabasePrivileges.READ_ONLY, { inRoles: ['pg_read_all_data'] }],
    [DatabasePrivileges.REPLICATION, { inRoles: ['pg_read_all_data'], replication: true }],
  ])('a user with the privileges %s is confined to its database', (privileges, fields) => {
    const { Cluster } = specs({ databases: [{ name: 'all', owner: 'app', users: [{ name: 'my_user', privileges, connectionLimit: 5 }] }] });
    expect(Cluster.managed.roles[1]).toEqual({
      name: 'my_user', ensure: 'present', login: true, inherit: true, connectionLimit: 5, passwordSecret: { name: 'orders-role-my-user' }, ...fields,
    });
    expect(Cluster.postgresql.pg_hba.slice(1)).toEqual(['host "all" "my_user" all scram-sha-256', 'host all all all reject']);
  });

  test('a Job generates only the Secrets that the operator doesn\'t, with the label that it watches', () => {
    const files = filesOf(anOperatorDatabase(aChart(), { databases: [{ name: 'orders' }, { name: 'audit' }] }), 'orders-credentials', 'credentials');
    expect(JSON.parse(files['secrets.json'])).toMatchObject([{
      name: 'orders-owner-audit', labels: { 'cnpg.io/reload': 'true' }, strings: { uri: 'postgresql://audit:{password}@orders-rw.{namespace}.svc:5432/audit' },
    }]);
    expect(Object.keys(files)).toContain('labelled_secrets.py');
    expect(specs({}).Job).toBeUndefined();
  });

  test('extensions are in the Database, unless the operator manages them by a parameter', () => {
    const { Cluster, Database } = specs({ engine: postgresqlWith({ extensions: [{ name: 'vector', schema: 'ai', version: '0.8.0' }, { name: 'pgaudit' }] }) });
    expect(Database).toMatchObject({ schemas: [{ name: 'ai', owner: 'orders' }], extensions: [{ name: 'vector', schema: 'ai', version: '0.8.0' }] });
    expect(Cluster.postgresql).toMatchObject({ shared_preload_libraries: ['pgaudit'], parameters: { 'pgaudit.log': 'none' } });
    expect(Cluster.postgresql.parameters).not.toHaveProperty('shared_preload_libraries');
  });
});

describe('the Pooler', () => {
  test('has its props, and requires TLS if the servers do', () => {
    const pooler = { replicas: 4, poolMode: PoolMode.TRANSACTION, parameters: { max_client_conn: '900' }, image: 'ghcr.io/acme/pool:1', resources: { cpu: '1' } };
    expect(specs({ pooler, engine: postgresqlWith({ tls: ServerTls.selfSigned() }) }).Pooler).toMatchObject({
      instances: 4,
      pgbouncer: { poolMode: 'transaction', parameters: { max_client_conn: '900', client_tls_sslmode: 'require' } },
      template: { spec: { containers: [{ name: 'pgbouncer', image: pooler.image, resources: { requests: { cpu: '1' } } }] } },
    });
  });
});

describe('backups', () => {
  const secret = (key: string) => AppSecret.existing('keys', [key]);
  const [gcs, azure] = [{ bucket: 'backups', cidrs: CIDRS }, { storageAccount: 'acme', container: 'backups', cidrs: CIDRS }];
  const role = 'arn:aws:iam::123456789012:role/orders';
  const withRole = aStore({ credentials: undefined, account: Account.aws(role) });

  // the token services of the clouds have only host names
  beforeAll(() => jest.spyOn(console, 'warn').mockImplementation((text) => expect(text).toMatch(/all public IPv4 addresses|read all Secrets/)));
  afterAll(() => jest.restoreAllMocks());

  test.each<[string, BackupStore, object]>([
    ['S3 with keys', aStore({ prefix: 'eu', endpoint: 'https://minio.example.com', ca: secret('ca.crt') }), {
      destinationPath: 's3://backups/eu/shop/', endpointURL: 'https://minio.example.com', endpointCA: { key: 'ca.crt' }, s3Credentials: { accessKeyId: { name: 's3-keys' } },
    }],
    ['S3 with a role', withRole, { s3Credentials: { inheritFromIAMRole: true } }],
    ['GCS with a key', BackupStore.gcs({ ...gcs, credentials: secret('key.json') }),
      { destinationPath: 'gs://backups/shop/', googleCredentials: { applicationCredentials: { key: 'key.json' } } }],
    ['GCS with an identity', BackupStore.gcs({ ...gcs, account: Account.gcp('orders@my-project.iam.gserviceaccount.com') }), { googleCredentials: { gkeEnvironment: true } }],
    ['Azure with a key', BackupStore.azure({ ...azure, credentials: secret('account-key') }),
      { destinationPath: 'https://acme.blob.core.windows.net/backups/shop/', azureCredentials: { storageKey: { key: 'account-key' } } }],
    ['Azure with an identity', BackupStore.azure({ ...azure, account: Account.azure('6f1c4c51-8a2c-4b1e-9f0a-3d5b7c9e1a2b') }),
      { azureCredentials: { useDefaultAzureCredentials: true } }],
  ])('go to %s', (_, store, configuration) => {
    expect(specs({ backup: { store } }).ObjectStore.configuration).toMatchObject(configuration);
  });

  test('have a schedule with seconds, a retention policy, an identity and alerts', () => {
    const backup = { store: withRole, schedule: '30 3 * * 1', retention: { days: 30 }, suspend: true, resources: { cpu: '1' } };
    expect(specs({ backup, metrics: Metrics.prometheus() })).toMatchObject({
      ScheduledBackup: { schedule: '0 30 3 * * 1', method: 'plugin', suspend: true },
      ObjectStore: { retentionPolicy: '30d', instanceSidecarConfiguration: { env: [{ value: 'eu-central-1' }], resources: { requests: { cpu: '1' } } } },
      Cluster: {
        plugins: [{ isWALArchiver: true, parameters: { barmanObjectName: 'orders-backup', serverName: 'orders' } }],
        serviceAccountTemplate: { metadata: { annotations: { 'eks.amazonaws.com/role-arn': role } } },
      },
      PrometheusRule: { groups: [{ rules: expect.arrayContaining([expect.objectContaining({ alert: 'BackupTooOld' })]) }, { name: 'orders-start' }] },
    });
  });

  test('are restored from where the source writes them, without a retention policy', () => {
    const source = anOperatorDatabase(aChart(), { backup: { store: aStore(), path: 'old' } });
    const { Cluster, ObjectStore } = specs({ databases: [{ name: 'shop' }], restoreFrom: source.restoreSource(RecoveryTarget.time('2026-11-24 04:00:00+01')) });
    expect(Cluster.bootstrap).toEqual({ recovery: { source: 'source', database: 'shop', owner: 'shop', recoveryTarget: { targetTime: '2026-11-24T03:00:00Z' } } });
    expect(Cluster.externalClusters[0].plugin.parameters).toEqual({ barmanObjectName: 'orders-source', serverName: 'old' });
    expect(ObjectStore).toEqual({ ...objectOf(source, 'ObjectStore', 'orders-backup').spec, retentionPolicy: undefined });
  });

  test.each([
    [RecoveryTarget.latest(), {}],
    [RecoveryTarget.transaction('7'), { targetXID: '7' }],
    [RecoveryTarget.backupEnd(), { targetImmediate: true }],
    [RecoveryTarget.restorePoint('before'), { targetName: 'before' }],
  ])('are restored from a named backup: %j', (target, fields) => {
    const restoreFrom = { store: aStore(), path: 'old', backup: '20261124T020000', target };
    const { Cluster } = specs({ databases: [{ name: 'shop' }], restoreFrom });
    expect(Cluster.bootstrap.recovery.recoveryTarget).toEqual({ backupID: '20261124T020000', ...fields });
  });

  test('feed a standby, which takes none itself', () => {
    const databases = [{ name: 'orders', credentials: Credentials.fromSecret('copy') }];
    expect(specs({ databases, backup: { store: aStore() }, restoreFrom: { store: aStore(), path: 'eu/orders', standby: true } }))
      .toMatchObject({ Cluster: { replica: { enabled: true, source: 'source' } }, ScheduledBackup: { suspend: true } });
  });
});

describe('the custom resources', () => {
  test('keep their names and defaults', () => {
    expect(objectsOf(anOperatorDatabase(aChart())).map(({ kind, metadata: { name }, spec }) => ({ kind, name, ...kind !== 'NetworkPolicy' && { spec } }))).toMatchSnapshot();
  });

  test('can be patched, and are checked by the schemas of two minors', () => {
    const orders = withAllObjects(aChart());
    for (const object of [orders.databaseResources.orders, orders.pooler!, orders.scheduledBackup!, orders.objectStore!, orders.sourceObjectStore!]) {
      Patch.of(object).merge({ spec: { misspelt: true } });
      expect(OPERATOR_RELEASES.filter((release) => `${object.apiVersion}/${object.kind}` in release)).toHaveLength(2);
      expect(errorsOf(object.toJson())).toEqual(Array(2).fill(expect.stringContaining('/spec/misspelt')));
    }
    // only the newer minor has primaryLease
    Patch.of(orders).merge({ spec: { walStorage: { size: '1Gi' }, primaryLease: {} } });
    expect(errorsOf(orders.cluster.toJson())).toEqual([expect.stringContaining('/spec/primaryLease')]);
  });
});
