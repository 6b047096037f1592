import type { SnapshotBackup } from '../backup';
import type { Health, Port } from '../pod';
import type { SnapshotSource } from '../pod/storage';
import { AdoptedStatefulSet, ClaimRetention, Metrics, PodManagementPolicy, VerticalScaling } from '../workload';
import type { ProgramProps } from './program-props';
import type { UpdateStrategy } from './update-strategy';

/** Props of a `StatefulApp`. */
export interface StatefulAppProps extends ProgramProps {
  /** The number of pods (`replicas`), at most 1000. Scaling doesn't restart the other pods. */
  readonly members: number;

  /**
   * Readiness, liveness and startup probes. Rolling updates and ordered starts wait for readiness before they continue with the next member, so a
   * member should be ready only when it has caught up.
   */
  readonly health: Health;

  /**
   * The container ports. Members can connect to each other on all of them. Clients connect through the Service, which omits `internal` ports.
   *
   * @default - none: members accept no connections, not even from each other
   */
  readonly ports?: Port[];

  /**
   * Whether members are started and scaled down in parallel or in order. It is immutable in an existing StatefulSet: docs/how-to/stateful-app.md
   * describes how to change it.
   *
   * @default PodManagementPolicy.PARALLEL
   */
  readonly podManagementPolicy?: PodManagementPolicy;

  /**
   * The update strategy of the StatefulSet: `RollingUpdate` or `OnDelete`.
   *
   * @default UpdateStrategy.rolling()
   */
  readonly updateStrategy?: UpdateStrategy;

  /**
   * Whether the app needs a majority of its members, as with Raft or Paxos. If so, `members` must be odd, each member needs its own node unless
   * `scheduling.hostSpread` is set, and a majority must survive a node drain and the loss of one of `scheduling.zones`.
   *
   * @default false
   */
  readonly quorum?: boolean;

  /**
   * How many members may be evicted at the same time, as in a node drain (`maxUnavailable` of the PodDisruptionBudget).
   *
   * @default 1
   */
  readonly maxUnavailable?: number;

  /**
   * Whether the PersistentVolumeClaims are kept when the StatefulSet is deleted (`persistentVolumeClaimRetentionPolicy`).
   *
   * @default ClaimRetention.RETAIN
   */
  readonly whenDeleted?: ClaimRetention;

  /**
   * Whether the PersistentVolumeClaims of removed members are kept after a scale-down.
   *
   * @default ClaimRetention.RETAIN
   */
  readonly whenScaled?: ClaimRetention;

  /**
   * Prometheus scraping (PodMonitor) and alerting rules (PrometheusRule).
   *
   * @default - metrics aren't scraped
   */
  readonly metrics?: Metrics;

  /**
   * Scheduled backups of each `Volume.perPod()` of each member, to an object store or as VolumeSnapshots.
   * For a `PersistentFolder`, use `FolderBackup`.
   *
   * @default - `backup` of `PatternDefaults`
   */
  readonly backup?: SnapshotBackup;

  /**
   * Restores the volumes of a new app from VolumeSnapshots with the same volume names, and at least as many members.
   * Remove the prop after the restore: while it is set, a member whose volumes have no files doesn't start.
   *
   * @default - the volumes start empty
   */
  readonly restoreFrom?: SnapshotSource;

  /**
   * Adopts an existing StatefulSet of the same name, with its Service and its claims, without recreating them.
   *
   * @default - nothing is adopted
   */
  readonly adopt?: AdoptedStatefulSet;

  /**
   * Recommends or sets the requests of the pods, with a VerticalPodAutoscaler (VPA).
   *
   * @default - fixed requests
   */
  readonly verticalScaling?: VerticalScaling;
}
