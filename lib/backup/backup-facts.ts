import type { RecoveryTargetType } from './recovery-target';
import type { BackupStoreType } from './store-props';

/** A path in an object store, as engines receive it. The files are mounted from optional Secrets: a missing file is an error, not a default. */
export interface BackupLocation {
  /** The kind of the store. */
  readonly type: BackupStoreType;

  /** The bucket, or the container in Azure. */
  readonly bucket: string;

  /** The path in the bucket, including the prefix of the store, without a slash at either end. */
  readonly path: string;

  /** The URL of the store, without the bucket. */
  readonly endpoint: string;

  /** The host of `endpoint`. */
  readonly host: string;

  /** The port of `endpoint`. */
  readonly port: number;

  /** Whether `endpoint` uses HTTPS. */
  readonly tls: boolean;

  /** Whether the bucket is part of the URL's path instead of its host name. */
  readonly pathStyle: boolean;

  /**
   * The region of an S3 bucket.
   *
   * @default - the store isn't S3
   */
  readonly region?: string;

  /**
   * The storage account in Azure.
   *
   * @default - the store isn't in Azure
   */
  readonly storageAccount?: string;

  /**
   * The folder with one file for each key of the store's `credentials`.
   *
   * @default - the pods have a cloud identity
   */
  readonly credentialsFolder?: string;

  /**
   * The file with the CA of the endpoint.
   *
   * @default - the CAs of the image
   */
  readonly caFile?: string;

  /**
   * The file with the passphrase.
   *
   * @default - the backups aren't encrypted
   */
  readonly passphraseFile?: string;
}

/** The prop `backup` of a cluster, as engines receive it. */
export interface BackupFacts {
  /** Where the cluster writes its backups. */
  readonly location: BackupLocation;

  /** The number of newest full backups that are kept regardless of their age: at least 1. */
  readonly retentionCount: number;

  /**
   * Everything that a recovery to any time of this many days needs is kept too.
   *
   * @default - only `retentionCount` applies
   */
  readonly retentionDays?: number;

  /**
   * Whether a cluster without data restores the latest state in `location`, and continues there.
   *
   * @default - it must not: if `location` has backups, it waits
   */
  readonly autoRecover?: boolean;
}

/** The prop `restoreFrom` of a cluster, as engines receive it. It applies only to a cluster without data. */
export interface RestoreFacts {
  /** Where the backups are. The cluster must not write there. */
  readonly location: BackupLocation;

  /** The kind of the point at which the recovery ends. */
  readonly targetType: RecoveryTargetType;

  /**
   * The time in UTC (`2026-11-24T03:46:12Z`, with up to six decimals), the transaction or the restore point. The engine checks the syntax of the last
   * two. For the end of a backup, it is `immediate`.
   *
   * @default - the target is the latest state
   */
  readonly target?: string;

  /**
   * The name of the backup from which the recovery starts, as the engine lists it.
   *
   * @default - the newest usable backup before the target
   */
  readonly backup?: string;

  /** Whether the cluster stays read-only, and keeps replaying the archive. */
  readonly standby: boolean;
}
