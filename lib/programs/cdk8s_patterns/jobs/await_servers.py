"""Waits until the servers of a migration can serve it, so that its only attempt isn't spent on a database that starts.

The argument is a JSON file with the servers. There is no timeout: `activeDeadlineSeconds` of the Job applies.
"""
import json
import signal
import socket
import sys
import time
from typing import Any, Callable, List, Optional

from ..common import kube_api, reports
from ..common.log_once import LogOnce

PAUSE_SECONDS = 1
CONNECT_SECONDS = 2


def unfinished_apply(statefulset: dict) -> Optional[str]:
    """A primary accepts connections before its controller has created the databases and users."""
    found = reports.of(statefulset['metadata'])
    declared, applied = found.get(reports.DECLARED), found.get('applied', '')
    if declared is None or applied.startswith(declared + '/'):
        return None
    return found.get('why') or 'its controller hasn\'t finished the apply'


def obstacle(server: dict, read: Callable[[str], dict]) -> Optional[str]:
    """Returns why a server can't serve yet, or None."""
    try:
        reason = unfinished_apply(read(server['statefulSet'])) if 'statefulSet' in server else None
        if reason is None:
            socket.create_connection((server['host'], server['port']), CONNECT_SECONDS).close()
        return reason
    except OSError as error:
        return str(error)


def wait(servers: List[dict], read: Callable[[str], dict], pause: Callable[[float], Any] = time.sleep) -> None:
    """Checks each server until its first answer: MySQL blocks an address that often connects without a login."""
    log = LogOnce()
    for server in servers:
        reason = obstacle(server, read)
        while reason is not None:
            log('waiting for %s:%d: %s' % (server['host'], server['port'], reason))
            pause(PAUSE_SECONDS)
            reason = obstacle(server, read)


def main() -> None:
    # the first process of a container ignores a signal without a handler
    signal.signal(signal.SIGTERM, lambda number, _: sys.exit(128 + number))
    with open(sys.argv[1]) as file:
        wait(json.load(file), lambda name: reports.read(kube_api.read('namespace'), name))


if __name__ == '__main__':
    main()
