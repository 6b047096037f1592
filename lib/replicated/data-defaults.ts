import type { Construct } from 'constructs';
import { BACKUP_EXAMPLE, ClusterBackup, withBackupDefaults } from '../backup';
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

/** Returns the props with `backup` and `metrics` of `PatternDefaults`. */
export function withDataDefaults<T extends DataProps>(scope: Construct, props: T): T {
  const metrics = dataMetrics(scope, props.metrics);
  return { ...props, metrics, backup: isCache(props) ? props.backup : withBackupDefaults(scope, props.backup) };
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

function isCache({ engine, storage }: DataProps): boolean {
  return storage === undefined || (engine instanceof BuiltInEngine && engine.isCache);
}
