import { Duration } from 'cdk8s';
import type { Construct } from 'constructs';
import { Check } from '../core';
import type { ResolvedHealth } from '../pod';
import { JobWorkload, ProgramPodProps, RepeatProps, RunProps } from '../workload';
import { resolveJobPolicy } from './job-policy';
import { Program } from './program';
import type { ProgramProps } from './program-props';

/** Props of a program that runs to completion in a Job. */
export interface RunOnceProps extends ProgramProps {
  /**
   * The timeout of the Job, including all retries (`activeDeadlineSeconds`). After it, the Job is stopped and has failed.
   *
   * @default Duration.hours(1)
   */
  readonly deadline?: Duration;

  /**
   * How often a failed pod is retried, with exponential back-off (`backoffLimit`).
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
   * Exit codes of the program that fail the Job without retries (`podFailurePolicy`).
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

/** `RunOnceProps` with all defaults applied. */
export interface ResolvedJob {
  readonly program: Program;
  readonly run: RunProps;
}

/** The settings that depend on the construct. */
interface JobOptions {
  /** The settings of the CronJob. Without them, the program runs once. */
  readonly repeat?: RepeatProps;
  /** Modifies the pods before the Job is created. */
  readonly adapt?: (pods: ProgramPodProps) => ProgramPodProps;
  /** Completes the patched CronJob. */
  readonly afterPatches?: (manifest: any) => any;
}

/** For the suffixes of `<name>-binding-<target>`, of `<name>-<digest>`, and of the Jobs of a CronJob. */
const RESERVED_FOR_DERIVED_NAMES = 11;
const DEADLINE = Duration.hours(1);
const RETRIES = 3;
/** The exit code of a Job reports its result, and linters require no probes for it. */
const NO_PROBES: ResolvedHealth = { startSeconds: 0, exemptions: [] };

/** Checks the props that all jobs have, and reports the errors of independent props together. */
export function resolveJob(scope: Construct, id: string, props: RunOnceProps, kind: 'Job' | 'CronJob'): ResolvedJob {
  const check = new Check(scope);
  const program = new Program(scope, id, props, {
    component: 'job', reserved: RESERVED_FOR_DERIVED_NAMES, preStopSleep: Duration.seconds(0), runsOnce: kind === 'Job',
  });
  const { deadline = DEADLINE, retries = RETRIES, keepFor } = props;
  const [, deadlineSeconds, keepForSeconds, policy] = check.all(
    () => program.validate(),
    () => check.secondsFrom('deadline', deadline, 1),
    () => keepFor && check.seconds('keepFor', keepFor),
    () => resolveJobPolicy(check, { ...props, retries }, program),
    () => check.integer('retries', retries, 0),
  );
  return { program, run: { deadlineSeconds, retries, keepForSeconds, policy } };
}

/** Creates the Job or the CronJob, with all objects that belong to it. */
export function createJob(scope: Construct, { program, run }: ResolvedJob, { adapt = (pods) => pods, ...cron }: JobOptions = {}): JobWorkload {
  const workload = new JobWorkload(scope, 'Workload', { ...adapt(program.workload([], NO_PROBES)), run, ...cron });
  program.addTo(workload);
  return workload;
}
