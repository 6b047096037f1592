"""Queues the signals to process 1 of a member's container.

The kernel gives a signal to any thread that doesn't block it. `mysqlsh` starts a thread before it runs a program, so `sigwait` in the program's
thread would miss signals. Python's handlers run in every thread, and write the number of the signal to a pipe.

https://docs.python.org/3/library/signal.html#signal.set_wakeup_fd
"""
import collections
import os
import select
import signal
import sys
import time

FORWARDED = (signal.SIGHUP, signal.SIGINT, signal.SIGTERM)
CAUGHT = (*FORWARDED, signal.SIGCHLD)
STOP = {signal.SIGINT, signal.SIGTERM}

received = collections.deque()
pipe = []


def catch():
    """Installs the handlers. Call it first, so that a signal that arrives before the child has started is kept."""
    if not pipe:
        pipe.extend(os.pipe())
        os.set_blocking(pipe[1], False)
    signal.set_wakeup_fd(pipe[1], warn_on_full_buffer=False)
    for signo in CAUGHT:
        signal.signal(signo, lambda *_: None)


def wait(seconds=None):
    """Returns the next signal, or None after the timeout."""
    if not received:
        receive(seconds)
    return received.popleft() if received else None


def pause(seconds):
    """Sleeps before the child has started. SIGTERM and SIGINT exit at once, because there is nothing to shut down."""
    until = time.monotonic() + seconds
    while not STOP.intersection(received):
        if not receive(max(until - time.monotonic(), 0)):
            return
    sys.exit(0)


def receive(seconds):
    found = select.select(pipe[:1], [], [], seconds)[0]
    received.extend(os.read(pipe[0], 1024) if found else b'')
    return found


def release():
    """Resets the inherited handlers and pipe in a forked child, before exec."""
    signal.set_wakeup_fd(-1)
    for signo in CAUGHT:
        signal.signal(signo, signal.SIG_DFL)
    signal.pthread_sigmask(signal.SIG_UNBLOCK, CAUGHT)
