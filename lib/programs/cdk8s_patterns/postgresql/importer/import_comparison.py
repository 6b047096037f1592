"""Compares the rows of the source and of the staging database.

Followed tables with a key are compared in rounds, while the source accepts writes. A round takes a snapshot of the source, waits until the copy
has all of it, and takes a snapshot of the copy. Both have to be equal, except for the rows that have changed in the copy since the round began,
which are left to the next round. The first round reads all rows, later ones only those that have changed, and the last one runs behind the fence.
"""
import json
from concurrent.futures import ThreadPoolExecutor
from typing import NamedTuple, Optional

from ...common.lists import MAX_NAMES
from . import import_changes
from .catalog import import_catalog
from .import_changes import Changes, Keys
from .import_session import Session, literal
from .import_source import Source
from .import_target import Target

# A sum doesn't depend on the order of the rows, needs no memory, and lets rows be subtracted.
CHECKSUM = """select count(*) as rows, coalesce(sum(('x' || left(md5(convert_to(row(%s)::text, 'UTF8')), 16))::bit(64)::bigint), 0) as total
    from only %s %s"""
DIFFERENCE = 'select a.rows - b.rows, a.total - b.total from (%s) a, (%s) b'
WITH_KEYS = 't where exists (select from json_array_elements(%s) k (key) where %s)'
# One transaction for all tables would hold all their locks until its end.
IN_SNAPSHOT = "begin isolation level repeatable read; set transaction snapshot '%s'; set local lock_timeout = 0; %s; commit"
LARGE_OBJECTS = {'name': 'pg_largeobject_metadata', 'columns': 'oid', 'condition': '', 'key': None}
# Before this version, the last digits of a floating-point number were printed differently.
SHORTEST_FLOATS = 12


class Progress(NamedTuple):
    # whether one more round can compare all that is left
    is_current: bool
    different: list[str]


class Comparison:
    def __init__(self, source: Source, target: Target) -> None:
        self.source, self.target = source, target
        # the stamps of the tables that have differed in the last round
        self.suspects: dict[str, str] = {}

    def staging(self, attempt: str) -> Session:
        return self.target.session.using(dbname=attempt)

    def tables(self) -> list[dict]:
        return [*self.source.session.json(import_catalog.TABLES), LARGE_OBJECTS]

    def rehearse(self, attempt: str) -> None:
        """Reads the tables that only the pause can compare."""
        self.checksums(self.staging(attempt), [checksum(table) for table in self.tables() if not table['key']])

    def is_outdated(self, attempt: str) -> bool:
        changes = Changes(self.staging(attempt))
        return bool(changes.outdated(stamps_of(self.tables(), changes)))

    def advance(self, attempt: str) -> Progress:
        """Runs one round while the source accepts writes."""
        changes = Changes(self.staging(attempt))
        tables = [table for table in self.tables() if table['key']]
        if not tables:
            return Progress(True, [])
        changes.track(tables)
        stamps = stamps_of(tables, changes)
        current = changes.begin_round()
        # a subscriber can get a commit that still waits for a standby, and is invisible
        self.source.barrier(attempt)
        with self.source.session.snapshot() as original:
            if not self.source.wait_for_copy(attempt):
                return Progress(False, [])
            with self.staging(attempt).snapshot() as copy:
                unsettled = changes.during(current)
                if unsettled is None:
                    return Progress(False, [])
                queries = queries_of(tables, changes.outdated(stamps), current.keys, unsettled)
                different = self.differences(attempt, queries, (original, copy))
        left = changes.end_round(current, {name: stamp for name, stamp in stamps.items() if name not in different}, different)
        # TRUNCATE empties a table also for earlier snapshots, but then the next round has another stamp
        certain = [name for name in different if self.suspects.get(name) == stamps.get(name, '')]
        self.suspects = {name: stamps.get(name, '') for name in different}
        return Progress(not different and left < import_changes.MAX_KEYS, certain[:MAX_NAMES])

    def finish(self, attempt: str) -> list[str]:
        """Compares all that no round has, behind the fence. Returns the first tables whose rows differ."""
        changes, tables = Changes(self.staging(attempt)), self.tables()
        stamps = stamps_of(tables, changes)
        different = self.differences(attempt, {table['name']: checksum(table) for table in tables if table['name'] not in stamps})
        while stamps and not different:
            current = changes.begin_round()
            different = self.differences(attempt, queries_of(tables, changes.outdated(stamps), current.keys, {}))
            if not different and changes.end_round(current, stamps, []) == 0:
                break
        return different[:MAX_NAMES]

    def forget(self, attempt: str) -> None:
        Changes(self.staging(attempt)).drop()

    def differences(self, attempt: str, queries: dict[str, str], snapshots: tuple = (None, None)) -> list[str]:
        sessions = self.source.session, self.staging(attempt)
        with ThreadPoolExecutor() as pool:
            original, copy = pool.map(lambda session, snapshot: self.checksums(session, list(queries.values()), snapshot), sessions, snapshots)
        return [name for index, name in enumerate(queries) if original[index] != copy[index]]

    def checksums(self, session: Session, queries: list[str], snapshot: Optional[str] = None) -> list[str]:
        digits = 'set extra_float_digits = 0;' if self.source.major < SHORTEST_FLOATS else ''
        statements = [IN_SNAPSHOT % (snapshot, query) if snapshot else query for query in queries]
        return session.sql(digits + ';\n'.join(statements), None).splitlines()


def stamps_of(tables: list[dict], changes: Changes) -> dict[str, str]:
    """Returns the stamps of both servers for each tracked table. With another stamp, all its rows are compared again."""
    of_copy = changes.stamps()
    return {table['name']: table['stamp'] + ' ' + of_copy[table['name']] for table in tables if table['key'] and table['name'] in of_copy}


def queries_of(tables: list[dict], outdated: set[str], changed: Keys, unsettled: Keys) -> dict[str, str]:
    queries = {}
    for table in tables:
        name = table['name']
        left_out = unsettled.get(name, [])
        if name in outdated:
            query = checksum(table)
        elif name in changed and table['key']:
            query = checksum(table, changed[name] + left_out)
        else:
            continue
        queries[name] = DIFFERENCE % (query, checksum(table, left_out)) if left_out else query
    return queries


def checksum(table: dict, keys: Optional[list[list[str]]] = None) -> str:
    """Returns the query for all rows of a table, or for those with these keys."""
    condition = table['condition']
    if keys:
        terms = ['t.%s %s (k.key ->> %d)::%s' % (column, equals, index, kind) for index, (column, equals, kind) in enumerate(table['key'])]
        condition = WITH_KEYS % (literal(json.dumps(keys, ensure_ascii=False)), ' and '.join(terms))
    return CHECKSUM % (table['columns'] or '', table['name'], condition)
