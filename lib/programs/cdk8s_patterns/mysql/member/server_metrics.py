"""The queries behind the metrics of the server (metrics.py). They have threads and connections of their own, so they delay no failover."""
import contextlib
import json
import os
import re

from ...metrics.query_metrics import Query, QueryThread, Row
from .. import sql
from .accounts import USERS

DATA = '/data/mysql'
# Periods and timeouts, of queries that read only memory, and of those that open every table or file.
OFTEN_SECONDS, SHORT_SECONDS = 5, 2
RARELY_SECONDS, LONG_SECONDS = 60, 30
# The server ends a slow query before the client gives up.
CLIENT_MARGIN_SECONDS = 2
# Limits the number of series.
FULLEST_COLUMNS = 20

# Overrides the user's parameters. InnoDB reports times in the system's zone. Returns whether this is the one connection beyond max_connections.
LOGIN = """
set max_execution_time = %d, lock_wait_timeout = 1, wait_timeout = 3600, autocommit = on, sql_big_selects = on, time_zone = 'SYSTEM',
  information_schema_stats_expiry = 0;
select variable_value > @@global.max_connections from performance_schema.global_status where variable_name = 'Threads_connected'"""
STATUS = """
select json_array(json_objectagg(concat('mysql_global_status_', lower(variable_name)), variable_value), json_object(
  'mysql_global_variables_max_connections', @@global.max_connections, 'mysql_global_variables_max_user_connections', @@global.max_user_connections))
from performance_schema.global_status
where variable_name in ('Threads_connected', 'Threads_running', 'Uptime', 'Questions', 'Slow_queries')"""
# A member outside of the group has no row.
GROUP = """
select json_arrayagg(json_object('mysql_group_certification_queue', count_transactions_in_queue,
  'mysql_group_applier_queue', count_transactions_remote_in_applier_queue, 'mysql_group_conflicts_total', count_conflicts_detected))
from performance_schema.replication_group_member_stats where member_id = @@server_uuid"""
# These are exempt from max_user_connections.
SYSTEM_USERS = (sql.ROOT, *USERS, 'event_scheduler', 'mysql.session', 'system user')
CONNECTIONS = """
select json_arrayagg(json_object('mysql_user', user, 'mysql_info_schema_processlist_processes_by_user', current_connections))
from performance_schema.users where current_connections > 0 and user not in (%s)""" % ', '.join(map(sql.quoted, SYSTEM_USERS))
INNODB = """
select json_array(json_object(
  'mysql_info_schema_innodb_metrics_transaction_trx_rseg_history_len', max(if(name = 'trx_rseg_history_len', count, null)),
  'mysql_info_schema_innodb_metrics_lock_lock_deadlocks_total', max(if(name = 'lock_deadlocks', count, null))))
from information_schema.innodb_metrics"""
TRANSACTIONS = """
select json_array(json_object('mysql_innodb_oldest_transaction_seconds', coalesce(timestampdiff(second, min(trx_started), now()), 0),
  'mysql_innodb_lock_waits', count(trx_wait_started),
  'mysql_long_lock_waits', count(if(trx_wait_started < now() - interval 5 second, 1, null)) + (
    select count(*) from performance_schema.threads where processlist_state like 'Waiting for table %' and processlist_time > 5)))
from information_schema.innodb_trx"""
# A switchover waits for the statements of the primary, so it leaves long queries to its replicas.
HAS_REPLICAS = "select not @@global.super_read_only and count(*) > 1 from performance_schema.replication_group_members"
AUTO_INCREMENT = """
select json_arrayagg(json_object('schema', db, 'table', name, 'column', col,
  'mysql_info_schema_auto_increment_column', used, 'mysql_info_schema_auto_increment_column_max', most))
from (
  select table_schema db, table_name name, column_name col, auto_increment used,
    pow(2, elt(field(data_type, 'tinyint', 'smallint', 'mediumint', 'int', 'bigint'), 7, 15, 23, 31, 63) + (column_type like '%%unsigned%%')) - 1 most
  from information_schema.columns join information_schema.tables using (table_schema, table_name)
  where extra like '%%auto_increment%%' and table_schema <> 'mysql' order by used / most desc, db, name limit %d
) fullest""" % FULLEST_COLUMNS


class Connection:
    """It stays open, so that metrics continue when apps exhaust max_connections. Only root sees all transactions and tables."""

    def __init__(self, timeout: int) -> None:
        self.timeout = timeout
        self.session = sql.Session(lambda: sql.command(user=sql.ROOT, connect_timeout=sql.LOGIN_SECONDS), sql.ROOT)

    def line(self, text: str) -> str:
        """The server admits one administrator beyond max_connections. A recovery may need that connection, so only short queries borrow it."""
        is_last = self.session.process is None and self.session.line(LOGIN % (self.timeout * 1000)) == '1'
        try:
            if is_last and self.timeout > SHORT_SECONDS:
                raise OSError('max_connections is exhausted')
            return self.session.line(text, self.timeout + CLIENT_MARGIN_SECONDS)
        finally:
            if is_last:
                self.session.end()

    def rows(self, text: str) -> list[Row]:
        found = self.line(text)
        return [] if found == 'NULL' else json.loads(found)

    def query(self, name: str, text: str) -> Query:
        return Query(name, OFTEN_SECONDS, lambda: self.rows(text))


def threads() -> list[QueryThread]:
    short, long = Connection(SHORT_SECONDS), Connection(LONG_SECONDS)
    statistics = {'status': STATUS, 'group': GROUP, 'connections': CONNECTIONS, 'innodb': INNODB, 'transactions': TRANSACTIONS}
    return [
        QueryThread(*(short.query(name, text) for name, text in statistics.items())),
        QueryThread(Query('sizes', RARELY_SECONDS, lambda: sizes(DATA)),
                    Query('auto_increment', RARELY_SECONDS, lambda: [] if long.line(HAS_REPLICAS) == '1' else long.rows(AUTO_INCREMENT))),
    ]


def sizes(data: str) -> list[Row]:
    """From the files, because the server's statistics are estimates, and open every table. Folders of the server begin with # or a dot."""
    folders = sorted(entry.name for entry in os.scandir(data) if entry.is_dir() and entry.name[0] not in '#.')
    return [*({'schema': schema_of(name), 'mysql_database_size_bytes': size(os.path.join(data, name))} for name in folders),
            {'mysql_binlog_size_bytes': size(data, r'binlog\.\d+$'), 'mysql_innodb_undo_size_bytes': size(data, r'undo_\d+$')}]


def schema_of(folder: str) -> str:
    """Decodes punctuation. @see https://dev.mysql.com/doc/refman/8.4/en/identifier-mapping.html"""
    return re.sub('@(00[2-7][0-9a-f])', lambda match: chr(int(match[1], 16)), folder)


def size(folder: str, pattern: str = '') -> int:
    """Tables and databases may be dropped meanwhile."""
    total = 0
    with contextlib.suppress(FileNotFoundError):
        for entry in os.scandir(folder):
            with contextlib.suppress(FileNotFoundError):
                total += entry.stat().st_size if re.match(pattern, entry.name) else 0
    return total
