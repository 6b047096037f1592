"""Deletes the pod that blocks the rollback of a StatefulSet with OrderedReady: stuck_pods.py NAME.

https://kubernetes.io/docs/concepts/workloads/controllers/statefulset/#forced-rollback
"""
import sys
from typing import Any, Dict, Optional

from ..common import kube_api
from ..common.log_once import LogOnce
from ..daemon import main_loop

INTERVAL_SECONDS = 10


def is_stuck(stateful_set: Dict[str, Any], pod: Dict[str, Any]) -> bool:
    """Whether a pod isn't ready, and has the revision of a rollout that was abandoned before it was complete.

    A pod of the current revision has worked, and may be recovering. A pod of the update revision would be recreated as it is.
    """
    status, metadata = stateful_set.get('status', {}), pod['metadata']
    return (status.get('observedGeneration') == stateful_set['metadata']['generation']
            and any(owner['uid'] == stateful_set['metadata']['uid'] for owner in metadata.get('ownerReferences', []))
            and metadata.get('labels', {}).get('controller-revision-hash') not in (None, status.get('currentRevision'), status.get('updateRevision'))
            and 'deletionTimestamp' not in metadata
            and not is_ready(pod))


def is_ready(pod: Dict[str, Any]) -> bool:
    return any(condition['type'] == 'Ready' and condition['status'] == 'True' for condition in pod.get('status', {}).get('conditions', []))


def reconcile(namespace: str, name: str) -> Optional[str]:
    """Deletes the first pod that isn't ready, if it is stuck. Kubernetes wouldn't recreate a pod with a higher ordinal."""
    path = '/apis/apps/v1/namespaces/%s/statefulsets/%s' % (namespace, name)
    for ordinal in range(kube_api.call('GET', path)['spec']['replicas']):
        pod_path = '/api/v1/namespaces/%s/pods/%s-%d' % (namespace, name, ordinal)
        pod = kube_api.call('GET', pod_path)
        if is_ready(pod):
            continue
        # read after the pod, so that the pod can't be from a newer revision
        if not is_stuck(kube_api.call('GET', path), pod):
            return None
        # fails if the pod has become ready meanwhile
        kube_api.call('DELETE', pod_path, {'preconditions': {key: pod['metadata'][key] for key in ('uid', 'resourceVersion')}})
        return 'deleted %s, which was not ready, and had the revision of an abandoned rollout' % pod['metadata']['name']
    return None


def main(name: str) -> None:
    main_loop.exit_on_sigterm()
    log = LogOnce()

    def step() -> float:
        try:
            log(reconcile(kube_api.read('namespace'), name))
        except OSError as error:
            log('waiting: %s' % error, level='WARNING')
        return INTERVAL_SECONDS

    main_loop.run(step)


if __name__ == '__main__':
    main(sys.argv[1])
