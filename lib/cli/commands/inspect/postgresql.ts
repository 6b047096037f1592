import { Inspector, NEARLY_FULL, OLD_TRANSACTION_SECONDS, SLOW_SECONDS, TIMEOUT_SECONDS } from './inspector';

/** A transaction keeps a lock on each sequence that it reads, and the table of locks is shared with the app. */
const SEQUENCE_PARTS = 16;

/** `pg_blocking_pids` briefly stops the lock manager, so it runs only for the sessions that have waited longest. */
const LOCKS = `
  with waiting as (
    select pid, pg_blocking_pids(pid) blockers, waitstart
    from (select pid, waitstart from pg_locks where not granted order by waitstart limit 200) oldest
  )
  select pid id, coalesce(blockers, '{}') blockers, coalesce(usename, backend_type) "user", host(client_addr) address,
    state, extract(epoch from now() - coalesce(waitstart, xact_start)) seconds, query statement
  from pg_stat_activity left join waiting using (pid)
  where blockers is not null or pid in (select unnest(blockers) from waiting)`;

const TRANSACTIONS = `
  select pid id, usename "user", host(client_addr) address, state,
    extract(epoch from now() - xact_start) seconds, query statement
  from pg_stat_activity
  where backend_type = 'client backend' and xact_start < now() - interval '${OLD_TRANSACTION_SECONDS}s'
    and wait_event_type is distinct from 'Lock' and application_name not like 'pgBackRest%'
  order by xact_start limit 5`;

const PREPARED = `
  select database, extract(epoch from now() - prepared) seconds, format('rollback prepared %L', gid) remedy
  from pg_prepared_xacts where prepared < now() - interval '${SLOW_SECONDS}s' order by prepared limit 5`;

const CONNECTIONS = `
  select usename "user", host(client_addr) address, count(*) count
  from pg_stat_activity where backend_type = 'client backend' and pid <> pg_backend_pid() group by 1, 2`;

const PLAIN = `
  select distinct usename "user", host(client_addr) address from pg_stat_activity join pg_stat_ssl using (pid)
  where not ssl and not client_addr << '127.0.0.0/8' and client_addr <> '::1'`;

const LIMIT = `
  select current_setting('max_connections')::int - current_setting('superuser_reserved_connections')::int
    - current_setting('reserved_connections')::int connections`;

/** Those with the most time in all, and the slowest. */
const STATEMENTS = `
  with own as (
    select sum(calls) calls, sum(total_exec_time) / 1000 seconds, query statement from :statistics
    where dbid = (select oid from pg_database where datname = current_database()) and userid <> current_user::regrole
    group by query
  )
  (select * from own order by seconds desc limit 3)
  union (select * from own where seconds / calls >= 1 order by seconds / calls desc limit 3)
  order by seconds desc`;

/** `pg_relation_size` would wait for locks. A file has at most 1 GiB, and `relpages` is from the last VACUUM. */
const TABLES = `
  with files as (
    select oid, relkind, reltoastrelid, greatest(relpages * current_setting('block_size')::bigint,
      (pg_stat_file(pg_relation_filepath(oid), true)).size) bytes
    from pg_class where relkind in ('r', 'm', 't', 'i') and relpersistence <> 't'
  ), parts as (
    select oid, bytes from files where relkind in ('r', 'm')
    union all select owner.oid, toast.bytes from files owner join files toast on toast.oid = owner.reltoastrelid
    union all select indrelid, bytes from files join pg_index on indexrelid = oid
  )
  select oid::regclass::text name, sum(bytes) bytes from parts join pg_class using (oid)
  where relnamespace::regnamespace::text !~ '^(pg_|information_schema$)' group by oid order by 2 desc, 1 limit 3`;

const INDEXES = `
  select indexrelid::regclass::text name from pg_index join pg_class on oid = indexrelid
  where not indisvalid and relkind = 'i' and indrelid not in (select relid from pg_stat_progress_create_index)
  order by 1 limit 10`;

const sequences = (part: number): string => `
  with counters as materialized (
    select seqrelid, attrelid, attname, attidentity,
      least(seqmax, case atttypid when 'int2'::regtype then 32767 when 'int4'::regtype then 2147483647 end) most
    from pg_sequence join pg_class on oid = seqrelid
      join pg_depend on (classid, objid, refclassid) = (pg_class.tableoid, seqrelid, pg_class.tableoid)
      join pg_attribute on (attrelid, attnum) = (refobjid, refobjsubid)
    where deptype in ('a', 'i') and relpersistence <> 't' and seqincrement > 0 and not seqcycle
      and abs(hashoid(seqrelid) % ${SEQUENCE_PARTS}) = ${part}
  )
  select format('%s.%I', attrelid::regclass, attname) name, used,
    format('alter table %s alter %I type bigint', attrelid::regclass, attname)
      || case attidentity when '' then format('; alter sequence %s as bigint', seqrelid::regclass) else '' end remedy
  from counters,
    lateral (select case when most < 2^32 then pg_sequence_last_value(seqrelid)::float / most end used) ratio
  where used > ${NEARLY_FULL}`;

/** Writes stop at 2.1 billion. */
const WRAPAROUND = `
  select format('the transaction IDs of the database %I', datname) name, age / 2^31 used, 'vacuum' remedy
  from pg_database, greatest(age(datfrozenxid), mxid_age(datminmxid)) age
  where age > 1.5 * current_setting('autovacuum_freeze_max_age')::int order by age desc limit 1`;

/** Patroni keeps a slot for each member, and an anchor beside each declared slot. */
const SLOTS = `
  select slot_name name, bytes, age, format('select pg_drop_replication_slot(%L)', slot_name) remedy
  from pg_replication_slots, coalesce(greatest(age(xmin), age(catalog_xmin)), 0) age, coalesce(
    case when pg_is_in_recovery() then pg_last_wal_replay_lsn() else pg_current_wal_lsn() end - restart_lsn, 0) bytes
  where (not active or bytes > 2^30 or age > 1e7) and slot_name !~ '_anchor$' and not temporary
    and slot_name !~ ('^' || replace(current_setting('cluster_name'), '-', '_') || '_[0-9]+$')
  order by bytes desc limit 10`;

/** The owner of a database controls its defaults, and could make the superuser call its functions. */
const PRELUDE = `
  set search_path = pg_catalog; set role none; set default_transaction_read_only = on; set jit = off;
  set statement_timeout = '${TIMEOUT_SECONDS}s'; set lock_timeout = '50ms';
  select coalesce((
    select extnamespace::regnamespace || '.pg_stat_statements' from pg_extension where extname = 'pg_stat_statements'
  ), '(select null::oid dbid, null::oid userid, 1 calls, 0 total_exec_time, null::text query) missing')
  statistics \\gset
  select 'without statements' where :'statistics' like '(%';`;

export const POSTGRESQL: Inspector = {
  queries: {
    locks: LOCKS,
    transactions: TRANSACTIONS,
    prepared: PREPARED,
    connections: CONNECTIONS,
    plain: PLAIN,
    limit: LIMIT,
    slots: SLOTS,
    indexes: INDEXES,
    statements: STATEMENTS,
    tables: TABLES,
    counters: [WRAPAROUND, ...Array.from({ length: SEQUENCE_PARTS }, (_, part) => sequences(part))],
  },
  arguments: ['--no-psqlrc', '--quiet', '--no-align', '--tuples-only'],
  execute: '-c',
  prelude: PRELUDE,
  asLine: (check, query) => `select '${check} ' || coalesce(jsonb_agg(found)::text, '[]') from (${query}) found;`,
  kill: (id) => `select pg_terminate_backend(${id})`,
  withoutStatements: `add extensions: [{ name: 'pg_stat_statements' }] to the engine, which restarts the members`,
};
