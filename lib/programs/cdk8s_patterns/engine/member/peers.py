"""Reads the StatefulSet of a member and its pods from the API server."""
import collections
import os
import urllib.parse
from typing import Optional

from ...common import kube_api
from ...common.watches import Watches
from ..objects import find
from ..scale_down import is_scaled_down
from ..scheduling import has_volume
from . import role_label

MOST_MEMBERS = 7
# The number of members of a hibernated StatefulSet.
HIBERNATED = 'cdk8s-patterns/hibernated'

# Whether each member is stopping, the IP address of each pod, and the other pod with the primary's role label, or None.
Peers = collections.namedtuple('Peers', 'leaving addresses primary')


def statefulset(me):
    return me.rsplit('-', 1)[0]


def find_statefulset(me):
    """Returns the StatefulSet of a member, or None."""
    return find(statefulset_path(me))


def statefulset_path(me: str) -> str:
    return '/apis/apps/v1/namespaces/%s/statefulsets/%s' % (kube_api.read('namespace'), statefulset(me))


def declared_members(me):
    """Returns `spec.replicas` of the StatefulSet, or None if it is deleted or terminating. A hibernation counts only after a scale-down."""
    return members_of(me, find_statefulset(me))


def members_of(me: str, found: Optional[dict]) -> Optional[int]:
    """Like `declared_members`, for a StatefulSet that was just read."""
    if found is None or 'deletionTimestamp' in found['metadata']:
        return None
    return unfinished_scale_down(me, found) or found['spec']['replicas']


def unfinished_scale_down(me: str, found: Optional[dict] = None) -> Optional[int]:
    """Returns the number of members of a hibernated StatefulSet while both remaining and removed members have pods, and otherwise None.

    The removed members don't start on waking, so the others have to take over from them first. `found` is the StatefulSet, if it was just read.
    """
    found = found or find_statefulset(me)
    if found is None or found['spec']['replicas']:
        return None
    members = int((found['metadata'].get('annotations') or {}).get(HIBERNATED, 0))
    return members if members and {is_scaled_down(name, members) for name in pods(me)} == {True, False} else None


def own_uid() -> Optional[str]:
    return os.environ.get('POD_UID')


def pods(me: str) -> dict:
    """Returns the pods of the StatefulSet, by name."""
    return {pod['metadata']['name']: pod for pod in kube_api.call('GET', pods_path(me))['items']}


def pods_path(me: str) -> str:
    # only pods of StatefulSets have the second label
    scope = urllib.parse.quote('app.kubernetes.io/instance=%s,statefulset.kubernetes.io/pod-name' % statefulset(me))
    return '/api/v1/namespaces/%s/pods?labelSelector=%s' % (kube_api.read('namespace'), scope)


def watched_pods(me: str, watches: Watches, timeout: float = 5) -> dict:
    """Like `pods`, for a periodic check that nothing is to be done."""
    found = watches.watched(pods_path(me), lambda: kube_api.call('GET', pods_path(me), timeout=timeout))
    return {pod['metadata']['name']: pod for pod in found['items']}


def see(me):
    """Returns the state of all pods of the StatefulSet."""
    found = pods(me)
    return Peers(
        stopping(me, found),
        {name: pod['status'].get('podIP', '') for name, pod in found.items()},
        next((name for name, pod in found.items() if role_label.is_on(pod) and name != me), None))


def stopping(me: str, found: dict) -> dict:
    """Returns whether each member is stopping, as the preStop hook of `me` sees it."""
    leaving = {name: 'deletionTimestamp' in pod['metadata'] for name, pod in found.items()}
    remaining = len(leaving) > 1 and all(leaving.values()) and unfinished_scale_down(me)
    if remaining:
        leaving = {name: name == me or is_scaled_down(name, remaining) for name in found}
    # the kubelet also stops pods that aren't deleted, and a pod with another UID is the replacement
    if me in found and own_uid():
        leaving[me] = found[me]['metadata']['uid'] == own_uid()
    return leaving


def removed_claims(me: str, declared: int) -> list:
    """Returns the ordinals beyond the declared members whose claims have a volume, or get one with data."""
    path = '/api/v1/namespaces/%s/persistentvolumeclaims/data-%s-' % (kube_api.read('namespace'), statefulset(me))
    claims = {number: find(path + str(number)) for number in range(declared, MOST_MEMBERS)}
    return [number for number, claim in claims.items() if claim and has_volume(claim)]
