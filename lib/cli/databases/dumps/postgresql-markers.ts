import { POSTGRESQL } from '../past/rows/postgresql';
import type { MarkerStatements } from './load-markers';

const TABLE = 'cdk8s_patterns.loads';
/** Without the lock, one of two first loads could fail. */
const CREATE = `set client_min_messages = warning; do $$ begin
  perform pg_advisory_xact_lock(hashtext('${TABLE}'));
  create schema if not exists cdk8s_patterns;
  create table if not exists ${TABLE} (db text, digest text, xid xid8, at timestamptz, primary key (db, digest));
end $$;`;

/** The statement with which the program in the pod writes a marker. It has variables of psql. */
export const WRITE_MARKER = `insert into ${TABLE} values (:'db', :'digest', :'xid', now())
  on conflict (db, digest) do update set xid = excluded.xid, at = excluded.at;`;

/** A marker in the database `postgres` has the ID of the load's transaction, whose outcome the server knows. */
export const POSTGRESQL_MARKERS: MarkerStatements = {
  clientArguments: ['--no-psqlrc', '--quiet', '--no-align', '--tuples-only', '--dbname=postgres', '-c'],
  list: (database) => `${CREATE} delete from ${TABLE} where pg_xact_status(xid) = 'aborted';
    select concat_ws(' ', digest, case pg_xact_status(xid) when 'committed' then 'committed' else 'unknown' end,
      extract(epoch from at), extract(epoch from now() - at)) from ${TABLE} where db = ${POSTGRESQL.literal(database)}`,
  remove: (database, digest) =>
    `delete from ${TABLE} where db = ${POSTGRESQL.literal(database)}${digest ? ` and digest = '${digest}'` : ''}`,
};
