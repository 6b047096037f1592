"""MySQL's part of the desired and of the observed state (state.py)."""
from typing import Optional, TypedDict, Union

from ...engine.controller import state
from ..bootstrap_marker import MarkerData
from ..member_status import Status


class WantOptions(TypedDict, total=False):
    # That of the declared version, such as 9.7.
    series: str
    withoutTls: list[str]
    # Whether tables without a key get one (keyless_tables.py).
    addsKeys: bool
    usesBackups: bool
    restoreFrom: dict


class Want(state.Want, WantOptions):
    bootstrapSettings: dict[str, Union[bool, str]]


class Member(Status):
    empty: bool


# By name. None for a member that doesn't respond.
Members = dict[str, Optional[Member]]


class Keyless(TypedDict, total=False):
    """The tables without a key that can get one now, and those that need one from the user."""

    empty_keyless: list[str]
    other_keyless: list[str]


class Upgrade(TypedDict, total=False):
    """Only before an upgrade: the definitions that prevent it, or None if the search has failed (upgrade_check.py)."""

    hashing_tables: Optional[list[str]]


class Findings(Keyless, Upgrade):
    """What the engine observes."""

    members: Members
    # The primary, if exactly one member reports that role.
    leader: Optional[str]
    declared: list[str]
    marker: Optional[MarkerData]
    # The marker if no member has its data, and then the creation time of each claim.
    orphaned_marker: Optional[state.Marker]
    claims: dict[str, str]
    # The members that reject the password of the system Secret.
    rejecting: list[str]
    # The error of each check that has failed.
    unchecked: dict[str, str]
    # The problems that each pod reports, by reason (reports.py).
    reports: dict[str, dict[str, str]]


class Seen(state.Observed, Findings):
    pass
