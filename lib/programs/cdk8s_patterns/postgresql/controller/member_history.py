"""Detects lasting conditions of a member by comparing two consecutive checks."""
from typing import Optional

from ..patroni_state import Status
from .cluster_state import Member


def since(before: Optional[Member], now: Status) -> Member:
    """Returns the status with the conditions that hold since the previous check."""
    return {**now, 'idle': is_idle(before, now), 'stays_empty': stays_empty(before, now), 'rejecting': keeps_rejecting(before, now),
            'failed': failed_starts(before, now)}


def is_idle(before: Optional[Member], now: Status) -> bool:
    """Whether a standby doesn't stream, and has received and replayed nothing since the previous check."""
    return (now['role'] == 'replica' and now['state'] not in ('streaming', 'starting') and bool(now['position'] and now['timeline'])
            and before is not None and place(before) == place(now))


def place(member: Status) -> tuple:
    return member['role'], member['state'], member['timeline'], member['position'], member['replayed']


def is_ahead(before: Optional[Member], now: Status, primary: Status) -> bool:
    """Whether a standby streams, but had replayed more of the primary's timeline in the previous check than the primary has written by now.

    It has a fork of that timeline. It streams from the start of its last segment, and replays nothing until the primary reaches its position."""
    return (now['state'] == 'streaming' and before is not None and before['timeline'] == now['timeline'] == primary['timeline']
            and before['replayed'] == now['replayed'] and (now['replayed'] or 0) > (primary['position'] or float('inf')))


def stays_empty(before: Optional[Member], now: Status) -> bool:
    """Whether a member had no data and copied none in both checks. With a primary, a member with an empty directory copies at once."""
    return all(check is not None and check['empty'] and check['state'] == 'stopped' for check in (before, now))


def keeps_rejecting(before: Optional[Member], now: Status) -> bool:
    """Whether a running server rejected its own Patroni in both checks."""
    return all(check is not None and check['state'] == 'unknown' for check in (before, now))


def failed_starts(before: Optional[Member], now: Status) -> int:
    """Counts the checks that found a failed start, since the server last ran or was empty. Patroni retries in each loop."""
    if now['empty'] or now['state'] in ('streaming', 'running', 'in archive recovery'):
        return 0
    return (before['failed'] if before else 0) + (now['state'] == 'start failed')
