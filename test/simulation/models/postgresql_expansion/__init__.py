"""PostgreSQL on volumes that fill up and are expanded. A container with a full volume crashes, and its sidecar runs on."""
from __future__ import annotations

import dataclasses
import types
from typing import Any

from cdk8s_patterns.expansion import expansion_plan, volume_expansion
from simulation import seams
from simulation.api_server import Rejection, Request, check_preconditions
from simulation.models import postgresql
from simulation.statefulset import Volume
from simulation.world import CONTROLLER, World, current

GIB = 1 << 30
TEMPLATE, FIRST_DATA, MOST_DATA = 10 * GIB, GIB, 45 * GIB
# What the docs promise: growth by half, to whole GiB, from this share, and more for each further expansion of the day.
THRESHOLD, FACTORS = 0.7, (1.5, 2, 3, 4)
POLL = 'get usage'


@dataclasses.dataclass
class Disk:
    requested: int = TEMPLATE
    capacity: int = TEMPLATE
    version: int = 0
    # when the driver has finished
    due: float = 0
    annotations: dict = dataclasses.field(default_factory=dict)
    # how often the controller has expanded it beyond the declared size
    growths: int = 0


class Model(postgresql.Model):
    FAULTS = {**postgresql.Model.FAULTS, 'data_growth': 15, 'no_expansion': 4, 'slow_driver': 4, 'manual_expansion': 5}

    def __init__(self, world: World) -> None:
        super().__init__(world)
        self.disks: dict[Volume, Disk] = {}
        # the bytes that each member needs, and the largest size that the user has declared or requested so far
        self.data, self.chosen, self.allowed = FIRST_DATA, 0, 0
        self.record_props()
        self.forbidden = self.stalled = 0
        # the claims that a user expands just after the controller has read them
        self.raced: set[str] = set()
        self.respond = world.cluster.respond_for_claim
        vars(world.cluster).update(respond_for_claim=self.respond_for_claim)

    @classmethod
    def install(cls) -> None:
        super().install()
        seams.replace(volume_expansion, http_client=types.SimpleNamespace(request=sidecar), concurrently=concurrently)

    def disk(self, volume: Volume) -> Disk:
        return self.disks.setdefault(volume, Disk())

    def bound(self) -> dict[str, Disk]:
        volumes = self.world.cluster.volumes
        return {name: self.disk(volumes[name]) for name in self.world.want['members']
                if name in volumes and volumes[name].node is not None and not volumes[name].deleted}

    def respond_for_claim(self, request: Request, body: Any) -> dict:
        claim = self.respond(request, body)
        volume = self.world.cluster.volumes[request.name.partition('-')[2]]
        disk = self.disk(volume)
        if request.verb == 'patch':
            check_preconditions({'name': request.name, 'resourceVersion': '%s-%d' % (volume.uid, disk.version)}, body)
            if self.forbidden or volume.node is None:
                raise Rejection(403, 'persistentvolumeclaims "%s" is forbidden: it can\'t be resized' % request.name)
            size = expansion_plan.bytes_of(body['spec']['resources']['requests']['storage'])
            self.check_request(request.name, disk, size)
            self.request(disk, size)
            disk.annotations.update(body['metadata'].get('annotations', {}))
            disk.growths += 'annotations' in body['metadata']
        claim['metadata']['annotations'] = {**claim['metadata'].get('annotations', {}), **disk.annotations}
        claim['metadata']['resourceVersion'] = '%s-%d' % (volume.uid, disk.version)
        claim['spec']['resources'] = {'requests': {'storage': str(disk.requested)}}
        if volume.node is None:
            return claim
        if request.verb == 'get' and request.name in self.raced:
            self.raced.remove(request.name)
            self.expand_manually(disk)
        return {**claim, 'status': {'phase': 'Bound', 'capacity': {'storage': str(disk.capacity)}}}

    def check_request(self, name: str, disk: Disk, size: int) -> None:
        self.record_props()
        if size < disk.requested:
            self.world.violate('shrink', 'the request of %s is lowered to %d GiB' % (name, size // GIB))
        if size > self.allowed:
            self.world.violate('maximum', '%s grows to %d GiB' % (name, size // GIB))
        needed = self.data / THRESHOLD * FACTORS[min(disk.growths, len(FACTORS) - 1)] + GIB
        if size > max(self.chosen, needed, *(other.capacity for other in self.disks.values())):
            self.world.violate('waste', '%s grows to %d GiB for %d GiB' % (name, size // GIB, self.data // GIB))

    def record_props(self) -> None:
        props = self.world.props
        self.chosen = max(self.chosen, props['size'] * GIB)
        self.allowed = max(self.allowed, props['size'] * GIB, (props['maxSize'] or 0) * GIB)

    def request(self, disk: Disk, size: int) -> None:
        self.world.count('model expansion')
        disk.requested, disk.version, disk.due = size, disk.version + 1, self.world.now + self.world.random.choice((0, 6, 20))

    def tick(self) -> None:
        self.record_props()
        for disk in self.disks.values():
            if disk.capacity < disk.requested and self.world.now >= disk.due and not self.stalled:
                disk.capacity, disk.version = disk.requested, disk.version + 1
        for pod in list(self.world.cluster.running.values()):
            if self.disk(pod.volume).capacity <= self.data:
                self.world.count('model full volume')
                self.world.cluster.stop(pod, back_off=10)
        super().tick()

    def trouble(self) -> str | None:
        disks, maximum = self.bound(), (self.world.props['maxSize'] or 0) * GIB
        least = max(self.world.props['size'] * GIB, min(max((one.capacity for one in disks.values()), default=0), maximum))
        for name, disk in disks.items():
            # a sidecar that doesn't respond is reported only after minutes
            is_measured = maximum and (name, POLL) not in self.world.refused
            if disk.capacity < least or (is_measured and self.data >= THRESHOLD * disk.capacity):
                return 'the volume of %s has only %d GiB' % (name, disk.capacity // GIB)
        return super().trouble()

    def resolve(self, why: str) -> bool:
        """Only a volume that may not grow needs the user."""
        props = self.world.props
        is_full = props['maxSize'] is None and any(disk.capacity <= self.data for disk in self.bound().values())
        if is_full or 'raise it' in why:
            self.world.count('manual larger size')
            self.world.faults.apply({**props, 'size': 50} if is_full else {**props, 'maxSize': 100})
            return True
        return super().resolve(why)

    def fault_data_growth(self) -> str | None:
        self.data = min(self.data + self.world.random.choice((2, 6, 15)) * GIB, MOST_DATA)
        return 'to %d GiB' % (self.data // GIB)

    def fault_no_expansion(self) -> str | None:
        return self.for_a_while('forbidden', 'the StorageClass allows no expansion')

    def fault_slow_driver(self) -> str | None:
        return self.for_a_while('stalled', 'the CSI driver expands no volume')

    def for_a_while(self, counter: str, description: str) -> str:
        def add(amount: int) -> None:
            setattr(self, counter, getattr(self, counter) + amount)
        add(1)
        return self.world.faults.lasting(description, lambda: add(-1))

    def fault_manual_expansion(self) -> str | None:
        disks = self.bound()
        if not disks or self.forbidden:
            return None
        name = self.world.random.choice(sorted(disks))
        if self.world.chance(0.5):
            self.raced.add('data-' + name)
            return name + ', after its next reading'
        self.expand_manually(disks[name])
        return name

    def expand_manually(self, disk: Disk) -> None:
        self.request(disk, disk.requested + self.world.random.choice((1, 30)) * GIB)
        self.chosen = max(self.chosen, disk.requested)

    def end_faults(self) -> None:
        super().end_faults()
        self.raced.clear()


def sidecar(method: str, url: str, timeout: float) -> dict:
    world, name = current(), url[len('http://'):].partition('.')[0]
    model: Any = world.model
    pod = world.cluster.pods.get(name)
    if pod is None or pod.node is None or pod.props['maxSize'] is None:
        raise ConnectionRefusedError('connection refused')
    if pod.node in world.cluster.down or not world.connected(CONTROLLER, name):
        world.time_out(timeout)
    capacity = model.disk(pod.volume).capacity
    usage = {'data': {'total': capacity, 'available': max(capacity - model.data, 0)}}
    return world.call(name, POLL, lambda: usage, timeout) if world.cluster.is_reachable(name) else usage


def concurrently(function: Any, members: list[str]) -> list:
    return list(current().poll(lambda name, _: function(name), dict(zip(members, members))).values())
