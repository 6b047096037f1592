import type { Construct } from 'constructs';
import { Check, quote } from '../../core';
import { Connection, IConnectable, ResolvedTarget } from '../../pod/network';
import { CA, KedaTrigger, Parameter, caOf, secretEntry } from './keda';

/** Props of `ScalingTrigger.redisListIn()`. */
export interface RedisListProps {
  /** The key of the list: `celery`, `queue:default`, `bull:emails:wait`. */
  readonly listName: string;

  /** The target number of waiting items for each pod. */
  readonly listLength: number;
}

/** The settings of KEDA's Redis scaler that a connection provides. */
export interface RedisAccess {
  readonly address: string;
  readonly metadata: KedaTrigger['metadata'];
  readonly parameters: Parameter[];
  readonly target: ResolvedTarget;
}

/** @see https://keda.sh/docs/latest/scalers/redis-lists/ */
export function redisAccess(scope: Construct, prop: string, store: IConnectable, listName: unknown): RedisAccess {
  const check = new Check(scope);
  const connection = Connection._of(check, prop, store);
  const target = connection._resolve(check, scope);
  const { facts = { entries: {}, secrets: [] } } = target;
  const { type, host, port, database, tls, username, [CA]: caText, 'sentinel.master': group } = facts.entries;
  const named = `${prop} has the connection ${quote(connection.name)}`;
  check.that(target.facts?.sharedBy === undefined,
    `${named}, whose login KEDA can't read from another namespace: use Connection.redis() with a Secret of this one`);
  check.that(type === 'redis' && host !== undefined, `${named}, which isn't for Redis: use a KeyValueStore or Connection.redis()`);
  check.that(group === undefined, `${named}, which points to Sentinels: use the store itself, or one of its accounts`);
  check.that(caText === undefined, `${named}, whose ca KEDA can read only from a Secret: use FileSource.secret()`);
  const { keyPrefixes = [''] } = facts;
  check.that(typeof listName !== 'string' || keyPrefixes.some((prefix) => listName.startsWith(prefix)), () =>
    `${named}, whose keyPrefixes don't cover the list ${quote(listName)}: add its prefix, or use another account`);
  const credentials = { username: secretEntry(facts, 'username'), password: secretEntry(facts, 'password'), ca: caOf(facts) };
  const unused = facts.secrets.find(({ name }) => !Object.values(credentials).some((key) => key?.name === name));
  check.that(unused === undefined, () => `${named}, whose Secret ${quote(unused!.name)} has no key password, from `
    + 'which KEDA logs in: add that key, or use a connection without the Secret');
  return {
    address: `${host.includes(':') ? `[${host}]` : host}:${port}`,
    metadata: {
      ...database !== undefined && { databaseIndex: database },
      ...tls === 'true' && { enableTLS: tls },
      ...username !== undefined && { username },
    },
    parameters: Object.entries(credentials).flatMap(([parameter, key]) => key === undefined ? [] : [{ parameter, ...key }]),
    target,
  };
}
