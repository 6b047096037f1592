"""A task of process 1 that runs in a thread."""
import threading
from typing import Optional


class PolledThread:
    thread: Optional[threading.Thread] = None

    def poll(self) -> None:
        """Starts the thread, which must not exist before process 1 has forked Patroni."""
        if self.thread is None or not self.thread.is_alive():
            self.thread = threading.Thread(target=self.run, daemon=True)
            self.thread.start()

    def run(self) -> None:
        raise NotImplementedError
