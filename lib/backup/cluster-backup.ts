import { Chart, Size } from 'cdk8s';
import type { Construct } from 'constructs';
import type { AppSecret } from '../pod/config';
import { Check, quote } from '../core';
import type { Resources } from '../pod';
import { StorageClass } from '../pod/storage';
import { checkSchedule, warnOfClockChanges } from '../workload';
import type { BackupFacts } from './backup-facts';
import { BackupSchedule, ResolvedSchedule, resolveSchedule } from './backup-schedule';
import type { BackupStore } from './backup-store';
import { StoreAccess, resolveAccess } from './store-access';

/** Scheduled backups of a database or broker. Databases also archive their transaction log (WAL, binary log) continuously. */
export interface ClusterBackup extends BackupSchedule {
  /** An object store, or for a database `BackupStore.snapshots()`, which has no log archive and no drill. */
  readonly store: BackupStore;

  /**
   * The folder of this cluster in the store. A new cluster that finds backups there needs `autoRecover`, or another path.
   *
   * @default - `<namespace>/<name>`
   */
  readonly path?: string;

  /**
   * Automatic disaster recovery: a cluster without data restores the latest state in `path`, instead of `restoreFrom`,
   * and continues to back up there. It first observes the path for 150 seconds, and waits if another cluster uses it.
   * CloudNativePG doesn't check that. With it, set this after the first backup: a new cluster doesn't start without one.
   *
   * @default false
   */
  readonly autoRecover?: boolean;

  /**
   * The Secret with the key `passphrase`, for encryption before the upload. Keep a copy outside of the Kubernetes cluster: no backup can be restored
   * without it. A new passphrase needs a new `path`.
   *
   * @default - none, which is the warning `unencrypted-backup`
   */
  readonly passphrase?: AppSecret;

  /**
   * The cron schedule of differential backups, which hold the changes since the last full backup.
   *
   * @default - none
   */
  readonly differentialSchedule?: string;

  /**
   * The cron schedule of incremental backups, which hold the changes since the last backup of any type.
   *
   * @default - none
   */
  readonly incrementalSchedule?: string;

  /**
   * Requests and limits of the backup Jobs.
   *
   * @default - 100m CPU, at most 2; the memory depends on the engine
   */
  readonly resources?: Resources;

  /**
   * The temporary volume of the Jobs that need a copy of the data.
   *
   * @default - as large as the volume of a member, from the cluster's default StorageClass
   */
  readonly scratchStorage?: ScratchStorage;

  /**
   * The restore test: a CronJob that restores the newest backup and verifies it.
   *
   * @default - weekly, if the engine has one
   */
  readonly drill?: RestoreDrill;
}

/** A scheduled restore test. */
export interface RestoreDrill {
  /**
   * Whether the CronJob is created.
   *
   * @default true
   */
  readonly enabled?: boolean;

  /**
   * The cron schedule.
   *
   * @default '0 5 * * 0'
   */
  readonly schedule?: string;

  /**
   * Requests and limits of the Job.
   *
   * @default - 100m CPU, at most 2; the memory depends on the engine
   */
  readonly resources?: Resources;
}

/** A generic ephemeral volume: a claim that is deleted with the pod of its Job. */
export interface ScratchStorage {
  /**
   * The size.
   *
   * @default - `storage.expansion.size` of the cluster, or else `storage.size`
   */
  readonly size?: Size;

  /**
   * The StorageClass. Its reclaim policy should be `Delete`: with `Retain`, each run leaves a disk behind.
   *
   * @default StorageClass.clusterDefault()
   */
  readonly storageClass?: StorageClass;
}

export interface ResolvedBackup extends ResolvedSchedule {
  /** The props, with the default of `path`. */
  readonly props: ClusterBackup & { readonly path: string };
  readonly access: StoreAccess;
  readonly facts: BackupFacts;
  /** Undefined if the drill is disabled. */
  readonly drillSchedule?: string;
  readonly scratchClassName?: string;
}

/** Checks the prop `backup` of the cluster with this name, and applies the defaults. `frequent` replaces the nightly schedule. */
export function resolveBackup(scope: Construct, name: string, given: ClusterBackup, frequent?: string): ResolvedBackup {
  const [backup, scratchClassName] = new Check(scope).all(
    () => resolveBackupWithoutVolume(scope, name, given, frequent),
    () => scratchClassOf(scope, given?.scratchStorage),
  );
  return { ...backup, scratchClassName };
}

/** Like `resolveBackup`, for data that is restored without a temporary volume. */
export function resolveBackupWithoutVolume(
  scope: Construct, name: string, given: ClusterBackup, frequent?: string,
): ResolvedBackup {
  const check = new Check(scope);
  const { namespace } = Chart.of(scope);
  const stated = check.props('backup', given);
  const props = { ...stated, path: stated.path ?? `${namespace}/${name}` };
  // more backups would shorten the time that a count covers
  const { schedule: cron = props.retention?.count === undefined ? frequent : undefined } = props;
  const [access, schedule, drillSchedule] = check.all(
    () => resolveAccess(scope, 'backup', props, 'store'),
    () => resolveSchedule(check, 'backup', { ...props, schedule: cron }),
    () => drillScheduleOf(check, props.drill),
    () => check.each(['differentialSchedule', 'incrementalSchedule'] as const, (prop) => props[prop] === undefined || checkSchedule(check, `backup.${prop}`, props[prop]!)),
    () => check.boolean('backup.autoRecover', props.autoRecover ?? false),
    () => check.that(namespace !== undefined || stated.path !== undefined,
      'backup.path defaults to <namespace>/<name>, and the chart has no namespace: set the path, or give the chart a namespace'),
  );
  const { differentialSchedule, incrementalSchedule } = props;
  Object.entries({ differentialSchedule, incrementalSchedule, 'drill.schedule': drillSchedule })
    .forEach(([prop, other]) => other && warnOfClockChanges(check, `backup.${prop}`, other, schedule.timeZone));
  const { retentionDays, retentionCount } = schedule;
  const facts = { location: access.location, retentionDays, retentionCount, autoRecover: props.autoRecover || undefined };
  return { ...schedule, props, access, drillSchedule, facts };
}

function drillScheduleOf(check: Check, given: RestoreDrill | undefined): string | undefined {
  const drill = check.optionalProps('backup.drill', given);
  const { enabled = true, schedule = '0 5 * * 0' } = drill;
  check.boolean('backup.drill.enabled', enabled);
  checkSchedule(check, 'backup.drill.schedule', schedule);
  const unused = (['schedule', 'resources'] as const).find((prop) => !enabled && drill[prop] !== undefined);
  check.that(unused === undefined, () => `backup.drill.${unused} is ${quote(drill[unused!])}, and the drill isn't enabled: leave one of them out`);
  return enabled ? schedule : undefined;
}

function scratchClassOf(scope: Construct, given: ScratchStorage | undefined): string | undefined {
  const check = new Check(scope);
  // not the class of the members or of PatternDefaults, which usually retains its disks
  const { size, storageClass = StorageClass.clusterDefault() } = check.optionalProps('backup.scratchStorage', given);
  if (size !== undefined) {
    check.size('backup.scratchStorage.size', size, Size.mebibytes(256));
  }
  StorageClass._check(check, 'backup.scratchStorage.storageClass', storageClass);
  return storageClass._emitTemporary(scope, 'backup.scratchStorage.storageClass');
}
