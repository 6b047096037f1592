import type { Check } from '../../core';
import { ClientAccount, DatabasePrivileges, Parameters } from '../../engines';
import { connectionsForClients } from '../../engines/postgresql';

export type PooledLogin = Pick<ClientAccount, 'username' | 'database' | 'privileges' | 'connectionLimit'>;

/** The limits of one pod's connections to the server. */
export interface Pools {
  /** Of each user. */
  readonly size: number;
  /** Of each database. It also holds if users that aren't declared connect. */
  readonly databases: [name: string, limit: number][];
  /** Of the users whose `connectionLimit` allows less than a whole pool. */
  readonly users: [name: string, limit: number][];
}

/** The pool in which a pod looks up verifiers. With two, a connection to a lost primary doesn't block logins. */
export const LOOKUP_CONNECTIONS = 2;
/** With the session of follow.sh. */
const OWN_CONNECTIONS = LOOKUP_CONNECTIONS + 1;
/** The rest remains for migrations and other direct clients, and for the additional pod of a rollout. */
const DEFAULT_SHARE = 0.8;

/** Whether a user can connect through the pooler. The lookup refuses replication users, which can read all databases. */
export function isPoolable({ privileges }: PooledLogin): boolean {
  return privileges !== DatabasePrivileges.REPLICATION;
}

/** Returns the sizes of the pools, and refuses pools that could exhaust `max_connections`. */
export function sizePools(
  check: Check, { replicas, parameters }: { replicas: number; parameters: Parameters }, all: PooledLogin[], server: Parameters = {},
): Pools {
  const logins = all.filter(isPoolable);
  const available = connectionsForClients(server);
  const numberOf = (name: string): number => Number(parameters[name] ?? 0);
  // for PgBouncer, 0 means no limit
  const limitOf = (name: string): number => numberOf(name) || Infinity;
  const reserve = numberOf('reserve_pool_size');
  const share = Math.floor((available / replicas - OWN_CONNECTIONS) * DEFAULT_SHARE / logins.length);
  const size = numberOf('default_pool_size') || Math.max(1, share - reserve);
  const whole = Math.min(size + reserve, limitOf('max_user_connections'));
  const ofUser = ({ connectionLimit = Infinity }: PooledLogin): number => Math.min(whole, Math.floor(connectionLimit / replicas));
  const ofDatabase = (name: string): number =>
    Math.min(sum(logins.filter(({ database }) => database === name).map(ofUser)), limitOf('max_db_connections'));
  const databases: Pools['databases'] = [...new Set(logins.map(({ database }) => database!))].map((name) => [name, ofDatabase(name)]);
  const pooled = sum(databases.map(([, limit]) => limit));
  const needed = replicas * (pooled + OWN_CONNECTIONS);
  check.all(
    () => check.that(needed <= available,
      `pooler can open ${needed} server connections (${replicas} pods, each with ${pooled} in its pools and ${OWN_CONNECTIONS} for itself), `
      + `and max_connections leaves ${available} for clients: lower default_pool_size in pooler.parameters or pooler.replicas, `
      + `or raise max_connections by ${needed - available}`),
    () => check.that(numberOf('min_pool_size') <= size,
      `pooler.parameters: min_pool_size must be at most the pool size of ${size}, got '${parameters.min_pool_size}': lower it`),
    () => check.each(logins, (login) => check.that(ofUser(login) > 0,
      `connectionLimit of '${login.username}' must allow a connection for each of the pooler's ${replicas} pods, got ${login.connectionLimit}: raise it`)),
  );
  return { size, databases, users: logins.filter((login) => ofUser(login) < whole).map((login) => [login.username, ofUser(login)]) };
}

function sum(numbers: number[]): number {
  return numbers.reduce((total, one) => total + one, 0);
}
