"""Hooks that each engine implements for the shared programs (docs/reference/engine-programs.md).

An engine has `engine.py` with a class `Engine` for the controller (controller.py), and optionally `member.py` with a class `Member` for the preStop
hook (switchover.py). Every hook has a default. Hooks that decide are pure functions of `want`, the desired state, and `seen`, the observed state.
Hooks that act can be interrupted at any time: a step is complete when its effect is observed.

The programs run in the engine's image, and need only Python 3.9 and its standard library.
"""
import functools
from typing import Any, Dict, Generic, List, Mapping, NamedTuple, Optional, Tuple, TypeVar

from ..common.watches import Watches

# The name of a step and its argument: ('evict', 'orders-2'), or ('wait', reason).
Step = Tuple[str, Any]
# An engine's extensions of the types in state.py.
Want = TypeVar('Want')
Seen = TypeVar('Seen')
# The end of a message that is no failure, however long it lasts.
ENDS_BY_ITSELF = 'this wait ends by itself'


class Problem(NamedTuple):
    """Something that the user has to correct. It is reported as a Warning Event and in the report `why`, while healing continues."""

    # The reason of the Event, such as 'SettingRejected'.
    reason: str
    message: str
    # Whether healthy outdated pods are kept, because their replacements would fail.
    holds_rollout: bool = False


class Observation(NamedTuple):
    """The minimal result of `Member.observe`."""

    step: Optional[str]


class Engine(Generic[Want, Seen]):
    """The engine's part of the reconcile loop. Each loop observes the cluster and runs one step."""

    # The engine's own steps, each with the start of the message for its failure. %s is the member.
    STEPS: Dict[str, str] = {}
    # The steps that delete data, each with what it deletes. `confirmDataDeletion` applies to them. %s is the argument, or its entry `member` or
    # `what`.
    DELETES: Dict[str, str] = {}
    # Limits of the server for system passwords, by key of the Secret.
    MAX_PASSWORD_BYTES: Dict[str, int] = {}
    # A longer pause between the loops while there is nothing to do.
    IDLE_PAUSE_SECONDS: Optional[float] = None
    # The digest of the declaration that was provisioned. Set it to None to provision again.
    provisioned: Optional[str] = None

    def __init__(self, namespace: str) -> None:
        self.namespace = namespace

    @functools.cached_property
    def _watches(self) -> Watches:
        """Shared with the controller, which checks their answers before each step. No part of the contract."""
        return Watches()

    def lacking_in_image(self, want: Want) -> List[str]:
        """Returns what members need and the controller's image lacks, if they share it. Then no member is replaced. Called once."""
        return []

    def observe(self, want: Want, pods: Dict[str, Any]) -> Mapping[str, Any]:
        """Returns the engine's part of `seen`. `pods` is the state of the pods (pods.py).

        `members` has the status of each member, at least whether it is `empty`, or None if it doesn't respond. `leader` is the member to replace
        last, or None. Further keys are for the other hooks.
        """
        return {'members': {name: {'empty': False} for name in pods}, 'leader': None}

    def available(self, seen: Seen) -> bool:
        """Whether the cluster accepts administrative commands. Otherwise `heal` is the only hook that can return a step."""
        return True

    def heal(self, want: Want, seen: Seen) -> Step:
        """Returns the step for an unavailable cluster, such as a bootstrap or a failover, or the reason to wait."""
        return 'wait', 'there is no primary'

    def healthy(self, member: Any) -> bool:
        """Whether a member is healthy. A rolling update continues only if all members are."""
        return member is not None

    def diagnose(self, name: str, seen: Seen) -> str:
        """Describes the problem of a member that responds, but isn't healthy or ready."""
        return name + ' is running but not ready: check its readiness probe'

    def problems(self, want: Want, seen: Seen) -> List[Problem]:
        """Returns what the user has to correct, such as settings that the server rejects. Also called for an unavailable cluster."""
        return []

    def record_state(self, want: Want, seen: Seen) -> Optional[Step]:
        """Returns the most urgent step: it persists state that is needed later and can't be observed then."""
        return None

    def switchover(self, want: Want, seen: Seen) -> Optional[Step]:
        """Returns a step that replaces a primary that runs but can't serve."""
        return None

    def reconcile(self, want: Want, seen: Seen) -> Optional[Step]:
        """Returns a step that precedes provisioning and rolling updates, such as changing settings or rejoining a member, or a reason to wait."""
        return None

    def can_provision(self, seen: Seen) -> bool:
        """Whether writes are confirmed with the declared durability, so that `provision` wouldn't block."""
        return True

    def is_starting(self, seen: Seen) -> bool:
        """Whether clients wait for the first provisioning, and no decision needs time between two checks. The next loop then follows sooner."""
        return False

    def provision(self, want: Want) -> None:
        """Creates and updates declared objects, such as databases and users. Must be idempotent. An OSError is reported, and blocks no healing."""

    def reinitialize(self, want: Want, seen: Seen) -> Optional[Step]:
        """Returns a step for a member whose data is unusable. Called when no pod is being created or deleted, and no broken pod is outdated."""
        return None

    def finish(self, want: Want, seen: Seen) -> Optional[Step]:
        """Returns a step or a reason to wait, when all pods are up to date and all members are healthy."""
        return None

    def needs_claim(self, name: str, want: Want, seen: Seen) -> Optional[str]:
        """Returns why the claim of a removed member is kept in spite of `whenScaled: DELETE`. Called when nothing else is left to do."""
        return None

    def needs_removed_members(self, want: Want, seen: Seen) -> Optional[str]:
        """Returns what has to be true before the cluster can do without the removed members, or None. Only with `recallsMembers` (recall.py)."""
        return None if self.available(seen) else 'the cluster is available'

    def is_apply_done(self, want: Want, seen: Seen, why: Optional[str]) -> bool:
        """Whether tools may stop waiting for an apply. Called when no step is due. `why` is the reason to wait, or None."""
        return why is None

    def act(self, step: str, argument: Any) -> None:
        """Runs one of `STEPS`. The message of an OSError is reported."""


class Member:
    """The engine's part of the preStop hook."""

    def __init__(self, name: str, *arguments: str) -> None:
        self.name = name

    def await_start(self) -> None:
        """Waits until a member that has just started can report its status."""

    def observe(self, declared: Optional[int], away: bool) -> Any:
        """Returns the observed state, whose attribute `step` is the next action (scale_down.py).

        `declared` is `spec.replicas` of the StatefulSet, and `away` whether a scale-down removes this member.
        """
        return Observation(None)

    def switchover(self, seen: Any, away: bool) -> None:
        """Makes another member the primary. `seen` is the result of `observe`."""
