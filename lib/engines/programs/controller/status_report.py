"""Reports why the controller waits: in an annotation of the StatefulSet, and as Events.

A reason is reported when two consecutive loops find it, because most waits are over by then. The annotation also keeps a restarted controller
from repeating it. It is in no manifest and no pod template, so an apply doesn't remove it, and it restarts no pod.
"""
import secrets
import time
from typing import Callable, Dict, List, Optional

import kube_api
from hooks import Problem

# kubectl get statefulset -o custom-columns=NAME:.metadata.name,WHY:.metadata.annotations.cdk8s-patterns/why
ANNOTATION = 'cdk8s-patterns/why'
# An Event that recurs sooner is only counted.
REPEAT_SECONDS = 600
# The API server accepts 1,024 characters in an Event.
MAX_LENGTH = 1000


class StatusReport:
    def __init__(self, namespace: str, component: str, call: Callable = kube_api.call, now: Callable = time.time) -> None:
        """`component` is the source of the Events."""
        self.namespace, self.component, self.call, self.now = namespace, component, call, now
        self.previous_reason: Optional[str] = None
        self.previous_problems: List[Problem] = []
        self.events: Dict[tuple, tuple] = {}

    def waiting(self, statefulset: dict, reason: Optional[str]) -> None:
        """Sets the annotation, or removes it if `reason` is None."""
        persists, self.previous_reason = reason == self.previous_reason, reason
        metadata = statefulset['metadata']
        message = reason and reason[:MAX_LENGTH]
        if not (persists or message is None) or metadata.get('annotations', {}).get(ANNOTATION) == message:
            return
        annotate(self.namespace, metadata['name'], ANNOTATION, message, self.call)
        if message is None:
            self.event(statefulset, 'Normal', 'Settled', 'the cluster is in its desired state')
        else:
            self.event(statefulset, 'Warning', 'Waiting', message)

    def problems(self, statefulset: dict, problems: List[Problem]) -> None:
        """Creates an Event for each problem. Events expire, so it is repeated while the problem persists."""
        previous, self.previous_problems = self.previous_problems, problems
        for problem in problems:
            if problem in previous:
                self.event(statefulset, 'Warning', problem.reason, problem.message[:MAX_LENGTH])

    def event(self, statefulset: dict, kind: str, reason: str, message: str) -> None:
        now = self.now()
        first, last, count = self.events.get((reason, message), (now, None, 0))
        due = last is None or now - last >= REPEAT_SECONDS
        self.events[reason, message] = (first, now if due else last, count + 1)
        if not due:
            return
        metadata = statefulset['metadata']
        self.call('POST', '/api/v1/namespaces/%s/events' % self.namespace, {
            'metadata': {'name': '%s.%s' % (metadata['name'], secrets.token_hex(8)), 'namespace': self.namespace},
            'involvedObject': {'apiVersion': 'apps/v1', 'kind': 'StatefulSet', 'namespace': self.namespace,
                               'name': metadata['name'], 'uid': metadata['uid']},
            'type': kind, 'reason': reason, 'message': message, 'source': {'component': self.component},
            'firstTimestamp': timestamp(first), 'lastTimestamp': timestamp(now), 'count': count + 1,
        })


def annotate(namespace: str, statefulset: str, key: str, value: Optional[str], call: Callable) -> None:
    """Patches the subresource `status`, which accepts annotations and ignores `spec`.

    With the permission to patch the StatefulSet itself, the controller could mount any Secret in the members.
    """
    path = '/apis/apps/v1/namespaces/%s/statefulsets/%s/status' % (namespace, statefulset)
    call('PATCH', path, {'metadata': {'annotations': {key: value}}}, kube_api.MERGE_PATCH)


def timestamp(seconds: float) -> str:
    return time.strftime('%Y-%m-%dT%H:%M:%SZ', time.gmtime(seconds))
