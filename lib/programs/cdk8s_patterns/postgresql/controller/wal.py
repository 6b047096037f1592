"""Determines whether a member can ever replicate from another, by comparing their WAL.

Two members that were promoted independently may give their timelines the same number. Neither PostgreSQL nor Patroni detects this, and the
standby waits forever for matching WAL. The bytes differ though: WAL is replicated verbatim, and each timeline starts with a record that contains
the time of the promotion.
"""
from typing import Any, Callable, Mapping, Optional

from ..patroni_state import Status

# query(name, text) returns the JSON result of a query on a member.
Query = Callable[[str, str], Any]

MAX_COMPARED_BYTES = 1 << 20
REMOVED = 'the primary has removed the WAL that it needs next'
# The only reason for which the primary has all data of the member.
BEHIND = REMOVED + ', and has all of its data'

# The wait event of replay. If it waits for WAL although more was received, that WAL doesn't match. Queries, a pause or I/O have other events.
WAITS_FOR = "select to_json((select wait_event from pg_stat_activity where backend_type = 'startup'))"
WAL = ('RecoveryRetrieveRetryInterval', 'RecoveryWalStream')
SEGMENT = "select to_json(pg_size_bytes(current_setting('wal_segment_size')))"
PRIMARY = """
    select json_build_object(
      'position', pg_current_wal_flush_lsn() - '0/0',
      'segment', pg_size_bytes(current_setting('wal_segment_size')),
      'oldest', (select min(substr(name, 9)) from pg_ls_waldir() where name ~ '^[0-9A-F]{24}$'))"""


def unrecoverable(sql: Query, members: Mapping[str, Status], name: str, leader: str) -> Optional[str]:
    """Returns why an idle member can't replicate from the primary any more, or None."""
    (timeline, position, replayed), primary = place(members[name]), sql(leader, PRIMARY)
    if timeline == members[leader]['timeline']:
        if position > primary['position']:
            return 'it has WAL of timeline %d that the primary lacks' % timeline
        if differ(sql, members, name, leader):
            return 'its WAL of timeline %d is not the primary\'s' % timeline
    if replayed < min(position, primary['position']) and sql(name, WAITS_FOR) in WAL:
        return 'it can\'t replay the primary\'s WAL on top of its own'
    if replayed // primary['segment'] < segment_number(primary['oldest'], primary['segment']):
        return BEHIND if is_ancestor(sql, members, name, leader) else REMOVED
    return None


def is_ancestor(sql: Query, members: Mapping[str, Status], name: str, leader: str) -> bool:
    """Whether the timeline history of the primary begins with that of a member, and includes its position."""
    timeline, position, _ = place(members[name])
    current, end, _ = place(members[leader])
    lineage = [*history(sql, leader, current), (current, end)]
    earlier = [line for line in lineage if line[0] < timeline]
    return position <= dict(lineage).get(timeline, 0) and earlier == history(sql, name, timeline)


def differ(sql: Query, members: Mapping[str, Status], name: str, other: str) -> bool:
    """Whether two servers have different WAL on the timeline of `name`, up to its position. False if that is unknown."""
    (timeline, position, _), segment = place(members[name]), sql(name, SEGMENT)
    first = max(timeline_start(sql, name, timeline), (position - 1) // segment * segment, position - MAX_COMPARED_BYTES)
    if first >= position:
        return False
    text = "select to_json(md5(pg_read_binary_file('pg_wal/%s', %d, %d, true)))" % (
        file_name(timeline, first, segment), first % segment, position - first)
    mine, others = sql(name, text), sql(other, text)
    return mine is not None and others is not None and mine != others


def diverged(sql: Query, members: Mapping[str, Status], name: str, leader: str) -> Optional[str]:
    """Returns why a member on another timeline can't replicate, or None: the primary's history lacks that timeline, or ends it
    earlier. Patroni rewinds such a member, unless data deletion requires confirmation."""
    timeline, _, replayed = place(members[name])
    current = members[leader]['timeline']
    if current is None or current == timeline:
        return None
    ends = dict(history(sql, leader, current))
    # without a history file, only the first timeline is known to have no ancestors
    end = ends.get(timeline, 0 if ends or current == 1 else None)
    return 'it has WAL of timeline %d that the primary lacks' % timeline if end is not None and replayed > end else None


def place(member: Status) -> tuple[int, int, int]:
    """Returns the timeline, the position and the replayed position, which an idle member always has."""
    return member['timeline'] or 0, member['position'] or 0, member['replayed'] or 0


def timeline_start(sql: Query, name: str, timeline: int) -> int:
    """Returns the position at which a timeline starts."""
    return max((end for _, end in history(sql, name, timeline)), default=0)


def history(sql: Query, name: str, timeline: int) -> list[tuple[int, int]]:
    """Returns the ancestors of a timeline, each with its end position."""
    text = "select to_json(pg_read_file('pg_wal/%08X.history', 0, 1048576, true))" % timeline
    lines = [line.split() for line in (sql(name, text) or '').splitlines() if line.strip() and not line.startswith('#')]
    return [(int(line[0]), location(line[1])) for line in lines]


def location(text: str) -> int:
    """Converts an LSN such as '16/B374D848' to a number."""
    high, low = text.split('/')
    return (int(high, 16) << 32) + int(low, 16)


def file_name(timeline: int, position: int, segment: int) -> str:
    number, per_file = position // segment, (1 << 32) // segment
    return '%08X%08X%08X' % (timeline, number // per_file, number % per_file)


def segment_number(name: str, segment: int) -> int:
    """Returns the segment number of a WAL file name without its timeline."""
    return int(name[:8], 16) * ((1 << 32) // segment) + int(name[8:], 16)
