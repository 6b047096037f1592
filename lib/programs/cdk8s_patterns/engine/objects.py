"""Requests for Kubernetes objects that may not exist."""
import urllib.error
from typing import Any, Optional

from ..common import kube_api


def find(path: str) -> Optional[dict]:
    """Returns an object, or None."""
    return ignore_not_found('GET', path)


def remove(path: str, version: Optional[str] = None) -> None:
    """Deletes an object if it exists. With `version`, fails if the object has another resourceVersion."""
    ignore_not_found('DELETE', path, version and {'preconditions': {'resourceVersion': version}})


def ignore_not_found(*request: Any) -> Optional[dict]:
    try:
        return kube_api.call(*request)
    except urllib.error.HTTPError as error:
        if error.code != 404:
            raise
        return None
