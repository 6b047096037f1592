"""Patroni's watchdog device, as a named pipe: fences a primary whose Patroni hangs, before its leader lock expires.

Its server would continue to accept writes. One standby would confirm them while another one is promoted, and they would be lost. /dev/watchdog needs
privileges, and resets the whole node. This program stops the server and exits, and process 1 then restarts the container.

Patroni decides when the watchdog is armed: https://patroni.readthedocs.io/en/latest/watchdog.html

Argument: the data directory. Standard input: the pipe.
"""
import contextlib
import os
import re
import select
import signal
import subprocess
import sys
import time
from typing import Optional

from ...common import logger
from .pid_file import postmaster

DEVICE = '/dev/shm/watchdog'
# What Patroni's driver for pipes writes: arm with a timeout, keep alive, disarm.
COMMAND = re.compile(rb'Ctimeout=(\d+)\n|1|V')
# The capacity of a pipe, so a read never splits a command.
PIPE_BYTES = 65536
POLL_SECONDS = 0.2


class Timer:
    def __init__(self) -> None:
        self.timeout: Optional[int] = None
        self.renewed = 0.0

    def receive(self, commands: bytes, now: float) -> None:
        for command in COMMAND.finditer(commands):
            self.renewed = now
            if command[0] != b'1':
                self.timeout = int(command[1]) if command[1] else None

    def remaining(self, now: float) -> Optional[float]:
        """Returns the seconds until it expires, or None if it isn't armed."""
        return None if self.timeout is None else max(self.renewed + self.timeout - now, 0)


def start(programs: str, data: str, device: str = DEVICE) -> subprocess.Popen:
    """Creates the device, and starts this program from the directory `programs`."""
    if not os.path.exists(device):
        os.mkfifo(device, 0o600)
    # also for writing, so that it has no end of file when Patroni closes it
    pipe = os.open(device, os.O_RDWR)
    # a process of its own, without `patroni` in its command: what stops Patroni and process 1 must not stop their watchdog
    return subprocess.Popen([sys.executable, '-S', 'watchdog.py', data], stdin=pipe, cwd=programs)


def wait_for_expiry(pipe: int) -> None:
    timer = Timer()
    while True:
        remaining = timer.remaining(time.monotonic())
        # short waits, because the timeout of `select` doesn't include the time for which the process was stopped
        if select.select([pipe], [], [], None if remaining is None else min(remaining, POLL_SECONDS))[0]:
            timer.receive(os.read(pipe, PIPE_BYTES), time.monotonic())
        elif remaining == 0:
            return


def fence(data: str) -> None:
    pid = postmaster(data)
    with contextlib.suppress(OSError):  # no server is running
        if pid:
            # an immediate shutdown, which ends all sessions without a response
            os.kill(abs(pid), signal.SIGQUIT)
    logger.error('watchdog: Patroni hasn\'t renewed the leader lock in time: stopped the server, and restarting the container')


if __name__ == '__main__':
    wait_for_expiry(sys.stdin.fileno())
    fence(sys.argv[1])
