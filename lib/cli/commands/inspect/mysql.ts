import { Inspector, NEARLY_FULL, OLD_TRANSACTION_SECONDS, TIMEOUT_SECONDS } from './inspector';

/** The columns of a session, from its thread and its transaction. An idle session has its last statement. */
const SESSION = `
    'id', processlist_id, 'user', coalesce(processlist_user, 'system'), 'address', processlist_host,
    'state', if(processlist_command = 'Sleep', 'idle in transaction', 'active'),
    'statement', coalesce(processlist_info, (
      select max(sql_text) from performance_schema.events_statements_current s where s.thread_id = t.thread_id))`;

/** For the lock of a table, a session waits for those that hold it, and behind a waiting change of the table. */
const LOCKS = `
  with edges as (
    select distinct requesting_thread_id waiter, blocking_thread_id blocker from performance_schema.data_lock_waits
    union select w.owner_thread_id, b.owner_thread_id
    from performance_schema.metadata_locks w join performance_schema.metadata_locks b
      on (w.object_type, w.object_schema, w.object_name) <=> (b.object_type, b.object_schema, b.object_name)
    where w.lock_status = 'PENDING' and w.owner_thread_id <> b.owner_thread_id
      and if(w.lock_type in ('SHARED_READ', 'SHARED_WRITE', 'INTENTION_EXCLUSIVE'),
        b.lock_type not in ('SHARED_READ', 'SHARED_WRITE', 'INTENTION_EXCLUSIVE', 'SHARED_UPGRADABLE'),
        b.lock_status = 'GRANTED')
  )
  select json_object(${SESSION},
    'blockers', coalesce((
      select json_arrayagg(b.processlist_id) from edges join performance_schema.threads b on b.thread_id = blocker
      where waiter = t.thread_id), json_array()),
    'seconds', if(thread_id in (select waiter from edges) or trx_id is null,
      processlist_time, timestampdiff(second, trx_started, now()))) one
  from performance_schema.threads t left join information_schema.innodb_trx on trx_mysql_thread_id = processlist_id
  where thread_id in (select waiter from edges union select blocker from edges)`;

const TRANSACTIONS = `
  select json_object(${SESSION}, 'seconds', timestampdiff(second, trx_started, now())) one
  from performance_schema.threads t join information_schema.innodb_trx on trx_mysql_thread_id = processlist_id
  where trx_started < now() - interval ${OLD_TRANSACTION_SECONDS} second and trx_wait_started is null
  order by trx_started limit 5`;

const CONNECTIONS = `
  select json_object('user', processlist_user, 'address', processlist_host, 'count', count(*)) one
  from performance_schema.threads where name = 'thread/sql/one_connection' and processlist_id <> connection_id()
  group by processlist_user, processlist_host`;

const LIMIT = `
  select json_object('connections', if(@@global.max_user_connections > 0,
    @@global.max_user_connections, @@global.max_connections)) one`;

/** Those with the most time in all, and the slowest, except these checks. The timer counts picoseconds. */
const STATEMENTS = `
  with own as (
    select count_star calls, sum_timer_wait / 1e12 seconds,
      replace(replace(replace(digest_text, '\`', ''), ' . ', '.'), ' , ', ', ') statement
    from performance_schema.events_statements_summary_by_digest
    where schema_name = database() and digest_text not like '%JSON_ARRAYAGG ( %ONE% ) , ? ) ) FROM (%'
  )
  select json_object('calls', calls, 'seconds', seconds, 'statement', statement) one from (
    (select * from own order by seconds desc limit 3)
    union (select * from own where seconds / calls >= 1 order by seconds / calls desc limit 3)
  ) costly`;

/** InnoDB's estimates, because information_schema would open each table. */
const TABLES = `
  select json_object('name', table_name,
    'bytes', (clustered_index_size + sum_of_other_index_sizes) * @@innodb_page_size) one
  from mysql.innodb_table_stats where database_name = database()
  order by clustered_index_size + sum_of_other_index_sizes desc, table_name limit 3`;

const COUNTERS = `
  select json_object('name', concat(name, '.', col), 'used', used,
    'remedy', concat('alter table ', sys.quote_identifier(name), ' modify ', sys.quote_identifier(col),
      ' bigint', if(is_unsigned, ' unsigned', ''), ' not null auto_increment')) one
  from (
    select table_name name, column_name col, column_type like '%unsigned%' is_unsigned, auto_increment / pow(2,
      elt(field(data_type, 'tinyint', 'smallint', 'mediumint', 'int'), 7, 15, 23, 31)
      + (column_type like '%unsigned%')) used
    from information_schema.columns join information_schema.tables using (table_schema, table_name)
    where table_schema = database() and extra like '%auto_increment%' and data_type <> 'bigint'
  ) counters where used > ${NEARLY_FULL}`;

const PRELUDE = `
  set transaction_read_only = on, max_execution_time = ${TIMEOUT_SECONDS * 1000}, lock_wait_timeout = 1,
    autocommit = on, sql_big_selects = on, time_zone = 'SYSTEM', information_schema_stats_expiry = 0;`;

export const MYSQL: Inspector = {
  queries: {
    locks: LOCKS,
    transactions: TRANSACTIONS,
    connections: CONNECTIONS,
    limit: LIMIT,
    statements: STATEMENTS,
    tables: TABLES,
    counters: COUNTERS,
  },
  arguments: ['--batch', '--raw', '--skip-column-names', '--force', '--unbuffered'],
  execute: '-e',
  prelude: PRELUDE,
  asLine: (check, query) => `select concat('${check} ', coalesce(json_arrayagg(one), '[]')) from (${query}) found;`,
  kill: (id) => `kill ${id}`,
};
