"""One history's clock, network and trace. Everything that a program does outside of its process passes through `World.call`."""
from __future__ import annotations

import contextlib
import random
from typing import TYPE_CHECKING, Any, Callable, Counter, Iterator, NoReturn, TypeVar

from simulation.allowance import Allowance
from simulation.api_server import ApiServer
from simulation.ledger import Ledger
from simulation.model import Model
from simulation.script import Script
from simulation.statefulset import Cluster
from simulation.variants import Variant, Variants

if TYPE_CHECKING:
    from simulation.faults import Faults

CONTROLLER, API = 'controller', 'api'
EPOCH = 1_700_000_000.0
# What happens to a single call of the controller. `late` and `stale` let time pass before and after it is applied.
GLITCHES = ('failed', 'failed but applied', 'late', 'stale', 'stale', 'restart before', 'restart after')
# What operators do on a normal day. It must need no manual step.
ORDINARY = ('drain', 'new_revision', 'changed_props', 'hibernate')

T = TypeVar('T')


class Violation(BaseException):
    """An invariant has failed. Like the next two, it is no Exception, so that no program catches it."""

    def __init__(self, invariant: str, text: str) -> None:
        super().__init__('%s: %s' % (invariant, text))
        self.invariant = invariant


class Restart(BaseException):
    """The controller's process ends."""


class End(BaseException):
    """The history ends, with its outcome."""


class World:
    active: World
    faults: Faults

    def __init__(self, seed: int, variants: Variants, model: type[Model], coverage: Counter[str], traces: bool,
                 props: dict[str, Any] | None, allowances: dict[str, Allowance], script: Script | None) -> None:
        World.active = self
        self.random = random.Random(seed)
        self.variants, self.coverage = variants, coverage
        self.allowances, self.script = allowances, script
        # the keys of the coverage that this history has counted
        self.counted: set[str] = set()
        self.trace: list[str] | None = [] if traces else None
        self.now = self.next_tick = 0.0
        self.is_ticking = False
        # the timeouts of parallel calls pass together
        self.parallel_seconds: float | None = None
        self.actor = CONTROLLER
        # the probability of a glitch in each call of the controller, and how many there were
        self.noise, self.glitches = 0.0, 0
        # pairs of members, CONTROLLER and API, in both orders; a pair is listed once for each fault
        self.cuts: list[tuple[str, str]] = []
        # the controller's calls so far, and those that now fail each time: the target and `what`
        self.calls: dict[tuple[str, str], None] = {}
        self.refused: list[tuple[str, str]] = []
        # the calls of the controller's current loop whose last attempt was refused
        self.failed_calls: list[tuple[str, str]] = []
        # by actor: its server, whose end its programs share, and what they remember of the reports
        self.report_copies: dict[str, tuple[Any, dict]] = {}
        self.before_tick: Callable[[], None] = lambda: None
        # the first value of each prop is the most frequent
        chosen = {name: self.random.choice([values[0], *values]) for name, values in variants.axes.items()}
        if props is None and seed % 4 == 3:
            chosen['whenScaled'] = variants.when_scaled[-1]
        if script:
            chosen = {**{name: values[0] for name, values in variants.axes.items()}, **script.props}
        self.variant: Variant = variants.with_props({**chosen, **(props or {})})
        self.api, self.ledger = ApiServer(self), Ledger(self)
        self.cluster = Cluster(self)
        self.model = model(self)

    @property
    def props(self) -> dict[str, Any]:
        return self.variant.props

    @property
    def want(self) -> dict:
        """The rendered configuration of the controller. Don't change it."""
        return self.variant.want

    def note(self, text: str) -> None:
        if self.trace is not None:
            self.trace.append('%7.1f  %s' % (self.now, text))

    def count(self, key: str) -> None:
        """Adds to the coverage in the summary. The first word of the key is its section."""
        self.coverage[key] += 1
        self.counted.add(key)

    def section(self, name: str) -> list[str]:
        """What this history has counted in a section of the coverage."""
        return sorted(key.partition(' ')[2] for key in self.counted if key.startswith(name + ' '))

    def is_ordinary(self) -> bool:
        """Whether only applies, drains and hibernation have happened. Glitches of single calls are ordinary too."""
        return all(name in ORDINARY + self.model.ORDINARY for name in self.section('fault'))

    def allow(self, name: str, writes: int = 0) -> None:
        """Checks the bounds of an allowance, and counts the histories that use it."""
        if 'forgiven ' + name not in self.counted:
            self.count('forgiven ' + name)
        allowance = self.allowances.get(name)
        if allowance is None:
            self.violate('exception', 'allowances.py lacks %r' % name)
        if allowance.max_writes is not None and writes > allowance.max_writes:
            self.violate('allowance', '%s: %d writes are lost, of at most %d' % (name, writes, allowance.max_writes))
        is_expected = name in self.script.allowances if self.script else allowance.is_ordinary or not self.is_ordinary()
        if not is_expected:
            self.violate('allowance', '%s, which the faults of this history do not excuse' % name)

    def violate(self, invariant: str, text: str) -> NoReturn:
        raise Violation(invariant, text)

    def end(self, allowance: str) -> NoReturn:
        """Ends a history that can't converge (allowance.py)."""
        self.allow(allowance)
        raise End(allowance)

    def chance(self, probability: float) -> bool:
        return self.random.random() < probability

    def sleep(self, seconds: float) -> None:
        """Lets the cluster run. Within a tick no time passes: a member's program can't block."""
        if self.is_ticking:
            return
        until, actor = self.now + seconds, self.actor
        self.is_ticking = True
        try:
            while self.next_tick <= until:
                self.now, self.next_tick = self.next_tick, self.next_tick + self.model.TICK_SECONDS
                self.before_tick()
                self.cluster.tick()
                self.model.tick()
                self.ledger.check()
        finally:
            self.now, self.actor, self.is_ticking = max(self.now, until), actor, False

    def connected(self, one: str, other: str) -> bool:
        """Whether the network is intact between two of the members, CONTROLLER and API."""
        return not self.cuts or (one, other) not in self.cuts

    @contextlib.contextmanager
    def acting(self, member: str) -> Iterator[None]:
        """The calls within are those of a member."""
        before, self.actor = self.actor, member
        try:
            yield
        finally:
            self.actor = before

    def call(self, target: str, what: str, perform: Callable[[], T], timeout: float = 3) -> T:
        """Returns `perform()`, or raises OSError. `target` is a member or API, and `what` the kind of the call, without arguments."""
        if self.actor != CONTROLLER or self.is_ticking:
            return self.deliver(target, perform, timeout)
        self.calls[target, what] = None
        if (target, what) in self.refused:
            self.failed_calls.append((target, what))
            raise ConnectionResetError('connection reset by peer')
        if not (self.noise and self.random.random() < self.noise):
            return self.deliver(target, perform, timeout)
        return self.disturb(self.random.choice(GLITCHES), target, what, perform, timeout)

    def deliver(self, target: str, perform: Callable[[], T], timeout: float) -> T:
        if not self.connected(self.actor, target):
            self.time_out(timeout)
        if target != API and not self.cluster.is_reachable(target):
            raise ConnectionRefusedError('connection refused')
        return perform()

    def disturb(self, glitch: str, target: str, what: str, perform: Callable[[], T], timeout: float) -> T:
        self.glitches += 1
        self.count('glitch ' + glitch)
        self.note('GLITCH %s: %s to %s' % (glitch, what, target))
        if glitch == 'failed':
            raise ConnectionResetError('connection reset by peer')
        if glitch == 'restart before':
            raise Restart()
        if glitch == 'late':
            self.sleep(self.delay())
        result = self.deliver(target, perform, timeout)
        if glitch == 'restart after':
            raise Restart()
        if glitch == 'failed but applied':
            self.time_out(timeout)
        if glitch == 'stale':
            self.sleep(self.delay())
        return result

    def delay(self) -> float:
        """Longer than any timeout if the controller's process is paused."""
        return self.random.choice((3, 3, 6, 12, 30))

    def time_out(self, seconds: float) -> NoReturn:
        if self.parallel_seconds is None or self.is_ticking:
            self.sleep(seconds)
        else:
            self.parallel_seconds = max(self.parallel_seconds, seconds)
        raise TimeoutError('timed out')

    def poll(self, function: Callable[[str, str], T], hosts: dict[str, str]) -> dict[str, T]:
        """Replaces the threads of observation.py by calls in a random order."""
        names = list(hosts)
        if self.noise:
            self.random.shuffle(names)
        before, self.parallel_seconds = self.parallel_seconds, 0
        try:
            found = {name: function(name, hosts[name]) for name in names}
            self.sleep(self.parallel_seconds)
        finally:
            self.parallel_seconds = before
        return {name: found[name] for name in hosts}


def current() -> World:
    return World.active
