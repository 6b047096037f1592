import type { Construct } from 'constructs';
import { BackupStoreType, ClusterBackup, ResolvedSnapshotBackup, RestoreSource, resolveSnapshotBackup } from '../backup';
import { PlainText } from '../config';
import { Check, propsOf, quote } from '../core';

/** The backups and the restore of a database by VolumeSnapshots. The engine takes no part: it recovers as after a power failure of all members. */
export interface ClusterSnapshots {
  readonly backup?: ResolvedSnapshotBackup;
  /** The name of the backup that the claims are created from. */
  readonly restoreFrom?: string;
}

interface BackupProps {
  readonly backup?: ClusterBackup;
  readonly restoreFrom?: RestoreSource;
}

/** The suffix of a backup's name (volume_snapshots.py). */
const TIMESTAMP = /-\d{8}-\d{6}$/;

/** Whether `backup` or `restoreFrom` has a snapshot store. */
export function usesSnapshots(given: ClusterBackup | RestoreSource | undefined): boolean {
  return given?.store?.type === BackupStoreType.SNAPSHOTS;
}

/** Checks those of `backup` and `restoreFrom` that have a snapshot store. */
export function resolveSnapshots(scope: Construct, name: string, component: string, props: BackupProps): ClusterSnapshots {
  const check = new Check(scope);
  check.each(['backup', 'restoreFrom'] as const, (prop) => check.that(component === 'database' || !usesSnapshots(props[prop]),
    `${prop}.store must be an object store, got BackupStore.snapshots(): use one such as BackupStore.s3()`));
  const [backup, restoreFrom] = check.all(
    () => usesSnapshots(props.backup) ? resolveBackup(scope, props.backup!) : undefined,
    () => usesSnapshots(props.restoreFrom) ? backupName(check, name, props.restoreFrom!) : undefined,
  );
  return { backup, restoreFrom };
}

function resolveBackup(scope: Construct, backup: ClusterBackup): ResolvedSnapshotBackup {
  const check = new Check(scope);
  checkOnly(check, 'backup', backup, propsOf('SnapshotBackup'));
  return resolveSnapshotBackup(scope, backup, new PlainText(check, {}));
}

function backupName(check: Check, name: string, source: RestoreSource): string {
  const { path } = source;
  checkOnly(check, 'restoreFrom', source, ['store', 'path']);
  check.that(typeof path === 'string' && TIMESTAMP.test(path) && path.replace(TIMESTAMP, '') === name,
    `restoreFrom.path must be a snapshot backup of a database with the same name, such as '${name}-20261124-020000', got ${quote(path)}: `
    + 'the volumes contain the names of the members, so use an object store for a clone');
  return path;
}

function checkOnly(check: Check, prop: string, given: object, supported: string[]): void {
  check.each(Object.entries(given), ([field, value]) => check.that(value === undefined || supported.includes(field),
    () => `${prop}.${field} doesn't apply to volume snapshots, got ${quote(value)}: leave it out, or use an object store`));
}
