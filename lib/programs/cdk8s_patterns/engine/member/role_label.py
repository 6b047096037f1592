"""The pod label by which Services select the primary. A new primary takes it from the old primary.

kube-proxy applies changes at most once a second (--iptables-min-sync-period). If the label is released in the same second in which it is taken, new
connections wait for another second.
"""
import urllib.parse

from ...common import kube_api, logger

LABEL = 'role'
PRIMARY = 'primary'
# A longer wait would cost more than the second that an early release saves.
RELEASE_TIMEOUT_SECONDS = 1


def is_on(pod):
    return pod['metadata']['labels'].get(LABEL) == PRIMARY


def take(namespace, cluster, me, is_primary, keys=(LABEL,)):
    """Labels this pod as the primary, and removes the label from all other pods.

    A partitioned old primary can't release the label, and would get half of the new connections until its node is marked as not ready. This call
    may be late, so `is_primary()` confirms that this member is still the primary before other pods are changed.
    """
    pods = [pod['metadata']['name'] for pod in holders(namespace, cluster)]
    if me not in pods:
        put(namespace, me, PRIMARY, keys=keys)
    if not is_primary():
        put(namespace, me, None, keys=keys)
        return
    for name in pods:
        if name != me:
            put(namespace, name, None, keys=keys)


def holders(namespace, cluster, timeout=5, role=PRIMARY):
    """Returns the pods that have a role."""
    selector = urllib.parse.quote('app.kubernetes.io/instance=%s,%s=%s' % (cluster, LABEL, role))
    return kube_api.call('GET', '/api/v1/namespaces/%s/pods?labelSelector=%s' % (namespace, selector), timeout=timeout)['items']


def release(namespace, name, keys=(LABEL,)):
    """Removes the label from a pod. A failure is only logged, because the next primary removes it too."""
    try:
        put(namespace, name, None, RELEASE_TIMEOUT_SECONDS, keys)
    except OSError as error:
        logger.warning('%s keeps its label: %s' % (name, error))


def put(namespace, name, value, timeout=5, keys=(LABEL,), **metadata):
    """Sets the role of a pod in the labels `keys`, or removes them if `value` is None. `metadata` is patched in the same request."""
    labels = dict.fromkeys(keys, value)
    kube_api.call('PATCH', '/api/v1/namespaces/%s/pods/%s' % (namespace, name), {'metadata': {'labels': labels, **metadata}},
                  kube_api.MERGE_PATCH, timeout)
