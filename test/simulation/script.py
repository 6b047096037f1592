"""Scripted faults. A script names its victims and waits for states, so a change of timing doesn't give it another meaning, as it does a seed."""
from __future__ import annotations

from typing import TYPE_CHECKING, Any, Callable, Iterator, NamedTuple, Union

if TYPE_CHECKING:
    from simulation.statefulset import Pod
    from simulation.world import World

# A script yields seconds, or a condition to wait for.
Waits = Iterator[Union[float, Callable[[], object]]]
# A script whose condition doesn't occur within this time no longer tests its case, and fails.
CONDITION_SECONDS = 1200


class Script(NamedTuple):
    """A row of `SCRIPTS` in a model's `scripted.py`. A mutation has to name it, which shows that it fails without its mend."""

    play: Callable[[Stage], Waits]
    # The other props have the first value of their axis.
    props: dict[str, Any] = {}
    # The manual steps that it may need, as they are counted.
    manual: tuple[str, ...] = ()
    # The allowances that it may use.
    allowances: tuple[str, ...] = ()
    # Otherwise it begins when the new cluster is healthy.
    from_start: bool = False
    # The seeds vary only the timing.
    seeds: int = 5
    # Otherwise a policy rejects the recall of removed members, which would hide the failure of the rule under test.
    recalls: bool = False

    @property
    def name(self) -> str:
        return self.play.__name__


class Stage:
    """What a script works with. Its faults last until `repair()` or its end, after which the cluster has to converge."""

    def __init__(self, world: World, script: Script) -> None:
        self.world, self.cluster, self.faults = world, world.cluster, world.faults
        self.model: Any = world.model
        self.waits = self.play(script)
        self.condition: Callable[[], object] | None = None
        self.until = 0.0
        self.is_over = False

    def member(self, ordinal: int) -> str:
        return '%s-%d' % (self.cluster.name, ordinal)

    def pod(self, ordinal: int) -> Pod:
        return self.cluster.pods[self.member(ordinal)]

    def why(self) -> str:
        return self.cluster.annotation('cdk8s-patterns/why') or ''

    def is_healthy(self) -> bool:
        return not (self.model.trouble() or self.cluster.trouble())

    def fault(self, name: str, on: str | int | None = None) -> None:
        """Causes a fault of faults.py or of the model. `on` is the name or the ordinal of its victim."""
        self.faults.chosen = self.member(on) if isinstance(on, int) else on
        if not self.faults.cause(name):
            self.world.violate('script', 'the fault %s does not apply' % name)
        self.faults.chosen = None

    def apply(self, **props: Any) -> None:
        self.faults.apply({**self.world.props, **props})
        self.faults.record('changed_props', str(props))

    def cut(self, name: str, *others: str) -> None:
        self.faults.record('partition', self.faults.cut(name, list(others)))

    def stop(self, ordinal: int, seconds: float) -> None:
        """Kills a container, and delays its next start."""
        self.cluster.stop(self.pod(ordinal), back_off=seconds)
        self.faults.record('crash', self.member(ordinal))

    def move(self, ordinal: int, node: int | None) -> None:
        """As if the pod and its volume had been placed on that node."""
        pod = self.pod(ordinal)
        pod.node = pod.volume.node = node

    def annotate(self, key: str, value: str) -> None:
        self.cluster.annotate(key, value)

    def repair(self) -> None:
        self.faults.end()

    def expect(self, holds: object, text: str) -> None:
        """An invariant of this script alone."""
        if not holds:
            self.world.violate('expectation', text)

    def play(self, script: Script) -> Waits:
        if not script.from_start:
            yield self.is_healthy
        yield from script.play(self)

    def tick(self) -> None:
        self.faults.repair(self.world.now)
        while not self.is_over and self.is_due():
            wait = next(self.waits, None)
            self.is_over = wait is None
            self.condition = wait if callable(wait) else None
            self.until = self.world.now + (CONDITION_SECONDS if callable(wait) else wait or 0)

    def is_due(self) -> bool:
        if self.condition is None:
            return self.world.now >= self.until
        if self.world.now >= self.until:
            code = self.condition.__code__
            self.world.violate('script', 'the condition %s in line %d does not occur' % (code.co_name, code.co_firstlineno))
        return bool(self.condition())
