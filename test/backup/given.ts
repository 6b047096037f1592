import {
  AppSecret, BackupSpec, BackupStore, BackupStoreType, RecoveryTargetType, ReplicatedDatabase, ReplicatedDatabaseProps, S3StoreProps,
} from '../../lib';
import { MemoEngine } from '../engines/memo';
import { aChart, aDatabase } from '../given';

export const KEYS = AppSecret.existing('s3-keys', ['access-key-id', 'secret-access-key']);
export const PASSPHRASE = AppSecret.existing('encryption', ['passphrase']);
export const CIDRS = ['203.0.113.0/24'];

export const MINIMAL: BackupSpec = { storeTypes: [BackupStoreType.S3], backupJob: { command: ['memo', 'backup'] } };
export const COMPLETE: BackupSpec = {
  storeTypes: [BackupStoreType.S3, BackupStoreType.GCS, BackupStoreType.AZURE],
  recoveryTargets: Object.values(RecoveryTargetType),
  cloudIdentity: true, differential: true, incremental: true, continuous: true, standby: true, membersUseStore: true,
  autoRecover: true, namedBackups: true, listing: true,
  backupJob: { command: ['python3', '/etc/backup-job/backup.py'], programs: { 'backup.py': 'print()\n' }, ports: ['memo'] },
  drillJob: { command: ['memo', 'verify'], scratch: true, sidecars: [{ name: 'server', command: ['memo', 'serve'] }] },
};

export function aStore(props: Partial<S3StoreProps> = {}): BackupStore {
  return BackupStore.s3({ bucket: 'backups', region: 'eu-central-1', credentials: KEYS, cidrs: CIDRS, ...props });
}

/** A database with a custom engine that has backups. */
export function aCluster(props: Partial<ReplicatedDatabaseProps>, backup = COMPLETE, chart = aChart()): ReplicatedDatabase {
  const spec = { backup, metrics: { port: 'memo' }, clientUri: 'memo://{username}:{password}@{host}/{database}', controller: { programs: { 'engine.py': '' } } };
  return aDatabase(chart, { engine: new MemoEngine(() => spec), databases: [{ name: 'orders' }], ...props });
}
