"""Patroni's state: its ConfigMaps, and the status that a member reports at GET /patroni."""
import json
from typing import Optional, TypedDict

from ..common import kube_api
from ..engine.objects import find

# Patroni's states of an incomplete data directory.
COPYING = ('creating replica', 'initializing new cluster', 'initdb failed', 'running custom bootstrap script', 'custom bootstrap failed')
PRIMARY = ('primary', 'master')  # the second before Patroni 4
# The last primary in a restored sync state. No member has this name, and Patroni promotes no member without a response from it.
UNKNOWN_PRIMARY = 'nobody'
# The reason in the last line of the timeline history, from pre_promote.py until the first loop of the new primary.
PROMOTING = 'promotion in progress'
# An annotation beside the history: the member that was last bootstrapped or elected.
LAST_PRIMARY = 'cdk8s-patterns/last-primary'


class Sync(TypedDict):
    """The last primary, its synchronous standbys, and how many of them may lack an acknowledged write."""

    leader: Optional[str]
    standbys: list[str]
    quorum: int


class Status(TypedDict):
    """The state of a member on which the controller decides."""

    # 'leader' or 'replica'
    role: str
    state: str
    pending_restart: bool
    # whether it sees no holder of the leader lock
    unlocked: bool
    empty: bool
    # the value and the error of each parameter that its server rejects
    rejected: dict[str, dict]
    system: Optional[str]
    # None unless its server runs
    timeline: Optional[int]
    position: Optional[int]
    replayed: Optional[int]


class Store:
    """Patroni's ConfigMaps for one cluster. A missing ConfigMap counts as empty."""

    def __init__(self, namespace: str, cluster: str) -> None:
        self.namespace, self.cluster = namespace, cluster
        # Patroni selects its ConfigMaps by them
        self.labels = {'app.kubernetes.io/instance': cluster, 'app.kubernetes.io/component': 'database'}

    def path(self, suffix: str) -> str:
        return '/api/v1/namespaces/%s/configmaps/%s-%s' % (self.namespace, self.cluster, suffix)

    def metadata(self, suffix: str) -> dict:
        return (find(self.path(suffix)) or {}).get('metadata', {})

    def annotations(self, suffix: str) -> dict:
        return self.metadata(suffix).get('annotations') or {}

    def create_config_map(self, suffix: str, annotations: dict) -> None:
        metadata = {'name': '%s-%s' % (self.cluster, suffix), 'labels': self.labels, 'annotations': annotations}
        kube_api.call('POST', '/api/v1/namespaces/%s/configmaps' % self.namespace,
                      {'apiVersion': 'v1', 'kind': 'ConfigMap', 'metadata': metadata})

    def patch_config_map(self, suffix: str, annotations: dict, **metadata: object) -> None:
        body = {'metadata': {'annotations': annotations, **metadata}}
        kube_api.call('PATCH', self.path(suffix), body, kube_api.MERGE_PATCH)

    def config(self) -> dict:
        return parse_config(self.annotations('config'))

    def sync(self) -> Sync:
        return parse_sync(self.annotations('sync'))

    def known_members(self) -> set[str]:
        """Returns the members that the last primary has recorded with its lock.

        A member is in `failsafe` before it gets its replication slot, and stays in `retain_slots` after its pod is gone.
        """
        found, prefix = self.annotations('leader'), self.cluster.replace('-', '_') + '_'
        slots = [slot for slot in json.loads(found.get('retain_slots') or '[]') if slot.startswith(prefix)]
        return {*json.loads(found.get('failsafe') or '{}'), *('%s-%s' % (self.cluster, slot[len(prefix):]) for slot in slots)}

    def bootstrap_marker(self) -> Optional[dict]:
        """Returns the bootstrap marker, whose annotation is empty while the bootstrap runs."""
        metadata = self.metadata('config')
        system = metadata.get('annotations', {}).get('initialize')
        return None if system is None else {
            'name': metadata['name'], 'version': metadata['resourceVersion'], 'made': metadata['creationTimestamp'], 'finished': bool(system)}


def parse_config(annotations: dict) -> dict:
    """Returns the dynamic configuration."""
    return json.loads(annotations.get('config') or '{}')


def parse_history(annotations: dict) -> list[list]:
    """Returns a line for each timeline that has ended: its number, its end, the reason, the time and the next primary."""
    return json.loads(annotations.get('history') or '[]')


def last_primary(annotations: dict) -> Optional[str]:
    """Patroni's history comes first: the objects in the format of d211080 have no other record."""
    history = parse_history(annotations)
    if not history or PROMOTING in history[-1]:
        return annotations.get(LAST_PRIMARY)
    return history[-1][4] if len(history[-1]) > 4 else None


def announced(annotations: dict) -> Optional[tuple[str, int]]:
    """Returns the member and the timeline of a promotion that Patroni hasn't recorded as complete, or None."""
    history, member = parse_history(annotations), last_primary(annotations)
    return (member, history[-1][0] + 1) if member and history and PROMOTING in history[-1] else None


def parse_sync(annotations: dict) -> Sync:
    return {
        'leader': annotations.get('leader') or None,
        'standbys': [name.strip() for name in (annotations.get('sync_standby') or '').split(',') if name.strip()],
        'quorum': int(annotations.get('quorum') or 0),
    }


def parse_member(status: dict) -> Status:
    leader = is_primary(status['role']) or status['role'] == 'standby_leader'
    return {
        'role': 'leader' if leader else 'replica',
        'state': status['state'] if leader else status.get('replication_state', status['state']),
        'pending_restart': bool(status.get('pending_restart')),
        'unlocked': bool(status.get('cluster_unlocked')) and not status.get('failsafe_mode_is_active'),
        'empty': is_empty(status),
        'rejected': status.get('tags', {}).get('rejected_parameters', {}),
        'system': status.get('database_system_identifier'),
        'timeline': status.get('timeline'), 'replayed': wal(status).get('replayed_location'),
        'position': wal(status).get('location') or max(positions(status)) or None,
    }


def wal(status: dict) -> dict:
    return status.get('xlog') or status.get('wal') or {}


def positions(status: dict) -> tuple[int, int]:
    """Returns the positions up to which a standby has received and replayed WAL."""
    return wal(status).get('received_location') or 0, wal(status).get('replayed_location') or 0


def streaming(status: dict) -> list[str]:
    """Returns the receivers that stream from a member."""
    return [standby['application_name'] for standby in status.get('replication', []) if standby['state'] == 'streaming']


def is_primary(role: str) -> bool:
    return role in PRIMARY


def is_strict(config: dict) -> bool:
    """Whether commits wait while no standby can confirm them."""
    return config.get('synchronous_mode', 'off') != 'off' and bool(config.get('synchronous_mode_strict'))


def is_empty(status: dict) -> bool:
    return status['role'] == 'uninitialized' or status['state'] in COPYING


def is_healthy(member: Optional[Status]) -> bool:
    return member is not None and (member['state'] == 'streaming' or (member['role'] == 'leader' and member['state'] == 'running'))
