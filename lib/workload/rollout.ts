import { Duration } from 'cdk8s';
import { Check, copyOf } from '../core';

/** Options of all rollout strategies. */
export interface RolloutOptions {
  /**
   * How long a new pod must be ready before it counts as available (`minReadySeconds`). A pod that crashes earlier stops the rollout.
   *
   * @default - 5 seconds; 20 for a `Worker` without a readiness probe
   */
  readonly minReady?: Duration;

  /**
   * How long a rollout may make no progress before it counts as failed (`progressDeadlineSeconds`). It should be at least as long as the startup
   * probe allows.
   *
   * @default - 5 minutes, or longer if the startup probe and `minReady` need more time
   */
  readonly progressDeadline?: Duration;

  /**
   * The number of old revisions that are kept for a rollback with `kubectl rollout undo` (`revisionHistoryLimit`).
   *
   * @default 5
   */
  readonly revisions?: number;
}

/** Options of `Rollout.rolling()`. */
export interface RollingOptions extends RolloutOptions {
  /**
   * How many pods may exist above the desired number during a rollout. With 0, an old pod stops first, as a full quota requires.
   *
   * @default 1
   */
  readonly maxSurge?: number;

  /**
   * How many of the desired pods may be unavailable during a rollout.
   *
   * @default - 0, or 1 without a surge
   */
  readonly maxUnavailable?: number;

  /**
   * `maxSurge` in percent of the desired pods, rounded up.
   *
   * @default - see `maxSurge`
   */
  readonly maxSurgePercent?: number;

  /**
   * `maxUnavailable` in percent of the desired pods, rounded down.
   *
   * @default - see `maxUnavailable`
   */
  readonly maxUnavailablePercent?: number;
}

/** A `Rollout` with all defaults applied. */
export interface ResolvedRollout {
  /** Whether the strategy is `Recreate`. */
  readonly recreates: boolean;
  /** A number of pods, or a percentage. */
  readonly maxSurge: number | string;
  readonly maxUnavailable: number | string;
  /** Whether the options set `maxSurge`, or require a surge. */
  readonly isSurgeChosen?: boolean;
  readonly minReadySeconds: number;
  readonly progressDeadlineSeconds?: number;
  readonly revisions: number;
}

/** The defaults, which the library's own Deployments also use. */
export const ROLLING: ResolvedRollout = { recreates: false, maxSurge: 1, maxUnavailable: 0, minReadySeconds: 5, revisions: 5 };
const PROGRESS_DEADLINE_SECONDS = 300;
const MIN_DEADLINE_SECONDS = 30;

/** The `strategy` of a Deployment. @see https://kubernetes.io/docs/concepts/workloads/controllers/deployment/#strategy */
export class Rollout {
  /** A `RollingUpdate` without downtime: by default, the number of ready pods never drops below the desired number. */
  public static rolling(options: RollingOptions = {}): Rollout {
    return new Rollout(false, copyOf(options));
  }

  /**
   * `Recreate`: all old pods stop first, so the app is unavailable until a new pod is ready. Use it for an app that must not run twice, or must be
   * alone on its `PersistentFolder`, as with an embedded database.
   */
  public static recreate(options: RolloutOptions = {}): Rollout {
    return new Rollout(true, copyOf(options));
  }

  /**
   * Whether a prop is `Rollout.recreate()`. It needn't have been checked.
   *
   * @internal
   */
  public static _recreates(rollout: Rollout | undefined): boolean {
    return rollout?.recreates === true;
  }

  private constructor(private readonly recreates: boolean, private readonly options: RollingOptions) {}

  /**
   * Checks the options and applies the defaults. `startSeconds` is the time that the startup probe allows.
   *
   * @internal
   */
  public _resolve(check: Check, startSeconds: number, readySeconds = ROLLING.minReadySeconds): ResolvedRollout {
    const { minReady = Duration.seconds(readySeconds), revisions = ROLLING.revisions, progressDeadline } =
      check.props('rollout', this.options, this.recreates ? 'RolloutOptions' : 'RollingOptions');
    const [pace, , minReadySeconds, givenDeadline] = check.all(
      () => resolvePace(check, this.options),
      () => check.integer('rollout.revisions', revisions, 0),
      () => check.seconds('rollout.minReady', minReady),
      () => progressDeadline === undefined ? undefined : check.seconds('rollout.progressDeadline', progressDeadline),
    );
    const deadline = givenDeadline ?? Math.max(PROGRESS_DEADLINE_SECONDS, startSeconds + minReadySeconds - ROLLING.minReadySeconds);
    check.that(deadline >= MIN_DEADLINE_SECONDS,
      `rollout.progressDeadline must be at least ${MIN_DEADLINE_SECONDS} seconds, got ${deadline}: a new pod needs time to start`);
    check.integer('rollout.progressDeadline in seconds', deadline, MIN_DEADLINE_SECONDS);
    if (deadline < startSeconds) {
      check.warn('progress-deadline-too-short',
        `rollout.progressDeadline (${deadline} s) is shorter than the startup probe allows (${startSeconds} s), so a rollout can fail while its pods are starting: raise it, or lower failureThreshold of the startup probe`);
    }
    check.that(deadline > minReadySeconds,
      `rollout.progressDeadline must be more than minReady (${minReadySeconds} s), got ${deadline} s: no rollout could succeed, so raise it`);
    return { recreates: this.recreates, ...pace, minReadySeconds, progressDeadlineSeconds: deadline, revisions };
  }
}

function resolvePace(check: Check, options: RollingOptions): Pick<ResolvedRollout, 'maxSurge' | 'maxUnavailable' | 'isSurgeChosen'> {
  const [surge, unavailable] = check.each(['maxSurge', 'maxUnavailable'] as const, (field) => {
    const [pods, percent] = [options[field], options[`${field}Percent`]];
    check.integer(`rollout.${field}`, pods ?? 0, 0);
    check.integer(`rollout.${field}Percent`, percent ?? 0, 0, 100);
    check.that(pods === undefined || percent === undefined, `rollout has ${field} and ${field}Percent: leave one of them out`);
    return pods ?? (percent && `${percent}%`);
  });
  check.that(surge !== 0 || unavailable !== 0, 'rollout.maxSurge and maxUnavailable are both 0, so no pod could be replaced: raise one of them');
  const isSurgeChosen = surge !== undefined || unavailable === 0;
  return { isSurgeChosen, maxSurge: surge ?? ROLLING.maxSurge, maxUnavailable: unavailable ?? (surge === 0 ? 1 : ROLLING.maxUnavailable) };
}

/** Checks the `rollout` prop. `startSeconds` is the time that the startup probe allows. */
export function resolveRollout(check: Check, rollout: Rollout, startSeconds = 0, readySeconds?: number): ResolvedRollout {
  check.instance('rollout', rollout, Rollout, 'Rollout.rolling() or Rollout.recreate()');
  return rollout._resolve(check, startSeconds, readySeconds);
}
