import { IsCurrent } from './origin';
import { Run } from './plan';
import { Result, Results, stateOf } from './record';

/** The checkout that is to be released. */
export interface Candidate {
  /** The commit of the release before it. */
  readonly previous: string;
  readonly isCurrent: IsCurrent;
}

/** With these settings, a file tests something other than this version with its defaults. */
const SUBSTITUTES = /^E2E_(CLI|BEFORE|MEMBERS|\w+_IMAGE)=/;

/** Outside of the round, these show that the command works. */
const REQUIRED_RUNS = ['starter/production', 'tasks/run', 'bad-day/undo'].map((file) => `postgresql-18 ${file}`);

/** Only the workflows on kind can run these. */
const WITHOUT_STAND_IN = ['rabbitmq-4.4', 'valkey-9.2'];

export const isRequired = ({ name, level, target }: Run): boolean =>
  (level !== 'subject' || REQUIRED_RUNS.includes(name)) && !WITHOUT_STAND_IN.includes(target);

function obstacle(run: Run, result: Result | undefined, { previous, isCurrent }: Candidate): string | undefined {
  if (result?.failed.length) return 'failed';
  if (result?.unexplained) return 'flaky';
  if (!isRequired(run)) return undefined;
  const isSubstitute = (setting: string): boolean => SUBSTITUTES.test(setting) && setting !== `E2E_BEFORE=${previous}`;
  if (result?.settings?.some(isSubstitute)) return 'other settings';
  const state = stateOf(result, (commit) => isCurrent(run, commit));
  return state === 'passed' ? undefined : state;
}

/** Returns a line for each run whose result prevents the release. */
export function obstacles(runs: Run[], results: Results, candidate: Candidate): string[] {
  return runs.flatMap((run) => {
    const reason = obstacle(run, results[run.name], candidate);
    return reason ? [`${reason.padEnd(14)} ${run.name}`] : [];
  });
}
