import { InputError, parseDuration } from '../../terminal';

const DATE = /^(\d{4}-\d\d-\d\d)[t ](\d\d:\d\d)(:\d\d)?(\.\d{1,6})? ?(z|utc|[+-]\d\d(?::?\d\d)?)?$/;
const MAX_OFFSET_MINUTES = 14 * 60;

/** Returns a time as people type it in UTC, such as `2027-01-02T09:30:00Z`. `now` is in milliseconds. */
export function parseTime(given: string, now: number): string {
  const text = given.trim().toLowerCase().replace(/\s+/g, ' ');
  const [, day, minute, second = ':00', fraction = '', zone] = DATE.exec(text) ?? [];
  const local = `${day}T${minute}${second}`;
  // Date.parse accepts the 31st of each month
  const isDate = day !== undefined && isoOf(Date.parse(`${local}Z`)) === `${local}Z`;
  if (isDate && zone === undefined) {
    const offset = offsetText(-new Date(local).getTimezoneOffset());
    throw new InputError(`--at needs a time zone, got '${given}': use '${given.trim()} UTC', `
      + `or '${given.trim()} ${offset}' for that of this computer`);
  }
  const time = isDate ? Date.parse(`${local}Z`) - offsetMinutes(zone) * 60_000 : now - secondsAgo(text) * 1000;
  if (!(time > 0)) {
    throw new InputError(`--at must be a time, got '${given}': use one such as '10m ago' or '2027-01-02 09:30 +01:00'`);
  }
  if (time > now) {
    throw new InputError(`--at must be in the past, got '${given}': it is ${isoOf(now)} now, so check the time zone`);
  }
  return isoOf(time)!.replace('Z', `${fraction.replace(/\.?0*$/, '')}Z`);
}

function secondsAgo(text: string): number {
  return text.endsWith(' ago') ? parseDuration(text.slice(0, -' ago'.length)) : NaN;
}

function offsetMinutes(zone: string): number {
  const [, sign, hours = '0', minutes = '0'] = /^([+-])(\d\d):?(\d\d)?$/.exec(zone) ?? [];
  const offset = Number(hours) * 60 + Number(minutes);
  return offset > MAX_OFFSET_MINUTES || Number(minutes) > 59 ? NaN : sign === '-' ? -offset : offset;
}

function offsetText(minutes: number): string {
  return `${minutes < 0 ? '-' : '+'}${new Date(Math.abs(minutes) * 60_000).toISOString().slice(11, 16)}`;
}

function isoOf(time: number): string | undefined {
  return Number.isNaN(time) ? undefined : new Date(time).toISOString().replace(/\.\d+/, '');
}
