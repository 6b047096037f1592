import { Duration } from 'cdk8s';
import { Check, copyOf } from '../core';
import type { MemberUpdate } from '../workload';

/** Options of `UpdateStrategy.rolling()`. */
export interface RollingUpdateOptions {
  /**
   * How long an updated member must be ready before the next member is updated (`minReadySeconds`). If the readiness probe doesn't wait for a member
   * to catch up, allow enough time for that.
   *
   * @default Duration.seconds(5)
   */
  readonly minReady?: Duration;

  /**
   * The lowest ordinal that is updated. Members with lower ordinals keep their version, even if their pods are recreated. With 3 members, 2 updates
   * only the last member, as a canary.
   *
   * @default 0
   */
  readonly partition?: number;

  /**
   * Whether a small controller deletes the pod of a failed rollout when you apply the previous or a corrected version (forced rollback). Only for
   * `podManagementPolicy: OrderedReady`, with which Kubernetes waits indefinitely for this pod to become ready.
   * The controller can't read claims: if the pod's claim is `Terminating`, the claim is deleted with the pod.
   *
   * @default false
   * @see https://kubernetes.io/docs/concepts/workloads/controllers/statefulset/#forced-rollback
   */
  readonly replaceStuckPods?: boolean;
}

/** An update strategy with all defaults applied. */
export interface ResolvedUpdate extends MemberUpdate {
  readonly replaceStuckPods?: boolean;
}

const MIN_READY = Duration.seconds(5);

/** The update strategy of a StatefulSet. @see https://kubernetes.io/docs/concepts/workloads/controllers/statefulset/#update-strategies */
export class UpdateStrategy {
  /** Updates one member at a time, starting with the highest ordinal, and waits until each is ready. */
  public static rolling(options: RollingUpdateOptions = {}): UpdateStrategy {
    return new UpdateStrategy(false, copyOf(options));
  }

  /** Updates a member only when its pod is deleted. Use it if members have roles, and an administrator or a controller chooses the order. */
  public static onDelete(): UpdateStrategy {
    return new UpdateStrategy(true, {});
  }

  private constructor(private readonly waitsForDeletion: boolean, private readonly options: RollingUpdateOptions) {}

  /**
   * Checks the options against the number of members, and applies the defaults.
   *
   * @internal
   */
  public _resolve(check: Check, members: number, isOrdered: boolean): ResolvedUpdate {
    const { minReady = MIN_READY, partition, replaceStuckPods = false } = check.props('updateStrategy', this.options, 'RollingUpdateOptions');
    if (this.waitsForDeletion) {
      return { onDelete: true };
    }
    const minReadySeconds = check.seconds('updateStrategy.minReady', minReady);
    if (partition !== undefined) {
      check.integer('updateStrategy.partition', partition, 0);
      check.that(partition < members, `updateStrategy.partition must be less than members (${members}), got ${partition}: no member would ever be updated, so lower it`);
    }
    check.boolean('updateStrategy.replaceStuckPods', replaceStuckPods);
    check.that(isOrdered || !replaceStuckPods,
      'updateStrategy.replaceStuckPods requires podManagementPolicy ORDERED_READY: leave it out, because Kubernetes replaces such pods with PARALLEL');
    return { onDelete: false, partition, minReadySeconds, replaceStuckPods };
  }
}
