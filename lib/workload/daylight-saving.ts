/** A range of local time that a clock change skips or repeats, as milliseconds of a clock without a time zone. */
interface ClockChange {
  readonly from: number;
  readonly to: number;
  readonly isRepeated: boolean;
}

const MINUTE = 60_000;
/** No zone changes its clock twice in this time. */
const STEP = 28 * 24 * 60 * MINUTE;
/** Fixed years, so that the result doesn't depend on the day of the synthesis. In eleven years, a date falls on every day of the week. */
const [START, END] = [Date.UTC(2026, 0), Date.UTC(2037, 0)];

/** Returns the first due time that a clock change skips, and the first that one repeats. `isDue` gets the local time in the UTC fields. */
export function affectedRuns(timeZone: string, isDue: (local: Date) => boolean): { readonly skipped?: Date; readonly repeated?: Date } {
  const changes = timeZone === 'Etc/UTC' ? [] : clockChanges(timeZone);
  const [skipped, repeated] = [false, true].map((wanted) => changes.filter(({ isRepeated }) => isRepeated === wanted)
    .flatMap(({ from, to }) => Array.from({ length: (to - from) / MINUTE }, (_, i) => new Date(from + i * MINUTE))).find(isDue));
  return { skipped, repeated };
}

function clockChanges(timeZone: string): ClockChange[] {
  const format = new Intl.DateTimeFormat('en', { timeZone, timeZoneName: 'longOffset' });
  const offsetAt = (time: number): number => {
    const [, sign, hours = 0, minutes = 0] = /GMT(\D)(\d+):(\d+)/.exec(format.format(time)) ?? [];
    return (sign === '+' ? MINUTE : -MINUTE) * (Number(hours) * 60 + Number(minutes));
  };
  const changes: ClockChange[] = [];
  for (let start = START; start < END; start += STEP) {
    const [before, after] = [offsetAt(start), offsetAt(start + STEP)];
    if (before !== after) {
      const time = firstMinute(start, start + STEP, (minute) => offsetAt(minute) === after);
      changes.push({ from: time + Math.min(before, after), to: time + Math.max(before, after), isRepeated: after < before });
    }
  }
  return changes;
}

/** Bisects a range at whose end, but not at whose start, a condition holds. */
function firstMinute(start: number, end: number, holds: (time: number) => boolean): number {
  const middle = start + Math.floor((end - start) / MINUTE / 2) * MINUTE;
  if (middle === start) {
    return end;
  }
  return holds(middle) ? firstMinute(start, middle, holds) : firstMinute(middle, end, holds);
}
