import type { Construct } from 'constructs';
import { Credentials } from '../pod/config';
import { Check, quote, checkUnique } from '../core';
import { DatabasePrivileges, UserSupport } from '../engines';
import { Login, inObjectName, secretOf } from './login';

/** A database in the cluster, with its owner and its additional users. */
export interface Database {
  /**
   * The name: lower-case letters, digits and '_', at most 63 characters, starting with a letter and not ending with '_'. A new name creates a new,
   * empty database. The previous one remains in the cluster with its data, until you rename or drop it. The login of an owner
   * or a user that is no longer declared is locked.
   */
  readonly name: string;

  /**
   * The user that owns the database, and that apps connect as. Each database has its own owner. A new owner takes over the database and all objects
   * in it, and the generated Secret gets the new name. The previous owner can still log in, so that apps have time to read the Secret again.
   *
   * @default - the same as `name`
   */
  readonly owner?: string;

  /**
   * The source of the owner's password. An existing Secret needs the keys `username` (the owner) and `password`, and can't be used for another user.
   *
   * @default Credentials.generated()
   */
  readonly credentials?: Credentials;

  /**
   * The maximum number of concurrent connections of the owner to each member (`CONNECTION LIMIT`, `MAX_USER_CONNECTIONS`).
   *
   * @default - only `max_connections` of the server applies
   */
  readonly connectionLimit?: number;

  /**
   * The owner's `search_path` in PostgreSQL: names of schemas, without quotes, such as `['app', 'public']`.
   *
   * @default - the default of the server
   */
  readonly searchPath?: string[];

  /**
   * Additional users (roles), such as a read-only user for reports. Each has its own Secret: `api.connectTo(orders.user('reporting'))`.
   *
   * @default - none
   */
  readonly users?: DatabaseUser[];
}

/** A user (role) of a database in addition to its owner. */
export interface DatabaseUser {
  /**
   * The name: lower-case letters, digits and '_', starting with a letter and not ending with '_'. At most 63 characters, and 32 in MySQL. It must be
   * unique among all owners and users of the cluster.
   */
  readonly name: string;

  /** The privileges in the database (`GRANT`). */
  readonly privileges: DatabasePrivileges;

  /**
   * The source of the password. An existing Secret needs the keys `username` (the name) and `password`, and can't be used for another user.
   *
   * @default Credentials.generated()
   */
  readonly credentials?: Credentials;

  /**
   * The maximum number of concurrent connections to each member (`CONNECTION LIMIT`, `MAX_USER_CONNECTIONS`).
   *
   * @default - only `max_connections` of the server applies
   */
  readonly connectionLimit?: number;

  /**
   * The `search_path` in PostgreSQL: names of schemas, without quotes, such as `['app', 'public']`.
   *
   * @default - the default of the server
   */
  readonly searchPath?: string[];
}

type SessionSettings = Pick<Login, 'connectionLimit' | 'searchPath'>;

/** An SQL identifier that needs no quotes. Engines with stricter rules check these themselves. */
const SQL_NAME = /^[a-z][a-z0-9_]*$/;
/** In bytes. PostgreSQL silently truncates longer identifiers. */
const LONGEST_SQL_NAME = 63;

/** Checks the databases, and returns their owners and users with all defaults applied. */
export function resolveDatabases(scope: Construct, cluster: string, databases: Database[]): Login[] {
  const check = new Check(scope);
  check.list('databases', databases, (prop, database) => check.props(prop, database));
  check.that(databases.length > 0, 'databases is empty: declare one, or leave it out');
  const owners = check.each(databases, (database) => resolveOwner(scope, cluster, database));
  checkUnique(check, owners.map(({ name }) => name), (name) => `the database '${name}' is declared twice: give each its own name`);
  checkUnique(check, owners.map(({ username }) => username),
    (owner) => `'${owner}' owns two databases, and would need two passwords: give each database an owner of its own`);
  checkUnique(check, owners.map(({ secretName }) => secretName),
    (secret) => `the Secret '${secret}' is given for two databases, which have two owners: give each a Secret of its own`);
  const users = check.each(databases, (database) => resolveUsers(scope, cluster, database)).flat();
  // sorted, so that another order in the props restarts no pod
  const logins = [owners, users].flatMap((some) => some.sort((a, b) => a.name < b.name ? -1 : 1));
  checkUnique(check, logins.map(({ username }) => username),
    (name) => `the user '${name}' is declared twice, and owners and users of all databases share one namespace: give each its own name`);
  checkUnique(check, logins.map(({ secretName }) => secretName), (secret) => `the Secret '${secret}' is given for two users: give each a Secret of its own`);
  return logins;
}

/** Refuses the settings of users that the engine doesn't implement. */
export function checkUserSupport(check: Check, product: string, logins: Login[], support: UserSupport = {}): void {
  const { privileges: supported = [] } = support;
  check.each(logins, (login) => {
    const { name, database, privileges } = login;
    if (privileges !== undefined) {
      check.that(supported.length > 0, `database '${database}' has the user '${name}', and ${product} supports no additional users: leave users out`);
      check.that(supported.includes(privileges), `privileges of user '${name}' are '${privileges}', which ${product} doesn't support: use ${supported.join(' or ')}`);
    }
    for (const prop of ['connectionLimit', 'searchPath'] as const) {
      check.that(login[prop] === undefined || support[prop] === true,
        () => `${prop} of ${privileges === undefined ? 'database' : 'user'} '${name}' isn't supported by ${product}, got ${quote(login[prop])}: leave it out`);
    }
  });
}

function resolveOwner(scope: Construct, cluster: string, database: Database): Login {
  const check = new Check(scope);
  const { name, owner = name, credentials = Credentials.generated() } = database;
  checkName(check, 'a database\'s name', name);
  check.string(`the owner of database '${name}'`, owner);
  check.that(SQL_NAME.test(owner) && owner.length <= LONGEST_SQL_NAME,
    `the owner of database '${name}' must have lower-case letters, digits and '_' only, start with a letter and be at most ${LONGEST_SQL_NAME} characters, got ${quote(owner)}`);
  const secret = secretOf(scope, `credentials of database '${name}'`, credentials, `${cluster}-db-${inObjectName(name)}`);
  return { name, database: name, username: owner, ...secret, ...checkSettings(check, `database '${name}'`, database) };
}

function resolveUsers(scope: Construct, cluster: string, { name: database, users = [] }: Database): Login[] {
  const check = new Check(scope);
  check.list(`database '${database}': users`, users, (prop, user) => check.props(prop, user));
  return check.each(users, (user) => {
    const { name, privileges, credentials = Credentials.generated() } = user;
    checkName(check, `the name of a user of database '${database}'`, name);
    check.given(`privileges of user '${name}'`, privileges, 'use one such as DatabasePrivileges.READ_ONLY');
    check.oneOf(`privileges of user '${name}'`, privileges, Object.values(DatabasePrivileges));
    const secret = secretOf(scope, `credentials of user '${name}'`, credentials, `${cluster}-user-${inObjectName(name)}`);
    return { name, database, username: name, privileges, ...secret, ...checkSettings(check, `user '${name}'`, user) };
  });
}

/** Checks a name that also becomes the end of the name of a Secret. */
function checkName(check: Check, prop: string, name: string): void {
  check.given(prop, name, 'name it');
  check.string(prop, name);
  check.that(SQL_NAME.test(name) && !name.endsWith('_') && name.length <= LONGEST_SQL_NAME,
    `${prop} must have lower-case letters, digits and '_' only, start with a letter, end with a letter or digit and be at most `
    + `${LONGEST_SQL_NAME} characters, got ${quote(name)}`);
}

function checkSettings(check: Check, subject: string, { connectionLimit, searchPath }: SessionSettings): SessionSettings {
  if (connectionLimit !== undefined) {
    // 0 would lock the user out of PostgreSQL, and remove the limit in MySQL
    check.integer(`connectionLimit of ${subject}`, connectionLimit, 1);
  }
  if (searchPath !== undefined) {
    const prop = `searchPath of ${subject}`;
    check.list(prop, searchPath, (_, schema) => {
      check.string(`a schema in ${prop}`, schema);
      check.that(schema !== '' && Buffer.byteLength(schema) <= LONGEST_SQL_NAME,
        `a schema in ${prop} must have 1 to ${LONGEST_SQL_NAME} bytes, got ${quote(schema)}: use a name such as 'public'`);
    });
    check.that(searchPath.length > 0, `${prop} is empty: name a schema, or leave it out`);
    checkUnique(check, searchPath, (schema) => `${prop} has ${quote(schema)} twice: leave one of them out`);
  }
  return { connectionLimit, searchPath };
}
