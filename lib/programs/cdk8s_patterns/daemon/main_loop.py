"""The main loop of a container."""
import os
import signal
import time
from typing import Callable, Optional

# The probes check its age (controller-workload.ts).
HEARTBEAT = '/tmp/beat'


def exit_on_sigterm() -> None:
    """Call it first: process 1 has no default handler."""
    signal.signal(signal.SIGTERM, lambda *_: os._exit(0))


def run(step: Callable[[], float], heartbeat: Optional[str] = HEARTBEAT, pause: Callable[[float], None] = time.sleep) -> None:
    """Repeats `step`, which returns the seconds until its next call."""
    while True:
        seconds = step()
        if heartbeat:
            open(heartbeat, 'w').close()
        pause(seconds)
