"""Client of the management HTTP API, which logs in as the administrator."""
import os
import urllib.error
import urllib.parse
from typing import Any, Sequence

from ...common import authority, http_client

PORT, TLS_PORT = 15672, 15671
USER = 'administrator'
TIMEOUT_SECONDS = 5
# For requests that affect all queues or need consensus.
LONG_SECONDS = 60


class Management:
    """The management API of one member."""

    def __init__(self, host: str) -> None:
        self.host = host

    def get(self, *path: Any) -> Any:
        """Returns the parsed response, or None if the object doesn't exist."""
        try:
            return self.call('GET', path)
        except urllib.error.HTTPError as error:
            if error.code != 404:
                raise
            return None

    def export(self) -> dict:
        return self.call('GET', ('definitions',), timeout=LONG_SECONDS)

    def put(self, path: Sequence, body: Any, timeout: float = TIMEOUT_SECONDS) -> None:
        self.call('PUT', path, body, timeout)

    def post(self, path: Sequence, body: Any = None) -> Any:
        return self.call('POST', path, {} if body is None else body, LONG_SECONDS)

    def delete(self, *path: Any) -> None:
        """Deletes an object if it exists."""
        try:
            self.call('DELETE', path, timeout=LONG_SECONDS)
        except urllib.error.HTTPError as error:
            if error.code != 404:
                raise

    def call(self, method: str, path: Sequence, body: Any = None, timeout: float = TIMEOUT_SECONDS) -> Any:
        """Raises OSError with the server's reason if the request is rejected, or if the password is unknown because its Secret is missing."""
        password = os.environ.get('ADMINISTRATOR_PASSWORD')
        if password is None:
            raise OSError('the password of %s isn\'t known' % USER)

        def send(candidate: str) -> Any:
            headers = http_client.basic_auth(USER, candidate)
            return self.request(method, '/api/' + encode_path(path), body, headers=headers, timeout=timeout, message_key='reason')
        try:
            return send(password)
        except urllib.error.HTTPError as error:
            # the controller sees a rotated password before the members have applied it
            previous = os.environ.get('PREVIOUS_ADMINISTRATOR_PASSWORD')
            if error.code != 401 or previous is None:
                raise
            return send(previous)

    def request(self, method: str, target: str, body: Any, **options: Any) -> Any:
        if 'MANAGEMENT_TLS' in os.environ and self.host != '127.0.0.1':
            try:
                url = 'https://%s:%d%s' % (self.host, TLS_PORT, target)
                return http_client.request(method, url, body, context=authority.context(), **options)
            except urllib.error.URLError as error:
                # a member that has started without `tls` lacks the port
                if not (isinstance(error.reason, ConnectionRefusedError) and authority.mode() == authority.UNVERIFIED):
                    raise
        return http_client.request(method, 'http://%s:%d%s' % (self.host, PORT, target), body, **options)


def encode_path(path: Sequence) -> str:
    """Percent-encodes path segments, such as the virtual host '/'. A dictionary at the end is the query."""
    query = path[-1] if isinstance(path[-1], dict) else None
    segments = path if query is None else path[:-1]
    return '/'.join(urllib.parse.quote(segment, safe='') for segment in segments) + ('' if query is None else '?' + urllib.parse.urlencode(query))
