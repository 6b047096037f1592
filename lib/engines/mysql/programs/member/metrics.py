"""A member's metrics in the Prometheus text format. @see https://prometheus.io/docs/instrumenting/exposition_formats/

Metrics of the server have the same names as in mysqld_exporter.
"""
from typing import Optional, Union

import group
import healing
from member_status import Counters, Status

METRICS = (
    ('mysql_up', 'gauge', 'Whether the server responds.'),
    ('mysql_group_primary', 'gauge', 'Whether the member is the primary.'),
    ('mysql_group_online', 'gauge', 'Whether the member is ONLINE in a group that has a quorum.'),
    ('mysql_group_members_online', 'gauge', 'Number of ONLINE members in the view of this member, including itself.'),
    ('mysql_group_member_state', 'gauge', 'Always 1. The labels are the state and the role that the server reports.'),
    ('mysql_group_certification_queue', 'gauge', 'Transactions that wait for conflict detection.'),
    ('mysql_group_applier_queue', 'gauge', 'Received transactions that wait to be applied.'),
    ('mysql_group_conflicts_total', 'counter', 'Transactions that failed conflict detection.'),
    ('mysql_global_status_threads_connected', 'gauge', 'Open connections.'),
    ('mysql_global_status_uptime', 'counter', 'Seconds since the server was started.'),
    ('mysql_global_variables_max_connections', 'gauge', 'Maximum number of connections.'),
)


def text(mine: Optional[Status], counts: Optional[Counters]) -> str:
    """`mine` is None if the server doesn't respond."""
    found = {**of_group(mine), **(of_server(counts) if mine and counts else {})}
    return ''.join('# HELP %s %s\n# TYPE %s %s\n%s%s %d\n' % (name, description, name, kind, name, *found[name])
                   for name, kind, description in METRICS if name in found)


def of_group(mine: Optional[Status]) -> dict[str, tuple[str, int]]:
    """Returns the labels and the value of each metric, by name."""
    if mine is None:
        return {name: ('', 0) for name in ('mysql_up', 'mysql_group_primary', 'mysql_group_online')}
    return {
        'mysql_up': ('', 1),
        'mysql_group_primary': ('', group.is_primary(mine)),
        'mysql_group_online': ('', healing.is_online(mine)),
        'mysql_group_members_online': ('', list(mine['group'].values()).count('ONLINE')),
        'mysql_group_member_state': ('{state="%s",role="%s"}' % (mine['state'], mine['role']), 1),
    }


def of_server(counts: Counters) -> dict[str, tuple[str, int]]:
    """A member outside of the group has no queue metrics."""
    found: dict[str, Union[int, str, None]] = {
        'mysql_group_certification_queue': counts['certification'],
        'mysql_group_applier_queue': counts['applier'],
        'mysql_group_conflicts_total': counts['conflicts'],
        'mysql_global_status_threads_connected': counts['status'].get('Threads_connected'),
        'mysql_global_status_uptime': counts['status'].get('Uptime'),
        'mysql_global_variables_max_connections': counts['max_connections'],
    }
    return {name: ('', int(number)) for name, number in found.items() if number is not None}
