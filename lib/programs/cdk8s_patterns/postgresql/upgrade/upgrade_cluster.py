"""What a member sees of the others during a major upgrade, and its requests to the API server. All methods may raise OSError."""
import json
from typing import Optional

from ...common import kube_api
from ...engine import approval
from ...engine.member import peers
from ...engine.scale_down import is_scaled_down
from .. import patroni_api, patroni_state, upgrade_record
from ..member import member_report, neighbours
from ..upgrade_record import CHECKED, Record

# The variable of the pods that have the programs of both versions: `17:18` (upgrade.ts).
VARIABLE = 'MAJOR_UPGRADE'


class Cluster:
    """One observation. A change of the record fails if the ConfigMap has changed since."""

    def __init__(self, me: str, old: int, new: int) -> None:
        self.me = me
        self.variable = {'name': VARIABLE, 'value': '%d:%d' % (old, new)}
        self.store = neighbours.store(me)
        self.metadata = self.store.metadata('config')
        self.annotations = self.metadata.get('annotations') or {}
        self.record = upgrade_record.parse(self.annotations)
        self.marker: Optional[str] = self.annotations.get('initialize')
        statefulset = peers.find_statefulset(me)
        if statefulset is None:
            raise OSError('the StatefulSet is missing')
        self.statefulset = statefulset
        self.pods = peers.pods(me)

    def write(self, changes: Record, **annotations: Optional[str]) -> None:
        annotations[upgrade_record.ANNOTATION] = json.dumps({**self.record, **changes})
        self.store.patch_config_map('config', annotations, resourceVersion=self.metadata['resourceVersion'])

    def report(self, reason: Optional[str], message: str = '') -> None:
        """Without a reason, removes only a report of the upgrade."""
        current = self.reported(self.me)
        if current != '%s: %s' % (reason, message) and (reason or current.startswith('Upgrade')):
            path = '/api/v1/namespaces/%s/pods/%s' % (self.store.namespace, self.me)
            annotations = {member_report.ANNOTATION: reason and '%s: %s' % (reason, message)}
            kube_api.call('PATCH', path, {'metadata': {'annotations': annotations}}, kube_api.MERGE_PATCH)

    def reported(self, name: str) -> str:
        annotations = self.pods.get(name, {}).get('metadata', {}).get('annotations') or {}
        return annotations.get(member_report.ANNOTATION, '')

    def is_declared(self) -> bool:
        """Whether the pod template and all pods are those of this upgrade."""
        pods = [self.statefulset['spec']['template'], *self.pods.values()]
        return all(any(self.variable in container.get('env', []) for container in pod['spec']['containers']) for pod in pods)

    def replicas(self) -> list[str]:
        """Returns the replicas of the attempt, without those that a scale-down has removed since."""
        return [name for name in self.record['replicas'] if not is_scaled_down(name, self.statefulset['spec']['replicas'])]

    def may_begin(self) -> bool:
        """Whether this member is the primary of a settled cluster, in which each replica could take over."""
        members = {'%s-%d' % (self.store.cluster, number) for number in range(self.statefulset['spec']['replicas'])}
        has_returned = self.record['phase'] == 'returned' and self.record['generation'] == self.statefulset['metadata']['generation']
        config = patroni_state.parse_config(self.annotations)
        if has_returned or config.get('pause') or set(self.pods) != members or not self.is_declared():
            return False
        if not all(self.reported(name).startswith(CHECKED) and is_ready(pod) for name, pod in self.pods.items()):
            return False
        status, replicas = self.status(self.me), members - {self.me}
        if not is_running_primary(status) or not replicas <= set(patroni_state.streaming(status)):
            return False
        return config.get('synchronous_mode', 'off') == 'off' or replicas == set(self.store.sync()['standbys'])

    def address(self, name: str) -> str:
        address = self.pods.get(name, {}).get('status', {}).get('podIP')
        if not address:
            raise OSError('%s has no running pod' % name)
        return address

    def status(self, name: str) -> dict:
        """Returns the status of a member's Patroni, which is empty if that doesn't respond."""
        try:
            return neighbours.status(self.address(name)) or {}
        except OSError:
            return {}

    def is_alive(self, name: str) -> bool:
        try:
            address = self.address(name)
            patroni_api.call('[%s]' % address if ':' in address else address, 'GET', '/liveness', None, 1)
        except OSError:
            return False
        return True

    def has_other_primary(self) -> bool:
        """Whether another member is the primary, with the data that the bootstrap marker names."""
        statuses = (self.status(name) for name in self.pods if name != self.me)
        return any(is_running_primary(status) and status.get('database_system_identifier') == self.marker for status in statuses)

    def confirmation(self) -> Optional[str]:
        """Returns the request of `confirmDataDeletion`, or None."""
        loss = 'the data of %s, which is copied from the primary again,' % self.me
        metadata = self.statefulset['metadata']
        return approval.request(metadata, loss, self.me, 'upgrade', self.record.get('new'), by_member=True)


def is_ready(pod: dict) -> bool:
    conditions = {condition['type']: condition['status'] for condition in pod['status'].get('conditions', [])}
    return conditions.get('Ready') == 'True' and 'deletionTimestamp' not in pod['metadata']


def is_running_primary(status: dict) -> bool:
    return patroni_state.is_primary(status.get('role', '')) and status['state'] == 'running'
