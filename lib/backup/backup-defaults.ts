import { isDeepStrictEqual } from 'util';
import type { Construct } from 'constructs';
import { Defaults, warn } from '../core';
import type { ClusterBackup, ResolvedBackup } from './cluster-backup';

const PASSPHRASE_EXAMPLE = `passphrase: AppSecret.existing('backups', ['passphrase'])`;
/** With a passphrase, which would later need a new path. */
export const BACKUP_EXAMPLE = `backup: { store: BackupStore.s3({ bucket: 'backups', region: 'eu-central-1', `
  + `credentials: AppSecret.existing('backups', ['access-key-id', 'secret-access-key']) }), `
  + `${PASSPHRASE_EXAMPLE} }`;

/** Returns the prop `backup` with the fields of that of `PatternDefaults`, unless it has another store. */
export function withBackupDefaults<T extends Pick<ClusterBackup, 'store'>>(scope: Construct, own?: T): T | undefined {
  const inherited = Defaults.valueFor<ClusterBackup>(scope, 'backup');
  if (!inherited || (own !== undefined && !isDeepStrictEqual(own?.store, inherited.store))) {
    return own;
  }
  const stated = Object.fromEntries(Object.entries(own ?? {}).filter(([, value]) => value !== undefined));
  const shown = { ...inherited, store: inherited.store.type, passphrase: inherited.passphrase?.name };
  Object.entries(shown).filter(([field, value]) => value !== undefined && !(field in stated))
    .forEach(([field, value]) => Defaults.noteUse(scope, 'backup', `backup.${field}`, value));
  return { ...inherited, ...stated } as T;
}

/**
 * Warns of backups that an object store can read. Another store doesn't get the passphrase of `PatternDefaults`,
 * because its path may have unencrypted backups already, which would stop the next ones.
 */
export function warnOfUnencryptedBackup(scope: Construct, backup?: ResolvedBackup, solution?: string): void {
  if (backup === undefined || backup.props.passphrase !== undefined) {
    return;
  }
  const inherited = Defaults.valueFor<ClusterBackup>(scope, 'backup')?.passphrase;
  const advice = solution ?? `${inherited ? 'the passphrase of PatternDefaults is only for its own store, so ' : ''}`
    + `add ${PASSPHRASE_EXAMPLE} to backup. If the path '${backup.props.path}' has backups already, set a new path too`;
  warn(scope, 'unencrypted-backup',
    `its backups are uploaded unencrypted, so each reader of the bucket has all data: ${advice}`);
}
