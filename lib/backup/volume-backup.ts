import { Size } from 'cdk8s';
import type { Construct } from 'constructs';
import { Check, quote } from '../core';
import { ResolvedResources } from '../pod';
import type { PlainText } from '../pod/config';
import { Metrics, checkAppMetrics, pythonOf } from '../workload';
import { BACKUP_METRICS } from './alerts';
import { withDeadlineFor } from './backup-deadline';
import { warnOfUnencryptedBackup } from './backup-defaults';
import { BackupStore } from './backup-store';
import { ResolvedBackup, resolveBackup } from './cluster-backup';
import { endpointProblem, resticResources } from './restic/restic-pod';
import { Hooks, ResolvedSnapshotBackup, SnapshotBackup, resolveHooks, resolveSnapshotBackup } from './snapshot-backup';
import { BackupStoreType } from './store-props';

/** The backups of volumes to an object store, with all defaults applied. */
export interface BucketBackup extends ResolvedBackup {
  readonly hooks: Hooks;
  readonly image: string;
  readonly resources: ResolvedResources;
  readonly drillResources: ResolvedResources;
  /** The space for a restore of the volumes of one pod. */
  readonly scratchSize: Size;
}

/** The prop `backup` of a folder or a `StatefulApp`. It has one of the two kinds. */
export interface ResolvedVolumeBackup {
  readonly snapshots?: ResolvedSnapshotBackup;
  readonly bucket?: BucketBackup;
  readonly metrics?: Metrics;
}

/** The volumes of one pod. */
interface Volumes {
  /** The name of their construct. */
  readonly name: string;
  readonly size: Size;
  /** Whether a second pod on their node can write to them. */
  readonly allowSecondPod: boolean;
}

/** Checks the prop `backup`, which has the fields of `PatternDefaults` already. */
export function resolveVolumeBackup(
  scope: Construct, given: SnapshotBackup, plain: PlainText, volumes: () => Volumes,
): ResolvedVolumeBackup {
  const check = new Check(scope);
  const props = check.props('backup', given);
  check.instance('backup.store', props.store, BackupStore, 'a factory such as BackupStore.s3()');
  if (props.store.type !== BackupStoreType.SNAPSHOTS) {
    return { bucket: resolveBucket(scope, props, plain, volumes()), metrics: props.metrics };
  }
  const { path, passphrase, autoRecover, scratchStorage } = props;
  const ofBuckets = { path, passphrase, autoRecover, scratchStorage };
  const [snapshots] = check.all(
    () => resolveSnapshotBackup(scope, props, plain),
    () => rejectFields(check, 'backup', ofBuckets, 'volume snapshots', 'an object store'),
  );
  return { snapshots, metrics: props.metrics };
}

function resolveBucket(scope: Construct, props: SnapshotBackup, plain: PlainText, volumes: Volumes): BucketBackup {
  const check = new Check(scope);
  const { before: _, after: __, metrics, toolsImage: image = pythonOf(scope).image, drill: given, ...others } = props;
  const { command, image: drillImage, security, storageClass, ...drill } = check.optionalProps('backup.drill', given);
  const [backup, hooks, resources, drillResources] = check.all(
    () => resolveBackup(scope, volumes.name, { ...others, drill }),
    () => resolveHooks(check, props, plain),
    () => resticResources(scope, 'backup.resources', props.resources),
    () => resticResources(scope, 'backup.drill.resources', drill.resources ?? props.resources),
    () => checkAppMetrics(check, metrics, () => [BACKUP_METRICS]),
    () => check.image('backup.toolsImage', image),
    () => rejectFields(check, 'backup.drill', { command, image: drillImage, security, storageClass },
      'an object store, whose drill compares checksums on a volume of backup.scratchStorage',
      'BackupStore.snapshots()'),
    () => check.that(volumes.allowSecondPod, 'backup.store is an object store, whose backups need a second pod that '
      + 'writes to the volume, which its access mode forbids: use backup: { store: BackupStore.snapshots() }'),
  );
  const problem = endpointProblem(backup.access.location);
  check.that(problem === undefined, `${problem}: use BackupStore.s3(), or BackupStore.snapshots()`);
  warnOfUnencryptedBackup(scope, backup);
  const scratchSize = props.scratchStorage?.size ?? volumes.size;
  return { ...withDeadlineFor(volumes.size, backup), hooks, image, resources, drillResources, scratchSize };
}

function rejectFields(check: Check, prop: string, fields: object, store: string, other: string): void {
  check.each(Object.entries(fields), ([field, value]) => check.that(value === undefined || value === false,
    () => `${prop}.${field} doesn't apply to ${store}, got ${quote(value)}: leave it out, or use ${other}`));
}

/** Returns the sum of sizes. */
export function totalOf(sizes: Size[]): Size {
  return Size.kibibytes(sizes.reduce((sum, size) => sum + size.toKibibytes(), 0));
}
