"""The HTTP client of all programs: JSON in both directions, and errors with the message of the server."""
import base64
import http.client
import json
import socket
import ssl
import time
import urllib.error
import urllib.request
from typing import Any, Callable, Dict, List, Optional, Tuple

# Of an error response that isn't JSON, such as the HTML page of a proxy.
MAX_MESSAGE_LENGTH = 500
# Then a connection is replaced, so that a renewed CA and new servers behind a load balancer are used.
MAX_CONNECTION_SECONDS = 60


def request(method: str, url: str, body: Any = None, *, headers: Optional[Dict[str, str]] = None, timeout: float = 5,
            context: Optional[ssl.SSLContext] = None, message_key: str = 'message') -> Any:
    """Returns the response: parsed if it is a JSON object or array, otherwise as a string, and None if it is empty.

    Raises only OSError. For an error status, this is a urllib.error.HTTPError with the field `message_key` of the response.
    """
    data = None if body is None else json.dumps(body).encode()
    prepared = urllib.request.Request(url, data, {'Content-Type': 'application/json', **(headers or {})}, method=method)
    try:
        with urllib.request.urlopen(prepared, timeout=timeout, context=context) as response:
            return parse(response.read())
    except urllib.error.HTTPError as error:
        raise urllib.error.HTTPError(url, error.code, error_message(error, message_key), error.headers, None) from None
    except (http.client.HTTPException, json.JSONDecodeError) as error:
        raise OSError('invalid response: %r' % error) from None


class Session:
    """Like `request`, for frequent requests to one server: a TLS handshake takes more CPU time than the request itself.

    Only GET uses an open connection again. The server may have closed it meanwhile, and only a read can be repeated.
    """

    def __init__(self, connect: Callable[[], http.client.HTTPConnection]) -> None:
        self.connect = connect
        # each with the time at which it expires; `pop` and `append` are safe for threads
        self.idle: List[Tuple[http.client.HTTPConnection, float]] = []

    def request(self, method: str, path: str, body: Any, headers: Dict[str, str], timeout: float) -> Any:
        data = None if body is None else json.dumps(body).encode()
        try:
            response, content = self.exchange((method, path, data, headers), timeout)
            if not 200 <= response.status < 300:
                message = message_in(content, 'message') or response.reason
                raise urllib.error.HTTPError(path, response.status, message, response.headers, None)
            return parse(content)
        except (http.client.HTTPException, json.JSONDecodeError) as error:
            raise OSError('invalid response: %r' % error) from None

    def exchange(self, message: tuple, timeout: float) -> Tuple[http.client.HTTPResponse, bytes]:
        kept = self.take() if message[0] == 'GET' else None
        if kept:
            try:
                return self.send(*kept, message, timeout)
            except socket.timeout:
                raise  # another attempt would double the caller's timeout
            except (OSError, http.client.HTTPException):
                pass
        return self.send(self.connect(), time.monotonic() + MAX_CONNECTION_SECONDS, message, timeout)

    def take(self) -> Optional[Tuple[http.client.HTTPConnection, float]]:
        while True:
            try:
                connection, expiry = self.idle.pop()
            except IndexError:
                return None
            if time.monotonic() < expiry:
                return connection, expiry
            connection.close()

    def send(self, connection: http.client.HTTPConnection, expiry: float, message: tuple,
             timeout: float) -> Tuple[http.client.HTTPResponse, bytes]:
        connection.timeout = timeout
        try:
            if connection.sock:
                connection.sock.settimeout(timeout)
            connection.request(*message)
            response = connection.getresponse()
            content = response.read()
        except BaseException:
            connection.close()
            raise
        # after an error, the next request may reach a healthy server behind the same address
        if self.idle or response.status >= 500:
            connection.close()
        else:
            self.idle.append((connection, expiry))
        return response, content


def parse(content: bytes) -> Any:
    text = content.decode(errors='replace')
    return json.loads(text) if text.lstrip().startswith(('{', '[')) else text or None


def basic_auth(user: str, password: str) -> Dict[str, str]:
    """Returns the header for HTTP basic authentication."""
    return {'Authorization': 'Basic ' + base64.b64encode(('%s:%s' % (user, password)).encode()).decode()}


def error_message(error: urllib.error.HTTPError, key: str) -> str:
    try:
        return message_in(error.read(), key) or error.reason
    except (OSError, http.client.HTTPException):
        return error.reason


def message_in(content: bytes, key: str) -> str:
    text = content.decode(errors='replace')
    try:
        return json.loads(text)[key]
    except (ValueError, KeyError, TypeError):
        return text.strip()[:MAX_MESSAGE_LENGTH]
