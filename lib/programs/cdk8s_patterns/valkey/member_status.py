"""The status that the agent of each member serves to the other members and to the controller."""
from typing import Iterable, Optional, TypedDict, cast

from ..common import http_client

PORT = 9121
TIMEOUT_SECONDS = 1

# The server waits for the agent with its port closed; doesn't respond; reads its files; serves.
WAITING, DOWN, LOADING, PRIMARY, REPLICA = 'waiting', 'down', 'loading', 'primary', 'replica'


class View(TypedDict):
    """The primary according to a Sentinel. The view with the highest `config-epoch` is valid."""

    epoch: int
    primary: str


class Position(TypedDict):
    """How recent the data on a volume is. The server can't tell: after a start from the AOF its offset is 0."""

    epoch: int
    # A counter of the primary. Replicas copy it after the primary has stored it, so a primary with a lower value has
    # lost data.
    beat: int
    # the replication ID, and the offset in it
    history: str
    offset: int
    # whether a replica has received writes while it couldn't copy the beat
    detached: bool


class Status(TypedDict):
    """During an upgrade, the members of the last release lack the fields that were added since."""

    name: str
    state: str
    # of a replica: its primary, whether it is in sync, and whether Sentinel may promote it
    upstream: Optional[str]
    linked: bool
    promotable: bool
    # of a primary: the replicas that are in sync
    replicas: list[str]
    view: View
    # None without data, and in a cache
    position: Optional[Position]
    # with a volume: whether it has a position or keys, or files that the server hasn't loaded yet
    may_have_keys: bool
    # whether the server has ended repeatedly before it has loaded its files
    start_fails: bool
    # a random ID from the bootstrap, which owns the path of the backups
    origin: Optional[str]
    # `restoreFrom` at the bootstrap (path_history.py), or None without a store
    source: Optional[str]
    # the number of members that have joined, or 0 if it isn't known
    members: int
    # the number of members that it has last read from the API server
    declared: int
    # whether a primary has counted it since it was last added
    counted: bool
    # whether its Sentinel responds
    sentinel: bool
    tls: bool
    # whether the server or the agent can't write to the volume
    write_fails: bool
    rewrite_fails: bool
    # of the volume, or None until it is measured
    free_bytes: Optional[int]
    # the memory of its data, of its pod, and the `maxmemory` for that
    used_bytes: int
    memory_limit: int
    maxmemory: int
    # since the server has started: the full syncs that it has begun to send, and the clients dropped for their output buffer
    full_syncs: int
    buffer_overflows: int
    # the versions of the system Secret whose passwords it accepts, and logs in with
    accepts: Optional[str]
    uses: Optional[str]
    # of the configuration that is applied
    revision: Optional[str]
    # the value and the message of each parameter that the server rejects, and with which it wouldn't start
    rejected: dict[str, list[str]]
    # whether a removed parameter is still in effect
    needs_restart: bool
    # what the agent waits for
    why: Optional[str]


def fetch(host: Optional[str]) -> Optional[Status]:
    """Returns the status of a member, or None if it doesn't respond."""
    if host is None:
        return None
    url = 'http://%s:%d/status' % ('[%s]' % host if ':' in host else host, PORT)
    try:
        status = http_client.request('GET', url, timeout=TIMEOUT_SECONDS)
    except OSError:
        return None
    return cast(Status, status) if isinstance(status, dict) and 'view' in status else None


def newest_view(statuses: Iterable[Status]) -> View:
    """Returns the first view with the highest epoch."""
    return max((status['view'] for status in statuses), key=lambda view: view['epoch'])


def primary_of(statuses: Iterable[Optional[Status]]) -> Optional[Status]:
    """Returns the member that the newest view names, if it serves as the primary."""
    known = [status for status in statuses if status]
    name = newest_view(known)['primary'] if known else None
    return next((status for status in known if status['name'] == name and status['state'] == PRIMARY), None)
