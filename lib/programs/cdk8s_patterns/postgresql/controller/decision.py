"""Decides the next step for a PostgreSQL cluster. Every result depends only on the declared and the observed state."""
from typing import Optional

from ...engine import hooks
from ...engine.controller.bootstrap import rebootstrap
from ...engine.hooks import Step
from ..patroni_state import is_healthy, is_strict
from ..upgrade_record import OFFLINE
from . import failover, logical_slots, major_upgrade, repair, retained_wal, settings
from .cluster_state import Member, Members, Seen, Want, are_all_synchronous, responding
from .dynamic_config import CONTROLLER_KEY, difference, shared_config
from .member_problem import describe


class Decisions(hooks.Engine[Want, Seen]):
    def available(self, seen: Seen) -> bool:
        return seen['leader'] is not None

    def healthy(self, member: Optional[Member]) -> bool:
        return is_healthy(member)

    def diagnose(self, name: str, seen: Seen) -> str:
        return describe(name, seen)

    def problems(self, want: Want, seen: Seen) -> list[hooks.Problem]:
        return [*settings.problems(want, seen), *logical_slots.problems(want, seen), *repair.blocked_scale_down(want, seen),
                *retained_wal.problems(want, seen), *major_upgrade.problems(want, seen)]

    def heal(self, want: Want, seen: Seen) -> Step:
        if seen['mark']:
            empty = [name for name, member in responding(seen['members']).items() if member['empty']]
            return rebootstrap(want, seen['mark'], seen['claims'], empty)
        return major_upgrade.progress(want, seen) or failover.next_step(want, seen)

    def record_state(self, want: Want, seen: Seen) -> Optional[Step]:
        """Records the WAL receivers: after an outage, one of them may have the only copy of a write."""
        if not seen['config']:
            return 'wait', '%s hasn\'t stored Patroni\'s configuration yet' % seen['leader']
        now = receivers(want, seen)
        return ('configure', {CONTROLLER_KEY: {'receivers': now}}) if now != seen['receivers'] else None

    def switchover(self, want: Want, seen: Seen) -> Optional[Step]:
        """Switches over from a primary that has lost files and rejects connections, if a majority streams and so has all its writes."""
        following = [name for name in want['members'] if name != seen['leader'] and is_healthy(seen['members'].get(name))]
        # they can't copy this primary
        empty = {name for name, member in responding(seen['members']).items() if member['empty']}
        if seen['damaged'] and not seen['paused'] and len(following) > len(set(want['members']) - empty) // 2:
            return 'switchover', {'member': seen['leader'], 'because': 'it rejects connections: ' + seen['damaged']}
        return None

    def reconcile(self, want: Want, seen: Seen) -> Optional[Step]:
        changes = difference(shared_config(want, seen), seen['config'])
        if changes:
            return 'configure', changes
        if seen['paused']:
            return 'wait', 'Patroni is paused, and no pod is replaced meanwhile: patronictl resume'
        return logical_slots.next_step(want, seen, self.can_provision(seen)) or repair.while_pods_change(want, seen)

    def can_provision(self, seen: Seen) -> bool:
        """Whether a commit would return now, instead of waiting for a synchronous standby."""
        if 'standby_cluster' in seen['config']:
            return False
        return not is_strict(seen['config']) or any(member and member['state'] == 'streaming' for member in seen['members'].values())

    def is_starting(self, seen: Seen) -> bool:
        """Failed starts are counted in checks, so they need the usual pause."""
        failing = any(member and member['failed'] for member in seen['members'].values())
        return seen['leader'] is not None and seen['provisioned'] is None and not failing

    def reinitialize(self, want: Want, seen: Seen) -> Optional[Step]:
        return repair.next_step(want, seen) or major_upgrade.await_check(want, seen)

    def finish(self, want: Want, seen: Seen) -> Optional[Step]:
        return (restart(seen['leader'], seen['members']) or sql_error(seen) or cascading(want, seen) or wrong_label(seen)
                or durability_pending(want, seen) or major_upgrade.progress(want, seen))

    def needs_claim(self, name: str, want: Want, seen: Seen) -> Optional[str]:
        """A failover would wait for a member that the sync state names."""
        is_named = name in (seen['sync']['leader'], *seen['sync']['standbys']) and 'standby_cluster' not in seen['config']
        return 'Patroni still counts it for the quorum' if is_named else None

    def needs_removed_members(self, want: Want, seen: Seen) -> Optional[str]:
        """A removed primary needs a successor, and a member that can't replicate is copied again only beside a healthy majority."""
        if seen['upgrade']['phase'] in OFFLINE and seen['upgrade']['primary'] in want['members']:
            return None
        if seen['leader'] not in (None, *want['members']) and repair.broken(want, seen) and not repair.has_majority(want, seen):
            return 'a remaining member follows the primary'
        return super().needs_removed_members(want, seen)

    def is_apply_done(self, want: Want, seen: Seen, why: Optional[str]) -> bool:
        """Patroni adds a replica to the sync state a few seconds after it streams, and promotes no other."""
        if why:
            return False
        if want['config']['synchronous_mode'] == 'off' or 'standby_cluster' in seen['config']:
            return True
        return are_all_synchronous(want, seen['leader'], seen['members'], seen['sync'])


def restart(leader: Optional[str], members: Members) -> Optional[Step]:
    """Restarts members with a pending restart, the primary first: replicas can't lower a shared parameter before it has."""
    pending = sorted((name for name, member in members.items() if member and member['pending_restart']), key=lambda name: (name != leader, name))
    return ('restart', pending[0]) if pending else None


def sql_error(seen: Seen) -> Optional[Step]:
    """Reports a member that rejects the controller's connection, the primary first."""
    errors = [(seen['leader'], seen['sql_error'])] if seen['sql_error'] else sorted(seen['query_errors'].items())
    return ('wait', '%s is running, but the controller can\'t query it: %s' % errors[0]) if errors else None


def wrong_label(seen: Seen) -> Optional[Step]:
    """The Service for writes selects the primary by its label."""
    name = min((name for name, pod in seen['pods'].items() if (pod['role'] == 'primary') != (name == seen['leader'])), default=None)
    message = 'the label role of %s isn\'t current, so the Service for writes has no endpoint or a wrong one: check that it reaches the API server'
    return ('wait', message % name) if name else None


def cascading(want: Want, seen: Seen) -> Optional[Step]:
    """Reports a replica that has missed a failover. It streams through the previous primary, so it is healthy, but confirms no write."""
    name = min(set(want['members']) - {seen['leader'], *seen['streaming']}, default=None)
    return ('wait', '%s streams, but not from %s: check that it reaches the API server' % (name, seen['leader'])) if name else None


def receivers(want: Want, seen: Seen) -> list[str]:
    """Returns the receivers that may have confirmed a write that some member lacks. Reset when all members are synchronous standbys."""
    if are_all_synchronous(want, seen['leader'], seen['members'], seen['sync']):
        return sorted(want['members'])
    return sorted(set(seen['receivers']) | set(seen['streaming']) | set(want['members']))


def durability_pending(want: Want, seen: Seen) -> Optional[Step]:
    if is_strict(want['config']) and not is_strict(seen['config']):
        return 'wait', '%s has too few synchronous standbys for the declared durability' % seen['leader']
    return None
