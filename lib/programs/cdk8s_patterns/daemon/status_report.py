"""Reports why the controller waits: in the report `why` (reports.py), and as Events.

A reason is reported when two consecutive loops find it, because most waits are over by then. If it keeps changing, the latest one is
reported every few loops. The report also keeps a restarted controller from repeating it. It is in no manifest and no pod template, so an
apply doesn't remove it, and it restarts no pod.
"""
import contextlib
import secrets
import time
from typing import Any, Callable, Dict, Mapping, Optional, Sequence, Tuple

from ..common import kube_api, reports

WHY = 'why'
# An Event that recurs sooner is only counted.
REPEAT_SECONDS = 600
# Consecutive loops with different reasons.
MAX_UNREPORTED = 5
# The API server accepts 1,024 characters in an Event.
MAX_LENGTH = 1000
# For a member to stop, or to start and catch up.
TURNOVER_SECONDS = 120


class StatusReport:
    def __init__(self, namespace: str, component: str, call: Callable = kube_api.call, now: Callable = time.time) -> None:
        """`component` is the source of the Events."""
        self.namespace, self.component, self.call, self.now = namespace, component, call, now
        self.previous_reason: Optional[str] = None
        self.unreported = 0
        # the type, the reason and the message of the Event for the current report, until the API server has accepted it
        self.unsent: Optional[Tuple[str, str, str]] = None
        self.previous_problems: Sequence[Any] = []
        self.events: Dict[tuple, tuple] = {}
        # the pods, the time at which a wait for them stops being routine, and the message that was reported as routine
        self.pods: object = None
        self.routine_until = 0.0
        self.is_routine = False
        self.routine_message: Optional[str] = None

    def observe(self, seen: Mapping[str, Any], has_failure: bool) -> None:
        """While pods are created or replaced without a failure, as in the first apply or a rolling update, a wait is no warning."""
        previous, self.pods = self.pods, {(pod['uid'], pod['leaving']) for pod in seen['pods'].values()}
        if self.pods != previous:
            self.routine_until = self.now() + TURNOVER_SECONDS
        has_failure = has_failure or bool(seen.get('refused')) or any(
            not pod['ready'] and (pod['stuck'] or pod['pending'] or pod['last_exit']) for pod in seen['pods'].values())
        self.is_routine = not has_failure and self.now() < self.routine_until

    def waiting(self, statefulset: dict, reason: Optional[str]) -> None:
        """Sets the report, or removes it if `reason` is None."""
        persists, self.previous_reason = reason == self.previous_reason, reason
        self.unreported = 0 if persists or reason is None else (self.unreported + 1) % MAX_UNREPORTED
        metadata = statefulset['metadata']
        message = reason and reason[:MAX_LENGTH]
        changes = not self.unreported and reports.of(metadata).get(WHY) != message
        if changes or (message and message == self.routine_message and not self.is_routine):
            kind, self.routine_message = ('Normal', message) if self.is_routine else ('Warning', None)
            self.unsent = (kind, 'Waiting', message) if message else ('Normal', 'Settled', 'the cluster is in its desired state')
        # the Event is first, because a restarted controller that finds the report creates none
        if self.unsent:
            with contextlib.suppress(OSError):
                self.event(statefulset, *self.unsent)
                self.unsent = None
        if changes:
            reports.write(self.namespace, metadata['name'], {WHY: message}, self.call)

    def problems(self, statefulset: dict, problems: Sequence[Any]) -> None:
        """Creates an Event with the `reason` and the `message` of each problem. Events expire, so it is repeated."""
        previous, self.previous_problems = self.previous_problems, problems
        for problem in problems:
            if problem in previous:
                with contextlib.suppress(OSError):  # the next loop tries again
                    self.event(statefulset, 'Warning', problem.reason, problem.message[:MAX_LENGTH])

    def event(self, statefulset: dict, kind: str, reason: str, message: str) -> None:
        now = self.now()
        first, last, count = self.events.get((kind, reason, message), (now, None, 0))
        due = last is None or now - last >= REPEAT_SECONDS
        if not due:
            self.events[kind, reason, message] = (first, last, count + 1)
            return
        metadata = statefulset['metadata']
        self.call('POST', '/api/v1/namespaces/%s/events' % self.namespace, {
            'metadata': {'name': '%s.%s' % (metadata['name'], secrets.token_hex(8)), 'namespace': self.namespace},
            'involvedObject': {'apiVersion': 'apps/v1', 'kind': 'StatefulSet', 'namespace': self.namespace,
                               'name': metadata['name'], 'uid': metadata['uid']},
            'type': kind, 'reason': reason, 'message': message, 'source': {'component': self.component},
            'firstTimestamp': timestamp(first), 'lastTimestamp': timestamp(now), 'count': count + 1,
        })
        self.events[kind, reason, message] = (first, now, count + 1)


def timestamp(seconds: float) -> str:
    return time.strftime('%Y-%m-%dT%H:%M:%SZ', time.gmtime(seconds))
