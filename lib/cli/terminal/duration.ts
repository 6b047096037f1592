import { InputError, Invocation } from './command';

const HOUR = 3600;
const UNITS = new Map([
  [/^(s|secs?|seconds?)$/, 1], [/^(m|mins?|minutes?)$/, 60], [/^(h|hrs?|hours?)$/, HOUR], [/^(d|days?)$/, 24 * HOUR],
]);
const PART = /(\d+) ?([a-z]+) ?/g;
/** A restore can take days. The timers of Node.js end at 596 hours. */
const MAX_HOURS = 500;

/** Returns the seconds of a duration such as `90s`, `1h30m` or `2 days`, and NaN for any other string. */
export function parseDuration(text: string): number {
  const secondsIn = (unit: string): number => [...UNITS].find(([names]) => names.test(unit))?.[1] ?? NaN;
  const parts = [...text.matchAll(PART)];
  return parts.length === 0 || parts.map(([part]) => part).join('') !== text
    ? NaN : parts.reduce((sum, [, amount, unit]) => sum + Number(amount) * secondsIn(unit), 0);
}

/** Returns the value of an option such as `--timeout 10m`. */
export function secondsOf(options: Invocation['options'], name: string, maxHours = MAX_HOURS): number {
  const seconds = parseDuration(`${options[name]}`);
  if (!(seconds > 0 && seconds <= maxHours * HOUR)) {
    const range = maxHours === Infinity ? 'of at least 1s' : `from 1s to ${maxHours}h`;
    throw new InputError(`--${name} must be a time ${range}, got '${options[name]}': `
      + 'use one such as 90s, 10m or 1h30m');
  }
  return seconds;
}
