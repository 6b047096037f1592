"""Keeps an empty member from bootstrapping while the bootstrap marker is missing and another volume may have data.

A member with data restores the marker when it starts (state_restore.py), but the empty member may be faster. So it
waits until the marker exists, or each other claim is unused or belongs to a member that waits here too. The claims of
a first apply are all unused, so it doesn't wait for its slowest pod.
"""
import calendar
import time
from typing import Optional

from ...engine.member import displacement, peers, snapshot_restore
from ...engine.objects import find
from ..patroni_state import Store
from . import member_report

REASON, NODE_NEEDED = 'BootstrapMarkerMissing', 'NodeNeeded'
# The StatefulSet controller creates a pod right after its claim. No earlier pod can have bootstrapped in this time.
TOGETHER_SECONDS = 3


def created(found: dict) -> int:
    return calendar.timegm(time.strptime(found['metadata']['creationTimestamp'], '%Y-%m-%dT%H:%M:%SZ'))


def may_have_data(claim: dict, pod: Optional[dict]) -> bool:
    spec, annotations = claim['spec'], pod and pod['metadata'].get('annotations') or {}
    if annotations.get(member_report.ANNOTATION, '').startswith((REASON, NODE_NEEDED)):
        return False
    # a provisioner names a new volume after its claim
    if spec.get('dataSourceRef') or spec.get('volumeName') not in (None, 'pvc-' + claim['metadata']['uid']):
        return True
    # Patroni has run in a pod with the annotation `status`
    is_unused = pod is not None and created(pod) - created(claim) <= TOGETHER_SECONDS and 'status' not in annotations
    return 'volumeName' in spec and not is_unused


def reason_to_wait(namespace: str, me: str) -> Optional[str]:
    cluster = peers.statefulset(me)
    if Store(namespace, cluster).bootstrap_marker():
        return None
    others = [name for name in ('%s-%d' % (cluster, number) for number in range(peers.MOST_MEMBERS)) if name != me]
    claims = {name: find('/api/v1/namespaces/%s/persistentvolumeclaims/data-%s' % (namespace, name)) for name in others}
    pods = peers.pods(me)
    unknown = [name for name, claim in claims.items() if claim and may_have_data(claim, pods.get(name))]
    if not unknown:
        return snapshot_restore.reason_to_wait(me)
    return ('no database is bootstrapped until %s has started, whose claim may have data: if it was removed, scale up '
            'again, or delete the claim data-%s' % (unknown[0], unknown[0]))


def may_start(namespace: str, me: str) -> bool:
    """One check for a member without data. Raises OSError."""
    displaces = displacement.reason_to_stay_empty(me)
    if displaces:
        member_report.report(NODE_NEEDED, '%s %s' % (me, displaces))
        return False
    reason = reason_to_wait(namespace, me)
    if reason:
        member_report.report(REASON, reason)
        return False
    # also that of an earlier container: others must not rely on it once this member may get data
    return not is_waiting(me) or member_report.report(None)


def is_waiting(me: str) -> bool:
    """Whether the pod reports that this member waits here, without data and before Patroni starts."""
    annotations = peers.pods(me).get(me, {}).get('metadata', {}).get('annotations') or {}
    return annotations.get(member_report.ANNOTATION, '').startswith((REASON, NODE_NEEDED))
