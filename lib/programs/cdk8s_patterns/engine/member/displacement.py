"""Keeps an empty member empty while it runs on the node that another member needs for its volume.

The scheduler doesn't know the volumes of pods that it hasn't placed yet. The controller moves such a member only while it has no data, under the
same conditions (controller/placement.py), and a small database is copied between two of its checks.
"""
from typing import Optional

from ...common import kube_api
from ..objects import find
from ..scale_down import ordinal
from ..scheduling import SELECTED_NODE, needs_own_node
from . import peers


def reason_to_stay_empty(me: str) -> Optional[str]:
    """One check for a member without data. Raises OSError."""
    pods = peers.pods(me)
    waiting = [name for name, pod in pods.items() if needs_own_node(pod) and not pod['spec'].get('nodeName')]
    # in a first start, no pod is missing that has had a volume
    has_primary = any(pod['metadata'].get('labels', {}).get('role') == 'primary' for pod in pods.values())
    if me in pods and (has_primary or 'deletionTimestamp' in pods[me]['metadata']) and needs_own_node(pods[me]):
        # a hibernation or a rolling update deletes a pod without a node at once
        older = ['%s-%d' % (peers.statefulset(me), number) for number in range(ordinal(me))]
        waiting += [name for name in older if name not in pods]
    if not waiting or me not in pods:
        return None
    path = '/api/v1/namespaces/%s/persistentvolumeclaims/data-' % kube_api.read('namespace')
    own, node = find(path + me), pods[me]['spec'].get('nodeName')
    for name in waiting:
        claim = find(path + name)
        if own and claim and claim['spec'].get('volumeName'):
            metadata = claim['metadata']
            is_older = metadata['creationTimestamp'] < own['metadata']['creationTimestamp']
            if is_older and metadata.get('annotations', {}).get(SELECTED_NODE, '') == node:
                return 'waits until the controller has moved it, because its node has the volume of ' + name
    return None
