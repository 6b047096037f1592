"""Keeps the events of the Event Scheduler running on the current primary.

A replica stores every event as REPLICA_SIDE_DISABLED, whether it is enabled or not, and keeps it so when it is elected. So the primary records the
status of each event in a replicated table, and its successor enables those that were enabled. If an event was changed after its last record,
only the member that was the primary then knows its status.

@see https://dev.mysql.com/doc/refman/8.4/en/replication-features-invoked.html
"""
import json
import time
from typing import Any, Iterable

from ...common import logger
from .. import group, sql
from ..sql import identifier, quoted

INHERITED = 'REPLICA_SIDE_DISABLED'
TABLE = 'mysql.cdk8s_patterns_events'
CREATE = ('create table if not exists %s (db varchar(64), name varchar(64), altered bigint, status varchar(32), primary key (db, name)) '
          'collate utf8mb4_bin;' % TABLE)
EXISTS = "select count(*) from information_schema.tables where table_schema = '%s' and table_name = '%s'" % tuple(TABLE.split('.'))
RECORDS = "select coalesce(json_arrayagg(json_object('db', db, 'name', name, 'altered', altered, 'status', status)), json_array()) from " + TABLE
EVENTS = """select coalesce(json_arrayagg(json_object(
  'db', event_schema, 'name', event_name, 'altered', floor(unix_timestamp(last_altered)), 'status', status, 'definer', definer,
  'charset', character_set_client, 'collation', collation_connection)), json_array()) from information_schema.events"""
QUERY_SECONDS = 20
# How often the other members are queried for an unknown status.
PEER_SECONDS = 10

# The status of events, by database, name, and the time of the last change.
Statuses = dict[tuple, str]


class ScheduledEvents:
    def __init__(self) -> None:
        self.session = sql.Session(lambda: sql.command(user=sql.ROOT, connect_timeout=sql.LOGIN_SECONDS), sql.ROOT)
        self.peers_due = 0.0

    def reconcile(self) -> list[str]:
        """Records and enables events on the primary. Returns the names of those whose status is unknown."""
        events = self.query(EVENTS)
        if not events:
            return []
        if not self.query(EXISTS):
            self.execute(CREATE)
        recorded = statuses(self.query(RECORDS))
        known = {**recorded, **statuses(events)}
        if any(version(event) not in known for event in events):
            known = {**self.of_peers(), **known}
        current = {key: known[key] for key in map(version, events) if key in known}
        if current != recorded:
            self.execute(record(recorded, current))
        for event in events:
            if event['status'] == INHERITED and current.get(version(event)) == 'ENABLED':
                logger.info('enabling the event %a' % full_name(event))
                self.execute(enable(event))
        return sorted(full_name(event) for event in events if version(event) not in current)

    def of_peers(self) -> Statuses:
        found: Statuses = {}
        if time.monotonic() >= self.peers_due:
            for host in group.declared().values():
                try:
                    found.update(statuses(json.loads(sql.run(EVENTS, host, user='provisioner'))))
                except OSError:
                    continue  # it is queried again
            self.peers_due = time.monotonic() + PEER_SECONDS
        return found

    def query(self, text: str) -> Any:
        return json.loads(self.session.line(text, QUERY_SECONDS))

    def execute(self, statements: str) -> None:
        self.query(statements + 'select 1')


def version(event: dict) -> tuple:
    return event['db'], event['name'], event['altered']


def statuses(events: Iterable[dict]) -> Statuses:
    return {version(event): event['status'] for event in events if event['status'] != INHERITED}


def full_name(event: dict) -> str:
    return '%s.%s' % (identifier(event['db']), identifier(event['name']))


def record(recorded: Statuses, current: Statuses) -> str:
    """Returns the transaction that updates the table."""
    deletions = ['delete from %s where db = %s and name = %s;' % (TABLE, quoted(db), quoted(name))
                 for db, name, _ in sorted(recorded.keys() - current.keys())]
    changes = ['replace into %s values (%s, %s, %d, %s);' % (TABLE, quoted(db), quoted(name), altered, quoted(status))
               for (db, name, altered), status in sorted(current.items() - recorded.items())]
    return ''.join(['begin;', *deletions, *changes, 'commit and no chain no release;'])


def enable(event: dict) -> str:
    """ALTER EVENT replaces the definer and the character set of an event by those of the session, so both are repeated."""
    user, _, host = event['definer'].rpartition('@')
    statement = 'alter definer = %s@%s event %s enable;' % (quoted(user), quoted(host), full_name(event))
    charset = event['charset'] if statement.isascii() else 'utf8mb4'
    return 'set character_set_client = %s, collation_connection = %s; %s set names utf8mb4;' % (
        quoted(charset), quoted(event['collation']), statement)
