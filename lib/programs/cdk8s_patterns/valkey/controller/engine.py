"""The controller's hooks for Valkey (hooks.py). The agents do all healing, so it only orders restarts and reports."""
import re
from typing import Any, Optional

from ...engine import hooks, observation
from ...engine.controller import declaration, diagnosis, state
from .. import member_status
from ..member_status import DOWN, LOADING, PRIMARY, REPLICA, Status
from . import capacity
from .sync_loop import SyncLoop

# In the messages of a server that can't load its data.
DAMAGE = 'reading the (append only file|RDB base file)|AOF manifest'


class Want(state.Want):
    revision: str
    persistent: bool
    memory: int
    restoreFrom: Optional[dict]


class Engine(hooks.Engine[Want, state.Seen]):
    def __init__(self, namespace: str) -> None:
        super().__init__(namespace)
        self.sync_loop = SyncLoop()

    def observe(self, want: Want, pods: dict[str, Any]) -> dict[str, Any]:
        statuses = observation.poll(lambda _, host: member_status.fetch(host), declaration.hosts(want, pods))
        primary = member_status.primary_of(statuses.values())
        # a member that is in sync has data before it has recorded a position
        members = {name: status and {**status, 'empty': not (status['position'] or status['may_have_keys'] or is_serving(status)),
                                     'primary': primary and primary['name']}
                   for name, status in statuses.items()}
        return {'members': members, 'leader': primary and primary['name']}

    def available(self, seen: state.Seen) -> bool:
        return seen['leader'] is not None

    def heal(self, want: Want, seen: state.Seen) -> hooks.Step:
        names = [name for name in sorted(seen['members']) if not is_idle_replica(seen['members'][name])]
        reasons = [diagnosis.member_problem(name, seen, self.diagnose) for name in names]
        return 'wait', 'there is no primary: ' + ('; '.join(reasons) or 'Sentinel is electing one')

    def healthy(self, member: Any) -> bool:
        if member is None or not member['sentinel']:
            return False
        is_in_sync = member['linked'] and member['promotable'] and member['upstream'] == member['primary']
        return not member['why'] if member['name'] == member['primary'] else is_in_sync

    def diagnose(self, name: str, seen: state.Seen) -> str:
        member, primary = seen['members'][name], seen['members'].get(seen['leader'] or '')
        if member['why']:
            return '%s %s' % (name, member['why'])
        if member['state'] in (DOWN, LOADING):
            return name + (' is loading its data' if member['state'] == LOADING else ' has no server: check its log')
        if not member['sentinel']:
            return '%s has no running Sentinel: check the log of its container sentinel' % name
        if primary and primary['tls'] != member['tls']:
            return name + ' can\'t replicate while only some members use TLS: delete all pods of the members at once'
        if member['state'] == REPLICA and not member['linked']:
            return '%s is synchronising with %s: if that lasts, check the logs of both' % (name, member['upstream'])
        return '%s isn\'t ready yet' % name

    def problems(self, want: Want, seen: state.Seen) -> list[hooks.Problem]:
        members = {name: member for name, member in sorted(seen['members'].items()) if member}
        rejected = sorted({(name, *one) for member in members.values() for name, one in member['rejected'].items()})
        crashing = [name for name in members if is_damaged(seen['pods'].get(name))]
        primary = members.get(seen['leader'] or '')
        return [
            *(hooks.Problem('SettingRejected', 'the server rejects the parameter %s: %r (%s): correct it' % one)
              for one in rejected),
            *(problem for name, member in members.items() for problem in capacity.volume_problems(member, seen['pods'].get(name))),
            *capacity.memory_problems(primary, want['memory'], want['persistent']),
            *self.sync_loop.check(primary, members, seen['pods'], want['persistent']),
            *(hooks.Problem('DataDamaged', (
                'the append-only file of %s is damaged. If another member has the data, replace it: kubectl '
                '--namespace %s delete pvc/data-%s pod/%s --wait=false. Otherwise restore a backup'
            ) % (name, self.namespace, name, name))
              for name in crashing),
            *changed_source(want, primary)]

    def needs_claim(self, name: str, want: Want, seen: state.Seen) -> Optional[str]:
        is_counted = any(seen['members'][member]['members'] > len(want['members']) for member in want['members'])
        return 'the remaining members still count it for their majority' if is_counted else None

    def needs_removed_members(self, want: Want, seen: state.Seen) -> Optional[str]:
        """A primary records a lower number of members only with a majority of the previous number."""
        primary = seen['members'].get(seen['leader'] or '')
        if primary and primary['members'] > len(want['members']) and len(primary['replicas']) < primary['members'] // 2:
            return 'a majority of the previous members follows the primary'
        return super().needs_removed_members(want, seen)

    def finish(self, want: Want, seen: state.Seen) -> Optional[hooks.Step]:
        members = seen['members']
        behind = [name for name in want['members'] if members[name]['revision'] != want['revision']]
        if behind:
            return 'wait', 'the kubelet hasn\'t updated the configuration of %s yet' % diagnosis.listed(behind)
        unaware = [name for name in want['members'] if members[name]['declared'] != len(want['members'])]
        if unaware:
            return 'wait', 'the number of members hasn\'t reached %s yet: if that lasts, check the access to the API server' % (
                diagnosis.listed(unaware))
        restarts = [name for name in reversed(want['members']) if members[name]['needs_restart']]
        return ('evict', min(restarts, key=lambda name: name == seen['leader'])) if restarts else None


def changed_source(want: Want, primary: Optional[Status]) -> list[hooks.Problem]:
    if not want.get('restoreFrom') or primary is None:
        return []
    from ...backup import path_history  # only a cluster with restoreFrom has it
    message = path_history.changed_source(primary['source'] or path_history.NO_SOURCE, want['restoreFrom'])
    return [hooks.Problem('RestoreSourceChanged', message)] if message else []


def is_serving(status: Status) -> bool:
    return status['state'] == PRIMARY or status['linked'] or status['promotable']


def is_idle_replica(member: Optional[Status]) -> bool:
    """Whether it only waits for a primary, which another member's report explains."""
    return member is not None and member['state'] == REPLICA and member['sentinel'] and not member['why']


def is_damaged(pod: Optional[state.Pod]) -> bool:
    """For reports only: the termination message is the server's last warning (run.sh)."""
    if capacity.has_ended_without_space(pod):
        return False
    return pod is not None and not pod['ready'] and bool(re.search(DAMAGE, pod['last_exit'] or ''))
