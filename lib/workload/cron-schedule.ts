import { Check, quote } from '../core';
import { CronField, parseSchedule } from './cron-syntax';
import { affectedRuns } from './daylight-saving';

/** The most days that each month can have. */
const DAYS = [31, 29, 31, 30, 31, 30, 31, 31, 30, 31, 30, 31];
const HOURS_PER_DAY = 24;
const ZONE = /^[A-Za-z][A-Za-z0-9_+-]*(\/[A-Za-z0-9_+-]+)*$/;

/** Rejects a schedule that Kubernetes can't parse, and warns of one that is never due. */
export function checkSchedule(check: Check, prop: string, schedule: string): void {
  const fields = parseSchedule(check, prop, schedule);
  check.that(fields === undefined || isEverDue(fields), `${prop} names a day that none of its `
    + `months has, got ${quote(schedule)}: it is never due, so correct the day or the month, or use suspend`);
}

function isEverDue([, , days, months, weekdays]: CronField[]): boolean {
  // cron also runs when only the day of the week matches
  return !weekdays.isAny || months.values.some((month) => days.values.some((day) => day <= DAYS[month - 1]));
}

/** Warns of a valid schedule that is due in an hour which daylight saving time skips or repeats. */
export function warnOfClockChanges(check: Check, prop: string, schedule: string, timeZone: string): void {
  const fields = parseSchedule(check, prop, schedule);
  if (fields === undefined || fields[1].values.length === HOURS_PER_DAY) {
    // the intervals between its runs don't change
    return;
  }
  const [minutes, hours, days, months, weekdays] = fields.map(({ values }) => values);
  const needsBothDays = fields[2].isAny || fields[4].isAny;
  const { skipped, repeated } = affectedRuns(timeZone, (time) => {
    const [isDay, isWeekday] = [days.includes(time.getUTCDate()), weekdays.includes(time.getUTCDay())];
    return minutes.includes(time.getUTCMinutes()) && hours.includes(time.getUTCHours()) && months.includes(time.getUTCMonth() + 1)
      && (needsBothDays ? isDay && isWeekday : isDay || isWeekday);
  });
  const effects = Object.entries({ 'is skipped': skipped, 'runs twice': repeated })
    .flatMap(([effect, time]) => time === undefined ? [] : [`${effect} on ${time.toISOString().replace(/T(..:..).*/, ' at $1')}`]);
  if (effects.length > 0) {
    check.warn('daylight-saving-time',
      `${prop} ${quote(schedule)} ${effects.join(' and ')}, when daylight saving time changes in ${timeZone}: use another hour, or the time zone Etc/UTC`);
  }
}

/** Rejects names that aren't in the IANA time zone database. */
export function checkTimeZone(check: Check, prop: string, zone: string): void {
  check.that(typeof zone === 'string' && ZONE.test(zone) && zone !== 'Local' && isKnown(zone),
    `${prop} must be the name of a time zone such as 'Europe/Berlin', got ${quote(zone)}: use one of the IANA database`);
}

function isKnown(timeZone: string): boolean {
  // the default, for which loading the database of zones would take a tenth of a synthesis
  if (timeZone === 'Etc/UTC') {
    return true;
  }
  try {
    const { timeZone: known } = new Intl.DateTimeFormat('en', { timeZone }).resolvedOptions();
    // Kubernetes looks up zones as files, so names are case-sensitive
    return known.toLowerCase() !== timeZone.toLowerCase() || known === timeZone;
  } catch {
    return false;
  }
}
