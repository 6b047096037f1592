"""Copies Patroni's role label to the label that the Services select, but keeps a stopped primary in its Service briefly.

When a Service loses its last endpoint or gets its first, kube-proxy changes two iptables tables one after the other. A
connection attempt in between is neither rejected nor forwarded, and conntrack treats its retransmissions alike, so it hangs.
A stopped primary refuses each attempt instead, until its successor takes the label (on_role_change.py).
"""
import contextlib
import http.client
import json
import time
import urllib.error
from typing import Callable, Iterator, Optional

from ...common import kube_api
from ...common.log_once import LogOnce
from ...engine.member import peers, role_label
from ...engine.member.role_label import LABEL, PRIMARY
from .polled_thread import PolledThread

PATRONI_LABEL = 'cdk8s-patterns/patroni-role'
# Other programs change both labels, so that the copy doesn't undo their change.
BOTH = (LABEL, PATRONI_LABEL)
# Patroni starts the server as a replica two seconds after it has released the lock. No client may reach it then.
HOLD_SECONDS = 1.5
# Also limits how long a broken connection goes unnoticed.
WATCH_SECONDS = 20
RETRY_SECONDS = 1
CONFLICT = 409


def is_own_primary(metadata: dict) -> bool:
    return metadata.get('uid') == peers.own_uid() and metadata['labels'].get(PATRONI_LABEL) == PRIMARY


class ServiceLabel(PolledThread):
    def __init__(self, namespace: str, name: str, on_deleted_primary: Callable[[], None] = lambda: None) -> None:
        self.on_deleted_primary = on_deleted_primary
        self.namespace = namespace
        self.name = name
        self.held_until: Optional[float] = None
        self.log = LogOnce('WARNING')

    def run(self) -> None:
        while True:
            try:
                for pod in self.watch():
                    self.copy(pod['metadata'])
            except (OSError, ValueError, http.client.HTTPException) as error:
                self.log('can\'t update the role label: %s' % error)
                time.sleep(RETRY_SECONDS)

    def watch(self) -> Iterator[dict]:
        """Yields this pod, and again after each change."""
        query = 'watch=true&timeoutSeconds=%d&fieldSelector=metadata.name%%3D%s' % (WATCH_SECONDS, self.name)
        headers = {'Authorization': 'Bearer ' + kube_api.read('token')}
        with contextlib.closing(kube_api.connect()) as connection:
            connection.timeout = WATCH_SECONDS + 5
            connection.request('GET', '/api/v1/namespaces/%s/pods?%s' % (self.namespace, query), headers=headers)
            for line in connection.getresponse():
                event = json.loads(line)
                if event.get('type') == 'DELETED' and is_own_primary(event['object']['metadata']):
                    self.on_deleted_primary()
                if event.get('type') not in ('ADDED', 'MODIFIED'):
                    raise OSError(event.get('message') or 'the watch has ended with %s' % event.get('type'))
                yield event['object']

    def copy(self, metadata: dict) -> None:
        if peers.own_uid() not in (None, metadata.get('uid')):
            return  # this pod was force-deleted, and its Patroni labels the replacement
        current = metadata['labels'].get(LABEL)
        wanted = metadata['labels'].get(PATRONI_LABEL)
        if current == PRIMARY and wanted is None:
            self.held_until = self.held_until or time.monotonic() + HOLD_SECONDS
            time.sleep(max(self.held_until - time.monotonic(), 0))
        else:
            self.held_until = None
        if current == wanted:
            return
        try:
            role_label.put(self.namespace, self.name, wanted, resourceVersion=metadata['resourceVersion'])
        except urllib.error.HTTPError as error:
            # after a conflict, the watch has a newer version
            if error.code != CONFLICT:
                raise
