"""What a member has on its volume: WAL, as a chain of records. Two members have the same WAL if they have the same record object."""
from __future__ import annotations

import dataclasses
from typing import NamedTuple

SEGMENT_BYTES = 16 << 20
RECORD_BYTES = 4096


class Record(NamedTuple):
    previous: Record | None
    # where it ends
    position: int
    timeline: int
    # the earlier timelines, each with its end
    history: tuple[tuple[int, int], ...]
    # the state after it: the ledger's writes, the databases, and the verifier of each role
    writes: int
    databases: tuple[str, ...]
    verifiers: dict[str, str]
    # stands for its bytes
    number: int

    def at(self, position: int) -> Record | None:
        """Returns the last record that ends at or before a position."""
        record: Record | None = self
        while record is not None and record.position > position:
            record = record.previous
        return record

    def includes(self, other: Record) -> bool:
        return self.at(other.position) is other

    def fork(self, other: Record) -> Record | None:
        """Returns the last record that both have."""
        record = self.at(other.position)
        while record is not None and not other.includes(record):
            record = record.previous
        return record


@dataclasses.dataclass(eq=False)
class Data:
    system: str
    head: Record
    # Patroni's copy of the dynamic configuration
    settings: dict
    # WAL before this position is removed
    oldest: int = 0
    # None, 'rejects' if the server rejects new connections, or 'unstartable'
    damage: str | None = None
