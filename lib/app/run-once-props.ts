import type { Duration } from 'cdk8s';
import type { ProgramProps } from './program-props';

/** Props of an app that runs to completion in a Job. */
export interface JobProps extends ProgramProps {
  /**
   * The timeout of the Job, including all retries (`activeDeadlineSeconds`). After it, the Job is stopped and has failed.
   *
   * @default - one hour; none for a `Migration`
   */
  readonly deadline?: Duration;

  /**
   * How often a command that has failed is repeated, with exponential back-off (`backoffLimit`). It must be safe to repeat.
   *
   * @default 0
   */
  readonly retries?: number;

  /**
   * How long a finished Job and its pods are kept (`ttlSecondsAfterFinished`). Once a `OneOffJob` or a `Migration` is deleted, the next apply runs it
   * again.
   *
   * @default - indefinitely; a `ScheduledJob` keeps the last three successful and the last three failed Jobs
   */
  readonly keepFor?: Duration;

  /**
   * The number of pods that must succeed.
   *
   * @default - one pod. With `parallelism`, a work queue: the Job is complete when one pod has succeeded and all have ended
   */
  readonly completions?: number;

  /**
   * The number of pods that run at the same time.
   *
   * @default - one pod
   */
  readonly parallelism?: number;

  /**
   * Whether each of the `completions` has a number from 0, in the variable `JOB_COMPLETION_INDEX` (`completionMode: Indexed`). `retries` then counts
   * for each index (`backoffLimitPerIndex`). Without `retries`, the first failure ends all indexes.
   *
   * @default false
   */
  readonly indexed?: boolean;

  /**
   * Exit codes of the app that fail the Job without retries (`podFailurePolicy`).
   *
   * @default - none
   */
  readonly failOnExitCodes?: number[];

  /**
   * Whether pods that are evicted or preempted are replaced without counting as `retries` (`podFailurePolicy`).
   *
   * @default false
   */
  readonly ignoreDisruptions?: boolean;
}

/** Props of a `OneOffJob`. */
export interface RunOnceProps extends JobProps {
  /**
   * Whether the job may run again with an update of the library. It then gets all current defaults, such as the protection from
   * autoscalers, and also runs again when a connection or a Secret changes.
   *
   * @default false
   */
  readonly rerunOnUpgrade?: boolean;
}
