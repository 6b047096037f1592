"""A hook of Patroni that runs in process 1, because the start of another Python would prolong a failover by up to a second.

Patroni's command only reads a named pipe. It succeeds if it gets a line, and fails if the pipe is closed without one.
"""
import contextlib
import os
from typing import Callable

from .polled_thread import PolledThread


def command(path: str) -> str:
    return 'sh -c "read answer < %s"' % path


class PipeHook(PolledThread):
    def __init__(self, path: str, succeeds: Callable[[], bool]) -> None:
        self.path = path
        self.succeeds = succeeds
        self.replace_pipe()

    def poll(self) -> None:
        if not os.path.exists(self.path):
            self.replace_pipe()
            self.thread = None
        super().poll()

    def run(self) -> None:
        with contextlib.suppress(FileNotFoundError):
            while True:
                self.answer(os.open(self.path, os.O_WRONLY))

    def answer(self, descriptor: int) -> None:
        with contextlib.suppress(BrokenPipeError), open(descriptor, 'wb', buffering=0) as caller:
            # Patroni can cancel the command, and its next one must not get this answer
            self.replace_pipe()
            if self.succeeds():
                caller.write(b'\n')

    def replace_pipe(self) -> None:
        with contextlib.suppress(FileExistsError):
            os.mkfifo(self.path + '.new', 0o600)
        os.replace(self.path + '.new', self.path)
