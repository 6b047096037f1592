"""A member's metrics in the Prometheus text format. @see https://prometheus.io/docs/instrumenting/exposition_formats/

Metrics of the server have the same names as in mysqld_exporter, where it has them.
"""
from typing import Optional

from ...metrics.query_metrics import Catalog, Row, exposition, query_catalog
from .. import group, healing
from ..member_status import Status

PREFIX = 'mysql_exporter_collector'
CATALOG: Catalog = {
    'mysql_up': ('gauge', 'Whether the server responds.'),
    'mysql_group_primary': ('gauge', 'Whether the member is the primary.'),
    'mysql_group_online': ('gauge', 'Whether the member is ONLINE in a group that has a quorum.'),
    'mysql_group_members_online': ('gauge', 'Number of ONLINE members in the view of this member, including itself.'),
    'mysql_group_member_state': ('gauge', 'Always 1. The labels are the state and the role that the server reports.'),
    'mysql_group_certification_queue': ('gauge', 'Transactions that wait for conflict detection.'),
    'mysql_group_applier_queue': ('gauge', 'Received transactions that wait to be applied.'),
    'mysql_group_conflicts_total': ('counter', 'Transactions that failed conflict detection.'),
    'mysql_global_status_threads_connected': ('gauge', 'Open connections.'),
    'mysql_global_status_uptime': ('counter', 'Seconds since the server was started.'),
    'mysql_global_variables_max_connections': ('gauge', 'Maximum number of connections.'),
    'mysql_global_variables_max_user_connections': ('gauge', 'Maximum number of connections of one user.'),
    'mysql_global_status_threads_running': ('gauge', 'Threads that are not sleeping.'),
    'mysql_global_status_questions': ('counter', 'Statements of clients.'),
    'mysql_global_status_slow_queries': ('counter', 'Statements that took longer than long_query_time.'),
    'mysql_info_schema_processlist_processes_by_user': ('gauge', 'Open connections of the user.'),
    'mysql_info_schema_innodb_metrics_transaction_trx_rseg_history_len': ('gauge', 'Length of the history list.'),
    'mysql_info_schema_innodb_metrics_lock_lock_deadlocks_total': ('counter', 'Deadlocks.'),
    'mysql_info_schema_auto_increment_column': ('gauge', 'Next value of one of the fullest AUTO_INCREMENT columns.'),
    'mysql_info_schema_auto_increment_column_max': ('gauge', 'Largest value of the type of the column.'),
    'mysql_innodb_oldest_transaction_seconds': ('gauge', 'Age of the oldest open transaction.'),
    'mysql_innodb_lock_waits': ('gauge', 'Transactions that wait for a lock.'),
    'mysql_long_lock_waits': ('gauge', 'Sessions that have waited for over five seconds for a row or a table.'),
    'mysql_innodb_undo_size_bytes': ('gauge', 'Size of the undo logs.'),
    'mysql_database_size_bytes': ('gauge', 'Size of the files of the database.'),
    'mysql_binlog_size_bytes': ('gauge', 'Size of the binary logs.'),
    **query_catalog(PREFIX),
}


def text(mine: Optional[Status], rows: list[Row]) -> str:
    """`mine` is None if the server doesn't respond. `rows`: the results of server_metrics.py."""
    if mine is None:
        return exposition(CATALOG, [{'mysql_up': 0, 'mysql_group_primary': 0, 'mysql_group_online': 0}])
    of_group = {
        'mysql_up': 1,
        'mysql_group_primary': group.is_primary(mine),
        'mysql_group_online': healing.is_online(mine),
        'mysql_group_members_online': list(mine['group'].values()).count('ONLINE'),
    }
    return exposition(CATALOG, [of_group, {'state': mine['state'], 'role': mine['role'], 'mysql_group_member_state': 1}, *rows])
