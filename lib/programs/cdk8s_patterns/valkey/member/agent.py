"""The sidecar of a member. It starts the server and Sentinel, and serves the status, the probes and the metrics.

Each loop has a thread, so that a slow API server or a silent member delays no other loop. The server and Sentinel
continue while the agent restarts.
"""
import json
import os
import threading
import time
import traceback
from typing import Callable

from ...common import logger
from ...daemon import http_server, main_loop
from ...engine.member import signals, switchover, volume_lock
from ..member_status import PORT, PRIMARY, Status
from . import files, metrics
from .label import Label
from .local import IDLE_SECONDS, Local
from .member import Member
from .upkeep import Upkeep

# The longest wait of a member that a scale-down removes. The server needs the rest of the grace period.
REMOVAL_SECONDS = 60
# The liveness probe fails if the server hasn't been checked for this long.
STALL_SECONDS = 30

Loop = Callable[[], float]


class Agent:
    def __init__(self, name: str) -> None:
        self.local = Local(name)
        self.upkeep, self.label = Upkeep(self.local), Label(self.local)

    def loops(self) -> list[Loop]:
        """Each function runs one step, and returns the seconds until the next."""
        return [self.local.watch, self.label.step, self.upkeep.step, self.refresh, self.local.measure, self.before_stop]

    def refresh(self) -> float:
        status = self.status()
        return self.local.desired.refresh(status['members'], status['view']['primary'])

    def before_stop(self) -> float:
        if files.exists(files.STOPPING) and not files.exists(files.MAY_STOP):
            try:
                switchover.run(Member(self.local), REMOVAL_SECONDS)
            finally:
                files.write(files.MAY_STOP, '')
        return IDLE_SECONDS

    def status(self) -> Status:
        return self.local.status()

    def is_ready(self) -> bool:
        """A replica remains ready during a failover."""
        status = self.status()
        return self.label.is_primary(status) if status['state'] == PRIMARY else status['linked'] or status['promotable']

    def respond(self, path: str) -> tuple[int, str]:
        local, sentinel = self.local, self.local.sentinel
        if path == '/status':
            return 200, json.dumps(self.status())
        if path == '/metrics':
            info = local.server.info('default', 'tls')
            confirmations = local.server.confirmations(self.status()['members'])
            return 200, metrics.text(info, sentinel.info('sentinel'), sentinel.has_quorum(), confirmations)
        if path == '/ready':
            return (200, 'ready') if self.is_ready() else (503, self.status()['why'] or self.status()['state'])
        if path == '/live':
            return (200, 'alive') if time.monotonic() - local.watched_at < STALL_SECONDS else (503, 'stalled')
        return 404, 'not found'


def repeat(loop: Loop) -> None:
    while True:
        try:
            main_loop.run(loop, heartbeat=None)
        except Exception:
            logger.error(traceback.format_exc())
            time.sleep(1)


def main() -> None:
    signals.catch()
    volume_lock.hold(files.VOLUME + 'lock')
    os.makedirs(files.DATA, exist_ok=True)
    agent = Agent(os.environ['HOSTNAME'])
    http_server.Server(PORT, agent.respond).start(STALL_SECONDS)
    for loop in agent.loops():
        threading.Thread(target=repeat, args=(loop,), daemon=True).start()
    keeper = None
    if files.exists(files.BACKUP_CONFIG):
        from ..backup import restore  # shipped only with `backup` or `restoreFrom`
        keeper = restore.lease_keeper().start()
    while signals.wait() not in signals.STOP:
        pass
    if keeper:
        keeper.stop()


if __name__ == '__main__':
    main()
