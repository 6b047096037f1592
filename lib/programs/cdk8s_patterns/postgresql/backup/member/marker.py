"""Patroni's bootstrap marker, and whether it is the object with which the members ran. All functions raise OSError."""
from ....common import kube_api
from ...patroni_state import Store
from ..repository import config

# Has the UID of its own ConfigMap. A copy of the ConfigMap has this annotation too, but another UID.
SEAL = 'cdk8s-patterns/uid'


def store() -> Store:
    return Store(kube_api.read('namespace'), config()['name'])


def is_bootstrapped() -> bool:
    return bool(store().annotations('config').get('initialize'))


def is_original() -> bool:
    """A marker in the format of d211080 has no seal."""
    metadata = store().metadata('config')
    annotations = metadata.get('annotations') or {}
    return bool(annotations.get('initialize')) and annotations.get(SEAL) in (None, metadata['uid'])


def seal() -> bool:
    """Returns False if there is no marker yet."""
    metadata = store().metadata('config')
    annotations = metadata.get('annotations') or {}
    if not annotations.get('initialize'):
        return False
    if annotations.get(SEAL) != metadata['uid']:
        path = '/api/v1/namespaces/%s/configmaps/%s-config' % (kube_api.read('namespace'), config()['name'])
        kube_api.call('PATCH', path, {'metadata': {'annotations': {SEAL: metadata['uid']}}}, kube_api.MERGE_PATCH, 1)
    return True
