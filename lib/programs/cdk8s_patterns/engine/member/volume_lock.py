"""Keeps two pods from using one volume at the same time.

A force-deleted pod runs for a while beside its replacement, on the same node. A server's own PID file doesn't detect a process in another
container. The kernel releases this lock when its holder exits.
"""
import fcntl
import os

from ...common.log_once import LogOnce
from . import signals

PAUSE_SECONDS = 0.1


def hold(path):
    """Waits for the lock. Returns a file descriptor, which holds the lock while it is open."""
    before = os.umask(0)
    # the next pod may run as another user
    lock = os.open(path, os.O_RDWR | os.O_CREAT, 0o666)
    os.umask(before)
    log = LogOnce()
    while True:
        try:
            fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
            return lock
        except BlockingIOError:
            log('the previous pod still uses the volume: waiting for it to exit')
        signals.pause(PAUSE_SECONDS)
