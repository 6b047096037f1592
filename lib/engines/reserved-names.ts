import type { Check } from '../core';
import type { ClientAccount } from './client-account';

type Account = Omit<ClientAccount, 'secret'>;

/** The names that a server or its cluster needs for itself. */
export interface ReservedNames {
  /** The name of the engine in error messages: `PostgreSQL`. */
  readonly product: string;
  readonly databases?: readonly string[];
  readonly users: readonly string[];
  /** All user names with this prefix are reserved. */
  readonly userPrefix?: string;
  /** The maximum length of a user name, if it is less than 63. */
  readonly longestUser?: number;
}

/** Refuses databases, owners, users and accounts whose names the engine can't accept. */
export function checkReservedNames(check: Check, { accounts, users }: { accounts: Account[]; users: Account[] }, reserved: ReservedNames): void {
  const { product, databases = [], userPrefix, longestUser = Infinity } = reserved;
  for (const account of [...accounts, ...users]) {
    const { username, database } = account;
    const isReserved = reserved.users.includes(username) || (userPrefix !== undefined && username.startsWith(userPrefix));
    check.that(database === undefined || !databases.includes(database), `the database '${database}' belongs to ${product}: use another name`);
    check.that(username.length <= longestUser, `${describe(account)} must have at most ${longestUser} characters in ${product}, got '${username}': use a shorter name`);
    check.that(!isReserved, `${describe(account)} can't be called '${username}', which ${product} or its cluster needs: use another name`);
  }
}

function describe({ database, privileges }: Account): string {
  return database === undefined ? 'an account' : `${privileges === undefined ? 'the owner' : 'a user'} of database '${database}'`;
}
