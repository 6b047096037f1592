"""The writes that clients were promised, and the invariants on them. A set of writes is an int with a bit for each."""
from __future__ import annotations

from typing import TYPE_CHECKING

from simulation.allowance import LAST_COPY

if TYPE_CHECKING:
    from simulation.statefulset import Volume
    from simulation.world import World


class Ledger:
    def __init__(self, world: World) -> None:
        self.world = world
        self.written = 0
        # the writes that have to survive
        self.acknowledged = 0
        # the writes of which a fault has destroyed a copy
        self.endangered = 0
        self.destructions = 0

    def write(self) -> int:
        """Returns a new write."""
        self.written += 1
        return 1 << self.written

    def acknowledge(self, writes: int) -> None:
        self.acknowledged |= writes

    def consumed(self, writes: int) -> None:
        """A client has received and removed these messages, which is no loss."""
        self.acknowledged &= ~writes

    def forgive(self, writes: int, allowance: str) -> None:
        """Gives up writes whose loss the declared durability allows, or the user has chosen (allowance.py)."""
        if self.acknowledged & writes:
            self.world.note('given up, because %s: %s' % (allowance, listed(self.acknowledged & writes)))
            self.world.allow(allowance, bin(self.acknowledged & writes).count('1'))
            self.acknowledged &= ~writes

    def promoted(self, name: str, writes: int) -> None:
        self.world.note('%s becomes the primary' % name)
        self.world.count('model promotion')
        if self.acknowledged & ~writes:
            self.world.violate('promotion', '%s is promoted without the acknowledged %s' % (name, listed(self.acknowledged & ~writes)))

    def bootstrapped(self, name: str) -> None:
        """Call it when a member creates a new database."""
        self.world.note('%s bootstraps' % name)
        self.world.count('model bootstrap')
        for other, volume in self.world.cluster.volumes.items():
            if other != name and volume.data is not None and self.world.model.has_data(volume):
                self.world.violate('bootstrap', '%s bootstraps, although %s has the data of an earlier bootstrap' % (name, other))

    def stored(self, without: Volume | None = None) -> int:
        writes = 0
        for volume in self.world.cluster.volumes.values():
            if volume.data is not None and volume is not without:
                writes |= self.world.model.writes_on(volume)
        return writes

    def destroyed(self, volume: Volume) -> None:
        """Call it before a fault destroys the data of a volume."""
        if volume.data is not None:
            self.destructions += 1
            self.endangered |= self.world.model.writes_on(volume)
            self.forgive(~self.stored(without=volume), LAST_COPY.name)

    def check(self) -> None:
        lost = self.acknowledged & ~self.stored()
        if lost:
            self.world.violate('last copy', 'no volume has the acknowledged %s any more' % listed(lost))


def listed(writes: int) -> str:
    numbers = [str(number) for number in range(writes.bit_length()) if writes >> number & 1]
    return 'write %s' % numbers[0] if len(numbers) == 1 else 'writes %s' % ', '.join(numbers)
