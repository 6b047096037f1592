"""How a primary keeps `synchronous_standby_names` and the sync state in step. Patroni's intermediate steps are one atomic step here."""
from __future__ import annotations

from typing import TYPE_CHECKING

from simulation.models.postgresql.store import Sync, is_strict, is_synchronous

if TYPE_CHECKING:
    from simulation.models.postgresql.patroni import Patroni

NO_SYNC = Sync(None, (), 0)


def before_promotion(me: Patroni) -> None:
    """Until the sync state names the new primary, each of its commits has to reach a quorum of the previous one."""
    sync = me.store.sync()
    if not is_synchronous(me.config):
        maintain(me)
    elif sync.leader:
        others = tuple(name for name in sync.members if name != me.name)
        require(me, len(others) - sync.quorum, others)
    else:
        require(me, 0, ())


def maintain(me: Patroni) -> None:
    server, store, sync = me.server, me.store, me.store.sync()
    if not is_synchronous(me.config):
        if sync.leader:
            store.write_sync(NO_SYNC)
        require(me, 0, ())
        return
    if sync.leader != me.name:
        store.write_sync(Sync(me.name, tuple(sorted(name for name in sync.members if name != me.name)), sync.quorum))
        return
    active = [standby for standby in server.receivers() if me.world.cluster.is_reachable(standby.name)]
    needed = min(me.config['synchronous_node_count'], len(active))
    wanted = Sync(me.name, tuple(sorted(standby.name for standby in active)), len(active) - needed)
    if wanted != sync:
        if sum(standby.data.head.position >= server.confirmed for standby in active) < needed:
            return
        store.write_sync(wanted)
    require(me, needed, wanted.voters)


def require(me: Patroni, confirmations: int, names: tuple[str, ...]) -> None:
    """In strict mode, any receiver confirms if there is no name."""
    me.server.confirmations, me.server.names = max(confirmations, is_strict(me.config)), names
