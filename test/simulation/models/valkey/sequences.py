"""Sequences of faults that random histories rarely have, for mutations and `--faults`. Each yields its pauses in seconds."""
from __future__ import annotations

import copy
from typing import TYPE_CHECKING, Callable, Iterator

from simulation.statefulset import Pod
from simulation.world import API

if TYPE_CHECKING:
    from simulation.models.valkey import Model

Pauses = Iterator[float]
NAMES = ('shrink_to_old_primary', 'shrink_to_cut_replica', 'cut_after_shrink', 'grow_without_agent', 'grow_around_cut_primary',
         'return_with_new_addresses', 'rollback_without_agent', 'rollback_with_stale_replica')


def begin(model: Model, name: str) -> str | None:
    """A history has one sequence, which begins in a healthy cluster with three or more members, unless it adds them."""
    faults = model.world.faults
    if faults.changes or model.trouble() or (len(model.members()) == 1 and not name.startswith('grow')):
        return None
    pauses = getattr(Sequences(model), name)()

    def proceed() -> str:
        pause = next(pauses, None)
        if pause is not None:
            faults.after(pause, proceed)
        return name
    return proceed()


class Sequences:
    def __init__(self, model: Model) -> None:
        self.model, self.faults, self.cluster = model, model.world.faults, model.world.cluster
        self.primary, *self.replicas = sorted(self.cluster.running.values(), key=lambda pod: pod.name != model.primary())

    def scale(self, members: int) -> None:
        self.faults.apply({**self.model.world.props, 'members': members})

    def cut(self, *others: str) -> None:
        """Cuts off the first primary."""
        self.faults.cut(self.primary.name, [*(name for name in self.cluster.pods if name != self.primary.name), *others])

    def snapshot(self, pod: Pod) -> Callable[[], None]:
        data = copy.deepcopy(pod.volume.data)
        return lambda: self.model.roll_back(pod, data)

    def shrink_to_old_primary(self) -> Pauses:
        self.cut()
        yield 15
        self.scale(1)

    def return_with_new_addresses(self) -> Pauses:
        yield from self.shrink_to_old_primary()
        for pod in self.replicas:
            self.cluster.stop(pod)
        yield 3
        self.faults.end()
        self.faults.cut(self.primary.name, [API])
        self.scale(3)

    def shrink_to_cut_replica(self) -> Pauses:
        self.cluster.stop(self.primary)
        yield 15
        self.cut()
        self.scale(1)

    def cut_after_shrink(self) -> Pauses:
        yield 10
        self.scale(3)
        while self.primary.server.agent.status()['members'] > 3:
            yield 1
        self.cut()

    def grow_without_agent(self) -> Pauses:
        self.primary.server.end('agent', back_off=40)
        self.scale(3)
        yield 15
        self.cut()

    def grow_around_cut_primary(self) -> Pauses:
        self.cut(API)
        yield 1
        self.scale(5)

    def rollback_without_agent(self) -> Pauses:
        self.primary.server.end('agent', back_off=40)
        restore = self.snapshot(self.primary)
        yield 15
        for pod in self.replicas:
            self.cluster.stop(pod)
        restore()

    def rollback_with_stale_replica(self) -> Pauses:
        stale, current = self.replicas[:2]
        self.cluster.stop(stale, back_off=25)
        restore = self.snapshot(self.primary)
        yield 15
        self.cluster.stop(current)
        restore()
        yield 5
        self.cluster.stop(current, back_off=40)
