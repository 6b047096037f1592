"""What a user does who follows `why` and docs/how-to/troubleshooting.md. A command that gives up data counts only if some is at stake."""
from __future__ import annotations

import re
from typing import TYPE_CHECKING

from cdk8s_patterns.postgresql.patroni_state import UNKNOWN_PRIMARY
from simulation.models.postgresql.allowances import ALL_DAMAGED

if TYPE_CHECKING:
    from simulation.models.postgresql import Model

DIVERGED = 'deletion of writes that the primary lacks'
SCALE_UP = re.compile(r'with (\d) members declared again')
REINITIALIZE = re.compile(r'(\S+) can\'t replicate: .*patronictl reinit')
FAILOVER = re.compile(r'patronictl failover \S+ --candidate (\S+) --force')
REPLACE = re.compile(r'if its data is damaged, .* delete pvc/data-(\S+)')
FORKED = re.compile(r'(\S+) and the most up-to-date member have different WAL')


def is_at_stake(model: Model) -> bool:
    """Whether a volume was lost, the sync state was, or only a removed member has the last timeline."""
    declared = [volume.data for name, volume in model.world.cluster.volumes.items() if name in model.world.want['members']]
    is_behind = any(declared) and all(data.head.timeline < model.store.timeline() for data in declared if data)
    return model.has_lost_data or model.store.sync().leader == UNKNOWN_PRIMARY or is_behind


def resolve(model: Model, why: str) -> str | None:
    """Returns the name of what was done, or None."""
    world = model.world
    scale_up, reinitialize = SCALE_UP.search(why), REINITIALIZE.search(why)
    if scale_up or 'scale up again' in why:
        world.faults.apply({**world.props, 'members': int(scale_up[1]) if scale_up else max(world.variants.axes['members'])})
        return 'scale up'
    if reinitialize and model.primary():
        own, kept = (model.writes_on(volume) if volume.data else 0
                     for volume in (world.cluster.volumes[reinitialize[1]], world.cluster.volumes[str(model.primary())]))
        world.cluster.running[reinitialize[1]].server.reinitialize()
        return DIVERGED if own & ~kept and world.props.get('confirmDataDeletion') else 'patronictl reinit'
    forked = FORKED.search(why)
    if forked:
        world.cluster.volumes[forked[1]].deleted = True
        world.cluster.terminate(world.cluster.pods[forked[1]])
        return 'replacement of a forked volume'
    if not is_at_stake(model):
        return None
    if 'To start empty, delete the ConfigMap' in why:
        model.store.delete_all()
        return 'deletion of the marker'
    failover, replace = FAILOVER.search(why), REPLACE.search(why)
    if replace and world.cluster.volumes[replace[1]].data.damage:
        world.cluster.volumes[replace[1]].deleted = True
        world.cluster.terminate(world.cluster.pods[replace[1]])
        return 'replacement of a damaged volume'
    primary = model.patroni(model.primary())
    if 'if its files are damaged, delete its pod' in why and primary and primary.data.damage:
        world.cluster.terminate(primary.pod)
        return 'deletion of the pod of a damaged primary'
    if failover:
        model.store.write('failover', member=failover[1])
        model.requester = 'user'
        return 'patronictl failover'
    volumes = [world.cluster.volumes[name].data for name in world.want['members']]
    if any(volumes) and all(data is None or data.damage for data in volumes):
        world.end(ALL_DAMAGED)
    return None
