"""The faults of all engines. `fault_<name>()` causes one, and returns its description, or None if it doesn't apply."""
from __future__ import annotations

from typing import Callable

from simulation.statefulset import Pod
from simulation.world import API, CONTROLLER, World

WEIGHTS: dict[str, float] = {
    'crash': 3, 'node_down': 3, 'power_failure': 1, 'delete_pod': 1, 'force_delete': 1, 'delete_all_pods': 1, 'drain': 1,
    'partition': 4, 'api_outage': 0.5, 'refused_calls': 2, 'controller_down': 1,
    'lost_claim': 2, 'emptied_volume': 1, 'all_claims_lost': 0.5,
    'changed_props': 3, 'new_revision': 1.5, 'client_password': 0.5, 'system_password': 0.5, 'deleted_secret': 0.5,
}
# Of a lasting fault. The last one lasts until the faults end.
SECONDS = (6, 15, 30, 60, 1000, 1000)
# Only the volumes of removed members may have the last writes then, so the controller has to start them again.
EARLY_HIBERNATION = 'model hibernation in a scale-down without a remaining member'
EARLY_SCALE_DOWN = 'model scale-down before a majority is ready'
HASTY_SCALING = 'model change of members during a scale-down'


class Faults:
    """Each history has its own subset of the faults: with all of them at once, they would hide each other's rare combinations."""

    def __init__(self, world: World) -> None:
        self.world, self.cluster, self.random = world, world.cluster, world.random
        weights = {name: weight for name, weight in {**WEIGHTS, **world.model.WEIGHTS, **world.model.FAULTS}.items() if weight}
        self.names = self.random.choices(list(weights), list(weights.values()), k=self.random.choice((2, 3, 4, 6, 12)))
        # the probability of a fault in three seconds
        self.rate = 0.0
        self.repairs: list[tuple[float, Callable[[], object]]] = []
        self.controller_down = 0
        # the victim that a script has named
        self.chosen: str | None = None
        # the number of faults and repairs so far
        self.changes = 0
        # when the Deployment replaces the controller after an apply
        self.replace_controller_at: float | None = None

    def tick(self) -> None:
        if self.repairs and self.rate:
            self.repair(self.world.now)
        while self.rate and self.world.chance(self.rate * min(self.world.model.TICK_SECONDS / 3, 1)):
            self.cause(self.random.choice(self.names))

    def cause(self, name: str) -> bool:
        """Returns whether the fault applies."""
        key, was_counted = 'fault ' + name, 'fault ' + name in self.world.counted
        # a fault excuses the losses that it causes at once
        self.world.counted.add(key)
        description = getattr(self.world.model if name in self.world.model.FAULTS else self, 'fault_' + name)()
        if description is not None:
            self.record(name, description)
        elif not was_counted:
            self.world.counted.remove(key)
        return description is not None

    def record(self, name: str, description: str) -> None:
        self.changes += 1
        self.world.count('fault ' + name)
        self.world.note('FAULT %s: %s' % (name, description))

    def lasting(self, description: str, undo: Callable[[], object]) -> str:
        def repair() -> None:
            self.world.note('REPAIRED ' + description)
            undo()
        seconds = float('inf') if self.world.script else self.random.choice(SECONDS)
        self.repairs.append((self.world.now + seconds, repair))
        return description

    def after(self, seconds: float, fault: Callable[[], str | None]) -> None:
        """The second part of a fault, unless the time for new faults is over by then."""
        def cause() -> None:
            if self.rate or self.world.script:
                self.world.note('FAULT, continued: %s' % fault())
        self.repairs.append((self.world.now + seconds, cause))

    def repair(self, until: float) -> None:
        due, self.repairs = [one for one in self.repairs if one[0] <= until], [one for one in self.repairs if one[0] > until]
        self.changes += len(due)
        for _, undo in due:
            undo()

    def end(self) -> None:
        self.repair(float('inf'))
        self.world.model.end_faults()

    def victim(self) -> Pod | None:
        """The primary is chosen more often than the others."""
        if self.chosen:
            return self.cluster.pods.get(self.chosen)
        pods = [pod for pod in self.cluster.pods.values() if pod.node is not None]
        primary = self.world.model.primary()
        pods += [pod for pod in pods if pod.name == primary]
        return self.random.choice(pods) if pods else None

    def on_victim(self, action: Callable[[Pod], object]) -> str | None:
        pod = self.victim()
        return None if pod is None or action(pod) is False else pod.name

    def fault_crash(self) -> str | None:
        return self.on_victim(lambda pod: self.cluster.stop(pod, back_off=self.random.choice((0, 0, 10, 40))))

    def fault_node_down(self) -> str | None:
        pod = self.victim()
        return None if pod is None else self.switch_off(pod)

    def fault_power_failure(self) -> str | None:
        """The nodes return one by one."""
        return '; '.join(filter(None, [self.switch_off(pod) for pod in list(self.cluster.pods.values())])) or None

    def switch_off(self, pod: Pod) -> str | None:
        node = pod.node
        if node is None or node in self.cluster.down:
            return None
        self.cluster.down[node] = self.world.now
        for other in [other for other in self.cluster.running.values() if other.node == node]:
            self.cluster.stop(other)
        return self.lasting('the node of %s is down' % pod.name, lambda: self.cluster.down.pop(node))

    def fault_delete_pod(self) -> str | None:
        return self.on_victim(self.cluster.terminate)

    def fault_kubelet_stop(self) -> str | None:
        """Only with `--faults`. As after a failed liveness probe, or in the shutdown of a node."""
        return self.on_victim(self.cluster.restart)

    def fault_force_delete(self) -> str | None:
        return self.on_victim(lambda pod: self.cluster.terminate(pod, force=True))

    def fault_delete_all_pods(self) -> str | None:
        for pod in self.cluster.pods.values():
            self.cluster.terminate(pod)
        return 'all pods'

    def fault_drain(self) -> str | None:
        return self.on_victim(self.cluster.evict)

    def fault_partition(self) -> str | None:
        pod = self.victim()
        if pod is None:
            return None
        peers = [name for name in self.cluster.pods if name != pod.name]
        some = self.random.sample(peers, self.random.randint(0, len(peers)))
        others = self.random.choice(([*peers, API, CONTROLLER], [*peers, API, CONTROLLER], peers, some, [*some, API], [CONTROLLER]))
        return self.cut(pod.name, others) if others else None

    def fault_api_outage(self) -> str | None:
        return self.cut(API, [API, CONTROLLER, *(claim.partition('-')[2] for claim in self.world.want['claims'])])

    def cut(self, name: str, others: list[str]) -> str:
        pairs = [pair for other in others for pair in ((name, other), (other, name))]
        self.world.cuts += pairs

        def undo() -> None:
            for pair in pairs:
                self.world.cuts.remove(pair)
        return self.lasting('%s is cut off from %s' % (name, 'all' if name == API else ', '.join(others)), undo)

    def refusable_calls(self) -> list[tuple[str, str]]:
        """Without its own annotation and Events the controller can't say why."""
        return [call for call in self.world.calls if not call[1].startswith(('patch statefulsets', 'patch reports', 'create events'))]

    def fault_refused_calls(self) -> str | None:
        """One kind of the controller's calls fails each time."""
        calls = self.refusable_calls()
        if not calls:
            return None
        call = self.random.choice(calls)
        self.world.refused.append(call)
        return self.lasting('%s refuses %s' % call, lambda: self.world.refused.remove(call))

    def fault_controller_down(self) -> str | None:
        self.controller_down += 1

        def undo() -> None:
            self.controller_down -= 1
        return self.lasting('the controller is down', undo)

    def fault_lost_claim(self) -> str | None:
        return self.on_victim(self.lose_claim)

    def fault_all_claims_lost(self) -> str | None:
        for pod in list(self.cluster.pods.values()):
            self.lose_claim(pod)
        return 'the claims of all pods'

    def lose_claim(self, pod: Pod) -> None:
        self.empty(pod)
        pod.volume.deleted = True
        self.cluster.terminate(pod)

    def fault_emptied_volume(self) -> str | None:
        return self.on_victim(self.empty)

    def empty(self, pod: Pod) -> None:
        if pod.name in self.cluster.running:
            self.cluster.stop(self.cluster.running[pod.name])
        self.world.ledger.destroyed(pod.volume)
        pod.volume.data = None

    def fault_changed_props(self) -> str | None:
        axes, props = self.world.variants.axes, self.world.props
        changes = [(name, value) for name, values in axes.items() if name not in self.world.model.FIXED for value in values
                   if value != props[name] and self.world.model.may_change(name, value)]
        # the docs require the same members after a hibernation
        changes = [change for change in changes if change[0] != 'members' or not self.cluster.is_hibernated]
        if not changes:
            return None
        name, value = self.random.choice(changes)
        self.apply({**props, name: value})
        return '%s from %s to %s' % (name, props[name], value)

    def fault_new_revision(self) -> str | None:
        self.cluster.edits += 1
        self.apply(self.world.props)
        return 'the pod template has changed'

    def apply(self, props: dict) -> None:
        """The previous controller runs on for a moment."""
        members = len(self.world.want['members'])
        if props.get('members', members) < members and len(self.cluster.ready_members()) * 2 <= members:
            self.world.count(EARLY_SCALE_DOWN)
        if props.get('members', members) != members and len(self.cluster.pods) > members:
            self.world.count(HASTY_SCALING)
        self.cluster.apply(self.world.variants.with_props(props))
        self.replace_controller_at = self.world.now + self.random.choice((0, 3, 9))

    def fault_hibernate(self) -> str | None:
        """Only with `--faults`. One apply scales the StatefulSet and the controller to zero, and another one back."""
        def hibernate(value: bool) -> None:
            self.cluster.is_hibernated = value
            self.apply(self.world.props)
        if self.cluster.is_hibernated:
            return None
        if self.cluster.strands_removed_members():
            self.world.count(EARLY_HIBERNATION)
        hibernate(True)
        return self.lasting('the cluster is hibernated', lambda: hibernate(False))

    def fault_client_password(self) -> str | None:
        return self.change_password(renewable=True)

    def fault_system_password(self) -> str | None:
        return self.change_password(renewable=False)

    def change_password(self, renewable: bool) -> str | None:
        keys = [(spec['name'], key) for spec in self.world.want['secrets'] for key in spec['passwords']
                if spec['renewable'] == renewable and self.world.api.get('secrets', spec['name'])]
        if not keys:
            return None
        name, key = self.random.choice(keys)
        self.world.api.patch('secrets', name, {'stringData': {key: 'changed-%08x' % self.random.getrandbits(32)}})
        return '%s in %s' % (key, name)

    def fault_deleted_secret(self) -> str | None:
        names = [spec['name'] for spec in self.world.want['secrets'] if spec['renewable']]
        if not names:
            return None
        name = self.random.choice(names)
        self.world.api.delete('secrets', name)
        return name
