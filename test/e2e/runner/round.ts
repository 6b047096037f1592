import { Origin } from './origin';
import { Run } from './plan';
import { Outcome, Result, Results, STATES, UNFINISHED, following, stateOf } from './record';

/** Expected of a file that has no result yet. */
const UNKNOWN_SECONDS = 240;

/** What a round needs from the outside. */
export interface Surroundings {
  readonly origin: Origin;
  digest(run: Run): string;
  /** In seconds. */
  now(): number;
  /** Returns whether the cluster has what the run needs. */
  prepare(run: Run): Promise<boolean>;
  execute(run: Run, seconds: number): Promise<Outcome>;
  save(run: Run, result: Result): void;
}

/** The runs that have failed, never run or are stale, in this order. Those that have lacked a requirement are last, so that a round gets ahead. */
export function due(runs: Run[], results: Results, digest: (run: Run) => string): Run[] {
  const ranked = runs.map((run) => ({ run, rank: STATES.indexOf(stateOf(results[run.name], digest(run))) }));
  const isPartial = ({ run }: { run: Run }): number => Number(Boolean(results[run.name]?.skipped.length) && !results[run.name]?.failed.length);
  return ranked.filter(({ rank }) => rank <= STATES.indexOf('stale'))
    .sort((a, b) => isPartial(a) - isPartial(b) || a.rank - b.rank).map(({ run }) => run);
}

/**
 * Runs those that fit into the time, and returns their results.
 * A file that the end of the time stops keeps its previous result, unless a scenario has already failed.
 */
export async function round(runs: Run[], results: Results, seconds: number, outside: Surroundings): Promise<Result[]> {
  const [end, obtained] = [outside.now() + seconds, [] as Result[]];
  for (const run of runs) {
    const fits = (): boolean => outside.now() + (results[run.name]?.seconds ?? UNKNOWN_SECONDS) <= end;
    if (!fits() || !await outside.prepare(run) || !fits()) continue;
    const began = outside.now();
    const outcome = await outside.execute(run, end - began);
    if (outside.now() >= end && outcome.failed.includes(UNFINISHED)) break;
    const measured = { seconds: Math.round(outside.now() - began), ...outside.origin, digest: outside.digest(run) };
    const result = following(results[run.name], { ...outcome, ...measured });
    obtained.push(result);
    outside.save(run, result);
  }
  return obtained;
}
