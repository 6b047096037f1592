"""Requests to the Kubernetes API server, with the token of the pod's ServiceAccount."""
import http.client
import os
import ssl
from typing import Any

from . import http_client

ACCOUNT = '/var/run/secrets/kubernetes.io/serviceaccount/'
MERGE_PATCH = 'application/merge-patch+json'


def read(file: str) -> str:
    """Returns a file of the ServiceAccount: `namespace` or `token`."""
    with open(ACCOUNT + file) as content:
        return content.read().strip()


def connect() -> http.client.HTTPConnection:
    context = ssl.create_default_context(cafile=ACCOUNT + 'ca.crt')
    # Python 3.13 requires extensions that the CAs of many clusters lack, and that no other Kubernetes client requires
    context.verify_flags &= ~ssl.VERIFY_X509_STRICT
    host, port = os.environ['KUBERNETES_SERVICE_HOST'], int(os.environ['KUBERNETES_SERVICE_PORT'])
    return http.client.HTTPSConnection(host, port, context=context)


session = http_client.Session(connect)


def call(method: str, path: str, body: Any = None, content_type: str = 'application/json', timeout: float = 5) -> Any:
    """Returns the parsed response. Raises OSError: for a rejected request, a urllib.error.HTTPError with the message of the API server."""
    headers = {'Authorization': 'Bearer ' + read('token'), 'Content-Type': content_type, 'Accept': 'application/json'}
    response = session.request(method, path, body, headers, timeout)
    if not isinstance(response, dict):
        # callers would take None for an object that doesn't exist
        raise OSError('the response of the API server isn\'t a JSON object')
    return response
