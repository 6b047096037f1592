"""Decides whether a member that can't replicate is copied again, which deletes its data. Pure functions."""
from typing import Optional

from ...engine import hooks
from ...engine.controller.order import outdated_pods, unsettled
from ...engine.controller.placement import delete_command
from ...engine.hooks import Step
from ..patroni_state import is_healthy
from . import wal
from .cluster_state import Seen, Want, responding


def next_step(want: Want, seen: Seen) -> Optional[Step]:
    reasons = broken(want, seen)
    if not reasons:
        return blocks_rollout(seen) if has_majority(want, seen) else None
    return reinitialize(want, seen) or ('wait', refusal(min(reasons), reasons[min(reasons)], seen))


def while_pods_change(want: Want, seen: Seen) -> Optional[Step]:
    """A terminating pod may wait for this very member, or for a lost node."""
    return reinitialize(want, seen) if seen['settled'] and unsettled(want, seen) else None


def reinitialize(want: Want, seen: Seen) -> Optional[Step]:
    """A healthy majority has the data of any member. Without one, only members that are just behind are copied, one at a time."""
    for name, reason in sorted(broken(want, seen).items()):
        if has_majority(want, seen) or (reason == wal.BEHIND and not copying(seen)):
            return 'reinitialize', {'member': name, 'because': reason}
    return None


def refusal(name: str, reason: str, seen: Seen) -> str:
    if reason == wal.BEHIND:
        return '%s can\'t replicate: %s; it is copied after %s: see its log for the progress' % (name, reason, copying(seen)[0])
    return ('%s can\'t replicate: %s; too few members are healthy to delete its data: check that they have all of it, then run '
            'patronictl reinit' % (name, reason))


def copying(seen: Seen) -> list[str]:
    return sorted(name for name, member in responding(seen['members']).items() if member['empty'] and not member['stays_empty'])


def has_majority(want: Want, seen: Seen) -> bool:
    """Of the declared members, or of those before a scale-down, which run until they are no longer needed."""
    return any(sum(is_healthy(seen['members'].get(name)) for name in names) > len(names) // 2
               for names in (want['members'], seen['members']))


def remaining(want: Want, seen: Seen) -> list[str]:
    return [name for name in want['members'] if name in seen['pods'] and not seen['pods'][name]['leaving']]


def broken(want: Want, seen: Seen) -> dict[str, str]:
    reasons = {**failing(seen), **seen['unrecoverable']}
    return {name: reasons[name] for name in remaining(want, seen) if name in reasons}


def failing(seen: Seen) -> dict[str, str]:
    """Returns the members with a failing server, each with the reason. During a rollout, the cause may be the change instead of the data."""
    changing = outdated_pods(seen) or any(member and member['pending_restart'] for member in seen['members'].values())
    return {} if changing else seen['failing']


def blocked_scale_down(want: Want, seen: Seen) -> list[hooks.Problem]:
    """A removed primary waits for a follower, also if it is declared again. Names the way out if none will follow by itself."""
    leader, names = seen['leader'], remaining(want, seen)
    if leader is None or leader in names or reinitialize(want, seen) or any(is_healthy(seen['members'].get(name)) for name in names):
        return []
    if seen.get('is_recall_due'):
        return []
    if seen['sql_error']:
        if leader in want['members']:
            return []
        return [hooks.Problem('ScaleDownBlocked', 'no remaining member follows %s, which the controller can\'t query (%s): '
                              'if that lasts, scale up again' % (leader, seen['sql_error']))]
    reasons = {**seen['failing'], **seen['unrecoverable']}
    if seen.get('recalled'):
        return [hooks.Problem('ScaleDownBlocked', refusal(name, reasons[name], seen)) for name in names
                if name in reasons and reasons[name] != wal.BEHIND]
    if leader in want['members']:
        return [hooks.Problem('ScaleDownBlocked', '%s waits for a successor for at most eight minutes, but %s can\'t replicate: %s; '
                              'to copy it now, run patronictl reinit' % (leader, name, reasons[name])) for name in names if name in reasons]
    return [hooks.Problem('ScaleDownBlocked', '%s can\'t replicate: %s; scale up again, so that it is reinitialised' % (name, reasons[name]))
            for name in names if name in reasons]


def blocks_rollout(seen: Seen) -> Optional[Step]:
    """A failing member waits for the end of the rollout, and the rollout for that member. Only the user can tell the cause."""
    name = min(set(seen['failing']) - {seen['leader']}, default=None)
    if name is None:
        return None
    return 'wait', '%s blocks the rollout: %s; revert the change, or, if its data is damaged, replace its volume: %s' % (
        name, seen['failing'][name], delete_command(name, seen))
