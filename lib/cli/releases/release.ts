import { allowanceProblem } from '../../analysis/updates';
import { Narrator } from '../progress';
import { untilInterrupted } from '../system';
import { Command, ExitCode, InputError, Invocation, secondsOf } from '../terminal';
import { RELEASE_HARMS } from './harms';
import { Preparation } from './preparation';
import { Conflict, LOCK_SECONDS } from './record-store';
import { Rollout } from './rollout';
import type { Site } from './site';

/** Several renewals may fail before the lock expires. */
const RENEW_MS = LOCK_SECONDS * 1000 / 4;

/** The options of `deploy` and `rollback`. */
export const RELEASE_OPTIONS: Command['options'] = {
  'dry-run': { description: 'Shows the plan, lets the API server check it, and changes nothing' },
  'verbose': { short: 'v', description: 'Lists the changed fields in the plan, and the objects of a first one' },
  'yes': { short: 'y', description: 'Prunes objects without data and without a prompt, as it does without a terminal' },
  'allow': {
    value: 'RULE[:KIND/NAME]',
    multiple: true,
    description: 'Accepts what has stopped the command, for all objects or for one',
  },
  'timeout': {
    value: 'TIME', default: '1h', description: 'The longest wait for each of the lock, the rollout and the rollback',
  },
  'probe-timeout': { value: 'TIME', description: 'Fails an update by its probes before the progress deadline' },
  'no-rollback': { description: 'Leaves a failed rollout as it is' },
  'take-over': { description: 'Takes objects from another chart, or lets another repository remove objects' },
  'server-side': { description: 'Applies server-side' },
  'force-conflicts': { description: 'With --server-side, takes fields from other field managers' },
  'no-logs': { description: 'Reads and shows no logs of containers' },
};

/** Throws if one of RELEASE_OPTIONS is invalid. */
export function checkReleaseOptions({ options }: Invocation): void {
  ['timeout', 'probe-timeout'].filter((name) => options[name] !== undefined)
    .forEach((name) => secondsOf(options, name));
  const problem = options.allow.filter((id: string) => !RELEASE_HARMS.includes(id))
    .map(allowanceProblem).find(Boolean);
  if (problem) {
    throw new InputError(`--allow ${problem}`);
  }
  if (options['force-conflicts'] && !options['server-side']) {
    throw new InputError('--force-conflicts has no effect without --server-side: leave it out');
  }
}

/** Plans, applies, waits, and then prunes or rolls back. */
export function release(site: Site, invocation: Invocation): Promise<ExitCode> {
  return Narrator.during(invocation, (narrator) => {
    const { print, warn, redraw, confirm } = narrator;
    const narrated = { ...invocation, print, warn, redraw, confirm };
    return untilInterrupted(narrated, (stop) => deploy(site, narrated, narrator, stop));
  });
}

async function deploy(
  site: Site, invocation: Invocation, narrator: Narrator, stop: AbortController,
): Promise<ExitCode> {
  const [{ signal }, { store }] = [stop, site];
  let renewal: NodeJS.Timeout | undefined;
  try {
    const approved = await new Preparation(site, invocation, narrator, signal).run();
    if (typeof approved === 'number') {
      return approved;
    }
    renewal = setInterval(() =>
      store.save().catch((error) => error instanceof Conflict && stop.abort(error)), RENEW_MS);
    return await new Rollout(site, approved, invocation, narrator, signal).run();
  } catch (error) {
    if (renewal !== undefined) {
      store.conclude(signal.aborted ? 'stopped' : 'failed');
      invocation.warn('the objects that were applied remain: repeat the command to finish');
    }
    throw signal.aborted ? new InputError(signal.reason.message) : error;
  } finally {
    clearInterval(renewal);
    await store.release().catch((error) =>
      error instanceof Conflict || invocation.warn(`warning: the lock remains until it expires: ${error.message}`));
  }
}
