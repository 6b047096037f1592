"""Reads and writes what controllers record about their StatefulSet, such as the reason for a wait.

They are stored in the ConfigMap `<name>-status`, because the ClusterRole `admin` can't grant `statefulsets/status`. A
controller must not patch the StatefulSet itself: it could then mount any Secret in the members.
"""
import time
import urllib.error
from typing import Callable, Dict, Mapping, NamedTuple, Optional

from . import kube_api

PREFIX = 'cdk8s-patterns/'
# The digest of the last apply, which programs find among the reports, and the annotation that has it.
DECLARED = 'declared'
DECLARATION = PREFIX + 'declaration'
KEYS = ('why', 'applied', 'apply-failed', 'import', 'import-status', 'import-removed', 'recalled', 'counted-members',
        'when-scaled-members', 'system-passwords-validated', 'used-approval')
# The key with the UID of the StatefulSet. Like annotations, the reports don't count for its successor.
OWNER = 'statefulset-uid'
# While the last apply is done, no program waits for the report of another.
REREAD_SECONDS = 60


class Copy(NamedTuple):
    uid: str
    data: Dict[str, str]
    read_at: float
    # that of the ConfigMap, until it has the reports of this StatefulSet
    version: Optional[str]


UNREAD = Copy('', {}, float('-inf'), None)
copies: Dict[str, Copy] = {}


def read(namespace: str, name: str) -> dict:
    """Returns a StatefulSet with its reports."""
    return added_to(kube_api.call('GET', '/apis/apps/v1/namespaces/%s/statefulsets/%s' % (namespace, name)))


def of(metadata: dict) -> Mapping[str, str]:
    """Returns the reports by their keys. `metadata` is that of a StatefulSet from `read` or `added_to`."""
    return metadata.get('reports') or {}


def added_to(statefulset: dict) -> dict:
    metadata = statefulset['metadata']
    return {**statefulset, 'metadata': {**metadata, 'reports': record_of(metadata)}}


def record_of(metadata: dict) -> Dict[str, str]:
    digest = (metadata.get('annotations') or {}).get(DECLARATION)
    if digest is None:
        copies.pop(metadata.get('name', ''), None)
        return in_annotations(metadata, DECLARED, *KEYS)
    if not is_current(copies.get(metadata['name']), metadata):
        # a failure to read the ConfigMap is reported there too
        copies.setdefault(metadata['name'], Copy(metadata['uid'], {}, float('-inf'), None))
        copies[metadata['name']] = read_copy(metadata)
    data = copies[metadata['name']].data
    return {**{key: data[key] for key in KEYS if key in data}, DECLARED: digest}


def in_annotations(metadata: dict, *keys: str) -> Dict[str, str]:
    """In the format 826254f0, reports can be annotations of the StatefulSet."""
    annotations = metadata.get('annotations') or {}
    return {key: annotations[PREFIX + key] for key in keys if PREFIX + key in annotations}


def is_current(copy: Optional[Copy], metadata: dict) -> bool:
    done = '%s/%d' % (metadata['annotations'][DECLARATION], metadata['generation'])
    return copy is not None and copy.uid == metadata['uid'] and copy.data.get('applied') == done \
        and time.monotonic() - copy.read_at < REREAD_SECONDS


def read_copy(metadata: dict) -> Copy:
    """A new ConfigMap continues with the reports that are stored as annotations of the StatefulSet (826254f0).

    That excludes `applied`, so that the controller records the apply again, and thereby fills the ConfigMap.
    """
    try:
        found = kube_api.call('GET', config_map_path(metadata['namespace'], metadata['name']))
    except urllib.error.HTTPError as error:
        if error.code != 404:
            raise
        found = {'metadata': {'resourceVersion': ''}}  # the next apply creates it, and healing must not wait for that
    if (found.get('data') or {}).get(OWNER) == metadata['uid']:
        return Copy(metadata['uid'], found['data'], time.monotonic(), None)
    left = in_annotations(metadata, *KEYS)
    left.pop('applied', None)
    return Copy(metadata['uid'], left, time.monotonic(), found['metadata']['resourceVersion'])


def write(namespace: str, name: str, changes: Mapping[str, Optional[str]], call: Callable) -> None:
    """Changes the reports of a StatefulSet. None removes one."""
    # a request that times out may have had its effect
    copy = copies[name] = copies.get(name, UNREAD)._replace(read_at=float('-inf'))
    patch: dict = {'data': dict(changes)}
    if copy.version is not None:
        data = {**{key: copy.data.get(key) for key in KEYS}, **patch['data'], OWNER: copy.uid}
        patch = {'metadata': {'resourceVersion': copy.version}, 'data': data}
    call('PATCH', config_map_path(namespace, name), patch, kube_api.MERGE_PATCH)
    copies[name] = copy._replace(version=None)


def config_map_path(namespace: str, name: str) -> str:
    return '/api/v1/namespaces/%s/configmaps/%s-status' % (namespace, name)
