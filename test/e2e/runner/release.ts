import { isUncommitted } from './origin';
import { Run } from './plan';
import { Result, Results, stateOf } from './record';

/** The checkout that is to be released. */
export interface Candidate {
  readonly version: string;
  digest(run: Run): string;
  /** Whether this commit is in its history, and has the same scenarios. */
  isUnchangedSince(commit: string, run: Run): boolean;
}

/** With these settings, a file tests something other than this version with its defaults. */
const SUBSTITUTES = /^E2E_(CLI|BEFORE|MEMBERS|\w+_IMAGE)=/;

/** These have no stand-ins, so only the workflows on kind can run them. */
const needsRegistry = ({ target, file }: Run): boolean => target === 'rabbitmq-4.4' || file.includes('netbox');

function obstacle(run: Run, result: Result | undefined, candidate: Candidate): string | undefined {
  const state = stateOf(result);
  if (state === 'never run' && needsRegistry(run) && !result?.unexplained) return undefined;
  if (!result || !['passed', 'not applicable'].includes(state)) return state;
  if (isUncommitted(result)) return 'uncommitted';
  if (result.settings?.some((setting) => SUBSTITUTES.test(setting))) return 'other settings';
  if (result.digest === candidate.digest(run)) return undefined;
  if (result.version !== candidate.version) return `from ${result.version}`;
  return run.isSmoke || !candidate.isUnchangedSince(result.commit, run) ? 'stale' : undefined;
}

/** Returns a line for each run whose result prevents the release. */
export function obstacles(runs: Run[], results: Results, candidate: Candidate): string[] {
  return runs.flatMap((run) => {
    const reason = obstacle(run, results[run.name], candidate);
    return reason ? [`${reason.padEnd(14)} ${run.name}`] : [];
  });
}
