import { Duration } from 'cdk8s';
import type { Check } from '../core';
import { checkSchedule, checkTimeZone, cronFieldsOf, intervalOf, warnOfClockChanges } from '../workload';

/** The retention policy. A backup is deleted only when neither `days` nor `count` requires it. */
export interface BackupRetention {
  /**
   * The number of days back to which a restore must be possible.
   *
   * @default - 14 without `count`, otherwise only `count` applies
   */
  readonly days?: number;

  /**
   * The number of newest full backups that are kept regardless of their age.
   *
   * @default - only `days` applies, and the newest full backup is always kept
   */
  readonly count?: number;
}

/** When backups are taken, and how long they are kept. */
export interface BackupSchedule {
  /**
   * The cron schedule of full backups.
   *
   * @default - `0 2 * * *`; each hour for the backups of a `KeyValueStore` to a bucket, unless `retention` has a `count`
   */
  readonly schedule?: string;

  /**
   * The IANA time zone of all schedules: `Europe/Berlin`.
   *
   * @default 'Etc/UTC'
   */
  readonly timeZone?: string;

  /**
   * The retention policy.
   *
   * @default - 14 days
   */
  readonly retention?: BackupRetention;

  /**
   * The time after which a Job is stopped and counts as failed (`activeDeadlineSeconds`).
   *
   * @default - six hours; for the backups of a database or a volume to a bucket, at least an hour for each 100 GiB that its volume can have
   */
  readonly deadline?: Duration;

  /**
   * Whether the CronJobs are suspended.
   *
   * @default false
   */
  readonly suspend?: boolean;
}

export interface ResolvedSchedule {
  readonly schedule: string;
  readonly timeZone: string;
  readonly retentionDays?: number;
  readonly retentionCount: number;
  readonly deadlineSeconds: number;
  readonly suspend: boolean;
}

const RETENTION_DAYS = 14;
/** A hundred years of daily backups, which all backup tools accept. */
const MOST_RETAINED = 36_500;

/** Checks the schedule and the retention, and applies the defaults. */
export function resolveSchedule(check: Check, prop: string, given: BackupSchedule): ResolvedSchedule {
  const { schedule = '0 2 * * *', timeZone = 'Etc/UTC', deadline = Duration.hours(6), suspend = false } = given;
  const { count, days = count === undefined ? RETENTION_DAYS : undefined } = check.optionalProps(`${prop}.retention`, given.retention);
  check.all(
    () => checkSchedule(check, `${prop}.schedule`, schedule),
    () => checkTimeZone(check, `${prop}.timeZone`, timeZone),
    () => check.each(Object.entries({ days, count }), ([field, value = 1]) => check.integer(`${prop}.retention.${field}`, value, 1, MOST_RETAINED)),
    () => check.integer(`${prop}.deadline in seconds`, check.seconds(`${prop}.deadline`, deadline), 1),
    () => check.boolean(`${prop}.suspend`, suspend),
  );
  warnOfClockChanges(check, `${prop}.schedule`, schedule, timeZone);
  return { schedule, timeZone, suspend, retentionDays: days, retentionCount: count ?? 1, deadlineSeconds: deadline.toSeconds() };
}

/** Returns an upper bound of the seconds between two runs of a schedule, by its coarsest restricted field. */
export function longestInterval(schedule: string): number {
  const interval = intervalOf(schedule);
  if (interval !== undefined) {
    // with the same hour to spare as other schedules
    return interval + Duration.hours(1).toSeconds();
  }
  const [, hour, day, month, weekday] = cronFieldsOf(schedule).map((field) => field === '?' ? '*' : field);
  // a month can lack the days from the 29th on
  const daysOfMonth = /29|30|31/.test(day) ? 62 : 31;
  const hoursByField: [string, number][] = [[month, 366 * 24], [day, daysOfMonth * 24], [weekday, 7 * 24], [hour, 24]];
  const hours = hoursByField.find(([field]) => field !== '*')?.[1] ?? 1;
  // one more for the end of daylight saving time
  return Duration.hours(hours + 1).toSeconds();
}
