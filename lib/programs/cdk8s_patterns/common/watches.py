"""Spares an idle loop its requests: an answer of the API server is used again while a watch reports no change of it.

A watch supplies no data. After any event or failure, also without the right to watch, the loop reads again.
An API server can fall behind without closing its watches, so an answer from here only shows that there is nothing to
do: call `are_current` before acting on it.
"""
import contextlib
import http.client
import json
import socket
import threading
import time
from typing import Any, Callable, Dict, Optional, Set

from . import kube_api

# A watch lasts this long for each one that is open, so their renewals don't grow with their number.
RENEWAL_SECONDS = 120
# Between two watches of an object, which may change often.
RETRY_SECONDS = 30
# Each takes a thread and a connection. Further objects are read every time.
MAX_WATCHES = 100
CONNECT_SECONDS = 5
# The kernel ends a connection to a lost API server within five seconds, which is also the timeout of a request.
KEEPALIVE = {'TCP_KEEPIDLE': 3, 'TCP_KEEPINTVL': 1, 'TCP_KEEPCNT': 2}

# Returns an object, a list, or None if the object doesn't exist.
Read = Callable[[], Optional[dict]]


def versions(answer: Optional[dict]) -> Set[Optional[str]]:
    objects = answer.get('items', [answer]) if answer else []
    return {one.get('metadata', {}).get('resourceVersion') for one in objects}


class Watch:
    def __init__(self, path: str, answer: Optional[dict], seconds: int) -> None:
        self.target, self.answer, self.seconds = path, answer, seconds
        self.started = time.monotonic()
        self.is_confirmed = self.has_ended = False

    def launch(self) -> None:
        try:
            threading.Thread(target=self.follow, daemon=True).start()
        except RuntimeError:  # the pod's limit of processes
            self.has_ended = True

    def is_open(self) -> bool:
        return not self.has_ended and time.monotonic() < self.started + self.seconds

    def is_unchanged(self) -> bool:
        return self.is_confirmed and self.is_open()

    def follow(self) -> None:
        try:
            with contextlib.closing(kube_api.connect()) as connection, self.events(connection) as events:
                # a watch begins with the present objects, which have to be those of the answer
                expected = versions(self.answer)
                while expected:
                    event = json.loads(events.readline())
                    if event['type'] != 'ADDED' or not versions(event['object']) <= expected:
                        return
                    expected -= versions(event['object'])
                self.is_confirmed = True
                events.read(1)
        except (OSError, ValueError, KeyError, http.client.HTTPException):
            pass
        finally:
            self.has_ended = True

    def events(self, connection: http.client.HTTPConnection) -> http.client.HTTPResponse:
        connection.timeout = CONNECT_SECONDS
        connection.connect()
        connection.sock.settimeout(self.seconds)
        connection.sock.setsockopt(socket.SOL_SOCKET, socket.SO_KEEPALIVE, 1)
        for option in KEEPALIVE.keys() & vars(socket).keys():
            connection.sock.setsockopt(socket.IPPROTO_TCP, getattr(socket, option), KEEPALIVE[option])
        # a Role with `resourceNames` allows a watch that selects one of them
        url = self.target if '?' in self.target else '?fieldSelector=metadata.name%3D'.join(self.target.rsplit('/', 1))
        headers = {'Authorization': 'Bearer ' + kube_api.read('token')}
        connection.request('GET', '%s&watch=true&timeoutSeconds=%d' % (url, self.seconds), headers=headers)
        return connection.getresponse()


class Watches:
    """Those of one loop."""

    def __init__(self) -> None:
        self.is_idle = False
        self.by_path: Dict[str, Watch] = {}
        # for each answer that this loop has used again, whether the API server still gives it
        self.checks: Dict[str, Callable[[], bool]] = {}

    def begin_loop(self, is_idle: bool) -> None:
        """A loop that isn't idle reads everything."""
        self.is_idle, self.checks = is_idle, {}

    def watched(self, path: str, read: Read) -> Any:
        """Returns the result of `read`, which gets `path`: an object, or a list with a selector. Don't change it."""
        watch = self.by_path.get(path)
        if self.is_idle and watch and watch.is_unchanged():
            answer = watch.answer
            self.checks[path] = lambda: versions(self.reread(path, read)) == versions(answer)
            return answer
        return self.reread(path, read)

    def are_current(self) -> bool:
        """Reads what this loop hasn't read itself, and returns whether all is unchanged."""
        return all(check() for check in self.checks.values())

    def reread(self, path: str, read: Read) -> Optional[dict]:
        answer, watch = read(), self.by_path.get(path)
        if watch and versions(answer) != versions(watch.answer):
            watch.has_ended = True
        is_due = not watch or (not watch.is_open() and time.monotonic() >= watch.started + RETRY_SECONDS)
        if self.is_idle and is_due and versions(answer):
            count = 1 + sum(one.is_open() for one in self.by_path.values())
            if count <= MAX_WATCHES:
                self.by_path[path] = Watch(path, answer, count * RENEWAL_SECONDS)
                self.by_path[path].launch()
        return answer
