"""Patroni's leader race, after `Ha.is_healthiest_node` and `Ha.is_failover_possible` of Patroni 4.1."""
from __future__ import annotations

from typing import TYPE_CHECKING, Iterable

from simulation.models.postgresql.store import Sync, is_synchronous

if TYPE_CHECKING:
    from simulation.models.postgresql.patroni import Patroni


def should_lead(me: Patroni) -> bool:
    store = me.store
    if me.world.now < me.back_off_until:
        return False
    if me.server.is_primary:
        return me.data.head.timeline >= store.timeline()
    sync, request = active_sync(me), store.read('failover')
    members = [name for name in me.model.members() if not sync or name in sync.members]
    if request:
        candidate, leader = request.get('member'), request.get('leader')
        if leader and sync and me.name not in sync.members:
            return False
        if candidate == me.name:
            return True  # without a look at any WAL
        if candidate and responding(me, [candidate]):
            return False
        if leader == me.name:
            return not can_fail_over(me)
        return is_most_advanced(me, [name for name in members if name != leader], sync)
    failsafe = store.listed('failsafe')
    if (failsafe and me.name not in failsafe) or is_lagging(me, me):
        return False
    return is_most_advanced(me, members, sync)


def is_most_advanced(me: Patroni, names: list[str], sync: Sync | None) -> bool:
    """With a sync state it needs `quorum` votes of other voters with no more WAL, or one more if it is no voter."""
    head = me.data.head
    others = responding(me, names)
    if head.timeline < me.store.timeline() or any(other.server.is_primary for other in others):
        return False
    ahead = [other.name for other in others if other.position() > head.position]
    if not sync:
        return not ahead
    if any(name != sync.leader for name in ahead):
        return False
    votes = sum(0 < other.position() <= head.position for other in others) - (me.name not in sync.members)
    return votes >= sync.quorum or (sync.leader == me.name and not ahead)


def can_fail_over(me: Patroni) -> bool:
    """Whether the holder of the lock gives it up."""
    sync, candidate = active_sync(me), me.store.read('failover').get('member')
    names = [candidate] if candidate else [name for name in me.model.members() if not sync or name in sync.voters]
    fit = [other for other in responding(me, names)
           if other.position() and not is_lagging(me, other) and other.data.head.timeline >= me.store.timeline()]
    return len(fit) > (sync.quorum if sync and not candidate else 0)


def active_sync(me: Patroni) -> Sync | None:
    sync = me.store.sync()
    return sync if sync.leader and is_synchronous(me.config) else None


def is_lagging(me: Patroni, member: Patroni) -> bool:
    return me.store.read('leader').get('optime', 0) - member.position() > me.config['maximum_lag_on_failover']


def responding(me: Patroni, names: Iterable[str]) -> list[Patroni]:
    """The first requests of a force-deleted pod still pass."""
    world = me.world
    return [world.cluster.running[name].server for name in names
            if name != me.name and world.cluster.is_reachable(name) and world.connected(me.name, name)
            and world.cluster.running[name].server.has_started]
