import { Duration, Size, SizeRoundingBehavior } from 'cdk8s';
import type { ResolvedBackup } from './cluster-backup';

/** The speed of a backup or a drill with the default resources, with a margin: docs/reference/backups.md. */
const GIBIBYTES_PER_HOUR = 100;

/** Raises the default deadline of backups to the time that a full volume of this size needs. */
export function withDeadlineFor(volume: Size, backup: ResolvedBackup): ResolvedBackup {
  if (backup.props.deadline !== undefined) {
    return backup;
  }
  const hours = Math.ceil(volume.toGibibytes({ rounding: SizeRoundingBehavior.FLOOR }) / GIBIBYTES_PER_HOUR);
  return { ...backup, deadlineSeconds: Math.max(backup.deadlineSeconds, Duration.hours(hours).toSeconds()) };
}
