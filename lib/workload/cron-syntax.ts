import { Check, quote } from '../core';

/** One of the five fields of a schedule. */
interface FieldSyntax {
  readonly name: string;
  readonly min: number;
  readonly max: number;
  readonly names?: string[];
}

/** A field of a valid schedule. */
export interface CronField {
  readonly values: number[];
  /** Whether it has `*` or `?` without a step. If one of the two fields of days has, a run needs both to match. */
  readonly isAny: boolean;
}

const FIELDS: FieldSyntax[] = [
  { name: 'minute', min: 0, max: 59 },
  { name: 'hour', min: 0, max: 23 },
  { name: 'day of the month', min: 1, max: 31 },
  { name: 'month', min: 1, max: 12, names: 'jan feb mar apr may jun jul aug sep oct nov dec'.split(' ') },
  { name: 'day of the week', min: 0, max: 6, names: 'sun mon tue wed thu fri sat'.split(' ') },
];
const MACROS = new Map([
  ['@yearly', '0 0 1 1 *'], ['@annually', '0 0 1 1 *'], ['@monthly', '0 0 1 * *'], ['@weekly', '0 0 * * 0'],
  ['@daily', '0 0 * * *'], ['@midnight', '0 0 * * *'], ['@hourly', '0 * * * *'],
]);
const EVERY = '@every ';
/** `*`, `?`, `5`, `1-5`, `mon-fri`, each with a step or without. The parser ignores a range's end after `*`. */
const ITEM = /^(?:([*?])(?:-[^/]*)?|([^-/]+)(?:-([^-/]+))?)(?:\/([^/]+))?$/;
/** A part of a duration, such as `1.5h`. @see https://pkg.go.dev/time#ParseDuration */
const DURATION_PART = /(\d+(?:\.\d*)?|\.\d+)(ns|us|µs|μs|ms|s|m|h)/gy;
const SECONDS: { [unit: string]: number } = { ns: 1e-9, us: 1e-6, µs: 1e-6, μs: 1e-6, ms: 1e-3, s: 1, m: 60, h: 3600 };
/** Go's integers, and the nanoseconds of its durations, have 64 bits. */
const INT64_LIMIT = 2 ** 63;

/**
 * Parses a schedule as Kubernetes does, with `ParseStandard` of robfig/cron. Returns its five fields, or `undefined`
 * for `@every`, which has none.
 *
 * @see https://kubernetes.io/docs/concepts/workloads/controllers/cron-jobs/#schedule-syntax
 */
export function parseSchedule(check: Check, prop: string, schedule: string): CronField[] | undefined {
  check.string(prop, schedule);
  const got = `got ${quote(schedule)}`;
  check.that(!schedule.includes('TZ'), `${prop} must not have TZ or CRON_TZ, ${got}: use timeZone`);
  if (schedule.startsWith(EVERY)) {
    check.that(intervalOf(schedule) !== undefined,
      `${prop} must have a duration in h, m or s after @every, ${got}: use one such as '@every 1h30m'`);
    return undefined;
  }
  check.that(!schedule.startsWith('@') || MACROS.has(schedule),
    `${prop} must be a macro of Kubernetes, ${got}: use ${[...MACROS.keys()].join(', ')}, '@every 1h' or five fields`);
  const texts = cronFieldsOf(schedule);
  check.that(texts.length === FIELDS.length, `${prop} must have five fields with a space between them `
    + `(minute, hour, day of the month, month, day of the week), ${got}: use one such as '30 2 * * *'`);
  return texts.map((text, i) => {
    const { name, min, max } = FIELDS[i];
    const items = text.split(',').filter((item) => item !== '').map((item) => parseItem(item, FIELDS[i]));
    check.that(items.length > 0 && !items.includes(undefined), () => `${prop}: the ${name} must be numbers from ${min} `
      + `to ${max}, lists, ranges and steps of them, got ${quote(text)} in ${quote(schedule)}`);
    return { values: [...new Set(items.flatMap((item) => item!.values))], isAny: items.some((item) => item!.isAny) };
  });
}

/** Returns the five fields of a valid schedule or macro. Not for `@every`. */
export function cronFieldsOf(schedule: string): string[] {
  return (MACROS.get(schedule) ?? schedule).split(/\p{White_Space}/u).filter((text) => text !== '');
}

/** Returns the seconds between the runs of a valid `@every`, and otherwise `undefined`. */
export function intervalOf(schedule: string): number | undefined {
  const [, sign, duration = ''] = /^@every ([-+]?)(.+)$/.exec(schedule) ?? [];
  const parts = [...duration.matchAll(DURATION_PART)];
  const isComplete = duration === '0' || (parts.length > 0 && parts.map(([part]) => part).join('') === duration);
  const seconds = parts.reduce((sum, [, amount, unit]) => sum + Number(amount) * SECONDS[unit], 0);
  // the parser rounds down to seconds, and raises the result to one
  return isComplete && seconds * 1e9 < INT64_LIMIT ? Math.max(1, sign === '-' ? 0 : Math.floor(seconds)) : undefined;
}

function parseItem(item: string, { min, max, names = [] }: FieldSyntax): CronField | undefined {
  const [matched, any, from, to, stepText] = ITEM.exec(item) ?? [];
  if (matched === undefined) {
    return undefined;
  }
  const valueOf = (text: string) =>
    names.includes(text.toLowerCase()) ? min + names.indexOf(text.toLowerCase()) : integerOf(text);
  const first = any ? min : valueOf(from);
  const last = to ? valueOf(to) : any || stepText ? max : first;
  const step = stepText ? integerOf(stepText) : 1;
  if (!(first >= min && last <= max && first <= last && step >= 1)) {
    return undefined;
  }
  const values = Array.from({ length: Math.floor((last - first) / step) + 1 }, (_, i) => first + i * step);
  return { values, isAny: any !== undefined && step === 1 };
}

/** Returns NaN for a string that isn't an integer of Go. */
function integerOf(text: string): number {
  return /^\+?\d+$/.test(text) && Number(text) < INT64_LIMIT ? Number(text) : Number.NaN;
}
