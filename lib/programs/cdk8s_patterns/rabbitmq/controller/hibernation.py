"""Lets a scale-down finish before a hibernation. On waking, the remaining members may have no majority without the removed ones.

As a program, it is the controller's preStop hook: `hibernation.py NAME`. Removed members leave only on the controller's commands.
"""
import contextlib
import sys
import time
import urllib.parse
from typing import Dict, Iterator, Tuple

from ...common import kube_api
from ...engine.scale_down import is_scaled_down
from .broker_state import Seen

# The number of members of a hibernated StatefulSet.
HIBERNATED = 'cdk8s-patterns/hibernated'
PAUSE_SECONDS = 1
MAX_FAILURES = 3
# The apply of a scale-down replaces the controller, and a hibernation could keep the next one from starting.
# So this one finishes a scale-down that takes no longer.
SCALE_DOWN_SECONDS = 90


def members_on_waking(metadata: dict, replicas: int) -> int:
    """Returns 0 unless the StatefulSet is hibernated."""
    return 0 if replicas else int((metadata.get('annotations') or {}).get(HIBERNATED, 0))


def postponed(seen: Seen) -> Seen:
    """Returns the state without the hibernation, while removed members have pods, and the others can take over."""
    members = members_on_waking(seen['statefulset'], seen['declared'])
    removed = [name for name in seen['pods'] if is_scaled_down(name, members)]
    if not removed or any(name not in seen['pods'] and not is_scaled_down(name, members) for name in seen['nodes']):
        return seen
    return {**seen, 'declared': members, 'pods': {name: {**pod, 'leaving': name in removed} for name, pod in seen['pods'].items()}}


def read(namespace: str, name: str) -> Tuple[int, int, Dict[str, bool]]:
    """Returns the replicas of the StatefulSet, its members on waking, and whether each pod is ready."""
    statefulset = kube_api.call('GET', '/apis/apps/v1/namespaces/%s/statefulsets/%s' % (namespace, name))
    spec = statefulset['spec']
    selector = urllib.parse.quote(','.join('%s=%s' % label for label in spec['selector']['matchLabels'].items()))
    pods = kube_api.call('GET', '/api/v1/namespaces/%s/pods?labelSelector=%s' % (namespace, selector))['items']
    ready = {pod['metadata']['name']: is_ready(pod) for pod in pods}
    return spec['replicas'], members_on_waking(statefulset['metadata'], spec['replicas']), ready


def is_ready(pod: dict) -> bool:
    return any((one['type'], one['status']) == ('Ready', 'True') for one in pod['status'].get('conditions', []))


def pauses(namespace: str, name: str) -> Iterator[float]:
    """Yields while the controller has to run. In a hibernation, the remaining members wait for its last command."""
    was_scaling, failures, until = False, 0, time.monotonic() + SCALE_DOWN_SECONDS
    while failures < MAX_FAILURES:
        failures += 1
        with contextlib.suppress(OSError):
            replicas, on_waking, ready = read(namespace, name)
            failures = 0
            removed = [pod for pod in ready if is_scaled_down(pod, replicas or on_waking)]
            was_scaling = was_scaling or bool(removed)
            can_finish = sum(ready[pod] for pod in ready if pod not in removed) == replicas and time.monotonic() < until
            is_needed = (was_scaling and ready) if on_waking else (removed and can_finish)
            if not is_needed:
                return
        yield PAUSE_SECONDS


if __name__ == '__main__':
    # Helm changes the Deployment before the StatefulSet
    time.sleep(PAUSE_SECONDS)
    for seconds in pauses(kube_api.read('namespace'), sys.argv[1]):
        time.sleep(seconds)
