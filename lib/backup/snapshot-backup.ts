import { Size } from 'cdk8s';
import type { Construct } from 'constructs';
import type { AppSecret, PlainText } from '../pod/config';
import { Check } from '../core';
import { ContainerKind, ResolvedResources, Resources, resolveResources } from '../pod';
import { MIN_TOOL_MEMORY, Metrics, checkAppMetrics, pythonOf } from '../workload';
import { BACKUP_METRICS } from './alerts';
import { BackupSchedule, ResolvedSchedule, resolveSchedule } from './backup-schedule';
import { BackupStore } from './backup-store';
import type { ScratchStorage } from './cluster-backup';
import { ResolvedSnapshotDrill, SnapshotDrill, resolveSnapshotDrill } from './snapshot-drill';

/** Scheduled backups of volumes: snapshots of restic in an object store, or CSI VolumeSnapshots. */
export interface SnapshotBackup extends BackupSchedule {
  /** An object store, or `BackupStore.snapshots()`. With that of `PatternDefaults`, the other fields default to those there. */
  readonly store: BackupStore;

  /**
   * The folder of these volumes in an object store. It has a repository of restic for each claim.
   *
   * @default - `<namespace>/<name>`
   */
  readonly path?: string;

  /**
   * The Secret with the key `passphrase`, for encryption before the upload to an object store. Keep a copy outside of the Kubernetes cluster.
   *
   * @default - none, which is the warning `unencrypted-backup`
   */
  readonly passphrase?: AppSecret;

  /**
   * Automatic disaster recovery: an empty volume gets the latest backup in `path` before its app starts. Otherwise the app waits.
   *
   * @default false
   */
  readonly autoRecover?: boolean;

  /**
   * A pre-backup hook: a command that runs in the main container before its volumes are backed up, to flush, freeze or dump its data. The backup
   * fails if the command fails, or takes more than ten minutes.
   *
   * @default - none: VolumeSnapshots are crash-consistent, and restic reads each file at another moment
   */
  readonly before?: string[];

  /**
   * A post-backup hook: a command that runs in the main container as soon as the snapshots are taken, and also if they or `before` have failed.
   *
   * @default - none
   */
  readonly after?: string[];

  /**
   * The restore test: a CronJob that restores the newest backup into temporary volumes, and verifies them.
   *
   * @default - weekly for an object store, and none for VolumeSnapshots
   */
  readonly drill?: SnapshotDrill;

  /**
   * The temporary volume of the drill of an object store.
   *
   * @default - as large as the volumes of one pod, from the cluster's default StorageClass
   */
  readonly scratchStorage?: ScratchStorage;

  /**
   * Prometheus metrics and alerts on the age and the result of backups and drills.
   *
   * @default - scraped like the app, if it has `metrics`
   */
  readonly metrics?: Metrics;

  /**
   * Requests and limits of the backup Job.
   *
   * @default - for an object store 100m CPU, at most 2, and at most 1 GiB memory; otherwise 20m CPU, at most 500m, and 96 MiB
   */
  readonly resources?: Resources;

  /**
   * The image of the backup Job, with Python 3.9 or newer as `python3`.
   *
   * @default - the official Python image
   */
  readonly toolsImage?: string;
}

export type Hooks = Pick<SnapshotBackup, 'before' | 'after'>;

/** `SnapshotBackup` with all defaults applied. */
export interface ResolvedSnapshotBackup extends ResolvedSchedule {
  readonly snapshotClass?: string;
  readonly hooks: Hooks;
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
  const { store, metrics, toolsImage: image = pythonOf(scope).image } = props;
  const [snapshotClass, schedule, resources, drill, hooks] = check.all(
    () => {
      check.instance('backup.store', store, BackupStore, 'BackupStore.snapshots()');
      return store._snapshotClass(check, 'backup.store');
    },
    () => resolveSchedule(check, 'backup', props),
    () => resolveResources(scope, props.resources, CONTAINER, { prop: 'backup.resources', minMemory: MIN_TOOL_MEMORY }),
    () => props.drill === undefined ? undefined : resolveSnapshotDrill(scope, props.drill, plain),
    () => resolveHooks(check, props, plain),
    () => checkAppMetrics(check, metrics, () => [BACKUP_METRICS]),
    () => check.image('backup.toolsImage', image),
  );
  return { ...schedule, snapshotClass, resources, image, drill, metrics, hooks };
}

/** Checks the hooks, and returns those that are set. */
export function resolveHooks(check: Check, { before, after }: Hooks, plain: PlainText): Hooks {
  const hooks = Object.entries({ before, after }).filter(([, command]) => command !== undefined);
  check.each(hooks, ([hook, command]) => {
    check.command(`backup.${hook}`, command, 'name a program, or leave it out');
    plain.command(`backup.${hook}`, hook, command!);
  });
  return Object.fromEntries(hooks);
}

/** Warns as long as the claims of members are created from a backup. */
export function warnDuringRestore(check: Check, backup: string | undefined): void {
  if (backup !== undefined) {
    check.warn('snapshot-restore-active',
      `restoreFrom creates every missing claim from the backup '${backup}', also after the restore: remove it when the members are ready`);
  }
}
