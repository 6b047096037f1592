"""Bootstrap and recovery of the group: a pure function from the status of all members to the next step of one member.

While there is a quorum, Group Replication elects a primary and expels lost members. It doesn't bootstrap a group, rejoin a restarted member, or
recover from the loss of the quorum. For these, each member decides only about itself, and all apply the same rule: the group is bootstrapped or
restarted only when every declared member responds, by the member that has all transactions. Members outside of the group are read-only
(super_read_only), so their transactions don't change, and all members reach the same decision. A quorum is never forced: if a majority is outside
of the group, the remaining members have to leave too. Leaving takes half a minute, so their servers are killed, and restart within seconds.

If a majority responds, a shutdown record (shutdown.py) replaces the status of a member that is down. Members that check before and after that
member starts may choose differently, so a member first claims the restart in the marker, which fails if the marker has changed.

If a member has exactly the group's final GTID set, no other member can have more, so a damaged, empty or removed one blocks nothing.

A removed member counts for as long as the marker lists it, by its status or its shutdown record. If only it has all transactions, it restarts the
group, and its preStop hook then switches over.

The bootstrap marker is the data of a ConfigMap, or None if that is missing:

    founder, name       the UUID of the server that bootstrapped the group, and the name of the group
    members             the members that have been in the group: only these may have had data
    accept-loss-of      set manually: the members whose data may be given up
    history             a new UUID after each accepted loss: the group may reuse the lost GTIDs, so its backups need another path
    given-up            the removed members among those: their volumes have other transactions under these GTIDs
    restarts            the member that is about to restart the group; before that, the final GTID set of a group that has stopped cleanly
"""
from typing import Iterable, Literal, Mapping, NamedTuple, Optional

from ..engine.approval import request
from . import gtids
from .bootstrap_marker import MarkerData, data_holders, final_set, given_up, shutdown_records
from .member_status import Holdings, Status, Statuses

OUTSIDE = ('OFFLINE', 'ERROR')
REINITIALIZE = 'delete its PersistentVolumeClaim and its pod, so that it clones the data of the group'


class Step(NamedTuple):
    what: Literal['none', 'wait', 'alarm', 'join', 'bootstrap', 'restart', 'kill']
    why: str


def decide(me: str, statuses: Statuses, marker: Optional[MarkerData], scaled_down: Statuses) -> Step:
    """Returns the next step of the member `me`: none, wait, alarm (requires manual action), join, bootstrap, restart (the group), or kill (its
    server). The reason of `join` is the member to join through.

    `statuses`: of all declared members. `scaled_down`: of other members that may be running.
    """
    all_members = {**scaled_down, **statuses}
    if me not in statuses and (me not in data_holders(marker) or any_online(all_members)):
        return Step('wait', '%s isn\'t declared any more' % me)
    mine = all_members.get(me)
    if mine is None:
        return Step('wait', '%s doesn\'t respond' % me)
    if is_online(mine) or mine['state'] == 'RECOVERING':
        return Step('none', '')
    if mine['state'] == 'ONLINE':
        return minority_step(me, statuses, all_members)
    online = online_members(all_members)
    if online:
        return join_step(me, mine, online)
    unresponsive = sorted(name for name, status in statuses.items() if status is None)
    records = {name: recorded_status(gtid_set) for name, gtid_set in shutdown_records(marker).items() if name in unresponsive}
    if has_final_set((status for name, status in statuses.items() if status and name not in given_up(marker)), marker):
        records = {name: records.get(name) or recorded_status('') for name in unresponsive}
    unknown = [name for name in unresponsive if name not in records]
    if unknown or len(unresponsive) * 2 >= len(statuses):
        return Step('wait', 'no majority, and no response from ' + ' '.join(unknown or unresponsive))
    busy = sorted((name, status['state']) for name, status in all_members.items()
                  if status and status['state'] not in OUTSIDE)
    if busy:
        return Step('wait', 'no majority, and %s is %s' % busy[0])
    holdings = {name: recorded_status('') if name in given_up(marker) else status or records[name]
                for name, status in statuses.items()}
    removed = removed_holdings(holdings, scaled_down, marker)
    stopped = [name for name in removed if not scaled_down.get(name)]
    return restart_step(me, {**holdings, **removed}, marker, unresponsive + stopped)


def has_final_set(statuses: Iterable[Holdings], marker: Optional[MarkerData]) -> bool:
    """Returns whether these members have the final GTID set of the group, and neither they nor a shutdown record have more."""
    final, found = final_set(marker), gtids.union(*map(transactions, statuses))
    return bool(final) and gtids.contains(found, final) and gtids.contains(final, gtids.union(found, *shutdown_records(marker).values()))


def removed_holdings(declared: Mapping[str, Holdings], scaled_down: Statuses, marker: Optional[MarkerData]) -> dict[str, Holdings]:
    """Returns the removed members whose data isn't lost: they respond, or another member has all that they have recorded."""
    names = sorted(data_holders(marker) - set(declared) - given_up(marker))
    running: dict[str, Holdings] = {name: status for name in names if (status := scaled_down.get(name)) and not empty(status)}
    available = [transactions(status) for status in (*declared.values(), *running.values())]
    recorded = {name: recorded_status(gtid_set) for name, gtid_set in shutdown_records(marker).items()
                if name in names and any(gtids.contains(one, gtid_set) for one in available)}
    return {**recorded, **running}


def online_members(statuses: Statuses) -> dict[str, Status]:
    return {name: status for name, status in statuses.items() if status and is_online(status)}


def any_online(statuses: Statuses) -> bool:
    """Returns whether there is a group with a quorum. Otherwise the decision needs the marker."""
    return bool(online_members(statuses))


def is_online(status: Status) -> bool:
    return status['state'] == 'ONLINE' and status['majority']


def empty(status: Holdings) -> bool:
    """Returns whether a member has no transactions, or only an incomplete clone."""
    return status['partial_clone'] or not (status['executed'] or status['received'])


def transactions(status: Holdings) -> str:
    return '' if status['partial_clone'] else gtids.union(status['executed'], status['received'])


def needs_clone(mine: Status, statuses: Statuses) -> bool:
    """Returns whether a member is empty, or no online member has the binary logs that it needs. An empty group has nothing to clone."""
    online = online_members(statuses).values()
    if not mine['partial_clone'] and all(empty(status) for status in online):
        return False
    return empty(mine) or not any(gtids.contains(transactions(mine), status['purged']) for status in online)


def is_given_up(name: str, status: Status, marker: Optional[MarkerData]) -> bool:
    """Returns whether a member still has data whose loss was accepted. It has to clone, whatever its GTIDs say."""
    return name in given_up(marker) and not empty(status) and not status['cloning']


def clone_request(statefulset: dict, name: str, status: Status) -> Optional[str]:
    """Returns the request to confirm that a clone replaces a member's data, or None. `statefulset` is the object's metadata."""
    loss = 'the data of %s, which can\'t catch up any more and is copied from another member,' % name
    return None if empty(status) else request(statefulset, loss, name, 'copy', status['executed'], by_member=True)


def donor(statuses: Statuses) -> str:
    """Returns the member to clone from: a replica if possible, to keep the load off the primary."""
    return min((status['role'] == 'PRIMARY', name) for name, status in online_members(statuses).items())[1]


def group_name(statuses: Statuses) -> str:
    """Returns the name that the members with data know. A member that has cloned the data learns it only when it joins."""
    return max((status['name'] for status in statuses.values() if status and not empty(status)), default='')


def join_step(me: str, mine: Status, online: Mapping[str, Status]) -> Step:
    """Returns the step of a member outside of a group that has a quorum."""
    groups = {(status['name'], status['view'].partition(':')[0]) for status in online.values()}
    if len(groups) > 1:
        return Step('alarm', 'there are two groups, one with %s' % ' and one with '.join(sorted(online)))
    if any(me in status['group'] for status in online.values()):
        # joining before the old incarnation is expelled blocks for half a minute
        return Step('wait', 'the group hasn\'t expelled the previous incarnation of %s yet' % me)
    alone = next((name for name, status in online.items() if len(status['group']) == 1), None)
    if alone and not online[alone]['expel_timeout']:
        # a group of two needs this member's vote immediately, which requires a new connection
        return Step('wait', '%s has just become the only member, and is about to drop its stale connections' % alone)
    name = next(iter(online.values()))['name']
    if not empty(mine):
        if mine['name'] not in ('', name):
            return Step('alarm', 'the data of %s belongs to another group (%s): %s' % (me, mine['name'], REINITIALIZE))
        if not gtids.contains(gtids.union(*map(transactions, online.values())), mine['executed']):
            return Step('alarm', '%s has transactions that the group doesn\'t have: %s' % (me, REINITIALIZE))
    return Step('join', min(online))


def minority_step(me: str, statuses: Statuses, all_members: Statuses) -> Step:
    """Returns the step of a member whose group has lost its quorum. The quorum may return, unless a majority has left the group."""
    out = [status for status in statuses.values() if status and status['state'] in OUTSIDE]
    if all(statuses.values()) and len(out) * 2 > len(statuses) and not any_online(all_members):
        return Step('kill', '%s is in a group that the majority has left, and restarts its server' % me)
    # the server leaves after group_replication_unreachable_majority_timeout
    return Step('wait', '%s has lost the majority, and is about to leave the group' % me)


def recorded_status(gtid_set: str) -> Holdings:
    """Returns the status of a member that is down, from its shutdown record."""
    return {'uuid': '', 'state': 'OFFLINE', 'name': '', 'executed': gtid_set, 'received': '', 'partial_clone': False}


def restart_step(me: str, statuses: Mapping[str, Holdings], marker: Optional[MarkerData],
                 unresponsive: list[str]) -> Step:
    """Returns the step when no member is in a group, and each responds or has a shutdown record."""
    with_data = sorted(name for name in statuses if not empty(statuses[name]))
    if not with_data:
        return bootstrap_step(me, statuses, marker)
    lost = [] if has_final_set(statuses.values(), marker) else missing(statuses, marker)
    if lost and (marker or {}).get('accept-loss-of') != ' '.join(lost):
        return Step('alarm', 'no group, and %s continue without it, put accept-loss-of: "%s" into the ConfigMap %s-founded' % (
            describe_loss(lost, statuses), ' '.join(lost), me.rsplit('-', 1)[0]))
    names = sorted(set(filter(None, [(marker or {}).get('name'), *(statuses[name]['name'] for name in with_data)])))
    if len(names) > 1:
        return Step('alarm', 'the volumes or the bootstrap marker belong to different groups: %s' % ' and '.join(names))
    up_to_date = [name for name in with_data
                  if all(gtids.contains(transactions(statuses[name]), transactions(statuses[other])) for other in with_data)]
    if not up_to_date:
        return Step('alarm', 'no member has the transactions of all others: %s differ' % ' and '.join(with_data))
    candidates = [name for name in up_to_date if name not in unresponsive]
    if not candidates:
        return Step('wait', 'no response from %s, which stopped with transactions that no other member has' % up_to_date[0])
    first = marker['restarts'] if marker and marker.get('restarts') in candidates else candidates[0]
    if me != first:
        return Step('wait', '%s restarts the group' % first)
    if statuses[me]['state'] == 'ERROR':
        return Step('kill', '%s is in the state ERROR, and restarts its server' % me)
    return Step('restart', '%s is the most up-to-date member' % me)


def missing(statuses: Mapping[str, Holdings], marker: Optional[MarkerData]) -> list[str]:
    """Returns the members that may have had data, and have none now. Without a marker, these are all empty members."""
    names = set(statuses) if marker is None else data_holders(marker)
    return sorted(name for name in names if name not in statuses or empty(statuses[name]))


def describe_loss(lost: list[str], statuses: Mapping[str, Holdings]) -> str:
    """Returns the start of the message about lost data, with the alternative to giving it up."""
    gone, away = ([name for name in lost if (name in statuses) == declared] for declared in (True, False))
    parts = ['the data of %s is gone' % ' and '.join(gone)] if gone else []
    parts += ['%s had data and isn\'t declared any more' % name for name in away]
    return '%s: it may be the newest. %so' % (', and '.join(parts), 'Declare as many members as before, or, t' if away else 'T')


def bootstrap_step(me: str, statuses: Mapping[str, Holdings], marker: Optional[MarkerData]) -> Step:
    if marker is None:
        # the lowest ordinal
        first = min(statuses, key=lambda name: int(name.rsplit('-', 1)[1]))
    else:
        begun = sorted(name for name in statuses if statuses[name]['uuid'] == marker.get('founder'))
        lost = sorted(name for name in statuses if statuses[name]['partial_clone'])
        if lost:
            return Step('alarm', 'no member has the data of the group, and the clone of %s is incomplete: if the claim '
                        'of a removed member has it, scale up again. To give up that data and bootstrap again, '
                        'delete its PersistentVolumeClaim and its pod' % lost[0])
        if not begun:
            return Step('alarm', 'a group was bootstrapped before, and no member has its data')
        first = begun[0]
    if me == first:
        return Step('bootstrap', 'all members are empty')
    return Step('wait', '%s bootstraps the group' % first)
