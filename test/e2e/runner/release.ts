import { isUncommitted } from './origin';
import { Run } from './plan';
import { Result, Results, stateOf } from './record';

/** These have no stand-ins, so only the workflows on kind can run them. */
const needsRegistry = ({ target, file }: Run): boolean => target === 'rabbitmq-4.4' || file.includes('netbox');

function obstacle(run: Run, result: Result | undefined, version: string): string | undefined {
  const state = stateOf(result);
  if (state === 'never run' && needsRegistry(run) && !result?.unexplained) return undefined;
  if (!result || !['passed', 'not applicable'].includes(state)) return state;
  if (result.version !== version) return `from ${result.version}`;
  return isUncommitted(result) ? 'uncommitted' : undefined;
}

/** Returns a line for each run whose result prevents the release of this version. */
export function obstacles(runs: Run[], results: Results, version: string): string[] {
  return runs.flatMap((run) => {
    const reason = obstacle(run, results[run.name], version);
    return reason ? [`${reason.padEnd(14)} ${run.name}`] : [];
  });
}
