import type { Construct } from 'constructs';
import { isDeepStrictEqual } from 'util';
import type { ClusterBackup, ResolvedBackup } from '../backup';
import { Defaults, isProduction, warn } from '../core';
import { BuiltInEngine, Engine } from '../engines';
import type { Scheduling } from '../pod';
import { hasZonalDisks, warnOfMissingBackup } from '../pod/storage';
import { Metrics, dataMetrics, warnOfMissingMetrics } from '../workload';

/** The props of a database, a broker or a store that protect its data. */
interface DataProps {
  readonly engine: Engine;
  readonly storage?: object;
  readonly backup?: ClusterBackup;
  readonly metrics?: Metrics;
  readonly scheduling?: Scheduling;
}

const PASSPHRASE_EXAMPLE = `passphrase: AppSecret.existing('backups', ['passphrase'])`;
/** With a passphrase, which would later need a new path. */
const BACKUP_EXAMPLE = `backup: { store: BackupStore.s3({ bucket: 'backups', region: 'eu-central-1', `
  + `credentials: AppSecret.existing('backups', ['access-key-id', 'secret-access-key']) }), `
  + `${PASSPHRASE_EXAMPLE} }`;

/** Returns the props with `backup` and `metrics` of `PatternDefaults`. */
export function withDataDefaults<T extends DataProps>(scope: Construct, props: T): T {
  return { ...props, metrics: dataMetrics(scope, props.metrics), backup: backupOf(scope, props) };
}

/** Warns of the settings that data lacks. `props` have the defaults that the engine supports. */
export function warnOfOmissions(scope: Construct, props: DataProps, members: number): void {
  if (isCache(props)) {
    return;
  }
  if (props.backup === undefined) {
    const condition = props.engine instanceof BuiltInEngine ? '' : 'if its engine supports backups, ';
    warnOfMissingBackup(scope, 'it has no backup, and replication copies a wrong deletion too: '
      + `${condition}add ${BACKUP_EXAMPLE} here or in PatternDefaults, or another store of docs/how-to/backup.md`);
  }
  warnOfMissingMetrics(scope, props.metrics, 'here');
  const zoneSpread = props.scheduling?.zoneSpread ?? Defaults.of(scope).each<Scheduling>('scheduling').zoneSpread;
  if (members > 1 && zoneSpread === undefined && isProduction(scope) && hasZonalDisks(scope)) {
    warn(scope, 'missing-zone-spread',
      'a majority of its members can start in one zone, where their disks keep them: '
      + 'add scheduling: { zoneSpread: ZoneSpread.REQUIRED }, or PREFERRED if running members already share a zone');
  }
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

function backupOf(scope: Construct, props: DataProps): ClusterBackup | undefined {
  const [own, inherited] = [props.backup, Defaults.valueFor<ClusterBackup>(scope, 'backup')];
  if (!inherited || isCache(props) || (own !== undefined && !isDeepStrictEqual(own?.store, inherited.store))) {
    return own;
  }
  const stated = Object.fromEntries(Object.entries(own ?? {}).filter(([, value]) => value !== undefined));
  const shown = { ...inherited, store: inherited.store.type, passphrase: inherited.passphrase?.name };
  Object.entries(shown).filter(([field, value]) => value !== undefined && !(field in stated))
    .forEach(([field, value]) => Defaults.noteUse(scope, 'backup', `backup.${field}`, value));
  return { ...inherited, ...stated };
}

function isCache({ engine, storage }: DataProps): boolean {
  return storage === undefined || (engine instanceof BuiltInEngine && engine.isCache);
}
