"""Patroni's ConfigMaps, in the model of the API server, where the real programs read and delete them."""
from __future__ import annotations

import functools
import json
from typing import NamedTuple

from simulation.world import World


class Sync(NamedTuple):
    leader: str | None
    voters: tuple[str, ...]
    quorum: int

    @property
    def members(self) -> tuple[str, ...]:
        return (self.leader, *self.voters) if self.leader else ()


class Store:
    def __init__(self, world: World) -> None:
        self.world, self.objects = world, world.api.objects
        self.keys = {suffix: ('configmaps', '%s-%s' % (world.cluster.name, suffix)) for suffix in ('config', 'leader', 'sync', 'failover')}

    def read(self, suffix: str) -> dict:
        found = self.objects.get(self.keys[suffix])
        return found['metadata']['annotations'] if found else {}

    def write(self, suffix: str, **annotations: object) -> None:
        """None removes an annotation."""
        merged = {**self.read(suffix), **annotations}
        self.world.api.put(*self.keys[suffix], {'metadata': {'annotations': {key: one for key, one in merged.items() if one is not None}}})

    def delete_all(self) -> None:
        for key in self.keys.values():
            self.world.api.delete(*key)

    def config(self) -> dict:
        return parsed(self.read('config').get('config', '{}'))

    def timeline(self) -> int:
        """After `Cluster.timeline`."""
        history = parsed(self.read('config').get('history', '[]'))
        return history[-1][0] + 1 if history else 0

    def write_history(self, timeline: int, name: str) -> None:
        """After `Ha.update_cluster_history`. Only the last line matters."""
        history = '[[%d,0,"reason","time","%s"]]' % (timeline - 1, name) if timeline > 1 else None
        if history != self.read('config').get('history'):
            self.write('config', history=history)

    def listed(self, key: str) -> list[str]:
        """The members in `failsafe`, or the slots in `retain_slots`."""
        return list(parsed(self.read('leader').get(key, '[]')))

    def sync(self) -> Sync:
        found = self.read('sync')
        return Sync(found.get('leader'), tuple(filter(None, found.get('sync_standby', '').split(','))), int(found.get('quorum', 0)))

    def write_sync(self, sync: Sync) -> None:
        self.world.note('sync state: leader %s, voters %s, quorum %d' % (sync.leader, ','.join(sync.voters) or 'none', sync.quorum))
        self.write('sync', leader=sync.leader, sync_standby=','.join(sync.voters) or None, quorum=str(sync.quorum) if sync.leader else None)


@functools.lru_cache(maxsize=256)
def parsed(text: str) -> dict:
    return json.loads(text)


def is_synchronous(config: dict) -> bool:
    return config.get('synchronous_mode', 'off') != 'off'


def is_strict(config: dict) -> bool:
    return is_synchronous(config) and bool(config.get('synchronous_mode_strict'))
