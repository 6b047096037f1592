import type { Construct } from 'constructs';
import { Slot, atSynthesis, warnNow } from '../../core';
import type { BindingContent } from './binding';

/** The entries that a client has as variables, each after the name of its Secret. */
const USED = new Slot<Set<string>>('used-entries');

/** Records a variable of a client. At synthesis, warns of a password without the user name that its server requires. */
export function checkLoginVariable(client: Construct, { requiredUsername, secrets }: BindingContent, variable: string, entry: string): void {
  if (requiredUsername === undefined) {
    return;
  }
  const [{ name: secret }] = secrets;
  const part = entry.replace(/^encoded-/, '');
  const used = USED.ensure(client, () => new Set()).add(`${secret} ${part}`);
  atSynthesis(client, () => {
    if (part === 'password' && !used.has(`${secret} username`)) {
      warnNow(client, 'password-without-username',
        `${variable} has the password of the account '${requiredUsername}', but no variable has its 'username', so the login `
        + 'fails with WRONGPASS: add one, or give the store accounts: [{ name: \'default\' }], which needs only a password');
    }
  });
}
