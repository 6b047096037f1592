"""The preStop hook: a primary switches over before it stops, so that writes pause only briefly. The engine's part is member.py (hooks.py).

If all members stop, the replicas stop after the primary. Otherwise the primary could remove them from its quorum, and no failover would be possible
until it returns. A new primary stops only after it is recorded as such: by the previous record, the old primary could be promoted without it.

A member that a scale-down removes waits until the remaining members no longer need it (scale_down.py). If the cluster hibernates
meanwhile, the remaining members wait for it in turn.

Arguments: those of the engine's `Member`, and the longest wait of a removed member in seconds.
"""
import http.client
import os
import subprocess
import sys
import time
from typing import Any, Callable

from ...common import logger
from ..scale_down import LINGER, SWITCHOVER, is_scaled_down
from . import peers

# Time for the primary to run its own hook and stop, or to be recorded as the primary.
LINGER_SECONDS = 15
# Between the checks of a removed member. The cluster serves in the meantime.
PAUSE_SECONDS = 1
# The status for the token of a deleted pod, and how many such responses in a row prove the deletion.
UNAUTHORIZED, MAX_REJECTIONS = 401, 3
ERRORS = (OSError, http.client.HTTPException, subprocess.SubprocessError)
# One failed request must not end the hook.
ATTEMPTS, RETRY_SECONDS = 3, 0.2


def retried(read: Callable[..., Any], *arguments: Any, **options: Any) -> Any:
    for _ in range(ATTEMPTS - 1):
        try:
            return read(*arguments, **options)
        except ERRORS as error:
            if getattr(error, 'code', None) == UNAUTHORIZED:
                raise
        time.sleep(RETRY_SECONDS)
    return read(*arguments, **options)


def stop_in_order(member, declared):
    """For a member that restarts, or stops together with all others. `declared` is read once, so a later scale-down changes nothing."""
    until = time.monotonic() + LINGER_SECONDS
    seen = retried(member.observe, declared, away=False)
    while seen.step == LINGER and time.monotonic() < until:
        time.sleep(0.1)
        seen = retried(member.observe, declared, away=False)
    if seen.step == SWITCHOVER:
        member.switchover(seen, away=False)


def await_removal(member, seconds):
    """Holds a member that a scale-down removes. `spec.replicas` is read in each check, because it can change again."""
    until, rejections = time.monotonic() + seconds, 0
    # a force-deleted pod is unreachable for the other members, and its replacement waits for the volume
    while time.monotonic() < until and rejections < MAX_REJECTIONS:
        try:
            seen = member.observe(peers.declared_members(member.name), away=True)
            rejections = 0
            if seen.step is None:
                return
            if seen.step == SWITCHOVER:
                member.switchover(seen, away=True)
        except ERRORS as error:
            logger.warning('trying again: %s' % error)
            rejections = rejections + 1 if getattr(error, 'code', None) == UNAUTHORIZED else 0
        time.sleep(PAUSE_SECONDS)


def await_scale_down(name: str, seconds: float) -> None:
    """Holds a remaining member of a hibernated cluster until the removed members have stopped."""
    until = time.monotonic() + seconds
    while time.monotonic() < until:
        time.sleep(PAUSE_SECONDS)
        try:
            if not peers.unfinished_scale_down(name):
                return
        except ERRORS as error:
            if getattr(error, 'code', None) == UNAUTHORIZED:
                raise
            logger.warning('trying again: %s' % error)


def run(member, seconds):
    """The whole hook. A sidecar can call it for a container without Python."""
    member.await_start()
    try:
        declared = retried(peers.declared_members, member.name)
        if is_scaled_down(member.name, declared):
            await_removal(member, seconds)
            declared = retried(peers.declared_members, member.name)
        elif declared and retried(peers.unfinished_scale_down, member.name):
            await_scale_down(member.name, seconds)
            declared = retried(peers.declared_members, member.name)
        stop_in_order(member, declared)
    except ERRORS as error:
        # the server stops anyway, and a failover follows
        logger.warning('switchover failed: %s' % error)


def run_with_arguments(member_class: Callable[..., Any]) -> None:
    *arguments, seconds = sys.argv[1:]
    run(member_class(os.environ['HOSTNAME'], *arguments), int(seconds))


def main():
    from member import Member  # an entry point in the pod
    run_with_arguments(Member)


if __name__ == '__main__':
    main()
