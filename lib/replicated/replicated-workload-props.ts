import type { ClusterBackup, RestoreSource } from '../backup';
import type { Credentials } from '../pod/config';
import type { Durability, Engine } from '../engines';
import type { ImagePull, Metadata, Resources, Scheduling, Security } from '../pod';
import type { MemberStorage, Metrics } from '../workload';

/** The props that databases, brokers and key-value stores have in common. */
export interface ReplicatedWorkloadOptions {
  /** The engine and its version: from `DatabaseEngine`, `BrokerEngine` or `KeyValueEngine`, or your own subclass of `Engine`. */
  readonly engine: Engine;

  /**
   * The name of the StatefulSet, and the prefix of all other names: at most 40 characters. The claims are named after it, so a new name creates a
   * new, empty cluster.
   *
   * @default - the construct's id
   */
  readonly name?: string;

  /**
   * The number of members (`replicas`): 1, 3, 5 or 7. High availability and failover need a quorum, so at least 3. An even number would tolerate
   * no more failures than one member less.
   *
   * @default 3
   */
  readonly members?: number;

  /**
   * Whether acknowledged writes survive a failover: synchronous or asynchronous replication.
   *
   * @default - the strongest that the engine supports with this number of members: Durability.ZERO_LOSS with 3 or more
   */
  readonly durability?: Durability;

  /**
   * Scheduled backups to an object store such as S3, with log archiving for point-in-time recovery (PITR), and a weekly restore test.
   *
   * @default - no backups
   */
  readonly backup?: ClusterBackup;

  /**
   * The backups to restore or clone from. It applies only when a new cluster is bootstrapped, and never replaces existing data.
   *
   * @default - the cluster starts empty
   */
  readonly restoreFrom?: RestoreSource;

  /**
   * Whether automatic deletions of data require manual confirmation, as when a replica that can't follow the primary any more is reinitialised. The
   * controller then waits, and names the command that confirms it. The page "Data deletion" of the docs lists all deletions.
   *
   * @default false
   */
  readonly confirmDataDeletion?: boolean;

  /**
   * Whether the cluster is hibernated (paused, scaled to zero): its pods stop, backups are suspended, and its alerts are
   * removed. Claims and Secrets remain, also with `storage.whenScaled`. Wake it with the same number of `members`.
   *
   * @default false
   */
  readonly hibernate?: boolean;

  /**
   * The source of the passwords of the system users, such as the superuser. docs/how-to/passwords.md lists the keys that an existing Secret
   * needs. If you switch a running cluster to another Secret, that Secret must hold the current passwords.
   *
   * @default Credentials.generated()
   */
  readonly systemCredentials?: Credentials;

  /**
   * Lets Prometheus scrape the members (PodMonitor), with alerting rules (PrometheusRule). The engine sets the port, the path and its own alerts.
   *
   * @default - metrics aren't scraped
   */
  readonly metrics?: Metrics;

  /**
   * CPU and memory requests and limits of each member. The engine derives its memory settings from them.
   *
   * @default - 500m CPU, at most 2; 1 GiB memory
   */
  readonly resources?: Resources;

  /**
   * Requests and limits of the controller, if the engine has one: at least 32 MiB of memory.
   *
   * @default - 20m CPU, at most 500m; 96 MiB memory, and 256 MiB for MySQL
   */
  readonly controllerResources?: Resources;

  /**
   * Requests and limits of the Job that generates the Secrets, which runs for seconds: at least 32 MiB of memory.
   *
   * @default - 50m CPU, at most 500m; 64 MiB memory, and 256 MiB for MySQL
   */
  readonly credentialsResources?: Resources;

  /**
   * Scheduling of the members, the controller and the Job: `nodeSelector`, `tolerations`, `priorityClassName`. `zones` and `hostSpread` (pod
   * anti-affinity) apply only to the members.
   *
   * @default - any Linux nodes, one for each member (HostSpread.REQUIRED), spread evenly over all zones
   */
  readonly scheduling?: Scheduling;

  /**
   * `imagePullPolicy` and `imagePullSecrets` of the members, the controller and the Job.
   *
   * @default - ImagePullPolicy.IF_NOT_PRESENT, without credentials
   */
  readonly imagePull?: ImagePull;

  /**
   * Labels of the cluster's objects and pods, and annotations of the members' pods.
   *
   * @default - only the recommended labels
   */
  readonly metadata?: Metadata;

  /**
   * The `securityContext` of the members: `supplementalGroups` and `writableRoot`. `user` and `group` own the data, so they are set with the engine's
   * image, and other values are refused here.
   *
   * @default - the user of the engine's image, with a read-only root file system
   */
  readonly security?: Security;
}

/** The props that databases and brokers have in common. */
export interface ReplicatedWorkloadProps extends ReplicatedWorkloadOptions {
  /** The PersistentVolumeClaim of each member (`volumeClaimTemplates`). */
  readonly storage: MemberStorage;
}
