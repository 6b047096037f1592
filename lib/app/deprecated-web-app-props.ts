import type { Duration } from 'cdk8s';
import type { ImagePullPolicy, Probe } from '../pod';

/** Props of a `StatelessWebApp` that have moved into groups. */
export interface DeprecatedWebAppProps {
  /**
   * The user and group that the app runs as.
   *
   * @default - see `security`
   * @deprecated use `security.user`
   */
  readonly user?: number;

  /**
   * When the kubelet pulls the image.
   *
   * @default - see `imagePull`
   * @deprecated use `imagePull.policy`
   */
  readonly imagePullPolicy?: ImagePullPolicy;

  /**
   * The application that the app is a part of.
   *
   * @default - see `metadata`
   * @deprecated use `metadata.partOf`
   */
  readonly partOf?: string;

  /**
   * How long a terminating pod continues to serve before the app gets SIGTERM.
   *
   * @default - see `lifecycle`
   * @deprecated use `lifecycle.preStopSleep`
   */
  readonly preStopSleep?: Duration;

  /**
   * How long the app may take after SIGTERM to finish the requests in progress.
   *
   * @default - see `lifecycle`
   * @deprecated use `lifecycle.shutdownTimeout`
   */
  readonly drain?: Duration;

  /**
   * The time after which a terminating pod is killed.
   *
   * @default - see `lifecycle`
   * @deprecated use `lifecycle.terminationGrace`
   */
  readonly terminationGrace?: Duration;

  /**
   * The startup probe.
   *
   * @default - see `health`
   * @deprecated use `health.startup`, as in `Health.of({ startup })`
   */
  readonly startup?: Probe;

  /**
   * The readiness probe.
   *
   * @default - see `health`
   * @deprecated use `health.readiness`, as in `Health.of({ readiness })`
   */
  readonly readiness?: Probe;

  /**
   * The liveness probe.
   *
   * @default - see `health`
   * @deprecated use `health.liveness`, as in `Health.of({ liveness })`
   */
  readonly liveness?: Probe;

  /**
   * How long a rollout may make no progress before it counts as failed.
   *
   * @default - see `rollout`
   * @deprecated use `rollout.progressDeadline`, as in `Rollout.rolling({ progressDeadline })`
   */
  readonly progressDeadline?: Duration;
}
