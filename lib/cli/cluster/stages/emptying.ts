import { Command, InputError, Invocation, stopAt } from '../../terminal';
import type { Session } from '../session';
import { DEVELOPMENT, PREVIEW } from './targets';

/** The option of commands that call `confirmEmptying`. */
export const CONFIRM_OPTIONS: Command['options'] = {
  confirm: { value: 'STAGE', description: 'Confirms the loss of data in this stage, instead of a prompt' },
};

/** The harm at which `confirmEmptying` stops outside of a stage. */
export const UNCONFIRMED_LOSS = 'unconfirmed-loss';

/** Whether the data of a session is there to be thrown away, which only its stage can tell. */
export function isDisposable({ stage }: Pick<Session, 'stage'>): boolean {
  return stage !== undefined && [DEVELOPMENT, PREVIEW].includes(stage.name);
}

/**
 * Returns once the user has named the stage in which data is about to be deleted. Development and previews need no
 * confirmation. `action` continues a sentence, such as `drops the 12 tables of database`.
 */
export async function confirmEmptying(session: Session, invocation: Invocation, action: string): Promise<void> {
  const [{ stage, namespace }, { options, ask }] = [session, invocation];
  const expected = stage?.name ?? namespace;
  const isNeeded = stage !== undefined && !isDisposable(session);
  const answer: string | undefined = options.confirm
    ?? (isNeeded ? await ask?.(`This ${action} in ${expected}. To continue, type ${expected}:`) : undefined);
  if (answer === undefined && isNeeded) {
    throw new InputError(`this ${action} in ${expected}, which needs a confirmation: add --confirm ${expected}`);
  }
  if (answer !== undefined && answer.trim() !== expected) {
    throw new InputError(`the confirmation must be '${expected}', got '${answer}': nothing was changed`);
  }
  if (stage === undefined && answer === undefined && (options.namespace === undefined || /prod/.test(namespace))) {
    const message = `this ${action} in the namespace ${namespace}, which may be production: `
      + `name it with --confirm ${namespace}`;
    stopAt(invocation, [{ id: UNCONFIRMED_LOSS, message }]);
  }
}
