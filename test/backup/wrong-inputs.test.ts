import { App, Chart } from 'cdk8s';
import { Account, AppSecret, BackupStore, ClusterBackup, RecoveryTarget, RestoreSource } from '../../lib';
import { aBroker, aChart } from '../given';
import { COMPLETE, MINIMAL, PASSPHRASE, aCluster, aStore } from './given';

const store = aStore();
const account = Account.eksPodIdentity();
const backup = (props: Partial<ClusterBackup>, spec = COMPLETE) => () => aCluster({ backup: { store, ...props } }, spec);
const restore = (props: Partial<RestoreSource>, spec = COMPLETE) => () => aCluster({ backup: { store }, restoreFrom: { store, path: 'old', ...props } }, spec);

test.each<[string, () => unknown, string]>([
  ['an engine without backups', () => aBroker(aChart(), undefined, { backup: { store } }), 'memo doesn\'t support backups: leave backup out'],
  ['no keys', backup({ store: aStore({ credentials: undefined }) }), 'backup.store needs either credentials or an account, got neither: give one of them'],
  ['keys and an identity', backup({ store: aStore({ account }) }), 'backup.store needs either credentials or an account, got both: give one of them'],
  ['a Secret with other keys', backup({ store: aStore({ credentials: PASSPHRASE }) }),
    'backup.store.credentials needs access-key-id and secret-access-key, and the Secret \'encryption\' has passphrase: add the missing key'],
  ['a password in the endpoint', backup({ store: aStore({ endpoint: 'https://a:b@example.com' }) }), 'backup.store.endpoint must not contain a user or a password: use credentials'],
  ['an endpoint with a path', backup({ store: aStore({ endpoint: 'https://example.com/b' }) }),
    'backup.store.endpoint must be a URL in lower case without a path, got \'https://example.com/b\': use one such as \'https://minio.example.com:9000\''],
  ['two CAs', backup({ store: aStore({ ca: AppSecret.existing('ca', ['ca.crt']), caConfigMap: 'bundle' }) }),
    'backup.store has ca and caConfigMap, and uses one CA file: leave one of them out'],
  ['a CA without TLS', backup({ store: aStore({ endpoint: 'http://example.com', caConfigMap: 'bundle' }) }),
    'backup.store.caConfigMap is given, and the endpoint http://example.com has no TLS: use https, or leave it out'],
  ['a path that leaves its prefix', backup({ path: '../a' }),
    'backup.path must be names of letters, digits, \'-\', \'_\' and \'.\' with \'/\' between them, at most 255 characters, got \'../a\': use one such as \'shop/orders\''],
  ['the default path without a namespace', () => aCluster({ backup: { store } }, COMPLETE, new Chart(new App(), 'shop')),
    'backup.path defaults to <namespace>/<name>, and the chart has no namespace: set the path, or give the chart a namespace'],
  ['a retention of nothing', backup({ retention: { count: 0 } }), 'backup.retention.count must be a whole number from 1 to 36500, got 0'],
  ['a schedule of a disabled drill', backup({ drill: { enabled: false, schedule: '0 0 * * *' } }), 'backup.drill.schedule is \'0 0 * * *\', and the drill isn\'t enabled: leave one of them out'],
  ['the path of the source', restore({ path: 'shop/orders' }),
    'backup.path \'shop/orders\' overlaps restoreFrom.path \'shop/orders\', so the cluster would write into the backups of its source: set another backup.path, '
    + 'or replace restoreFrom by backup.autoRecover to continue from the latest state'],
  ['a path inside that of the source', restore({ path: 'shop' }),
    'backup.path \'shop/orders\' overlaps restoreFrom.path \'shop\', so the cluster would write into the backups of its source: set another backup.path'],
  ['a standby with a target', restore({ standby: true, target: RecoveryTarget.transaction('7') }),
    'restoreFrom.target is a transaction, and a standby never ends its recovery: leave out target or standby'],
  ['a clone of a cluster without backups', () => aCluster({}).restoreSource(), 'it has no backups to restore from: set its prop backup'],
  ['an unsupported store', backup({ store: BackupStore.gcs({ bucket: 'backups', account: Account.gcp('backups@my-project.iam.gserviceaccount.com') }) }, MINIMAL),
    'backup.store is BackupStore.gcs(), which memo doesn\'t support: use BackupStore.s3()'],
  ['an unsupported identity', backup({ store: aStore({ credentials: undefined, account }) }, MINIMAL), 'memo doesn\'t support cloud identities: use credentials instead of backup.store.account'],
  ['an unsupported type', backup({ incrementalSchedule: '0 * * * *' }, MINIMAL), 'memo doesn\'t support incremental backups: leave backup.incrementalSchedule out'],
  ['an unsupported drill', backup({ drill: {} }, MINIMAL), 'memo doesn\'t support restore drills: leave backup.drill out'],
  ['an unsupported target', restore({ target: RecoveryTarget.transaction('7') }, MINIMAL), 'memo doesn\'t support recovery to a transaction: leave restoreFrom.target out'],
  ['an unsupported recovery from the own path', backup({ autoRecover: true }, MINIMAL),
    'memo doesn\'t support automatic recovery from its own path: leave backup.autoRecover out'],
  ['an unsupported name of a backup', restore({ backup: 'first' }, MINIMAL),
    'memo doesn\'t support the choice of a backup by its name: leave restoreFrom.backup out'],
  ['a path as the name of a backup', restore({ backup: '../first' }),
    'restoreFrom.backup must be at most 128 letters, digits, \'-\', \'_\', \'.\' and \':\', got \'../first\': '
    + 'use a name that `cdk8s-patterns backups` lists'],
  ['a standby that recovers from its own path',
    () => aCluster({ backup: { store, autoRecover: true }, restoreFrom: { store, path: 'old', standby: true } }),
    'backup.autoRecover is true, and a standby takes its data only from restoreFrom: set it when you promote the cluster'],
  ['an automatic recovery from snapshots', backup({ store: BackupStore.snapshots(), autoRecover: true }),
    'backup.autoRecover doesn\'t apply to volume snapshots, got true: leave it out, or use an object store'],
  ['an unsupported standby', restore({ standby: true }, MINIMAL), 'memo doesn\'t support standby clusters: leave restoreFrom.standby out'],
])('rejects %s', (_, build, error) => {
  expect(build).toThrow(`] ${error}`);
});
