import type { k8s } from 'cdk8s-plus-28';
import type { Check } from '../../core';

/** The VolumeSnapshots that new volumes are restored from (`dataSource`). They must be in the same namespace. */
export interface SnapshotSource {
  /** The name of the backup, as in the label `cdk8s-patterns/backup` of its VolumeSnapshots: `queue-20261124-020000`. */
  readonly backup: string;
}

/** The API group of VolumeSnapshots. */
export const SNAPSHOT_GROUP = 'snapshot.storage.k8s.io';

/** Checks the prop `restoreFrom`, and returns the name of the backup. */
export function checkSnapshotSource(check: Check, source: SnapshotSource | undefined, isAdopted = false): string | undefined {
  if (source === undefined) {
    return undefined;
  }
  const { backup } = check.props('restoreFrom', source);
  check.given('restoreFrom.backup', backup, 'name one that `kubectl get volumesnapshots -L cdk8s-patterns/backup` lists');
  check.objectName('restoreFrom.backup', backup);
  check.that(!isAdopted, 'restoreFrom and adopt contradict each other: a snapshot is restored only into a new claim, so leave one of them out');
  return backup;
}

/** Returns the suffix that follows the name of a backup in the name of the snapshot of a member's volume. */
export function snapshotSuffix(volume: string, ordinal: number): string {
  return `-${volume}-${ordinal}`;
}

/** Returns the `dataSource` of a claim that is restored from a VolumeSnapshot. */
export function fromSnapshot(name: string): k8s.TypedLocalObjectReference {
  return { apiGroup: SNAPSHOT_GROUP, kind: 'VolumeSnapshot', name };
}
