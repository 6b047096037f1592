"""Runs a command in a container, like `kubectl exec`: over a WebSocket to the API server."""
import base64
import contextlib
import http.client
import json
import os
import ssl
import time
from typing import BinaryIO, Iterator, List
from urllib.parse import urlencode

from ...common import kube_api

# The first byte of each message is its channel.
PROTOCOL = 'v4.channel.k8s.io'
STATUS_CHANNEL = b'\x03'
# RFC 6455, section 5.2.
FINAL, CONTROL, CLOSE = 0x80, 0x08, 0x88
LENGTH_BYTES = {126: 2, 127: 8}


def run(pod: str, container: str, command: List[str], timeout: float) -> None:
    """Raises OSError unless the command exits with 0 in time. Its output is discarded, because it may contain secrets."""
    query = urlencode({'container': container, 'command': command, 'stdout': 'true', 'stderr': 'true'}, doseq=True)
    context = ssl.create_default_context(cafile=kube_api.ACCOUNT + 'ca.crt')
    context.verify_flags &= ~ssl.VERIFY_X509_STRICT  # as in kube_api.call
    host, port = os.environ['KUBERNETES_SERVICE_HOST'], int(os.environ['KUBERNETES_SERVICE_PORT'])
    with contextlib.closing(http.client.HTTPSConnection(host, port, timeout=timeout, context=context)) as connection:
        connection.request('GET', '/api/v1/namespaces/%s/pods/%s/exec?%s' % (kube_api.read('namespace'), pod, query), headers={
            'Authorization': 'Bearer ' + kube_api.read('token'), 'Connection': 'Upgrade', 'Upgrade': 'websocket',
            'Sec-WebSocket-Version': '13', 'Sec-WebSocket-Protocol': PROTOCOL, 'Sec-WebSocket-Key': base64.b64encode(os.urandom(16)).decode(),
        })
        response = connection.getresponse()
        if response.status != http.client.SWITCHING_PROTOCOLS:
            raise OSError('HTTP %d: %s' % (response.status, response.read(500).decode(errors='replace').strip()))
        check_status(messages(response.fp, time.monotonic() + timeout))


def check_status(received: Iterator[bytes]) -> None:
    for message in received:
        # a channel can begin with an empty message
        if message[:1] == STATUS_CHANNEL and message[1:]:
            status = json.loads(message[1:])
            if status.get('status') != 'Success':
                raise OSError(status.get('message'))
            return
    raise OSError('the connection was closed before the command had finished')


def messages(stream: BinaryIO, deadline: float) -> Iterator[bytes]:
    """Yields the data messages until the connection is closed. Frames from a server aren't masked."""
    message = b''
    while time.monotonic() < deadline:
        header = stream.read(2)
        if len(header) < 2 or header[0] == CLOSE:
            return
        flags, length = header
        if length in LENGTH_BYTES:
            extended = stream.read(LENGTH_BYTES[length])
            if len(extended) < LENGTH_BYTES[length]:
                return
            length = int.from_bytes(extended, 'big')
        payload = stream.read(length)
        if len(payload) < length:
            return
        if not flags & CONTROL:
            message += payload
            if flags & FINAL:
                yield message
                message = b''
    raise TimeoutError('timed out')
