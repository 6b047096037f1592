"""Invariants of the controller's steps that delete data (data-deletion.md). ledger.py checks that no last copy is lost, whatever deletes it."""
from __future__ import annotations

from typing import Any

from simulation.statefulset import CONFIRMS, Volume
from simulation.world import World

APPROVED = 'cdk8s-patterns/approved-data-deletion'


class Deletions:
    """Of one loop. What changes while the loop runs isn't held against the controller."""

    def __init__(self, world: World) -> None:
        self.world, self.cluster = world, world.cluster
        self.had_data = [volume for volume in self.cluster.volumes.values() if self.has_data(volume)]
        self.needed_confirmation = self.cluster.annotation(CONFIRMS) == 'true'

    def has_data(self, volume: Volume) -> bool:
        return volume.data is not None and self.world.model.has_data(volume)

    def before(self, step: str, argument: Any) -> None:
        world = self.world
        if self.needed_confirmation and self.cluster.annotation(CONFIRMS) == 'true' and not self.cluster.has_unused_approval():
            world.violate('confirmation', 'the step %s runs without a confirmation' % step)
        with_data = [name for name, volume in self.cluster.volumes.items() if volume in self.had_data and self.has_data(volume)]
        if step == 'free_node' and argument in with_data and world.model.writes_on(self.cluster.volumes[argument]):
            world.violate('deletion', 'the volume of %s is deleted for its node, although it has data' % argument)
        if step == 'move_added' and argument in with_data and self.has_needed_writes(argument):
            world.violate('deletion', 'the volume of %s is deleted before the other members have its data' % argument)
        if step == 'bootstrap' and with_data:
            world.violate('deletion', 'the bootstrap marker is deleted, although %s has data' % with_data[0])
        if step == 'delete_claim' and argument['member'] in with_data and self.has_needed_writes(argument['member']):
            world.violate('deletion', 'the claim of %s is deleted before the remaining members have its data' % argument['member'])

    def after(self, step: str) -> None:
        if self.cluster.has_unused_approval():
            self.world.violate('confirmation', 'the confirmation of the step %s remains valid' % step)

    def has_needed_writes(self, removed: str) -> bool:
        world, volumes = self.world, self.cluster.volumes
        writes = world.model.writes_on(volumes[removed]) & world.ledger.acknowledged & ~world.ledger.endangered
        for name in world.want['members']:
            if name != removed and name in volumes and volumes[name].data is not None:
                writes &= ~world.model.writes_on(volumes[name])
        return bool(writes)
