import type { Check } from '../../core';
import { DatabasePrivileges, checkReservedNames } from '../../engines';
import { Login, SettingsWithLogins, checkUserSupport, inObjectName, isAdditionalUser } from '..';
import type { CloudNativePgDatabaseProps } from './props';

export interface Roles {
  readonly logins: Login[];
  /** The owner of the operator's application database, which is created at the bootstrap. It is one of `logins`. */
  readonly application: Login;
}

const RESERVED = { product: 'CloudNativePG', databases: ['postgres', 'template0', 'template1'], users: ['postgres', 'streaming_replica', 'public', 'none'] };
const READ = 'pg_read_all_data';
/**
 * The operator runs no GRANT on tables. Predefined roles apply to all databases, so pg_hba.conf confines each user to its own. OWNER is missing: the
 * operator can't make sessions act as the owner, which then couldn't read the tables that such a user creates.
 */
const PREDEFINED_ROLES = new Map([
  [DatabasePrivileges.READ_ONLY, [READ]], [DatabasePrivileges.READ_WRITE, [READ, 'pg_write_all_data']], [DatabasePrivileges.REPLICATION, [READ]],
]);
const NO_LIMIT = -1;

export function resolveRoles(check: Check, { databases }: CloudNativePgDatabaseProps, settings: SettingsWithLogins): Roles {
  const { name, logins: declared, restoreFrom } = settings;
  check.all(
    () => checkUserSupport(check, RESERVED.product, declared, { privileges: [...PREDEFINED_ROLES.keys()], connectionLimit: true }),
    () => check.each(['pg_', 'cnpg_'], (userPrefix) => checkReservedNames(check, { accounts: declared, users: [] }, { ...RESERVED, userPrefix })),
    () => check.each(declared, ({ generated, username }) => check.that(!generated || !restoreFrom?.facts.standby,
      `the password of '${username}' is generated, and a standby has the passwords of its source: use Credentials.fromSecret() with a copy of the source's Secret`)),
  );
  const users = declared.filter(isAdditionalUser).map(({ username }) => username);
  check.should(users.length === 0, 'password-hashes-readable',
    `CloudNativePG grants no privileges on tables, so its users (${users.join(', ')}) get ${READ}, which includes `
    + 'the password hashes of all roles: connect as the owner, or use ReplicatedDatabase');
  const owners = declared.filter((login) => !isAdditionalUser(login));
  // preferably by name, so that the order of `databases` doesn't matter
  const first = owners.find((owner) => inObjectName(owner.name) === name) ?? owners.find((owner) => owner.name === databases![0].name)!;
  // not the names of a ReplicatedDatabase, whose Secrets outlive it and have other hosts
  const secretOf = (login: Login) => login === first ? `${name}-app` : `${name}-${isAdditionalUser(login) ? 'role' : 'owner'}-${inObjectName(login.name)}`;
  const logins = declared.map((login) => login.generated ? { ...login, secretName: secretOf(login) } : login);
  return { logins, application: logins[declared.indexOf(first)] };
}

/** Returns `managed.roles`. Fields that the API server would default are set, because Argo CD reports them as a difference. */
export function managedRoles({ logins, application }: Roles): object[] {
  return logins.map((login) => ({
    name: login.username,
    ensure: 'present',
    login: true,
    inherit: true,
    connectionLimit: login.connectionLimit ?? NO_LIMIT,
    replication: login.privileges === DatabasePrivileges.REPLICATION || undefined,
    inRoles: login.privileges && PREDEFINED_ROLES.get(login.privileges),
    // `bootstrap` names the Secret of the application's owner
    passwordSecret: login === application ? undefined : { name: login.secretName },
  }));
}

/** Returns the rules of pg_hba.conf. The names are quoted, because `all`, `replication` and `sameuser` are keywords there. */
export function hbaRules({ logins }: Roles, requiresTls: boolean): string[] {
  const type = requiresTls ? 'hostssl' : 'host';
  return [...logins.map(({ database, username }) => `${type} "${database}" "${username}" all scram-sha-256`), 'host all all all reject'];
}
