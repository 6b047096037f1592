import { InputError, parseDuration } from '../../terminal';

/** Returns a time as people type it in UTC, such as `2027-01-02T09:30:00Z`. `now` is in milliseconds. */
export function parseTime(given: string, now: number): string {
  const text = given.trim().toLowerCase().replace(/\s+/g, ' ');
  const time = text.endsWith(' ago') ? before(now, text.slice(0, -' ago'.length)) : instantOf(text);
  if (time === undefined && instantOf(`${text}z`) !== undefined) {
    const { offset } = Temporal.PlainDateTime.from(text).toZonedDateTime(Temporal.Now.timeZoneId());
    throw new InputError(`--at needs a time zone, got '${given}': use '${given.trim()} UTC', `
      + `or '${given.trim()} ${offset}' for that of this computer`);
  }
  if (time === undefined || time.epochMilliseconds <= 0) {
    throw new InputError(`--at must be a time, got '${given}': use one such as '10m ago' or '2027-01-02 09:30 +01:00'`);
  }
  if (time.epochMilliseconds > now) {
    throw new InputError(`--at must be in the past, got '${given}': it is ${before(now, '0s')} now, `
      + 'so check the time zone');
  }
  // the databases have no finer times
  return time.round({ smallestUnit: 'microsecond', roundingMode: 'floor' }).toString();
}

function before(now: number, duration: string): Temporal.Instant | undefined {
  const seconds = Math.floor(now / 1000) - parseDuration(duration);
  return seconds > 0 ? Temporal.Instant.fromEpochMilliseconds(seconds * 1000) : undefined;
}

function instantOf(text: string): Temporal.Instant | undefined {
  try {
    return Temporal.Instant.from(text.replace(/ ?utc$/, 'z').replace(/ (?=[z+-])/, ''));
  } catch {
    return undefined;
  }
}
