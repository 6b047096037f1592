"""Decides when a change of the durability or of the number of members takes effect. Pure functions, for all engines.

`members` are the declared members, and `counted` the members whose confirmations the primary counts.
"""
from typing import Iterable


def can_strengthen(members: Iterable[str], counted: Iterable[str], confirmations: int) -> bool:
    """Whether enough members replicate for a stronger durability. It isn't enough that their pods exist: every write would wait for them."""
    return len(set(members) & set(counted)) >= confirmations


def can_shrink_quorum(members: Iterable[str], counted: Iterable[str]) -> bool:
    """Whether no removed member is counted any more. Until then, a failover may have to succeed without these members."""
    return set(counted) <= set(members)
