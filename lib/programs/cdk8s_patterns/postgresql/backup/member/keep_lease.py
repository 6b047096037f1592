"""Keeps the lease of the backup path. It is no thread of process 1, which would reap pgBackRest with its exit code."""
import contextlib
import functools
import signal
import subprocess
import sys
import time
from pathlib import Path
from typing import Optional

from ....backup.lease_keeper import OBSERVE_SECONDS, STOP_SECONDS, LeaseKeeper
from ....backup.path_lease import Lease
from ....engine.member import signals
from ..repository import config
from . import archive_permit
from .polled_lease import PolledLease


class PermittingKeeper(LeaseKeeper):
    def keep(self, lease: Lease) -> bool:
        began = time.monotonic()
        is_held = super().keep(lease)
        if is_held:
            archive_permit.grant(lease.uid, lease.config['backup']['location'], began)
        return is_held


class KeeperProcess:
    """Runs this program for process 1."""

    def __init__(self) -> None:
        archive_permit.prepare()
        self.process: Optional[subprocess.Popen] = None
        self.next_start = 0.0
        self.poll()

    def poll(self) -> None:
        if time.monotonic() >= self.next_start and (self.process is None or self.process.poll() is not None):
            self.next_start = time.monotonic() + OBSERVE_SECONDS
            with contextlib.suppress(OSError):  # must not stop the member
                self.process = subprocess.Popen([sys.executable, '-S', 'keep_lease.py'], cwd=Path(sys.argv[0]).parent)

    def stop(self) -> None:
        if self.process:
            self.process.terminate()
            with contextlib.suppress(subprocess.TimeoutExpired):
                self.process.wait(STOP_SECONDS)


def main() -> None:
    signals.catch()
    file_at = functools.lru_cache(maxsize=1)(lambda _location: PolledLease())
    keeper = PermittingKeeper(config, lambda facts: file_at(ascii(facts['backup']['location']))).start()
    while signals.wait() != signal.SIGTERM:
        pass
    keeper.stop()


if __name__ == '__main__':
    main()
