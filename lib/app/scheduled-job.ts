import { Duration } from 'cdk8s';
import type { ApiObject } from 'cdk8s';
import { Construct } from 'constructs';
import { Check, checkScope } from '../core';
import type { ConnectOptions, IConnectable, NetworkPolicy } from '../pod/network';
import { IWorkload, JobWorkload, RepeatProps, checkSchedule, checkTimeZone, warnOfClockChanges } from '../workload';
import { DEADLINE, createJob, resolveJob } from './run-once';
import type { JobProps } from './run-once-props';

/** What happens when a run is due while the previous run is still active. */
export enum ConcurrencyPolicy {
  /** The new run is skipped. */
  FORBID = 'Forbid',
  /** The previous run is stopped. */
  REPLACE = 'Replace',
  /** Both run at the same time. */
  ALLOW = 'Allow',
}

/** Props of a `ScheduledJob`. */
export interface ScheduledJobProps extends JobProps {
  /**
   * The cron schedule: minute, hour, day of the month, month and day of the week, as in `30 2 * * *`, or a macro such
   * as `@daily`. For a `Cron` of cdk8s, pass its `expressionString`.
   */
  readonly schedule: string;

  /**
   * The IANA time zone of the schedule: `Europe/Berlin`. A run in an hour that daylight saving time skips or repeats causes a warning.
   *
   * @default 'Etc/UTC'
   */
  readonly timeZone?: string;

  /**
   * What happens when a run is due while the previous run is still active.
   *
   * @default ConcurrencyPolicy.FORBID
   */
  readonly concurrencyPolicy?: ConcurrencyPolicy;

  /**
   * How late a run may start if it missed its scheduled time (`startingDeadlineSeconds`).
   *
   * @default Duration.hours(1)
   */
  readonly startingDeadline?: Duration;

  /**
   * Whether the CronJob is suspended, so that it starts no new runs.
   *
   * @default false
   */
  readonly suspend?: boolean;

  /**
   * The number of successful Jobs that are kept.
   *
   * @default 3
   */
  readonly successfulJobsHistoryLimit?: number;

  /**
   * The number of failed Jobs that are kept.
   *
   * @default 3
   */
  readonly failedJobsHistoryLimit?: number;
}

const STARTING_DEADLINE = Duration.hours(1);
/** The CronJob controller checks every ten seconds, and would miss shorter deadlines. */
const MIN_STARTING_DEADLINE_SECONDS = 10;
/** The number of successful Jobs, and of failed Jobs, that are kept. */
const HISTORY_LIMIT = 3;

/**
 * A CronJob: an app that runs on a schedule.
 *
 *     new ScheduledJob(chart, 'report', { image: 'ghcr.io/acme/report:1.4.2', schedule: '30 4 * * *', timeZone: 'Europe/Berlin' });
 *
 * @see https://kubernetes.io/docs/concepts/workloads/controllers/cron-jobs/
 */
export class ScheduledJob extends Construct implements IWorkload {
  /** The CronJob. It is the default child, which `ApiObject.of(job)` returns. */
  public readonly cronJob: ApiObject;
  /** The ServiceAccount of the pods. Undefined with `Account.existing()`. */
  public readonly serviceAccount?: ApiObject;
  /** The NetworkPolicy of the pods. By default, it allows no incoming connections. */
  public readonly networkPolicy: NetworkPolicy;

  private readonly workload: JobWorkload;

  public constructor(scope: Construct, id: string, given: ScheduledJobProps) {
    super(checkScope(scope, id), id);
    const check = new Check(this);
    const props = check.constructProps(given, 'ScheduledJobProps', new.target !== ScheduledJob);
    const [job, repeat] = check.all(() => resolveJob(this, id, props, { deadline: DEADLINE }), () => resolveCronSettings(check, props));
    check.that(job.program.exclusiveVolume === undefined || props.concurrencyPolicy !== ConcurrencyPolicy.ALLOW,
      `${job.program.exclusiveVolume} can be mounted on only one node at a time, but runs may be concurrent: make it shared, or give another concurrencyPolicy`);
    this.workload = createJob(this, job, { repeat });
    this.cronJob = this.workload.job;
    this.node.defaultChild = this.cronJob;
    this.serviceAccount = this.workload.serviceAccount;
    this.networkPolicy = this.workload.networkPolicy;
  }

  /**
   * Connects the job to a database, an app or an external service. See `StatelessWebApp.connectTo`.
   *
   * @throws when the target isn't connectable, or its Secret is in another namespace
   */
  public connectTo(target: IConnectable, options?: ConnectOptions): void {
    this.workload.connectTo(target, options);
  }
}

function resolveCronSettings(check: Check, props: ScheduledJobProps): RepeatProps {
  const { schedule, timeZone = 'Etc/UTC', concurrencyPolicy = ConcurrencyPolicy.FORBID, startingDeadline = STARTING_DEADLINE, suspend } = props;
  const { successfulJobsHistoryLimit = HISTORY_LIMIT, failedJobsHistoryLimit = HISTORY_LIMIT } = props;
  const kept = { successfulJobsHistoryLimit, failedJobsHistoryLimit };
  const [, startingDeadlineSeconds] = check.all(
    () => {
      check.given('schedule', schedule, 'set a cron schedule such as \'30 2 * * *\'');
      checkSchedule(check, 'schedule', schedule);
    },
    () => check.secondsFrom('startingDeadline', startingDeadline, MIN_STARTING_DEADLINE_SECONDS),
    () => checkTimeZone(check, 'timeZone', timeZone),
    () => check.oneOf('concurrencyPolicy', concurrencyPolicy, Object.values(ConcurrencyPolicy)),
    () => check.boolean('suspend', suspend ?? false),
    () => check.each(Object.entries(kept), ([prop, limit]) => check.integer(prop, limit, 0)),
  );
  warnOfClockChanges(check, 'schedule', schedule, timeZone);
  return { schedule, timeZone, startingDeadlineSeconds, concurrencyPolicy, suspend, ...kept };
}
