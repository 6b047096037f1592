import { Narrator } from '../progress';
import { untilInterrupted } from '../system';
import { ExitCode, InputError, Invocation } from '../terminal';
import { Preparation } from './preparation';
import { Conflict, LOCK_SECONDS } from './record-store';
import { Rollout } from './rollout';
import type { ReleaseContext } from './context';

/** Several renewals may fail before the lock expires. */
const RENEW_MS = LOCK_SECONDS * 1000 / 4;

/** Plans, applies, waits, and then prunes or rolls back. */
export function release(context: ReleaseContext, invocation: Invocation): Promise<ExitCode> {
  return Narrator.during(invocation, (narrator) => {
    const { print, warn, redraw, confirm } = narrator;
    const narrated = { ...invocation, print, warn, redraw, confirm };
    return untilInterrupted(narrated, (stop) => deploy(context, narrated, narrator, stop));
  });
}

async function deploy(
  context: ReleaseContext, invocation: Invocation, narrator: Narrator, stop: AbortController,
): Promise<ExitCode> {
  const [{ signal }, { store }] = [stop, context];
  let renewal: NodeJS.Timeout | undefined;
  try {
    const approved = await new Preparation(context, invocation, narrator, signal).run();
    if (typeof approved === 'number') {
      return approved;
    }
    renewal = setInterval(() =>
      store.save().catch((error) => error instanceof Conflict && stop.abort(error)), RENEW_MS);
    return await new Rollout(context, approved, invocation, narrator, signal).run();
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
