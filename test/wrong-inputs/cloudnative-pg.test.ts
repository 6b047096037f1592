import { Chart, Duration, Size } from 'cdk8s';
import {
  BackupStore, ClaimRetention, CloudNativePgDatabaseProps, ClusterBackup, ClusterProfile, Credentials, DatabasePrivileges, PatternDefaults,
  PostgresImage, PostgresVersion, PostgresqlEngineProps, RecoveryTarget, ReplicatedDatabaseProps, RestoreSource,
} from '../../lib';
import { PASSPHRASE, aStore } from '../backup/given';
import { aChart, aDatabase, aWebApp, mysql, objectsOf } from '../given';
import { anOperatorDatabase, postgresqlWith } from '../replicated/cloudnative-pg/given';
import { Row, testRejected, untyped } from './table';

const cluster = (props: Partial<CloudNativePgDatabaseProps>) => (chart: Chart) => anOperatorDatabase(chart, props);
const engine = (props: Partial<PostgresqlEngineProps>) => cluster({ engine: postgresqlWith(props) });
const backup = (props: Partial<ClusterBackup>) => cluster({ backup: { store: aStore(), ...props } });
const restore = (props: Partial<RestoreSource>) => cluster({ restoreFrom: { store: aStore(), path: 'eu/orders', ...props } });
const imported = (props: Partial<ReplicatedDatabaseProps>) => (chart: Chart) =>
  anOperatorDatabase(chart, { importFrom: aDatabase(chart, { databases: [{ name: 'orders' }], ...props }, 'old') });
const size = Size.gibibytes(1);
const NO_FIELD = 'has no field for it: leave it out';
const NO_PASSPHRASE = 'doesn\'t encrypt backups before the upload: leave it out, and use the encryption of the store';

const UNSUPPORTED: Row[] = [
  ['confirmDataDeletion', cluster({ confirmDataDeletion: true }), 'rewinds an old primary without a confirmation: leave it out'],
  ['systemCredentials', cluster({ systemCredentials: Credentials.fromSecret('mine') }), 'has no passwords for its system users, which log in by certificates: leave it out'],
  ['controllerResources', cluster({ controllerResources: {} }), 'runs no controller in this namespace: leave it out'],
  ['credentialsResources', cluster({ credentialsResources: {} }), 'needs no Job for these credentials: leave it out'],
  ['metadata.workloadAnnotations', cluster({ metadata: { workloadAnnotations: { a: 'b' } } }), 'creates no StatefulSet: use metadata.annotations'],
  ['security.writableRoot', cluster({ security: { writableRoot: 'a cache' } }), NO_FIELD],
  ['storage.whenDeleted', cluster({ storage: { size, whenDeleted: ClaimRetention.RETAIN } }),
    'deletes the claims with the Cluster: leave it out, and use a StorageClass that retains its volumes'],
  ['storage.whenScaled', cluster({ storage: { size, whenScaled: ClaimRetention.RETAIN } }),
    'deletes the claims of removed instances: leave it out, and use a StorageClass that retains its volumes'],
  ['the pod setting runtimeClassName', (chart) => {
    PatternDefaults.of(chart).set({ scheduling: { runtimeClass: 'gvisor' } });
    anOperatorDatabase(chart);
  }, 'has no field for it: leave scheduling.runtimeClass out, in the props and in PatternDefaults'],
  ['security.user', (chart) => {
    PatternDefaults.of(chart).set({ cluster: ClusterProfile.openShift() });
    anOperatorDatabase(chart, { security: { user: 999 } });
  }, 'leaves all IDs to a platform that assigns them (userIds): leave it out'],
  ['engine.image', engine({ image: PostgresImage.percona(PostgresVersion.V17) }), 'can\'t run an image for Patroni: use imageName'],
  ['engine.upgradeFrom', engine({ upgradeFrom: PostgresVersion.V16 }), 'runs pg_upgrade for any new major version: leave it out'],
  ['engine.logicalSlots', engine({ logicalSlots: [{ name: 'cdc', database: 'orders' }] }), 'creates no logical replication slots: leave it out, and let the consumer create its slot'],
  ['engine.maximumReplicaLag', engine({ maximumReplicaLag: size }), 'would make all replicas unready without a primary, which blocks a quorum-based failover: leave it out'],
  ['engine.processMemoryLimit', engine({ processMemoryLimit: size }), NO_FIELD],
  ['extensions[0].schema', engine({ extensions: [{ name: 'pgaudit', schema: 'audit' }] }), 'installs pgaudit itself, in all databases: leave it out'],
  ['backup.passphrase', backup({ passphrase: PASSPHRASE }), NO_PASSPHRASE],
  ['restoreFrom.passphrase', restore({ passphrase: PASSPHRASE }), NO_PASSPHRASE],
  ['backup.differentialSchedule', backup({ differentialSchedule: '0 * * * *' }), 'takes only full backups: leave it out'],
  ['backup.incrementalSchedule', backup({ incrementalSchedule: '0 * * * *' }), 'takes only full backups: leave it out'],
  ['backup.retention', backup({ retention: { days: 3, count: 3 } }), 'keeps backups by age, not by count: use only retention.days'],
  ['backup.timeZone', backup({ timeZone: 'Europe/Berlin' }), 'has no time zones: leave it out, and give the schedule in UTC'],
  ['backup.drill', backup({ drill: {} }), 'has no restore drill: leave it out'],
  ['backup.deadline', backup({ deadline: Duration.hours(1) }), NO_FIELD],
  ['backup.scratchStorage', backup({ scratchStorage: { size } }), NO_FIELD],
  ['backup.store.pathStyle', backup({ store: aStore({ pathStyle: true }) }), 'derives the addressing style from the endpoint: leave it out'],
];

const INVALID: Row[] = [
  ['MySQL', cluster({ engine: mysql() }), 'engine must be PostgreSQL, which is all that CloudNativePG runs: use DatabaseEngine.postgresql()'],
  ['an image of another major', cluster({ imageName: 'ghcr.io/acme/pg:170' }),
    'imageName must have a tag that begins with the major version 17, got \'ghcr.io/acme/pg:170\': CloudNativePG reads the version from it, so use one such as \'17.12-1\''],
  ['a fixed parameter', engine({ parameters: { log_destination: 'stderr' } }), 'parameters: log_destination belongs to CloudNativePG, got \'stderr\': leave it out'],
  ['shared_buffers in blocks', engine({ parameters: { shared_buffers: '16384' } }),
    'parameters: shared_buffers must be a whole number with a unit for CloudNativePG, got \'16384\': use one such as \'512MB\''],
  ['a small memory request', cluster({ resources: { memoryRequest: Size.mebibytes(255) } }),
    'resources.memoryRequest must be at least shared_buffers (256MB) for CloudNativePG, got 255Mi: raise it, or lower the parameter'],
  ['a missing extension', engine({ extensions: [{ name: 'pg_cron' }] }), 'extensions[0]: the image has no extension \'pg_cron\': set imageName to an image that has it'],
  ['a reserved role', cluster({ databases: [{ name: 'a', owner: 'cnpg_a' }] }),
    'the owner of database \'a\' can\'t be called \'cnpg_a\', which CloudNativePG or its cluster needs: use another name'],
  ['a search path', cluster({ databases: [{ name: 'a', searchPath: ['b'] }] }), 'searchPath of database \'a\' isn\'t supported by CloudNativePG, got [\'b\']: leave it out'],
  ['a label of the operator', cluster({ metadata: { labels: { role: 'db' } } }), 'the label role is reserved for CloudNativePG: rename it in metadata.labels or PatternDefaults'],
  ['a namespace as operatorPods', cluster({ operatorPods: untyped('cnpg') }), 'operatorPods must be made by Peer.pods(), got \'cnpg\''],
  ['a snapshot store', backup({ store: BackupStore.snapshots() }),
    'backup.store is BackupStore.snapshots(), and CloudNativePG has no retention policy for snapshots: use an object store such as BackupStore.s3()'],
  ['an automatic recovery with another source',
    cluster({ backup: { store: aStore(), autoRecover: true }, restoreFrom: { store: aStore(), path: 'eu/orders' } }),
    'backup.autoRecover and restoreFrom are both given, and a cluster has one source: replace restoreFrom by autoRecover after the first backup'],
  ['a CA in a ConfigMap', backup({ store: aStore({ caConfigMap: 'bundle' }) }),
    'CloudNativePG doesn\'t support backup.store.caConfigMap, because it reads a CA only from a Secret: use ca'],
  ['a restore point', restore({ target: RecoveryTarget.restorePoint('a') }),
    'restoreFrom.target is a restore-point, and CloudNativePG can\'t find the base backup for it: use RecoveryTarget.time(), or set restoreFrom.backup'],
  ['a standby with a generated password', restore({ standby: true }),
    'the password of \'orders\' is generated, and a standby has the passwords of its source: use Credentials.fromSecret() with a copy of the source\'s Secret'],
  ['a pooler without pods', cluster({ pooler: { replicas: 0 } }), 'pooler.replicas must be a whole number of at least 1, got 0'],
  ['pool_mode as a parameter', cluster({ pooler: { parameters: { pool_mode: 'session' } } }), 'pooler.parameters: pool_mode belongs to CloudNativePG, got \'session\': use pooler.poolMode'],
  ['pooled() without a pooler', (chart) => anOperatorDatabase(chart).pooled('orders'), 'it has no pooler: set pooler: {}, or use database() or user()'],
  ['an import from MySQL', imported({ engine: mysql() }), 'importFrom must run PostgreSQL, got mysql: leave it out'],
  ['an import with the same name', imported({ name: 'orders' }), 'importFrom has the same name \'orders\', so both would have the same pods and Role: use another name'],
  ['an import from a newer major', imported({ engine: postgresqlWith({ version: PostgresVersion.of('18.1') }) }),
    'importFrom runs PostgreSQL 18.1, which pg_dump of 17.12 can\'t read: use the same major version, or a newer one'],
  ['a second owner', cluster({ databases: [{ name: 'a', users: [{ name: 'b', privileges: DatabasePrivileges.OWNER }] }] }),
    'privileges of user \'b\' are \'owner\', which CloudNativePG doesn\'t support: use read-only or read-write or replication'],
  ['an import without an extension', imported({ engine: postgresqlWith({ extensions: [{ name: 'pg_cron' }] }) }),
    'importFrom has the extension \'pg_cron\', without which the import fails: add it to extensions of the engine'],
  ['an import with another owner', imported({ databases: [{ name: 'orders', owner: 'app' }] }),
    'importFrom has the database \'orders\' with the owner \'app\', which apps couldn\'t connect to: declare both in databases'],
];

testRejected('props without a field in CloudNativePG', UNSUPPORTED.map(([prop, build, end]) =>
  [prop, build, `[shop/orders] CloudNativePG doesn't support ${prop}, because it ${end}`]));
testRejected('invalid props of CloudNativePG', INVALID.map(([what, build, error]) => [what, build, `[shop/orders] ${error}`]));

describe('conflicts of CloudNativePG with other constructs', () => {
  test.each<Row>([
    ['a database with the same name', (chart) => aDatabase(chart, { name: 'orders' }, 'old'), 'the Role \'orders\' is one that CloudNativePG creates'],
    ['an app with the name of a Service', (chart) => aWebApp(chart, {}, 'orders-rw'), 'the Service \'orders-rw\' is one that CloudNativePG creates'],
    ['pgBackRest in the same path', (chart) => aDatabase(chart, { backup: { store: aStore(), path: 'eu/orders' } }, 'old'), 'shop/old, whose backups have another format'],
  ])('%s fails the synthesis', (_, build, error) => {
    const chart = aChart();
    restore({})(chart);
    build(chart);
    expect(() => objectsOf(chart)).toThrow(error);
  });
});
