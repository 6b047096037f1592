"""The results of backups, drills and log archiving, in the ConfigMap `<cluster>-backup-status`.

Each task has the keys `<task>.success`, with the time and the summary of its last success, `<task>.failure` while its last run has failed, and
`<task>.running`, the heartbeat of its Job. Each value is JSON with `at`, in seconds since the epoch, and `message`. The controller adds
`backup.first`, the first success, and the `location`, the `claims` and the `major` version that the results are about (status_scope.py).
"""
import json
import time
from typing import Any, Dict, Optional

from ..common import kube_api

HEARTBEAT_SECONDS = 30
MAX_MESSAGE_LENGTH = 600


def record(cluster: str, task: str, error: Optional[str] = None, at: Optional[float] = None, summary: str = '',
           location: Optional[str] = None) -> None:
    """Records the result of 'backup', 'drill' or 'archive'. `at` is the time up to which a success covers the data; by default, now."""
    if error is None:
        patch(cluster, task, running=None, failure=None, success=entry(summary, at, location))
    else:
        patch(cluster, task, running=None, failure=entry(error, location=location))


def heartbeat(cluster: str, task: str, pod: str) -> None:
    patch(cluster, task, running=entry(pod))


def read(cluster: str) -> Dict[str, Any]:
    return entries(kube_api.call('GET', path(cluster)))


def entries(config_map: dict) -> Dict[str, Any]:
    return {key: json.loads(value) for key, value in (config_map.get('data') or {}).items()}


def write(cluster: str, values: Dict[str, Any]) -> None:
    """None removes a key."""
    data = {key: None if value is None else json.dumps(value) for key, value in values.items()}
    kube_api.call('PATCH', path(cluster), {'data': data}, kube_api.MERGE_PATCH)


def entry(message: str, at: Optional[float] = None, location: Optional[str] = None) -> dict:
    return {'at': int(time.time() if at is None else at), 'message': ' '.join(message.split())[:MAX_MESSAGE_LENGTH],
            **({'location': location} if location else {})}


def patch(cluster: str, task: str, **entries: Optional[dict]) -> None:
    write(cluster, {'%s.%s' % (task, key): value for key, value in entries.items()})


def path(cluster: str) -> str:
    return '/api/v1/namespaces/%s/configmaps/%s-backup-status' % (kube_api.read('namespace'), cluster)
