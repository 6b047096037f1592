import type { Duration } from 'cdk8s';
import type { ProgramProps } from './program-props';

/** Props of an app that runs to completion in a Job. */
export interface RunOnceProps extends ProgramProps {
  /**
   * The timeout of the Job, including all retries (`activeDeadlineSeconds`). After it, the Job is stopped and has failed.
   *
   * @default Duration.hours(1)
   */
  readonly deadline?: Duration;

  /**
   * How often a failed pod is retried, with exponential back-off (`backoffLimit`). With `singleAttempt` of a `Migration`, only a pod
   * whose command hasn't started is.
   *
   * @default - 3; 6 for a `Migration`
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
   * for each index (`backoffLimitPerIndex`).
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

  /**
   * Whether a `OneOffJob` or a `Migration` gets the current defaults of other pods, such as `HOME` and `/etc/passwd`,
   * and also runs again when a connection or a Secret changes. An upgrade of the library can then run it again.
   *
   * @default false
   */
  readonly rerunOnUpgrade?: boolean;

  /**
   * Whether the containers get the `HOME`, the temporary folder and the user name that those of an app have. Set it
   * for every new `OneOffJob` and `Migration`: unlike `rerunOnUpgrade`, it lets no upgrade of the library run them again.
   *
   * @default - false for a `OneOffJob` or a `Migration` without an edition or `rerunOnUpgrade`, which would otherwise run again; else true
   */
  readonly runtimeDefaults?: boolean;
}
