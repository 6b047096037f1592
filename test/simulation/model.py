"""What the simulation needs to know about an engine. `models/<engine>/__init__.py` has a subclass called `Model`.

Beside it, `variants.ts` has the props (render.ts). `mutations.py`, `scripted.py` and `allowances.py` are tables that import no program (tables.py).
A folder `<engine>_<topic>` has another model for the programs of an engine.
"""
from __future__ import annotations

from typing import TYPE_CHECKING, Any

if TYPE_CHECKING:
    from simulation.statefulset import Pod, Volume
    from simulation.world import World


class Model:
    """The servers of one history. All state is in the instance, and all randomness is from `world.random`."""

    # The class with the controller's hooks.
    ENGINE: type
    # The interval of `tick`. The controller's loops are three seconds apart.
    TICK_SECONDS = 3.0
    # The engine's own faults with their weights. `fault_<name>()` causes one, and returns a description or None if it doesn't apply.
    FAULTS: dict[str, float] = {}
    # Other weights for the faults of all engines (faults.py); 0 turns one off.
    WEIGHTS: dict[str, float] = {}
    # Those of its own faults that are only applies.
    ORDINARY: tuple[str, ...] = ()
    # The manual steps that only a user can decide on, because they dispose of data (README.md). They are counted apart.
    DECISIONS: tuple[str, ...] = ()
    # The props in variants.ts that no fault changes.
    FIXED: tuple[str, ...] = ()
    # After the faults have ended.
    CONVERGENCE_SECONDS = 600
    # How long a user lets the same `why` stand before following its advice.
    PATIENCE_SECONDS = 90

    def __init__(self, world: World) -> None:
        self.world = world

    @classmethod
    def install(cls) -> None:
        """Replaces the seams of the engine's programs, once. A replacement finds the history by `world.current()`, and uses `World.call`."""

    def start(self, pod: Pod) -> None:
        """The container starts, with `pod.volume.data`, which is None on a new volume. `pod.server` is for the state of the process."""
        raise NotImplementedError

    def pre_stop(self, pod: Pod) -> bool:
        """One step of the preStop hook, in each tick until it returns True or the grace period is over."""
        return True

    def stop(self, pod: Pod, clean: bool) -> None:
        """The container ends, after SIGTERM if `clean`. `pod.server` is then removed."""

    def holds_controller(self) -> bool:
        """One step of the preStop hook of the controller, which runs until this returns False."""
        return False

    def ready(self, pod: Pod) -> bool:
        """The readiness probe of a running container."""
        raise NotImplementedError

    def tick(self) -> None:
        """Lets the servers and the members' programs act, and clients write (ledger.py)."""
        raise NotImplementedError

    def writes_on(self, volume: Volume) -> int:
        """The writes that a volume with data has, as the ledger's bits."""
        raise NotImplementedError

    def has_data(self, volume: Volume) -> bool:
        """Whether a volume whose `data` isn't None forbids a bootstrap."""
        return True

    def trouble(self) -> str | None:
        """What differs from the declared state, or None. If the same text lasts, the controller has to say why."""
        raise NotImplementedError

    def primary(self) -> str | None:
        """Faults prefer it."""
        return None

    def pod_ip(self, pod: Pod) -> str:
        return pod.name

    def may_change(self, prop: str, value: Any) -> bool:
        """Whether the docs allow this change of a prop."""
        return True

    def documented_steps(self, why: str) -> tuple[str, ...]:
        """The manual steps that an ordinary history may need, because it has ignored a warning of the docs."""
        return ()

    def before_step(self, step: str, argument: Any) -> None:
        """Called before each step of the controller, for invariants on the step itself."""

    def end_faults(self) -> None:
        """Ends the engine's own lasting faults, unless they use `world.faults.lasting`."""

    def close(self) -> None:
        """The history is over, whatever its outcome."""

    def resolve(self, why: str) -> bool:
        """Called if the cluster doesn't converge. If data is really at stake and `why` has the documented command, runs it and returns True.

        The cluster then has to converge. If there is nothing to run, `world.end(allowance)` ends the history."""
        return False
