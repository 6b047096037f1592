"""Chooses the failover candidate when Patroni elects none, although every acknowledged write is available.

Patroni elects by the sync state that the last primary recorded: the synchronous standbys, and the quorum. If the standbys stopped one by one, or
just before the primary, that state lists only the primary, and no member is promoted until it returns. Yet in strict mode the primary acknowledged
nothing alone: without a named standby, it requires the confirmation of any WAL receiver.

So an acknowledged write is on the last primary and on at least one receiver; with named standbys, on all of them except `quorum`. A standby's WAL
has no gaps. If all members except the last primary respond, have data and are idle, one of them has confirmed the write. The member with the most
WAL on the newest timeline then has every acknowledged write, because a timeline starts with the promotion of such a member. It doesn't matter
whether the last primary is down, empty or on a timeline of its own. There are never two primaries: the candidate needs Patroni's leader lock, and
a primary without the lock acknowledges nothing, because no standby streams from it.

A removed member that still runs counts like any other. If its pod is deleted, it may have the only copy of a write. The user then has to scale up
again, because the number of members belongs to the manifest.

If the sync state was deleted while no member ran (state_restore.py), the last primary is unknown, and all declared members must respond.

Each rule returns what is still unknown and how to resolve it. The first such result is the reason to wait.
"""
from typing import Callable, Mapping, Optional

from ...engine.controller.diagnosis import listed, member_problem, pod_problem, start_advice, unreachable
from ...engine.hooks import Step
from ...engine.scale_down import ordinal
from ..patroni_state import UNKNOWN_PRIMARY
from .cluster_state import Member, Seen, Want, responding
from .member_problem import describe


def next_step(want: Want, seen: Seen) -> Step:
    """Returns the next step for a cluster without a primary. A pure function."""
    elected = interrupted_promotion(seen) or blocked_last_primary(want, seen)
    if elected and not any(rule(want, seen) for rule in (no_primary, lock_expired, not_paused)):
        return 'failover', elected
    for rule in RULES:
        reason = rule(want, seen)
        if reason:
            return 'wait', 'no primary: ' + reason + manual_failover(want, seen, rule)
    return 'failover', most_up_to_date(answers(want, seen))


def interrupted_promotion(seen: Seen) -> Optional[str]:
    """Returns the member that stopped between pre_promote.py and its promotion. It still has every acknowledged
    write, but Patroni waits for a member with the announced timeline."""
    if not seen['announced']:
        return None
    elected, timeline = seen['announced']
    if seen['sync']['leader'] not in (None, elected) or names(seen, lambda member: (member['timeline'] or 0) >= timeline):
        return None
    return elected if elected in names(seen, lambda member: member['idle']) else None


def blocked_last_primary(want: Want, seen: Seen) -> Optional[str]:
    """Returns the last primary if Patroni won't elect it, because a member has more WAL on an older timeline."""
    members, name = responding(seen['members']), seen['last_primary']
    if seen['sync']['leader'] not in (None, name) or name not in members or not members[name]['idle']:
        return None
    if seen['sync']['leader'] and not can_compare_all(want, seen):
        return None
    timeline, position = members[name]['timeline'] or 0, members[name]['position'] or 0
    if timeline < seen['last_timeline']:
        # its volume is an old copy, and a requested failover skips Patroni's own check of the timeline
        return None
    has_newer = names(seen, lambda member: (member['timeline'] or 0, member['position'] or 0) > (timeline, position))
    return name if not has_newer and names(seen, lambda member: (member['position'] or 0) > position) else None


def can_compare_all(want: Want, seen: Seen) -> bool:
    """Whether the positions show every write that still exists. The last primary's volume may be an old copy."""
    members = responding(seen['members'])
    with_data = [member for member in members.values() if not member['empty']]
    return ({*seen['sync']['standbys'], *seen['receivers']} <= set(members)
            and all(member['idle'] for member in with_data) and len({member['system'] for member in with_data}) == 1
            and not any(rule(want, seen) for rule in (all_respond, receivers_respond, one_branch)))


def no_primary(want: Want, seen: Seen) -> Optional[str]:
    leading = names(seen, lambda member: member['role'] == 'leader')
    if not leading:
        return None
    return '%s each report to be the primary: the leader lock decides within %d s' % (listed(leading), lease(want))


def lock_expired(want: Want, seen: Seen) -> Optional[str]:
    locked = names(seen, lambda member: not member['unlocked'])
    if not locked:
        return None
    return '%s may still hold the leader lock, according to %s: it expires within %d s' % (
        last_leader(seen) or 'another member', locked[0], lease(want))


def not_paused(want: Want, seen: Seen) -> Optional[str]:
    return 'Patroni is paused: patronictl resume' if seen['paused'] else None


def synchronous(want: Want, seen: Seen) -> Optional[str]:
    """Without synchronous replication, the last primary may have the only copy of a write, and only the user may give that up."""
    if not seen['config']:
        return 'not bootstrapped yet, which the first member to start does: ' + '; '.join(
            member_problem(name, seen, describe) for name in want['members'])
    if seen['sync']['leader'] == UNKNOWN_PRIMARY:
        return None
    if not last_leader(seen) and seen['last_primary'] not in (None, *want['members']):
        removed = str(seen['last_primary'])
        return '%s, the last primary, may have acknowledged writes alone, and must return%s' % (removed, scale_up_advice(want, [removed]))
    if len(want['members']) == 1 and last_leader(seen) in (None, want['members'][0]):
        return 'there is only one member, and ' + member_problem(want['members'][0], seen, describe)
    if not last_leader(seen):
        return 'the last primary is unknown, and may have acknowledged writes alone, as durability allows: all members have to run' + ''.join(
            '; %s %s' % (name, pod_problem(name, seen)) for name in want['members'] if pod_problem(name, seen))
    if seen['sync']['standbys'] or (seen['config'].get('synchronous_mode') == 'quorum' and seen['config'].get('synchronous_mode_strict')):
        return None
    return '%s was the last primary, and may have acknowledged writes alone, as durability allows: %s' % (
        last_leader(seen), last_primary_advice(want, seen))


def receivers_respond(want: Want, seen: Seen) -> Optional[str]:
    """Requires enough of the named standbys. If none is named, requires every WAL receiver since all members were last up to date."""
    sync, there = seen['sync'], set(answers(want, seen))
    if sync['standbys']:
        absent = sorted(set(sync['standbys']) - there)
        missing = sync['quorum'] + 1 - len(set(sync['standbys']) & there)
        return None if missing <= 0 else '%d more of %s must respond, which may have the only copy of a write%s' % (
            missing, listed(absent), recovery_advice(want, seen, absent[:missing]))
    unknown = sorted(set(seen['receivers']) - set(want['members']) - there - {sync['leader']})
    return None if not unknown else '%s received WAL, isn\'t a member, and may have confirmed writes that no member has%s' % (
        listed(unknown), recovery_advice(want, seen, unknown))


def all_respond(want: Want, seen: Seen) -> Optional[str]:
    absent = [name for name in others(want, seen) if seen['members'].get(name) is None]
    if not absent:
        return None
    return '%s, and may have writes that the others don\'t: %s' % (unreachable(absent, seen), start_advice(absent))


def one_cluster(want: Want, seen: Seen) -> Optional[str]:
    systems = {member['system'] for member in answers(want, seen).values()}
    if len(systems) <= 1:
        return None
    return 'the members have data of different clusters (%s): attach the correct volume to each member' % ', '.join(
        '%s of %s' % (name, member['system']) for name, member in answers(want, seen).items())


def all_idle(want: Want, seen: Seen) -> Optional[str]:
    return (describe_matching(want, seen, lambda member: member['empty'],
                              'no data on %s, which may have had the latest writes: ' + last_primary_advice(want, seen))
            or describe_matching(want, seen, lambda member: member['position'] is None or member['timeline'] is None,
                                 'the server of %s doesn\'t run yet: see its log for the progress')
            or describe_matching(want, seen, lambda member: not member['idle'], '%s still receives or replays WAL: waiting until it has finished'))


def one_branch(want: Want, seen: Seen) -> Optional[str]:
    if seen['forked']:
        return ('%s and the most up-to-date member have different WAL on the same timeline: delete the claim and the pod of one of them'
                % listed(sorted(seen['forked'])))
    return seen['uncompared'] and 'the WAL of the members has to be compared first, but a query fails: ' + seen['uncompared']


RULES = [no_primary, lock_expired, not_paused, synchronous, all_respond, receivers_respond, all_idle, one_cluster, one_branch]
# The rules that wait for data which may be lost for good.
GIVE_UP = [synchronous, receivers_respond, all_idle]


def last_leader(seen: Seen) -> Optional[str]:
    return None if seen['sync']['leader'] == UNKNOWN_PRIMARY else seen['sync']['leader']


def others(want: Want, seen: Seen) -> list[str]:
    """Returns the declared members and the idle removed members, except the last primary."""
    still_there = sorted(name for name, member in seen['members'].items() if name not in want['members'] and member and member['idle'])
    return [name for name in want['members'] + still_there if name != last_leader(seen)]


def scale_up_advice(want: Want, names: list[str]) -> str:
    """Returns the advice that restores the removed members among `names`, or an empty string."""
    numbers = [ordinal(name) for name in names if name not in want['members'] and name.rpartition('-')[0] == want['name']]
    if not numbers:
        return ''
    least = max(numbers) + 1
    return ', with %d members declared again' % (least + (least + 1) % 2)  # it is always odd


def answers(want: Want, seen: Seen) -> dict[str, Member]:
    members = responding(seen['members'])
    return {name: members[name] for name in others(want, seen) if name in members}


def most_up_to_date(members: Mapping[str, Member]) -> str:
    """Returns the member with the most WAL on the newest timeline. The name breaks a tie."""
    return min(members, key=lambda name: (-(members[name]['timeline'] or 0), -(members[name]['position'] or 0), name))


def names(seen: Seen, condition: Callable[[Member], bool]) -> list[str]:
    return sorted(name for name, member in responding(seen['members']).items() if condition(member))


def describe_matching(want: Want, seen: Seen, condition: Callable[[Member], bool], text: str) -> Optional[str]:
    found = [name for name, member in answers(want, seen).items() if condition(member)]
    return text % listed(found) if found else None


def recovery_advice(want: Want, seen: Seen, names: list[str]) -> str:
    """Returns the advice for writes that only `names` may have: these members or the last primary must return."""
    again = scale_up_advice(want, names)
    return '%s; otherwise %s' % (again, last_primary_advice(want, seen)) if again else ': ' + last_primary_advice(want, seen)


def last_primary_advice(want: Want, seen: Seen) -> str:
    """Returns the advice that restores the last primary, which has every acknowledged write."""
    name = last_leader(seen)
    if name is None:
        return 'the last primary is unknown: start all members with their data'
    if name not in want['members']:
        return '%s, the last primary, must return%s' % (name, scale_up_advice(want, [name]))
    if seen['members'].get(name) is None:
        wrong = pod_problem(name, seen)
        return 'start %s, the last primary, or its node' % name + (': it %s' % wrong if wrong else '')
    if responding(seen['members'])[name]['empty']:
        return '%s, the last primary, has no data: attach its volume again' % name
    return '%s, the last primary, must be promoted: see its log' % name


def manual_failover(want: Want, seen: Seen, rule: Callable) -> str:
    """Returns the command that continues with the best usable member. It is empty while waiting may still bring a better one."""
    members = responding(seen['members'])
    idle = {name: member for name, member in members.items() if member['idle']}
    unusable = [name for name, member in members.items() if member['empty'] or member['failed'] or member['rejecting']]
    is_stuck = bool(unusable) or not seen['sync']['leader']
    if rule not in GIVE_UP or not (is_stuck and idle and set(want['members']) <= {*idle, *unusable}):
        return ''
    name = most_up_to_date(idle)
    return '; if %s, continue at the risk of losing acknowledged writes: kubectl --namespace %s exec %s -- %s' % (
        'the data of %s is lost' % listed(sorted(unusable)) if unusable else 'none is elected', seen['statefulset']['namespace'], name,
        # without a leader, patronictl logs a traceback before it stores the request
        'env PATRONI_LOG_LEVEL=CRITICAL patronictl failover %s --candidate %s --force' % (want['name'], name))


def lease(want: Want) -> int:
    return want['config']['ttl']
