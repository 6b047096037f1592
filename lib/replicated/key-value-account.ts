import type { Construct } from 'constructs';
import type { Credentials } from '../pod/config';
import { Check, quote } from '../core';
import type { KeyValueSupport } from '../engines';
import { resolveAccounts } from './broker-account';
import type { Login } from './login';

/** A user that apps connect to a key-value store as (an ACL user). */
export interface KeyValueAccount {
  /**
   * The name: lower-case letters, digits and '-', at most 40 characters, starting with a letter. A new name creates a
   * new account with its own Secret. The account `default` of Valkey also logs in by its password alone (`requirepass`).
   */
  readonly name: string;

  /**
   * The source of the password. An existing Secret needs the keys `username` (the name) and `password`, and can't be
   * used for another account.
   *
   * @default Credentials.generated()
   */
  readonly credentials?: Credentials;

  /**
   * The number of the database in the account's `uri` and binding. It doesn't keep the account out of other databases.
   *
   * @default 0
   */
  readonly database?: number;

  /**
   * The prefixes of the keys and channels that the account may use: `['bull:', 'session:']`. They aren't patterns.
   *
   * @default - all keys and channels
   * @see https://valkey.io/topics/acl/#key-permissions
   */
  readonly keyPrefixes?: string[];

  /**
   * Whether the account may only read.
   *
   * @default false
   */
  readonly readOnly?: boolean;
}

/** Printable ASCII, without quotes and the characters of glob patterns. */
const PREFIX = /^(?!.*[*?[\]\\"'])[!-~]+$/;

/** Checks the accounts, and returns them with all defaults applied. */
export function resolveKeyValueAccounts(scope: Construct, store: string, accounts: KeyValueAccount[]): Login[] {
  const check = new Check(scope);
  return check.each(resolveAccounts(scope, store, accounts), (login) => {
    const { database = 0, keyPrefixes, readOnly = false } = accounts.find(({ name }) => name === login.name)!;
    const of = `of account '${login.name}'`;
    check.all(
      () => check.integer(`database ${of}`, database, 0),
      () => check.boolean(`readOnly ${of}`, readOnly),
      () => keyPrefixes === undefined || checkPrefixes(check, `keyPrefixes ${of}`, keyPrefixes),
    );
    return { ...login, databaseNumber: database, keyPrefixes: keyPrefixes && [...new Set(keyPrefixes)].sort(), readOnly };
  });
}

function checkPrefixes(check: Check, prop: string, prefixes: string[]): void {
  check.list(prop, prefixes, (_, prefix) => check.that(typeof prefix === 'string' && PREFIX.test(prefix),
    () => `${prop} must be printable ASCII without spaces, quotes and any of *?[]\\, got ${quote(prefix)}: `
      + 'use the beginning of the keys, such as \'session:\''));
  check.that(prefixes.length > 0, `${prop} is empty: name a prefix, or leave it out for all keys`);
}

/** Refuses the settings of accounts that the engine doesn't implement. */
export function checkKeyValueSupport(
  check: Check, product: string, accounts: KeyValueAccount[], { databases = 1, ...support }: KeyValueSupport,
): void {
  check.each(accounts, ({ name, database = 0, ...account }) => {
    check.that(database < databases,
      `database of account '${name}' must be less than ${databases}, the number of databases of ${product}, `
      + `got ${database}: use a lower number`);
    for (const prop of ['keyPrefixes', 'readOnly'] as const) {
      check.that(!account[prop] || support[prop] === true,
        () => `${prop} of account '${name}' isn't supported by ${product}, got ${quote(account[prop])}: leave it out`);
    }
  });
}
