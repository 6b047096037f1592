"""Handles a full disk.

MySQL waits for free space, retries every minute, and neither fails nor leaves the group meanwhile. A primary accepts no writes, and a replica
falls behind until flow control throttles the group. So the server is killed as soon as the other members have a quorum without it, and it starts
again when there is space.

https://dev.mysql.com/doc/refman/8.4/en/full-disk.html
"""
import os
import time
from typing import Optional

from ...common import logger
from ...common.log_once import LogOnce
from ...engine.member import signals
from .. import group, healing
from ..member_status import Status

# Free bytes below which the disk counts as full, and that a start needs for temporary tables and new logs.
FULL, ENOUGH = 1 << 20, 64 << 20
# The primary is killed first, then the replicas by name: members whose disks fill up together must not stop together.
PRIMARY_SECONDS, REPLICA_SECONDS = 5, 15
PAUSE_SECONDS = 1


class DiskWatch:
    def __init__(self, me: str, path: str) -> None:
        self.me, self.path = me, path
        self.since: Optional[float] = None

    def should_kill(self) -> bool:
        """Returns whether to kill the server because its disk has been full for a while."""
        now = time.monotonic()
        if free(self.path) >= FULL:
            self.since = None
            return False
        self.since = now if self.since is None else self.since
        seconds = now - self.since
        if seconds < PRIMARY_SECONDS or not may_kill(self.me, group.query_status(), seconds):
            return False
        logger.error('killing the server: the disk is full, and the other members have a quorum')
        return True

    def wait(self) -> None:
        """Waits until there is enough space to start the server."""
        log = LogOnce('WARNING')
        while free(self.path) < ENOUGH:
            log('waiting for %d MiB of free disk space' % (ENOUGH >> 20))
            signals.pause(PAUSE_SECONDS)


def free(path: str) -> int:
    found = os.statvfs(path)
    # some file systems report no size
    return found.f_bavail * found.f_frsize if found.f_blocks else ENOUGH


def may_kill(me: str, mine: Optional[Status], seconds: float) -> bool:
    """Returns whether a member with this status may be killed after its disk has been full for `seconds`."""
    if mine is None or not healing.is_online(mine):
        return False
    others = [name for name, state in mine['group'].items() if state == 'ONLINE' and name != me]
    if len(others) * 2 <= len(mine['group']):
        return False
    if me == mine['primary']:
        return seconds >= PRIMARY_SECONDS
    replicas = sorted(name for name in mine['group'] if name != mine['primary'])
    return seconds >= REPLICA_SECONDS * (replicas.index(me) + 1)
