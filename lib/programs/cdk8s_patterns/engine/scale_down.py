"""Decides what a member does before it stops. Pure functions, for all engines.

A StatefulSet deletes the pods of a scale-down all at once, whatever their roles, so their preStop hooks hold them. A primary switches over to a
remaining member. A replica keeps its vote and its data until a remaining member is the primary and no longer needs it. Members that are declared
again in the meantime still have to stop, and do so one at a time.

The `status` of a member says whether it is the primary (`is_primary`), whether its server runs (`works`), and which members replicate from it
(`follows`). It is None if the member doesn't respond. `leaving` says for each pod whether it is terminating. `primary` is the name and the status
of another member that has the role label. `confirming` are the members that may have confirmed the writes of this member.
"""
from typing import Collection, Dict, List, Optional, Tuple

# The steps: make another member the primary; wait briefly for the primary; wait until this member is no longer needed.
SWITCHOVER, LINGER, HOLD = 'switchover', 'linger', 'hold'

Primary = Tuple[Optional[str], Optional[dict]]


def before_stopping(me: str, status: dict, leaving: Dict[str, bool], primary: Primary, recorded: Optional[str],
                    confirming: Collection[str] = ()) -> Optional[str]:
    """Returns the step of a member that restarts, or stops together with all others; None if it can stop.

    A replica lingers while a terminating primary still runs. A new primary lingers until it is the `recorded` primary, which is None for engines
    that record none.
    """
    if status['is_primary']:
        if any(not leaving.get(name, True) for name in followers(me, status['follows'], leaving, confirming) if name != me):
            return SWITCHOVER
        return LINGER if recorded not in (me, None) and status['works'] else None
    name, other = primary
    return LINGER if name and leaving.get(name) and other and other['is_primary'] and other['works'] else None


def is_force_deleted(me: str, leaving: Dict[str, bool]) -> bool:
    """Whether the pod of this stopping member no longer exists in the API, or has been replaced by one with another UID (peers.py)."""
    return not leaving.get(me)


def followers(me: str, following: Collection[str], leaving: Dict[str, bool], confirming: Collection[str]) -> List[str]:
    """Returns the replicas of this primary. After a force deletion they may have just disconnected."""
    return sorted({*following, *confirming} if is_force_deleted(me, leaving) else following)


def primary_and_followers(me: str, status: dict, primary: Primary) -> Tuple[Optional[str], List[str]]:
    """A member with the role label counts as the primary only if its status agrees."""
    name, found = (me, status) if status['is_primary'] else primary
    return (name, found['follows']) if found and found['is_primary'] else (None, [])


def is_scaled_down(name: str, declared: Optional[int]) -> bool:
    """Whether a scale-down removes a member. With zero replicas, all members stop together instead."""
    return declared is not None and 0 < declared <= ordinal(name)


def before_removal(me: str, declared: Optional[int], leader: Optional[str], followers: Collection[str], terminating: Collection[str],
                   confirmations: int) -> Optional[str]:
    """Returns the step of a member that a scale-down removes; None if it can stop.

    `declared` is the number of members, or None without a StatefulSet. A write needs `confirmations` from the `followers` of the leader.
    """
    if not declared:
        return None
    declared_followers = [name for name in followers if name != me and not is_scaled_down(name, declared)]
    remaining = [name for name in declared_followers if name not in terminating]
    if leader == me:
        return SWITCHOVER if remaining else HOLD
    if leader is None or is_scaled_down(leader, declared):
        return HOLD
    if len(remaining) >= confirmations:
        return None
    # members that are declared again restart one at a time, while the others confirm writes
    first = max((name for name in terminating if not is_scaled_down(name, declared)), key=ordinal, default=None)
    return None if me == first and len(declared_followers) >= confirmations else HOLD


def ordinal(name: str) -> int:
    return int(name.rsplit('-', 1)[1])
