"""Starts removed members again while an unfinished scale-down needs their data, and then finishes the scale-down.

A StatefulSet never restarts a removed member, so the controller raises `spec.replicas` through the subresource `scale`. The members remain
undeclared: they count like those that their preStop hooks hold (scale_down.py), and the engine's own rules decide which data is the newest.

The record precedes each scale-up, so any later controller can undo it. The controller changes only the number of an apply, or one that it has
recorded, and only if the StatefulSet is still as it was observed.
"""
import time
from typing import List, Optional, Tuple

from ...common import kube_api, logger, reports
from ...common.reports import DECLARED
from ...daemon.status_report import StatusReport
from ..hooks import Engine
from ..objects import find
from ..recall_record import COUNTED, RECALLED, counts, recalled, record
from ..scale_down import ordinal
from .placement import occupies, pending
from .pods import Pods
from .state import Seen, Want

# `deploy` and `diff` know it.
FIELD_MANAGER = 'cdk8s-patterns-recall'
# Longer than a failover. It also limits how often the controller contends with a tool that reverts the number.
NEEDED_SECONDS = 45
# For recalled members to get ready, although the declared members already are. A member that is stopped during its start may be needed again.
READY_SECONDS = 60


class Recall:
    def __init__(self, pods: Pods, engine: Engine, status: StatusReport, digest: Optional[str]) -> None:
        self.pods, self.engine, self.status, self.digest = pods, engine, status, digest
        # since when each loop has found that the number has to change
        self.due_since: Optional[float] = None
        self.has_raised = self.was_reverted = False

    def reconcile(self, want: Want, seen: Seen) -> None:
        """Adds its keys to `seen`. A failure is reported, and blocks no other step."""
        ordinals = recalled(self.pods.statefulset)
        seen['recalled'] = ['%s-%d' % (want['name'], number) for number in ordinals]
        finished, _ = self.counts()
        seen['added'] = want['members'][finished:] if finished else []
        members = ordinals.start or self.declared_members(want)
        applied: Want = {**want, 'members': want['members'][:members]}
        try:
            seen['recall'] = self.release(applied, seen, ordinals) if ordinals else self.watch(applied, seen, members)
        except OSError as error:
            seen['recall'] = 'can\'t manage the removed members: %s' % error

    def declared_members(self, want: Want) -> Optional[int]:
        """Returns the number of the last apply, if this controller knows it. The one that a scale-down replaces can run on for a while."""
        if self.pods.reported(DECLARED) == self.digest:
            return len(want['members'])
        replicas = self.pods.statefulset['spec']['replicas']
        return replicas if 0 < replicas < len(want['members']) else None

    def watch(self, want: Want, seen: Seen, declared: Optional[int]) -> Optional[str]:
        """Scales up if removed members are needed. Returns the message for `why`."""
        members, replicas = len(want['members']), self.pods.statefulset['spec']['replicas']
        is_declared = replicas == declared
        reason = self.engine.needs_removed_members(want, seen) if is_declared else None
        is_finished = is_declared and not reason and self.is_finished(want, seen)
        self.was_reverted = is_declared and not is_finished and (self.was_reverted or self.has_raised)
        self.has_raised = False
        self.pods.report(RECALLED, None)
        finished, most = (members, members) if is_finished else self.counts()
        if most:
            most = max(most, replicas, *(ordinal(name) + 1 for name in seen['pods']))
        self.pods.report(COUNTED, '%d/%d' % (finished or replicas, most))
        names = self.with_data(want) if reason else []
        if all(name in seen['pods'] for name in names):
            self.due_since = None
            return None
        needed = ordinal(names[-1]) + 1
        if self.is_due(NEEDED_SECONDS):
            self.pods.report(RECALLED, record(self.pods.statefulset, members, needed))
            self.has_raised = self.scale(needed, 'MembersRecalled')
        seen['is_recall_due'] = True
        advice = '; an apply has reverted that: if it repeats, pause the self-heal, or declare the previous members' if self.was_reverted else ''
        return 'the scale-down is unfinished, so the controller starts the removed members again' + advice

    def release(self, want: Want, seen: Seen, ordinals: range) -> str:
        """Scales back when the recalled members aren't needed, or can't help. Returns the message for `why`."""
        self.has_raised = True
        reason = self.engine.needs_removed_members(want, seen)
        if not reason and not self.are_healthy(want['members'], seen):
            reason = 'the remaining members are healthy'
        if reason and self.with_data(want) and not displaces_member(want, seen):
            self.due_since = None
        elif self.are_healthy(seen['recalled'], seen) or self.is_due(READY_SECONDS):
            self.has_raised = False
            self.scale(ordinals.start, 'ScaleDownResumed')
        return 'the controller has scaled up to %d by itself, and returns to %d when %s' % (
            ordinals.stop, ordinals.start, reason or 'the removed members have started')

    def counts(self) -> Tuple[int, int]:
        return counts(self.pods.statefulset['metadata'])

    def removed(self, want: Want) -> List[str]:
        _, most = self.counts()
        return [claim.partition('-')[2] for claim in want['claims'][len(want['members']):most or None]]

    def is_finished(self, want: Want, seen: Seen) -> bool:
        if len(seen['pods']) != len(want['members']) or not self.are_healthy(want['members'], seen):
            return False
        return not any(self.engine.needs_claim(name, want, seen) for name in self.removed(want))

    def are_healthy(self, names: List[str], seen: Seen) -> bool:
        ready = [name for name, pod in seen['pods'].items() if pod['ready'] and not pod['leaving']]
        return all(name in ready and self.engine.healthy(seen['members'].get(name)) for name in names)

    def with_data(self, want: Want) -> List[str]:
        """Returns the members of the unfinished scale-down that have a volume.

        Without a count, a claim is of an earlier cluster if it is older than the StatefulSet, or than the claim of the first member.
        """
        created = {name: self.claimed_at(name) for name in self.removed(want)}
        _, most = self.counts()
        earliest = ''
        if any(created.values()) and not most:
            earliest = max(self.pods.statefulset['metadata']['creationTimestamp'], self.claimed_at(want['members'][0]) or 'never')
        return [name for name, at in created.items() if at and at >= earliest]

    def claimed_at(self, name: str) -> Optional[str]:
        """Returns when the claim of a member was created, or None unless it has a volume and isn't being deleted."""
        claim = find('%s/persistentvolumeclaims/data-%s' % (self.pods.core, name))
        if claim and claim['spec'].get('volumeName') and 'deletionTimestamp' not in claim['metadata']:
            return claim['metadata']['creationTimestamp']
        return None

    def is_due(self, seconds: float) -> bool:
        if self.due_since is None:
            self.due_since = time.monotonic()
        return time.monotonic() - self.due_since >= seconds

    def scale(self, replicas: int, reason: str) -> bool:
        """Returns whether it has scaled. An apply that declares the recalled members changes only the digest, and not the generation."""
        observed = self.pods.statefulset['metadata']
        current = self.pods.get_statefulset(observed['name'])['metadata']
        if (current['generation'], reports.of(current).get(DECLARED)) != (observed['generation'], self.pods.reported(DECLARED)):
            return False
        path = '/apis/apps/v1/namespaces/%s/statefulsets/%s/scale?fieldManager=%s' % (self.pods.namespace, observed['name'], FIELD_MANAGER)
        patch = {'metadata': {'resourceVersion': current['resourceVersion']}, 'spec': {'replicas': replicas}}
        kube_api.call('PATCH', path, patch, kube_api.MERGE_PATCH)
        self.due_since = None
        message = 'scaled to %d: the next server-side apply that changes this number needs --force-conflicts' % replicas
        logger.info(message)
        self.status.event(self.pods.statefulset, 'Normal', reason, message)
        return True


def displaces_member(want: Want, seen: Seen) -> bool:
    """Whether a recalled member has taken the node of a declared member's volume."""
    return any(occupies(other, name, claim, seen) for name, claim in pending(want['members'], seen).items() for other in seen['recalled'])
