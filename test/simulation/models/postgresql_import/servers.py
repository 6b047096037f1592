"""The source and the target of an import. Each method is a transaction of the real classes, whose SQL test_real_import.py runs."""
from __future__ import annotations

import copy
import dataclasses
from typing import Any

from simulation.world import World


@dataclasses.dataclass
class Data:
    """The rows are bits, and each is written at the WAL position of its number."""

    rows: int = 0
    # neither followed nor compared
    sequence: int = 0
    large_objects: int = 0
    schema: int = 0


@dataclasses.dataclass
class Copy:
    state: dict
    data: Data = dataclasses.field(default_factory=Data)
    is_subscribed: bool = False


def require(condition: Any, message: str = 'the state of the import has changed') -> None:
    if not condition:
        raise OSError(message)


class Source:
    def __init__(self, world: World) -> None:
        self.world, self.data, self.position = world, Data(), 0
        self.row: Any = None
        # the confirmed position of each
        self.slots: dict[str, int] = {}
        self.blockers: list[str] = []

    def is_fenced(self) -> bool:
        return bool(self.row) and self.row['fence'] is not None

    def observe(self) -> dict:
        row = self.row
        claim = row and {**row, 'stopped_seconds': None if row['stopped'] is None else self.world.now - row['stopped']}
        confirmed = self.slots.get(row and row['attempt'])
        slot = None if confirmed is None else {'active': True, 'lost': False, 'confirmed': confirmed, 'retained': 0}
        return {'identity': 'source', 'position': self.position, 'claim': claim, 'slot': slot, 'is_published': True,
                'blockers': list(self.blockers), 'notes': []}

    def describe(self) -> dict:
        return {}

    def unsealed(self, claim: dict) -> dict:
        require(self.row and self.row['attempt'] == claim['attempt'] and not self.row['sealed'])
        return self.row

    def claim(self, attempt: str, name: str, cluster: str) -> None:
        require(self.row is None)
        self.row = {'attempt': attempt, 'name': name, 'cluster': cluster, 'stopped': None, 'fence': None, 'sealed': False}

    def stop_sessions(self, claim: dict) -> None:
        if self.unsealed(claim)['stopped'] is None:
            self.row['stopped'] = self.world.now

    def fence(self, claim: dict) -> None:
        require(self.unsealed(claim)['stopped'] is not None and not self.is_fenced())
        self.row['fence'] = self.position = self.position + 1

    def seal(self, claim: dict) -> None:
        require(self.unsealed(claim)['fence'] == claim['fence'])
        self.row['sealed'] = True

    def resume(self, claim: dict) -> None:
        if claim['stopped_seconds'] is not None:
            self.unsealed(claim).update(stopped=None, fence=None)

    def reset_keys(self) -> None:
        """The model has no tables."""

    def unpublish(self) -> None:
        self.slots.clear()

    def release(self, claim: dict) -> None:
        require(self.unsealed(claim)['stopped'] is None)
        self.row = None


class Target:
    prefix = 'attempt_'

    def __init__(self) -> None:
        self.server = 0
        self.copies: dict[str, Copy] = {}
        self.opened: Data | None = None

    def observe(self) -> dict:
        return {'cluster': 'target', 'server': self.server, 'exists': bool(self.opened), 'is_imported': bool(self.opened),
                'is_closed': False, 'staging': next((one.state for one in self.copies.values()), None)}

    def find(self, attempt: str) -> Copy:
        require(attempt in self.copies, 'the database doesn\'t exist')
        return self.copies[attempt]

    def create(self, attempt: str, original: dict) -> None:
        require(attempt not in self.copies, 'the database exists')
        self.copies[attempt] = Copy({'attempt': attempt})

    def record(self, server: int, staging: dict) -> None:
        require(server == self.server, 'the primary has changed')
        self.find(staging['attempt']).state = staging

    def unsubscribe(self, attempt: str) -> None:
        if attempt in self.copies:
            self.copies[attempt].is_subscribed = False

    def drop(self, attempt: str) -> None:
        require(attempt not in self.copies or not self.copies[attempt].is_subscribed, 'the database has a subscription')
        self.copies.pop(attempt, None)

    def open(self, server: int, attempt: str) -> None:
        require(server == self.server and not self.opened, 'the primary has changed')
        self.opened = self.find(attempt).data
        del self.copies[attempt]


class Transfer:
    def __init__(self, source: Source, target: Target, offline: bool) -> None:
        self.source, self.target, self.offline = source, target, offline

    def rehearse(self) -> None:
        """Roles and settings aren't modelled."""

    def check_copy(self, attempt: str, original: dict) -> None:
        """Catalogs aren't modelled."""

    def copy_access(self, attempt: str, original: dict) -> None:
        self.target.find(attempt)

    def copy(self, attempt: str, original: dict) -> tuple[int, int]:
        staging = self.target.find(attempt)
        require(attempt not in self.source.slots, 'the slot exists')
        require(self.source.row and self.source.row['attempt'] == attempt and not self.source.row['sealed'])
        staging.data, staging.is_subscribed = copy.copy(self.source.data), not self.offline
        if not self.offline:
            self.source.slots[attempt] = self.source.position
        return staging.data.schema, 1

    def reset_keys(self, attempt: str) -> None:
        self.target.find(attempt)

    def dump_schema(self) -> int:
        return self.source.data.schema

    def copy_rest(self, attempt: str) -> None:
        self.target.find(attempt).data.sequence = self.source.data.sequence

    def replicate(self) -> None:
        """The source never sends a confirmed change again."""
        for attempt, staging in self.target.copies.items():
            if staging.is_subscribed and attempt in self.source.slots:
                first = self.source.slots[attempt] + 1
                staging.data.rows |= self.source.data.rows >> first << first
                self.source.slots[attempt] = self.source.position


class Comparison:
    def __init__(self, source: Source, target: Target) -> None:
        self.source, self.target = source, target

    def is_outdated(self, attempt: str) -> bool:
        """A round takes no time here."""
        return False

    def advance(self, attempt: str) -> tuple[bool, list[str]]:
        """A round finds what is missing of the confirmed rows."""
        confirmed = (2 << self.source.slots.get(attempt, 0)) - 1
        missing = self.source.data.rows & confirmed & ~self.target.find(attempt).data.rows
        return attempt in self.source.slots and not missing, ['items'] if missing else []

    def finish(self, attempt: str) -> list[str]:
        return [] if self.target.find(attempt).data.rows == self.source.data.rows else ['items']

    def forget(self, attempt: str) -> None:
        self.target.find(attempt)
