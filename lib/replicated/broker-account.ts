import type { Construct } from 'constructs';
import { Credentials } from '../pod/config';
import { Check, quote, checkUnique } from '../core';
import { Login, secretOf } from './login';

/** A user that apps connect to a broker as. */
export interface BrokerAccount {
  /**
   * The name: lower-case letters, digits and '-', at most 40 characters, starting with a letter. A new name creates a new account with its own
   * Secret.
   */
  readonly name: string;

  /**
   * The source of the password. An existing Secret needs the keys `username` (the name) and `password`, and can't be used for another account.
   *
   * @default Credentials.generated()
   */
  readonly credentials?: Credentials;
}

/** The same as for the name of a broker, which is the name of its default account. */
const LONGEST_NAME = 40;
const LONGEST_LABEL = 63;

/** Checks the accounts, and returns them with all defaults applied. */
export function resolveAccounts(scope: Construct, broker: string, accounts: BrokerAccount[]): Login[] {
  const check = new Check(scope);
  check.list('accounts', accounts, (prop, account) => check.props(prop, account));
  check.that(accounts.length > 0, 'accounts is empty: declare one, or leave it out');
  const logins = check.each(accounts, ({ name, credentials = Credentials.generated() }) => {
    check.given('an account\'s name', name, 'name it');
    check.dnsLabel('an account\'s name', name, LONGEST_LABEL - LONGEST_NAME);
    return { name, username: name, ...secretOf(scope, `credentials of account ${quote(name)}`, credentials, `${broker}-account-${name}`) };
  });
  checkUnique(check, logins.map(({ name }) => name), (name) => `the account '${name}' is declared twice: give each its own name`);
  checkUnique(check, logins.map(({ secretName }) => secretName), (secret) => `the Secret '${secret}' is given for two accounts: give each a Secret of its own`);
  // sorted, so that another order in the props restarts no pod
  return logins.sort((a, b) => a.name < b.name ? -1 : 1);
}
