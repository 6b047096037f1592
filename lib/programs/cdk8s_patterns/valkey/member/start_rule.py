"""Decides how a server starts, and whether a replica that isn't in sync may be promoted. Pure functions.

Sentinel elects, but doesn't know what the members have on their volumes. A primary that returns empty before a
failover would wipe its replicas, and after a full stop all replicas look alike. So the primary keeps its port closed
unless its data is the newest, and a replica has the priority 0 unless it has been in sync, or has the newest data.
"""
from typing import NamedTuple, Optional, Sequence

from ...engine.scale_down import ordinal
from ..member_status import DOWN, PRIMARY, REPLICA, WAITING, Position, Status, newest_view
from . import files

FOLLOW, RESUME, BOOTSTRAP, VOLUNTEER, WAIT = 'follow', 'resume', 'bootstrap', 'volunteer', 'wait'
# For a failover, which a stalled Sentinel delays by 30 s (TILT).
FAILOVER_SECONDS = 60
# For a primary that is away. It may have writes that no replica has, which don't matter in a cache.
RETURN_SECONDS, CACHE_RETURN_SECONDS = 60, 10
# The primary counts a beat each second, and a replica in sync copies it.
MAX_MISSED_BEATS = 5

Verdict = tuple[str, str]


class Group(NamedTuple):
    me: Status
    # the other members, with None for each that doesn't respond
    peers: dict[str, Optional[Status]]
    persistent: bool
    namespace: str

    @property
    def responding(self) -> list[Status]:
        return [self.me, *filter(None, self.peers.values())]

    @property
    def silent(self) -> list[str]:
        return sorted(name for name, status in self.peers.items() if status is None)

    @property
    def candidates(self) -> list[str]:
        """The other members that Sentinel can promote, or has just promoted."""
        return [one['name'] for one in self.responding[1:] if one['promotable'] or one['state'] == PRIMARY]

    @property
    def newer(self) -> list[str]:
        return [one['name'] for one in self.responding if is_newer(one['position'], self.me['position'])]

    def present(self, name: str) -> Optional[Status]:
        """A member whose server can't load its files counts as away."""
        status = self.peers.get(name)
        return None if status and status['start_fails'] else status

    def is_majority(self, count: int) -> bool:
        return count > (len(self.peers) + 1) // 2


def decide_start(group: Group, waited: float, were_newer: Sequence[str] = ()) -> Verdict:
    """Returns the step for a server that has waited for these seconds, with the primary or the reason to wait."""
    me, primary = group.me, newest_view(group.responding)['primary']
    if group.persistent and is_unknown_to(group.peers.get(primary), me):
        return WAIT, 'waits until %s has read the new number of members from the API server' % primary
    if primary != me['name']:
        return FOLLOW, primary
    newer = group.newer
    is_lost = group.persistent and (bool(newer) or me['position'] is None)
    if group.candidates and (is_lost or waited < FAILOVER_SECONDS):
        return WAIT, 'was the primary, and waits until Sentinel has promoted %s' % ' or '.join(group.candidates)
    if newer:
        return WAIT, 'was the primary, but has %s: it waits until Sentinel has promoted the most up-to-date member' % (
            'no data' if me['position'] is None else 'older data than ' + newer[0])
    if were_newer:
        return WAIT, needs(group, list(were_newer))
    if not has_quorum(group):
        return WAIT, needs(group, group.silent)
    unknown = group.silent + [one['name'] for one in group.responding if one['state'] == DOWN]
    if not group.persistent and unknown and waited < CACHE_RETURN_SECONDS:
        return WAIT, 'waits up to %d s for %s, which may have the keys' % (CACHE_RETURN_SECONDS, ' and '.join(unknown))
    with_keys = [one['name'] for one in group.responding[1:] if one['may_have_keys']]
    if with_keys and not me['position']:
        return WAIT, needs(group, with_keys)
    return RESUME if me['position'] else BOOTSTRAP, primary


def is_unknown_to(primary: Optional[Status], me: Status) -> bool:
    """An added replica would open the fence of a partitioned primary, which the old members are replacing."""
    if primary is None or primary['state'] != PRIMARY:
        return False
    return ordinal(me['name']) >= max(primary['declared'], primary['members'])


def has_quorum(group: Group) -> bool:
    """Whether no election can be unknown. A member that has lost its volume has forgotten its votes."""
    if not group.persistent:
        return group.is_majority(len(group.responding))
    if not group.silent or (group.me['members'] == 1 and is_witness(group.me)):
        return True
    return group.is_majority(sum(map(is_witness, group.responding)))


def is_witness(status: Status) -> bool:
    return status['position'] is not None and status['position']['epoch'] > 0


def decide_promotion(group: Group, away: float) -> Verdict:
    """Returns VOLUNTEER or the reason to wait, for a replica whose primary hasn't responded for `away` seconds."""
    me, name = group.me, newest_view(group.responding)['primary']
    primary = me if name == me['name'] else group.present(name)
    if group.candidates or (primary and not has_lost_data(primary, group)):
        return WAIT, ''
    others = [one for one in group.responding if one['name'] != name]
    if not group.persistent:
        first = min((one['name'] for one in others if one['state'] == REPLICA), default=None)
        return VOLUNTEER if away >= CACHE_RETURN_SECONDS and first == me['name'] else WAIT, ''
    newest = most_recent(others)
    if newest != me['name']:
        return WAIT, '' if newest or primary else needs(group, [name])
    # replication is asynchronous, so each replica may be the only one that has a write
    silent = [one for one in group.silent if one != name]
    if silent or (primary is None and not all(one['position'] and one['counted'] for one in others)):
        return WAIT, needs(group, sorted({*silent, *([] if primary else [name])}))
    # one that responds without being present can't load its files, so a wait wouldn't help
    if primary is None and not group.peers.get(name) and away < RETURN_SECONDS:
        return WAIT, 'waits up to %d s for the last primary, %s, before it can be promoted' % (RETURN_SECONDS, name)
    return VOLUNTEER, ''


def has_missed_writes(group: Group) -> bool:
    """Whether the primary has continued without this replica, which Sentinel would still promote."""
    mine = group.me['position']
    limit: Optional[Position] = mine and {**mine, 'beat': mine['beat'] + MAX_MISSED_BEATS}
    return any(is_newer(one['position'], limit) for one in group.responding)


def has_lost_data(primary: Status, group: Group) -> bool:
    newer = any(is_newer(one['position'], primary['position']) for one in group.responding)
    return primary['state'] == WAITING and newer


def is_newer(one: Optional[Position], other: Optional[Position]) -> bool:
    if one is None or other is None:
        return one is not None
    is_ahead = one.get('detached') and one['history'] == other['history'] and one['offset'] > other['offset']
    return is_ahead or (one['epoch'], one['beat']) > (other['epoch'], other['beat'])


def most_recent(statuses: list[Status]) -> Optional[str]:
    """Returns the member with the newest data. Offsets are exact, but comparable only within one replication ID."""
    positions = sorted(((one['name'], one['position']) for one in statuses if one['position']), key=lambda one: one[0])
    if not positions:
        return None
    _, top = max(positions, key=lambda one: (one[1]['epoch'], one[1]['beat']))
    return max((one for one in positions if one[1]['history'] == top['history']), key=lambda one: one[1]['offset'])[0]


def needs(group: Group, names: list[str]) -> str:
    reason = 'which may have newer data' if group.persistent else 'for a quorum'
    return ('waits for %s, %s: start the missing members, or scale up again if they were removed. To continue without '
            'their data: kubectl --namespace %s exec %s -c agent -- touch %s') % (
        ' and '.join(names), reason, group.namespace, group.me['name'], files.FORCE)
