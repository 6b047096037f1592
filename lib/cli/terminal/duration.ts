import parse from 'parse-duration';
import { InputError, Invocation } from './command';

const HOUR = 3600;
/** The parser would skip what it doesn't know, and read `1,5h` as 15 hours. */
const DURATION = /^(\d+(\.\d+)? ?(s|secs?|seconds?|m|mins?|minutes?|h|hrs?|hours?|d|days?) ?)+$/;
/** A restore can take days. The timers of Node.js end at 596 hours. */
const MAX_HOURS = 500;
const UNITS: [name: string, seconds: number][] = [['d', 24 * HOUR], ['h', HOUR], ['m', 60]];

/** Returns the seconds of a duration such as `90s`, `1h30m`, `1.5h` or `2 days`, and NaN for any other string. */
export function parseDuration(text: string): number {
  return DURATION.test(text) ? Math.round(parse(text, 's')!) : NaN;
}

/** Returns a duration in the units of kubectl, such as `0.25ms`, `90s` or `5m`. */
export function durationText(seconds: number): string {
  if (seconds > 0 && seconds < 1) {
    return `${Number((1000 * seconds).toPrecision(2))}ms`;
  }
  const [unit, length] = UNITS.find(([, one]) => seconds >= 2 * one) ?? ['s', 1];
  return `${Math.floor(seconds / length)}${unit}`;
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
