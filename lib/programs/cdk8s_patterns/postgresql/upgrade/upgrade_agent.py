"""Runs the steps of a major upgrade in process 1 (start.py), and selects the programs that fit the data."""
import contextlib
import http.client
import os
import sys
import time
from pathlib import Path
from typing import Iterator

from ...common.log_once import LogOnce
from ...daemon.http_server import Server
from ...engine.member import signals
from .. import patroni_api
from ..member import runtime_config, watchdog
from . import old_programs
from .upgrade_cluster import VARIABLE
from .upgrade_jobs import Jobs
from .upgrade_servers import Servers, running_server
from .upgrade_steps import Steps
from .upgrade_volume import Volume

# A link to the programs in use, for the preStop hook (upgrade.ts).
CURRENT = old_programs.FOLDER / 'current'
# Between the steps: while clients wait, otherwise, and while a command runs.
OFFLINE_SECONDS = 0.25
ONLINE_SECONDS = 2
CANCEL_SECONDS = 5
ERRORS = (OSError, http.client.HTTPException)


class Agent:
    def __init__(self, programs: str, folder: str) -> None:
        old, new = map(int, os.environ[VARIABLE].split(':'))
        self.programs = {old: old_programs.install(), new: programs}
        self.volume = Volume(folder)
        servers = Servers(self.volume, self.programs[old], programs, new)
        servers.pause = self.pause_in_command
        self.steps = Steps(os.environ['PATRONI_NAME'], old, new, self.volume, servers, Jobs(servers))
        self.running = new
        self.has_stopped_patroni = False
        self.due = 0.0
        self.log = LogOnce()

    def stops_patroni(self) -> bool:
        """One step while Patroni runs. If the result is true, Patroni is killed, which leaves its server running and its lock in place."""
        if time.monotonic() >= self.due:
            with self.logged():
                self.has_stopped_patroni = self.steps.online(self.running)
            self.due = time.monotonic() + ONLINE_SECONDS
        return self.has_stopped_patroni

    def hold(self) -> str:
        """Runs the steps until Patroni may start, and returns the directory of its programs."""
        # in Patroni's place, for the kubelet and the replicas
        probes = Server(patroni_api.PORT, lambda path: (200 if path == '/liveness' else 503, ''))
        probes.encrypt(patroni_api.CERTIFICATES)
        probes.start(0.05)
        while not self.step():
            signals.pause(OFFLINE_SECONDS)
        probes.shutdown()
        probes.server_close()
        self.has_stopped_patroni = False
        # the new pg_basebackup copies both versions
        self.running = self.volume.major() or self.steps.new
        programs = self.programs[self.running]
        runtime_config.write('5-programs.yml', runtime_config.to_yaml({'postgresql': {'bin_dir': programs}}))
        runtime_config.write_hooks(os.path.dirname(sys.argv[0]), programs)
        CURRENT.unlink(missing_ok=True)
        CURRENT.symlink_to(programs)
        return programs

    def step(self) -> bool:
        may_start = False
        with self.logged():
            may_start = self.steps.offline()
        if self.has_stopped_patroni and not running_server(self.volume.data):
            # as long as a primary's server runs, the watchdog guards it, because its lock isn't renewed
            disarm_watchdog()
        return may_start

    @contextlib.contextmanager
    def logged(self) -> Iterator[None]:
        try:
            yield
        except ERRORS as error:
            self.log('major upgrade: trying again: %s' % error, 'error', 'WARNING')
        if self.steps.phase and self.steps.phase[0]:
            self.log('major upgrade: ' + self.steps.phase[0])

    def pause_in_command(self, seconds: float) -> None:
        signals.pause(seconds)
        if time.monotonic() < self.due:
            return
        is_cancelled = False
        with self.logged():
            is_cancelled = self.steps.is_cancelled()
        self.due = time.monotonic() + CANCEL_SECONDS
        if is_cancelled:
            raise OSError('the attempt has ended')


def disarm_watchdog() -> None:
    with Path(watchdog.DEVICE).open('wb') as device:
        device.write(b'V')
