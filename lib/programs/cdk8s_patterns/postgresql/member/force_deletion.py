"""Runs the preStop hook of a force-deleted primary in process 1, as soon as the API server reports the deletion.

The API server accepts the pod's token only while it has it cached, for zero to ten more seconds, and the kubelet kills
the pod after two. The kubelet's call needs up to a second to start Python, so it often fails to release the lock.
"""
import contextlib
import os
import signal
import time
from pathlib import Path

from ...common import logger
from ...engine.member import peers
from ...engine.scale_down import SWITCHOVER, is_scaled_down
from . import runtime_config
from .system_passwords import SOCKET

# Until kube-proxy's next update. A stopped server refuses connections, but those to a removed pod hang.
REFUSING_SECONDS = 1.5


def step_down(me: str, programs: str, data: str) -> None:
    # not at the top, so that a change of the hook restarts no member
    from ...engine.member.switchover import ERRORS
    from .member import Member
    try:
        found = peers.find_statefulset(me)
        declared = peers.members_of(me, found)
        # a scale-down or a hibernation has an order of its own, which is left to the kubelet's call
        if not declared or not found['spec']['replicas'] or is_scaled_down(me, declared):
            return
        member = Member(me, programs, data, SOCKET)
        seen = member.observe(declared, away=False)
        if seen.step == SWITCHOVER:
            # Patroni would write its address to the replacement pod, and the election would wait two seconds for it
            signal_patroni(signal.SIGSTOP)
            member.switchover(seen, away=False)
            time.sleep(REFUSING_SECONDS)
            signal_patroni(signal.SIGKILL)
    except ERRORS as error:
        logger.warning('the force-deleted primary has failed to release the leader lock: %s' % error)
    finally:
        signal_patroni(signal.SIGCONT)


def signal_patroni(number: int) -> None:
    ending = os.fsencode('patroni\0%s\0' % runtime_config.FOLDER)
    for process in Path('/proc').glob('[0-9]*'):
        with contextlib.suppress(OSError):
            if (process / 'cmdline').read_bytes().endswith(ending):
                os.kill(int(process.name), number)
