"""Process 1 of a member's container: runs the engine's program as a child, forwards signals to it, and exits with it.

The kernel delivers no signal to process 1 without a handler, and Python runs handlers between instructions, so a signal that arrives just before
a wait would be delayed until the next signal. signals.py queues them instead.

A child that hangs after SIGTERM would block the replacement of its pod for the whole grace period, so it is killed after a timeout.
"""
import os
import signal
import time

from ...common import logger
from . import signals

POLL_SECONDS = 1
RENEWAL_SECONDS = 30
# The result if the child was killed because of `ends()`, without a SIGTERM.
ENDED = -1


def supervise(command, serves, stop_seconds, idle_seconds, before_stop=lambda: None, renewal=None, ends=None, periodic=None):
    """Runs a command, and returns its exit code.

    `before_stop()` is called before SIGTERM is forwarded. The child then has `stop_seconds` to exit, and `idle_seconds` after `serves()` has
    become false. Until SIGTERM, a `renewal` sends SIGHUP, the child is killed if `ends()` is true, and `periodic()` is called every second.
    """
    child = start(command)
    stopping = served = None
    ended = False
    while True:
        signo = signals.wait(POLL_SECONDS if stopping is not None or ends or periodic else renewal and RENEWAL_SECONDS)
        if signo in signals.FORWARDED:
            if signo in signals.STOP and stopping is None:
                before_stop()
                stopping = served = time.monotonic()
            os.kill(child, signo)
        if stopping is None and renewal:
            renewal.on_change(lambda: os.kill(child, signal.SIGHUP))
        if stopping is None and ends and not ended and ends():
            ended = True
            os.kill(child, signal.SIGKILL)
        status = reap(child)
        if status is not None:
            if ended and stopping is None:
                return ENDED
            return os.WEXITSTATUS(status) if os.WIFEXITED(status) else 128 + os.WTERMSIG(status)
        if stopping is None and periodic:
            periodic()
        if stopping is not None:
            now = time.monotonic()
            served = now if serves() else served
            if is_stuck(now - stopping, now - served, stop_seconds, idle_seconds):
                logger.error('still running %.0f s after the signal to stop: killed' % (now - stopping))
                os.kill(child, signal.SIGKILL)


def is_stuck(stopping_seconds, idle_seconds, max_stopping, max_idle):
    return stopping_seconds > max_stopping or idle_seconds > max_idle


def start(command):
    # a signal that is forwarded at once stays pending until the child no longer has this process's handlers
    before = signal.pthread_sigmask(signal.SIG_BLOCK, signals.CAUGHT)
    child = os.fork()
    if child == 0:
        signals.release()
        os.execvp(command[0], command)
    signal.pthread_sigmask(signal.SIG_SETMASK, before)
    return child


def reap(child):
    """Returns the wait status of the child if it has exited. Also reaps orphans, which process 1 inherits."""
    while True:
        pid, status = os.waitpid(-1, os.WNOHANG)
        if pid == child:
            return status
        if pid == 0:
            return None
