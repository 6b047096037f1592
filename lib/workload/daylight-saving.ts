/** A range of local time that a clock change skips or repeats, as milliseconds of a clock without a time zone. */
interface ClockChange {
  readonly from: number;
  readonly to: number;
  readonly isRepeated: boolean;
}

const MINUTE = 60_000;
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
  const changes: ClockChange[] = [];
  let before = Temporal.Instant.fromEpochMilliseconds(START).toZonedDateTimeISO(timeZone);
  let after = before.getTimeZoneTransition('next');
  while (after !== null && after.epochMilliseconds < END) {
    const time = after.epochMilliseconds;
    const [old, next] = [before, after].map(({ offsetNanoseconds }) => time + offsetNanoseconds / 1e6);
    changes.push({ from: Math.min(old, next), to: Math.max(old, next), isRepeated: next < old });
    [before, after] = [after, after.getTimeZoneTransition('next')];
  }
  return changes;
}
