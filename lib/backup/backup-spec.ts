import type { Size } from 'cdk8s';
import type { FileSource, Variable } from '../pod/config';
import type { HelperContainer } from '../pod';
import type { Right } from '../workload';
import type { RecoveryTargetType } from './recovery-target';
import type { BackupStoreType } from './store-props';

/** An engine's part of backups and restores. The library refuses the props that it doesn't support. */
export interface BackupSpec {
  /** The supported kinds of object stores. */
  readonly storeTypes: BackupStoreType[];

  /** The Job that takes a backup and deletes expired ones. Its variable `BACKUP_TYPE` is `full`, `differential` or `incremental`. */
  readonly backupJob: BackupJobSpec;

  /**
   * The Job that restores the newest backup and verifies it.
   *
   * @default - no drills
   */
  readonly drillJob?: BackupJobSpec;

  /**
   * Whether a store can have an `account` instead of `credentials`.
   *
   * @default false
   */
  readonly cloudIdentity?: boolean;

  /**
   * Whether differential backups are supported.
   *
   * @default false
   */
  readonly differential?: boolean;

  /**
   * Whether incremental backups are supported.
   *
   * @default false
   */
  readonly incremental?: boolean;

  /**
   * Whether the members archive their transaction log continuously, which adds an alert on its age.
   *
   * @default false
   */
  readonly continuous?: boolean;

  /**
   * The supported targets of a point-in-time recovery.
   *
   * @default - only the latest state
   */
  readonly recoveryTargets?: RecoveryTargetType[];

  /**
   * Whether a cluster can follow the archive of another cluster.
   *
   * @default false
   */
  readonly standby?: boolean;

  /**
   * Whether a cluster without data can restore its own path, and continue there: `backup.autoRecover`.
   *
   * @default false
   */
  readonly autoRecover?: boolean;

  /**
   * Whether a restore can start from the backup that `restoreFrom.backup` names.
   *
   * @default false
   */
  readonly namedBackups?: boolean;

  /**
   * Whether the command of `backupJob` takes the argument `list`, for `cdk8s-patterns backups`.
   *
   * @default false
   */
  readonly listing?: boolean;

  /**
   * Whether the members get `/etc/backup`, egress to the stores, their identity, and permission to report the status.
   *
   * @default false
   */
  readonly membersUseStore?: boolean;

  /**
   * Whether the controller gets the same.
   *
   * @default false
   */
  readonly controllerUsesStore?: boolean;
}

/** The container of a backup Job or a drill. `/etc/backup` has `config.json` with the facts, and the keys of the store. */
export interface BackupJobSpec {
  /** The program and its arguments. */
  readonly command: string[];

  /**
   * Files for `/etc/backup-job`, by name. The library adds its own Python modules.
   *
   * @default - none
   */
  readonly programs?: { [file: string]: string };

  /**
   * The image.
   *
   * @default - that of the engine's `tools`
   */
  readonly image?: string;

  /**
   * The numeric user and group ID.
   *
   * @default - that of the engine's `tools`
   */
  readonly user?: number;

  /**
   * Environment variables. They must not contain secrets.
   *
   * @default - none
   */
  readonly env?: { [name: string]: string };

  /**
   * Environment variables from a key of a Secret or a field of the pod.
   *
   * @default - none
   */
  readonly variables?: { [name: string]: Variable };

  /**
   * Additional files by mount path.
   *
   * @default - none
   */
  readonly files?: { [path: string]: FileSource };

  /**
   * The names of the members' ports that the NetworkPolicies open to the Job.
   *
   * @default - none
   */
  readonly ports?: string[];

  /**
   * Whether the Job needs room for a copy of the data: an ephemeral volume at `/scratch`.
   *
   * @default false
   */
  readonly scratch?: boolean;

  /**
   * The memory, unless the user sets it.
   *
   * @default Size.mebibytes(256)
   */
  readonly memory?: Size;

  /**
   * Additional RBAC permissions.
   *
   * @default - none
   */
  readonly rights?: Right[];

  /**
   * Sidecar containers, such as a temporary server.
   *
   * @default - none
   */
  readonly sidecars?: HelperContainer[];
}
