"""Keeps a member from joining with data whose loss was accepted while it was scaled down (healing.py).

The group has reused its GTIDs, so Group Replication would accept it with other rows. A pod reads the marker for this
only until it has been in the group, and can then rejoin without the API server.
"""
from pathlib import Path

from .. import healing
from ..bootstrap_marker import Marker
from ..member_status import Status

WAS_MEMBER = Path('/run/mysqld/was-member')


def must_be_replaced(me: str, mine: Status, marker: Marker) -> bool:
    if WAS_MEMBER.exists() or mine['cloning']:
        return False
    return healing.is_given_up(me, mine, marker.read())


def record_membership() -> None:
    if not WAS_MEMBER.exists():
        WAS_MEMBER.touch()
