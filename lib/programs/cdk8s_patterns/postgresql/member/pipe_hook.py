"""A hook of Patroni that runs in process 1, because the start of another Python would prolong a failover by up to a second.

Patroni's command only reads a named pipe. It succeeds if it gets a line, and fails if the pipe is closed without one.
"""
import contextlib
import os
import threading
from typing import Callable, Optional


def command(path: str) -> str:
    return 'sh -c "read answer < %s"' % path


class PipeHook:
    def __init__(self, path: str, succeeds: Callable[[], bool]) -> None:
        self.path = path
        self.succeeds = succeeds
        self.thread: Optional[threading.Thread] = None
        self.replace_pipe()

    def poll(self) -> None:
        """Starts the thread, which must not exist before process 1 has forked Patroni."""
        if not os.path.exists(self.path):
            self.replace_pipe()
            self.thread = None
        if self.thread is None or not self.thread.is_alive():
            self.thread = threading.Thread(target=self.run, daemon=True)
            self.thread.start()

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
