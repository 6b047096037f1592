"""Wakes Patroni when the server of a primary has died, which it would notice only in its next loop. Patroni decides what follows.

Process 1 inherits the postmaster, so it gets SIGCHLD at once, and then calls `poll` (supervise.py).
"""
import os
from typing import Optional

from .. import patroni_api
from .pid_file import postmaster

# Patroni's next loop follows within two seconds anyway.
TIMEOUT_SECONDS = 1


class ServerExit:
    def __init__(self, data: str) -> None:
        self.data = data
        self.running: Optional[int] = None

    def poll(self) -> None:
        previous, recorded = self.running, postmaster(self.data)
        self.running = recorded if os.path.exists('/proc/%s' % recorded) else None
        if previous is None or recorded != previous or self.running:
            return
        try:
            # fails on a replica, which must not be woken: the request reads the store, also during an election (patroni_api.py)
            patroni_api.call('localhost', 'GET', '/leader', None, TIMEOUT_SECONDS)
            patroni_api.wake(TIMEOUT_SECONDS)
        except OSError:
            pass
