"""Client of Patroni's REST API. @see https://patroni.readthedocs.io/en/latest/rest_api.html

Never call GET /cluster or GET /failover. Patroni then reads its store in the request thread, and the election thread adopts the result: a member
that is about to acquire the leader lock may take it from a member that has just acquired it (observed with 4.0.7 during a failover; 4.1.5 has
the same code). GET /patroni doesn't read the store.
"""
import os
import socket
import ssl
import urllib.error
from typing import Any

from ..common import authority, http_client

PORT = 8008
# The generated certificate, which the API presents whatever `tls` is (generated-certificate.ts).
CERTIFICATES = '/etc/generated-tls'


def login():
    """Returns the authorization header. Callbacks have no credentials, because Patroni removes its variables, and only need GET."""
    if 'PATRONI_RESTAPI_PASSWORD' not in os.environ:
        return {}
    return http_client.basic_auth(os.environ['PATRONI_RESTAPI_USERNAME'], os.environ['PATRONI_RESTAPI_PASSWORD'])


def call(host, method, path, body=None, timeout=3):
    """A member's response, parsed if it is JSON. Raises OSError without one, and urllib.error.HTTPError with the reason for a rejected request."""
    address = '%s:%d%s' % (host, PORT, path)
    try:
        return http_client.request(method, 'https://' + address, body, headers=login(), timeout=timeout, context=context_for(host))
    except urllib.error.URLError as error:
        # a member that has started without the certificate answers the handshake in plain text
        if not (isinstance(error.reason, ssl.SSLError) and authority.mode() == authority.UNVERIFIED):
            raise
    return http_client.request(method, 'http://' + address, body, headers=login(), timeout=timeout)


class PromptSocket(ssl.SSLSocket):
    """Acknowledges at once. Patroni's kernel holds a response back until then, which otherwise takes 40 ms."""

    def recv_into(self, *arguments: Any, **options: Any) -> int:
        self.setsockopt(socket.IPPROTO_TCP, socket.TCP_QUICKACK, 1)
        return super().recv_into(*arguments, **options)


def context_for(host: str) -> ssl.SSLContext:
    if host == 'localhost':
        # the loopback interface needs no proof
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
    else:
        context = authority.context()
    context.sslsocket_class = PromptSocket
    return context


def wake(timeout: float = 3) -> None:
    """Starts the next loop of the local Patroni now, by a patch that changes nothing. Only for the holder of the leader lock."""
    call('localhost', 'PATCH', '/config', {'hand_over': None}, timeout)


def status(host, timeout=3):
    """Returns a member's response to GET /patroni, or None if there is none."""
    try:
        return call('[%s]' % host if ':' in host else host, 'GET', '/patroni', None, timeout)
    except OSError:
        return None
