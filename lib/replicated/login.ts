import type { Construct } from 'constructs';
import { AppSecret, Credentials } from '../pod/config';
import { Check, quote } from '../core';
import type { AccountReach, ClientAccount } from '../engines';

/** A user that clients log in as: the owner of a database, an additional user, or an account of a broker or store. */
export interface Login extends Omit<ClientAccount, 'secret'>, AccountReach {
  /** The name by which apps select it: for an owner that of the database, otherwise `username`. */
  readonly name: string;
  /** The Secret with `username` and `password`. */
  readonly secretName: string;
  readonly generated: boolean;
}

/** Whether it is an additional user of a database, and neither an owner nor an account of a broker. */
export function isAdditionalUser({ privileges }: Login): boolean {
  return privileges !== undefined;
}

/** Returns an SQL name in a form that can be part of the name of a Kubernetes object. */
export function inObjectName(name: string): string {
  return name.replace(/_/g, '-');
}

export function checkCredentials(scope: Construct, prop: string, credentials: Credentials): void {
  new Check(scope).instance(prop, credentials, Credentials, 'Credentials.generated() or Credentials.fromSecret()');
  credentials._check(scope, prop);
}

/** Checks the credentials, and returns their Secret. `generatedName`: its name if it is generated. */
export function secretOf(scope: Construct, prop: string, credentials: Credentials, generatedName: string): Pick<Login, 'secretName' | 'generated'> {
  checkCredentials(scope, prop, credentials);
  credentials._checkKeys(scope, prop, ['username', 'password']);
  return { secretName: credentials.secretName ?? generatedName, generated: credentials.secretName === undefined };
}

/** Returns the login in the form that engines receive. */
export function accountOf(scope: Construct, login: Login): ClientAccount {
  const { username, database, privileges, connectionLimit, searchPath, databaseNumber, keyPrefixes, readOnly } = login;
  const secret = AppSecret._generatedBy(scope, login.secretName, ['username', 'password']);
  return { username, database, privileges, connectionLimit, searchPath, databaseNumber, keyPrefixes, readOnly, secret };
}

/** Returns the only login, if there is any. `call`: returns the call that selects a login by its quoted name. */
export function onlyLogin(check: Check, logins: Login[], call = (name: string) => `account(${name})`): Login {
  const names = logins.map(({ name }) => name);
  check.that(names.length <= 1,
    () => `it has ${names.length} accounts (${names.join(', ')}): connect as one of them, by ${call(`'${names[0]}'`)}`);
  return logins[0];
}

export function loginCalled(check: Check, logins: Login[], name: string): Login {
  const names = logins.map((login) => login.name);
  check.that(names.includes(name),
    () => `it has no account ${quote(name)}: use one of ${names.join(', ') || 'none, by endpoint'}, or declare it`);
  return logins[names.indexOf(name)];
}
