"""A problem of this member, in an annotation of its pod. The controller reports it in `why` and as an Event."""
import os
import time
from typing import Optional

from ...common import kube_api
from ...common.log_once import LogOnce

ANNOTATION = 'cdk8s-patterns/problem'
# Each change of a pod makes the kubelet update its mounted ConfigMaps and Secrets, which otherwise takes a minute.
CHECKED = 'cdk8s-patterns/checked'
RETRY_SECONDS = 5

log = LogOnce('WARNING')


def report(reason: Optional[str], message: str = '') -> bool:
    """Sets the problem, or removes it if `reason` is None. Returns whether the API server has accepted that."""
    log(reason and '%s: %s' % (reason, message))
    annotations = {ANNOTATION: reason and '%s: %s' % (reason, message), CHECKED: reason and str(int(time.time()))}
    path = '/api/v1/namespaces/%s/pods/%s' % (kube_api.read('namespace'), os.environ['HOSTNAME'])
    try:
        kube_api.call('PATCH', path, {'metadata': {'annotations': annotations}}, kube_api.MERGE_PATCH, 1)
    except OSError as error:
        log('can\'t annotate the pod: %s' % error, 'api')
        return False
    return True


def withdraw(reason: str) -> None:
    if (log.previous.get(None) or '').startswith(reason):
        report(None)
