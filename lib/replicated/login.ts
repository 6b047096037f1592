import type { Construct } from 'constructs';
import { AppSecret, Credentials } from '../pod/config';
import { Check } from '../core';
import type { ClientAccount } from '../engines';

/** A user that clients log in as: the owner of a database, an additional user, or an account of a broker. */
export interface Login extends Omit<ClientAccount, 'secret'> {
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
  return { secretName: credentials.secretName ?? generatedName, generated: credentials.secretName === undefined };
}

/** Returns the login in the form that engines receive. */
export function accountOf(scope: Construct, { username, database, privileges, connectionLimit, searchPath, secretName }: Login): ClientAccount {
  return { username, database, privileges, connectionLimit, searchPath, secret: AppSecret._generatedBy(scope, secretName, ['username', 'password']) };
}
