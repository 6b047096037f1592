"""Observes, evicts and deletes the pods of the members, for all engines."""
import urllib.parse

import image_check
import kube_api
import status_report
from approval import APPROVED
from objects import find
from revisions import Revisions

# The node for which the volume of a claim was provisioned. @see https://kubernetes.io/docs/reference/labels-annotations-taints/
SELECTED_NODE = 'volume.kubernetes.io/selected-node'
HOST = 'kubernetes.io/hostname'
# The waiting reasons of a container that starts normally.
STARTING = ('ContainerCreating', 'PodInitializing')
# Two of them fit into an Event.
MAX_TERMINATION_MESSAGE = 400


class Pods:
    def __init__(self, namespace):
        self.namespace = namespace
        self.core = '/api/v1/namespaces/' + namespace
        self.statefulset = None
        self.uids = {}
        self.revisions = Revisions(namespace)

    def observe(self, want):
        """Returns whether the StatefulSet has `settled`, its `declared` replicas, its `pods`, and why missing pods are `refused`."""
        self.statefulset = statefulset = kube_api.call('GET', '/apis/apps/v1/namespaces/%s/statefulsets/%s' % (self.namespace, want['name']))
        status, labels = statefulset['status'], statefulset['spec']['selector']['matchLabels']
        selector = urllib.parse.quote(','.join('%s=%s' % label for label in labels.items()))
        found = kube_api.call('GET', '%s/pods?labelSelector=%s' % (self.core, selector))['items']
        pods = self.with_claims({pod['metadata']['name']: pod_state(pod, self.required_revision(pod)) for pod in found})
        return {'statefulset': statefulset['metadata'], 'settled': status.get('observedGeneration') == statefulset['metadata']['generation'],
                'declared': statefulset['spec']['replicas'], 'pods': pods, 'refused': self.rejections(want, pods)}

    def required_revision(self, pod: dict) -> str:
        """The revision that a pod has to run: its own, if the newest one requires no restart."""
        own, newest = pod['metadata']['labels'].get('controller-revision-hash'), self.statefulset['status'].get('updateRevision')
        return own if self.revisions.are_equivalent(own, newest) else newest

    def with_claims(self, pods):
        """Adds the claims to the pods. They are read only while a pod can't be scheduled."""
        needed = any(pod['pending'] for pod in pods.values())
        claims = {name: needed and find('%s/persistentvolumeclaims/data-%s' % (self.core, name)) for name in pods}
        self.uids = {name: (claim['metadata']['uid'], pods[name]['uid']) for name, claim in claims.items() if claim}
        return {name: {**pod, 'claim': claims[name] and claim_state(claims[name])} for name, pod in pods.items()}

    def rejections(self, want, pods):
        """Returns why missing pods can't be created, such as a quota or a webhook, from the Events of the StatefulSet. For reports only."""
        absent = [name for name in want['members'] if name not in pods]
        if not absent:
            return {}
        fields = 'involvedObject.kind=StatefulSet,involvedObject.name=%s,reason=FailedCreate' % want['name']
        return creation_errors(kube_api.call('GET', '%s/events?fieldSelector=%s' % (self.core, urllib.parse.quote(fields)))['items'], absent)

    def evict(self, name):
        """Uses the Eviction API, so that the PodDisruptionBudget applies."""
        kube_api.call('POST', '%s/pods/%s/eviction' % (self.core, name), {
            'apiVersion': 'policy/v1', 'kind': 'Eviction', 'metadata': {'name': name, 'namespace': self.namespace}})

    def free_node(self, name):
        """Deletes the observed claim and pod, by their UIDs. The StatefulSet recreates both."""
        for path, uid in zip(('persistentvolumeclaims/data-' + name, 'pods/' + name), self.uids[name]):
            kube_api.call('DELETE', '%s/%s' % (self.core, path), {'preconditions': {'uid': uid}})

    def withdraw_approval(self):
        """Removes the confirmation of a deletion, which is valid only once."""
        self.annotate(APPROVED, None)

    def annotation(self, key):
        return (self.statefulset['metadata'].get('annotations') or {}).get(key)

    def annotate(self, key, value):
        """Sets an annotation of the StatefulSet, or removes it if `value` is None."""
        if self.annotation(key) != value:
            status_report.annotate(self.namespace, self.statefulset['metadata']['name'], key, value, kube_api.call)


def pod_state(pod, revision):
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
    }


def termination_message(container: dict) -> str:
    return ' '.join(container.get('lastState', {}).get('terminated', {}).get('message', '').split())[:MAX_TERMINATION_MESSAGE]


def start_failure(container):
    """Returns why a container doesn't start, with its last termination message, or None. For reports only."""
    if image_check.reported_by(container):
        return 'its image is incomplete'  # the controller reports the details once for all pods
    waiting = container.get('state', {}).get('waiting', {})
    if waiting.get('reason') in (None, *STARTING):
        return None
    last = termination_message(container)
    return '%s: %s' % (waiting['reason'], last if last and waiting['reason'] == 'CrashLoopBackOff' else waiting.get('message', ''))


def needs_own_node(pod):
    """Whether a pod can't share a node with one that has the same labels."""
    anti_affinity = (pod.get('spec', {}).get('affinity') or {}).get('podAntiAffinity') or {}
    return any(term['topologyKey'] == HOST and selects(term.get('labelSelector') or {}, pod['metadata']['labels'])
               for term in anti_affinity.get('requiredDuringSchedulingIgnoredDuringExecution') or [])


def selects(selector, labels):
    """Whether a selector has only `matchLabels`, and matches."""
    return not selector.get('matchExpressions') and bool(selector.get('matchLabels')) and selector['matchLabels'].items() <= labels.items()


def claim_state(claim):
    """Returns when a claim was created, whether it is bound, and the node that the scheduler selected for its volume, if any."""
    metadata = claim['metadata']
    return {'created': metadata['creationTimestamp'], 'bound': bool(claim.get('spec', {}).get('volumeName')),
            'node': (metadata.get('annotations') or {}).get(SELECTED_NODE)}


def creation_errors(events, absent):
    """Returns the error in the newest Event of each missing pod."""
    errors = {}
    for event in sorted(events, key=lambda event: event.get('lastTimestamp') or ''):
        for name in absent:
            if 'create pod %s ' % name in event['message'].lower():
                errors[name] = event['message'].rpartition('error: ')[2]
    return errors


def claimed(namespace, claims):
    """Returns the creation time of each claim that exists."""
    found = {name: find('/api/v1/namespaces/%s/persistentvolumeclaims/%s' % (namespace, name)) for name in claims}
    return {name: claim['metadata']['creationTimestamp'] for name, claim in found.items() if claim}
