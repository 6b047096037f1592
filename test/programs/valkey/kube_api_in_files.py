"""Takes the place of kube_api.py for local agents. The objects are in the folder $OBJECTS, as `<resource>/<name>`."""
import json
import os
import urllib.error
from pathlib import Path
from typing import Any

MERGE_PATCH = 'application/merge-patch+json'


def read(file: str) -> str:
    return {'namespace': 'shop'}[file]


def connect() -> None:
    raise OSError('files have no watches')


def call(method: str, path: str, body: Any = None, *_: Any, **__: Any) -> Any:
    folder = Path(os.environ['OBJECTS'])
    key, _separator, query = path.split('/namespaces/shop/')[1].partition('?')
    if method == 'PATCH':
        marker = folder / key / 'primary'
        marker.touch() if body['metadata']['labels']['role'] else marker.unlink(missing_ok=True)
        return {}
    if key == 'pods':
        return {'items': [pod(one) for one in (folder / key).iterdir() if 'role' not in query or (one / 'primary').exists()]}
    if not (folder / key).exists():
        raise urllib.error.HTTPError(path, 404, 'not found', None, None)
    return json.loads((folder / key).read_text())


def pod(folder: Path) -> dict:
    """A pod is a folder with markers, which several processes can change."""
    metadata = {'name': folder.name, 'uid': folder.name, 'labels': {'role': 'primary'} if (folder / 'primary').exists() else {}}
    if (folder / 'terminating').exists():
        metadata['deletionTimestamp'] = '2026-01-01T00:00:00Z'
    return {'metadata': metadata, 'status': {}}
