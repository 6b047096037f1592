"""Decides what a member does before it stops: pure functions of the observed state (neighbours.py)."""
from typing import Collection, Optional

from ...engine.scale_down import Primary, before_removal, before_stopping, followers, is_force_deleted, primary_and_followers
from ..patroni_state import is_empty, is_primary, positions, streaming

# Tolerance for an incomplete record, and for WAL that is replayed in a moment.
REPLAY_TOLERANCE = 1 << 20


def decide(me: str, status: dict, leaving: dict[str, bool], primary: Primary, recorded_sync: Optional[str],
           confirming: Collection[str] = ()) -> Optional[str]:
    """Returns the step before this member stops (scale_down.py). `primary` is another member's name and status."""
    name, answer = primary
    return before_stopping(me, summary(status), leaving, (name, answer and summary(answer)), recorded_sync, confirming)


def decide_leaving(me: str, declared: Optional[int], confirmations: int, status: dict, leaving: dict[str, bool], primary: Primary,
                   confirming: Collection[str] = ()) -> Optional[str]:
    """Like `decide`, for a member that a scale-down removes: the step may also be 'hold'."""
    if is_force_deleted(me, leaving) and not has_primary_role(status):
        # NetworkPolicies no longer match its pod: it can't reach the primary or be promoted, and it blocks the volume for its successor
        return None
    if is_empty(status):
        return None  # nothing depends on it, and a member with data may wait for its node
    name, answer = primary
    leader, following = primary_and_followers(me, summary(status), (name, answer and summary(answer)))
    if leader == me:
        following = followers(me, following, leaving, confirming)
    return before_removal(me, declared, leader, following, {one for one, terminating in leaving.items() if terminating}, confirmations)


def summary(status: dict) -> dict:
    """Converts Patroni's status to the engine-neutral form of scale_down.py."""
    return {'is_primary': has_primary_role(status), 'works': status['state'] == 'running', 'follows': streaming(status)}


def has_primary_role(status: dict) -> bool:
    return is_primary(status['role'])


def switchover_complete(status: dict) -> bool:
    """Whether another member holds the leader lock."""
    return not has_primary_role(status) and not status.get('cluster_unlocked')


def switchover_candidate(end: int, timeline: Optional[int], answers: dict[str, dict], confirming: Collection[str]) -> Optional[str]:
    """Returns a standby in `answers` that certainly has every acknowledged write of a primary that stopped at `end`, or None.

    That is the first standby that has replayed all WAL. Receiving isn't enough, because a diverged member receives WAL that it can't replay.
    After a force deletion, Patroni ends the replication before the server stops. Then, if all standbys that may have confirmed a write respond, it
    is the standby that has received most, as in Patroni's election. All must have replayed their WAL, except for a possibly incomplete end.
    """
    whole = [name for name in sorted(answers) if positions(answers[name])[1] >= end]
    if whole:
        return whole[0]
    stand = [name for name in confirming if name in answers and has_replayed(answers[name], end, timeline)]
    return max(sorted(stand), key=lambda name: max(positions(answers[name]))) if stand and len(stand) == len(confirming) else None


def has_replayed(answer: dict, end: int, timeline: Optional[int]) -> bool:
    received, replayed = positions(answer)
    return answer.get('timeline') == timeline and 0 < received <= replayed + REPLAY_TOLERANCE and max(received, replayed) <= end
