"""Observes, evicts and deletes the pods of the members, for all engines."""
import urllib.parse
from typing import Dict, Iterable, List, Optional, Tuple, cast

from ...common import kube_api, reports
from .. import image_check
from ..approval import APPROVED, USED
from ..objects import find
from ..scheduling import SELECTED_NODE, has_volume, needs_own_node
from .revisions import Revisions
from .state import Claim, Pod, Want, Workload

# The waiting reasons of a container that starts normally.
STARTING = ('ContainerCreating', 'PodInitializing')
# Two of them fit into an Event.
MAX_TERMINATION_MESSAGE = 400


class Pods:
    def __init__(self, namespace: str) -> None:
        self.namespace = namespace
        self.core = '/api/v1/namespaces/' + namespace
        self.statefulset: dict = {}
        # the manifests of the pods
        self.found: List[dict] = []
        self.uids: Dict[str, Tuple[str, str]] = {}
        # when the last known pod of each member was created
        self.created: Dict[str, str] = {}
        self.revisions = Revisions(namespace)

    def observe(self, want: Want) -> Workload:
        """Returns whether the StatefulSet has `settled`, its `declared` replicas, its `pods`, and why missing pods are `refused`."""
        self.statefulset = statefulset = self.get_statefulset(want['name'])
        status, labels = statefulset['status'], statefulset['spec']['selector']['matchLabels']
        selector = urllib.parse.quote(','.join('%s=%s' % label for label in labels.items()))
        self.found = found = kube_api.call('GET', '%s/pods?labelSelector=%s' % (self.core, selector))['items']
        self.created.update({pod['metadata']['name']: pod['metadata'].get('creationTimestamp', '') for pod in found})
        pods = self.with_claims({pod['metadata']['name']: pod_state(pod, self.required_revision(pod)) for pod in found})
        return cast(Workload, {
            'statefulset': statefulset['metadata'], 'settled': status.get('observedGeneration') == statefulset['metadata']['generation'],
            'declared': statefulset['spec']['replicas'], 'pods': pods, 'refused': self.rejections(want, pods)})

    def get_statefulset(self, name: str) -> dict:
        return reports.read(self.namespace, name)

    def statefulset_for_report(self, name: str) -> dict:
        """If the StatefulSet can't be read, its reports may still be written. They are then unknown."""
        try:
            return self.get_statefulset(name)
        except OSError:
            return {'metadata': {'name': name, 'uid': self.statefulset.get('metadata', {}).get('uid')}}

    def required_revision(self, pod: dict) -> Optional[str]:
        """The revision that a pod has to run: its own, if the newest one requires no restart."""
        own, newest = pod['metadata']['labels'].get('controller-revision-hash'), self.statefulset['status'].get('updateRevision')
        return own if self.revisions.are_equivalent(own, newest) else newest

    def with_claims(self, pods: Dict[str, Pod]) -> Dict[str, Pod]:
        """Adds the claims to the pods. They are read only while a pod can't be scheduled."""
        needed = any(pod['pending'] for pod in pods.values())
        claims = {name: find('%s/persistentvolumeclaims/data-%s' % (self.core, name)) if needed else None for name in pods}
        self.uids = {name: (claim['metadata']['uid'], pods[name]['uid']) for name, claim in claims.items() if claim}
        return {name: {**pod, 'claim': claim_state(claims[name])} for name, pod in pods.items()}

    def rejections(self, want: Want, pods: Dict[str, Pod]) -> Dict[str, str]:
        """Returns why missing pods can't be created, such as a quota or a webhook, from the Events of the StatefulSet. For reports only."""
        absent = [name for name in want['members'] if name not in pods]
        if not absent:
            return {}
        fields = 'involvedObject.kind=StatefulSet,involvedObject.name=%s,reason=FailedCreate' % want['name']
        try:
            events = kube_api.call('GET', '%s/events?fieldSelector=%s' % (self.core, urllib.parse.quote(fields)))['items']
            return creation_errors(events, {name: self.created.get(name, '') for name in absent})
        except OSError:
            return {}  # healing must not wait for a detail of a report

    def evict(self, name: str) -> None:
        """Uses the Eviction API, so that the PodDisruptionBudget applies."""
        kube_api.call('POST', '%s/pods/%s/eviction' % (self.core, name), {
            'apiVersion': 'policy/v1', 'kind': 'Eviction', 'metadata': {'name': name, 'namespace': self.namespace}})

    def free_node(self, name: str) -> None:
        """Deletes the observed claim and pod, by their UIDs. The StatefulSet recreates both."""
        for path, uid in zip(('persistentvolumeclaims/data-' + name, 'pods/' + name), self.uids[name]):
            kube_api.call('DELETE', '%s/%s' % (self.core, path), {'preconditions': {'uid': uid}})

    def withdraw_approval(self) -> None:
        """A confirmation is valid only once. The controller can't remove it, and records it as used."""
        if self.annotation(APPROVED):
            self.report(USED, self.annotation(APPROVED))

    def annotation(self, key: str) -> Optional[str]:
        return (self.statefulset['metadata'].get('annotations') or {}).get(key)

    def reported(self, key: str) -> Optional[str]:
        return reports.of(self.statefulset['metadata']).get(key)

    def report(self, key: str, value: Optional[str]) -> None:
        """Sets a report about the StatefulSet, or removes it if `value` is None."""
        if self.reported(key) != value:
            reports.write(self.namespace, self.statefulset['metadata']['name'], {key: value}, kube_api.call)


def pod_state(pod: dict, revision: Optional[str]) -> Pod:
    metadata = pod['metadata']
    conditions = {condition['type']: condition for condition in pod.get('status', {}).get('conditions', [])}
    scheduled = conditions.get('PodScheduled', {})
    containers = [one for kind in ('initContainerStatuses', 'containerStatuses') for one in pod.get('status', {}).get(kind, [])]
    return {
        'uid': metadata.get('uid'), 'outdated': metadata['labels'].get('controller-revision-hash') != revision,
        'ready': conditions.get('Ready', {}).get('status') == 'True',
        'leaving': 'deletionTimestamp' in metadata, 'finalizers': metadata.get('finalizers', []),
        'stuck': next(filter(None, map(start_failure, containers)), None),
        'image_problem': next(filter(None, map(image_check.reported_by, containers)), None),
        'last_exit': next(filter(None, map(termination_message, pod.get('status', {}).get('containerStatuses', []))), None),
        'node': pod.get('spec', {}).get('nodeName'),
        # for reports only: the wording depends on the version of the scheduler
        'unschedulable': scheduled.get('message', '') if scheduled.get('status') == 'False' else None,
        'pending': scheduled.get('status') == 'False' and scheduled.get('reason') == 'Unschedulable', 'own_node': needs_own_node(pod),
        'role': metadata['labels'].get('role'),
        'claim': None, 'reported': (metadata.get('annotations') or {}).get('cdk8s-patterns/problem'),
    }


def termination_message(container: dict) -> str:
    return ' '.join(container.get('lastState', {}).get('terminated', {}).get('message', '').split())[:MAX_TERMINATION_MESSAGE]


def start_failure(container: dict) -> Optional[str]:
    """Returns why a container doesn't start, with its last termination message, or None. For reports only."""
    if image_check.reported_by(container):
        return 'its image is incomplete'  # the controller reports the details once for all pods
    waiting = container.get('state', {}).get('waiting', {})
    if waiting.get('reason') in (None, *STARTING):
        return None
    last = termination_message(container)
    return '%s: %s' % (waiting['reason'], last if last and waiting['reason'] == 'CrashLoopBackOff' else waiting.get('message', ''))


def claim_state(claim: Optional[dict]) -> Optional[Claim]:
    """Returns when a claim was created, whether it is bound, and the node that the scheduler selected for its volume, if any."""
    if claim is None:
        return None
    metadata = claim['metadata']
    return {'created': metadata['creationTimestamp'], 'bound': bool(claim.get('spec', {}).get('volumeName')),
            'node': (metadata.get('annotations') or {}).get(SELECTED_NODE)}


def creation_errors(events: List[dict], absent: Dict[str, str]) -> Dict[str, str]:
    """Returns the error in the newest Event of each missing pod. `absent` has the creation time of its predecessor.

    An Event from before that time has another cause. It can be the newest, because Kubernetes drops frequent Events.
    """
    errors = {}
    for event in sorted(events, key=lambda event: event.get('lastTimestamp') or ''):
        for name, created in absent.items():
            if 'create pod %s ' % name in event['message'].lower() and (event.get('lastTimestamp') or '') >= created:
                errors[name] = event['message'].rpartition('error: ')[2]
    return errors


def claimed(namespace: str, claims: Iterable[str]) -> Dict[str, str]:
    """Returns the creation time of each claim that may have data."""
    found = {name: find('/api/v1/namespaces/%s/persistentvolumeclaims/%s' % (namespace, name)) for name in claims}
    return {name: claim['metadata']['creationTimestamp'] for name, claim in found.items() if claim and has_volume(claim)}
