"""PostgreSQL's part of the desired state, `want` (controller.ts), and of the observed state, `seen` (engine.py)."""
from typing import Any, Optional, TypedDict

from ...engine.controller import state
from ..patroni_state import Status, Sync, is_healthy
from ..upgrade_record import Record


class WantOptions(TypedDict, total=False):
    # whether the cluster replays the archive of another one
    standby: Any
    # the major version from which the members upgrade the data
    upgradeFrom: int


class Want(state.Want, WantOptions):
    psql: str
    major: int
    rewinder: str
    replicator: str
    # Patroni's dynamic configuration
    config: dict
    # those that the user has set
    parameters: dict[str, str]
    initdb: dict
    extensions: list[dict]
    logicalSlots: list[dict]
    synchronizesSlots: bool
    archives: bool


class Member(Status):
    """With what has lasted since the previous check (member_history.py)."""

    idle: bool
    stays_empty: bool
    rejecting: bool
    # the number of checks that found a failed start
    failed: int


# None for a member that doesn't respond.
Members = dict[str, Optional[Member]]


class Database(TypedDict):
    """What `Engine.observe` returns."""

    members: Members
    leader: Optional[str]

    # of Patroni's ConfigMaps
    config: dict
    paused: bool
    upgrade: Record
    sync: Sync
    receivers: list[str]
    # the member and the timeline of an incomplete promotion
    announced: Optional[tuple[str, int]]
    # by the timeline history, which exists without a sync state too
    last_primary: Optional[str]
    last_timeline: int
    # the bootstrap marker, and the creation time of each claim, if no member has data
    mark: Optional[state.Marker]
    claims: dict[str, str]

    # of the primary (primary_state.py), or the error of the query
    sql_error: Optional[str]
    major: Optional[int]
    slots: list[str]
    streaming: list[str]
    databases: list[str]
    overridden: list[str]
    initdb: dict
    wal_level: Optional[str]
    archive: Optional[dict]
    replay_age: float
    retained: Optional[dict]

    # why the primary rejects connections, and why members can't replicate or start
    damaged: Optional[str]
    unrecoverable: dict[str, str]
    failing: dict[str, str]
    # without a primary: the members with other WAL than the most up-to-date one, and why that is unknown
    forked: list[str]
    uncompared: Optional[str]

    # the logical slots of each member, those that were advanced recently, recent errors, and the replicas that got new slots
    logical: dict[str, dict]
    advanced: list[str]
    slot_errors: dict[str, str]
    copied: Optional[list[str]]

    archive_backlogs: dict[str, dict]
    # of the members whose slots or backlog couldn't be read
    query_errors: dict[str, str]
    missing_locale: bool


class Seen(state.Observed, Database):
    pass


def responding(members: Members) -> dict[str, Member]:
    return {name: member for name, member in members.items() if member}


def are_all_synchronous(want: Want, leader: Optional[str], members: Members, sync: Sync) -> bool:
    """Whether the sync state names the primary and exactly the other declared members, and these are healthy."""
    standbys = {name for name in want['members'] if name != leader}
    return (sync['leader'] == leader and set(sync['standbys']) == standbys
            and all(is_healthy(members.get(name)) for name in standbys))
