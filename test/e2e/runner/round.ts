import { IsCurrent, Origin } from './origin';
import { Run } from './plan';
import { Outcome, Result, Results, STATES, following, stateOf } from './record';

/** Expected of a file that has no result yet. */
const UNKNOWN_SECONDS = 240;

/** What a round needs from the outside. */
export interface Surroundings {
  readonly origin: Origin;
  /** In seconds. */
  now(): number;
  /** Returns whether the cluster has what the run needs. */
  prepare(run: Run): Promise<boolean>;
  execute(run: Run): Promise<Outcome>;
  /** The run's result at this moment: another command can change it during a round. */
  recorded(run: Run): Result | undefined;
  save(run: Run, result: Result): void;
}

/**
 * The runs that have failed, never run or are stale, in this order, and each kind from its oldest result on. Those
 * that have lacked a requirement are last. So a series of limited rounds gets to all, although the code changes.
 */
export function due(runs: Run[], results: Results, isCurrent: IsCurrent, timeOf = (_commit: string) => 0): Run[] {
  const ranked = runs.map((run) => {
    const result = results[run.name];
    return {
      run,
      isPartial: Number(Boolean(result?.skipped.length) && !result?.failed.length),
      rank: STATES.indexOf(stateOf(result, (commit) => isCurrent(run, commit))),
      time: result ? timeOf(result.commit) : 0,
    };
  });
  return ranked.filter(({ rank }) => rank <= STATES.indexOf('stale'))
    .sort((a, b) => a.isPartial - b.isPartial || a.rank - b.rank || a.time - b.time).map(({ run }) => run);
}

export interface Progress {
  readonly obtained: Result[];
  /** The runs for which there was no time. */
  readonly postponed: Run[];
}

/** Starts those that are expected to fit into the time. Its end stops none, because that would hide one that hangs. */
export async function round(runs: Run[], seconds: number, outside: Surroundings): Promise<Progress> {
  const [end, obtained, postponed] = [outside.now() + seconds, [] as Result[], [] as Run[]];
  for (const run of runs) {
    const fits = (): boolean => outside.now() + (outside.recorded(run)?.seconds ?? UNKNOWN_SECONDS) <= end;
    if (fits() && !await outside.prepare(run)) continue;
    if (!fits()) {
      postponed.push(run);
      continue;
    }
    const began = outside.now();
    const outcome = await outside.execute(run);
    const measured = { seconds: Math.round(outside.now() - began), level: run.level, ...outside.origin };
    const result = following(outside.recorded(run), { ...outcome, ...measured });
    obtained.push(result);
    outside.save(run, result);
  }
  return { obtained, postponed };
}
