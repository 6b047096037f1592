import { Size } from 'cdk8s';
import type { Construct } from 'constructs';
import type { PlainText } from '../pod/config';
import { Check } from '../core';
import { ContainerKind, ResolvedResources, Resources, resolveResources } from '../pod';
import { MIN_TOOL_MEMORY, Metrics, checkAppMetrics, pythonOf } from '../workload';
import { BACKUP_METRICS } from './alerts';
import { BackupSchedule, ResolvedSchedule, resolveSchedule } from './backup-schedule';
import { BackupStore } from './backup-store';
import { ResolvedSnapshotDrill, SnapshotDrill, resolveSnapshotDrill } from './snapshot-drill';

/** Scheduled backups of volumes as CSI VolumeSnapshots. */
export interface SnapshotBackup extends BackupSchedule {
  /** The store: `BackupStore.snapshots()`. */
  readonly store: BackupStore;

  /**
   * A pre-backup hook: a command that runs in the main container before its volumes are snapshotted, to flush, freeze or dump its data. The backup
   * fails if the command fails, or takes more than ten minutes.
   *
   * @default - none: snapshots are crash-consistent
   */
  readonly before?: string[];

  /**
   * A post-backup hook: a command that runs in the main container as soon as the snapshots are taken, and also if they or `before` have failed.
   *
   * @default - none
   */
  readonly after?: string[];

  /**
   * The restore test: a CronJob that restores the newest backup into temporary volumes, and runs your command on them.
   *
   * @default - no drill
   */
  readonly drill?: SnapshotDrill;

  /**
   * Prometheus metrics and alerts on the age and the result of backups and drills. The Deployment `<name>-backup-metrics` exports them.
   *
   * @default - scraped like the app, if it has `metrics`
   */
  readonly metrics?: Metrics;

  /**
   * Requests and limits of the backup Job.
   *
   * @default - 20m CPU, at most 500m; 96 MiB memory
   */
  readonly resources?: Resources;

  /**
   * The image of the backup Job, with Python 3.9 or newer as `python3`.
   *
   * @default - the official Python image
   */
  readonly toolsImage?: string;
}

/** `SnapshotBackup` with all defaults applied. */
export interface ResolvedSnapshotBackup extends ResolvedSchedule {
  readonly snapshotClass?: string;
  readonly hooks: Pick<SnapshotBackup, 'before' | 'after'>;
  readonly resources: ResolvedResources;
  readonly image: string;
  readonly drill?: ResolvedSnapshotDrill;
  readonly metrics?: Metrics;
}

/** For `<name>-backup`, and the suffix of the Jobs of a CronJob. */
export const RESERVED_FOR_SNAPSHOT_JOBS = 18;
const CONTAINER: ContainerKind = { kind: 'tools', cpu: '20m', cpuLimit: '500m', memory: Size.mebibytes(96) };

/** Checks the prop `backup`, and applies the defaults. */
export function resolveSnapshotBackup(scope: Construct, given: SnapshotBackup, plain: PlainText): ResolvedSnapshotBackup {
  const check = new Check(scope);
  const props = check.props('backup', given);
  const { store, before, after, metrics, toolsImage: image = pythonOf(scope).image } = props;
  const hooks = Object.entries({ before, after }).filter(([, command]) => command !== undefined);
  const [snapshotClass, schedule, resources, drill] = check.all(
    () => {
      check.instance('backup.store', store, BackupStore, 'BackupStore.snapshots()');
      return store._snapshotClass(check, 'backup.store');
    },
    () => resolveSchedule(check, 'backup', props),
    () => resolveResources(scope, props.resources, CONTAINER, { prop: 'backup.resources', minMemory: MIN_TOOL_MEMORY }),
    () => props.drill === undefined ? undefined : resolveSnapshotDrill(scope, props.drill, plain),
    () => checkAppMetrics(check, metrics, () => [BACKUP_METRICS]),
    () => check.image('backup.toolsImage', image),
    () => check.each(hooks, ([hook, command]) => {
      check.command(`backup.${hook}`, command, 'name a program, or leave it out');
      plain.command(`backup.${hook}`, hook, command!);
    }),
  );
  return { ...schedule, snapshotClass, resources, image, drill, metrics, hooks: Object.fromEntries(hooks) };
}

/** Warns as long as the claims of members are created from a backup. */
export function warnDuringRestore(check: Check, backup: string | undefined): void {
  if (backup !== undefined) {
    check.warn('snapshot-restore-active',
      `restoreFrom creates every missing claim from the backup '${backup}', also after the restore: remove it when the members are ready`);
  }
}
