"""The program of the pods that back up volumes. Without an argument it is a Job, and with `first` the pod that the
controller starts for a restore or the first backup.
"""
import contextlib
import os
import signal
import sys
import threading
import time
from typing import Iterator

from ...common import logger
from ...common.log_once import LogOnce
from ...daemon import main_loop
from .. import backup_status
from ..job import backup_job
from ..path_lease import Lease
from ..snapshots import snapshot_hooks
from . import app_pods, history, past_files, reading, settings
from .restic_lease import ResticLease
from .volume_backup import VolumeBackup

RETRY_SECONDS = 2
YIELD_SECONDS = 5


class Group:
    def __init__(self) -> None:
        self.config, self.index = settings.read(), settings.own_group()
        self.name, self.claims = self.config['name'], self.config['groups'][self.index]
        self.lease = Lease(self.config, ResticLease(self.config))
        self.backups = [VolumeBackup(self.config, self.lease, claim, i) for i, claim in enumerate(self.claims)]

    def task(self, name: str) -> str:
        return settings.task_of(self.config, name, self.index)

    def prepare(self) -> None:
        for backup in self.backups:
            summary = backup.prepare(self.report)
            if summary:
                logger.info(summary)
                backup_status.record(self.name, 'restore', summary=summary)
        backup_status.patch(self.name, self.task('volumes'), wait=None, ready=backup_status.entry(''))

    def report(self, reason: str) -> None:
        log(reason)
        for backup in self.backups:
            if backup.volume.marker() is None:
                backup.volume.explain(reason)
        with contextlib.suppress(OSError):
            backup_status.patch(self.name, self.task('volumes'), wait=backup_status.entry(reason), ready=None)

    def back_up(self) -> str:
        with self.yielding():
            self.prepare()
            with snapshot_hooks.around(self.claims, self.config['hooks']):
                histories = [backup.back_up() for backup in self.backups]
            for backup, snapshots in zip(self.backups, histories):
                history.expire(backup.repository, snapshots, self.lease)
        return ', '.join('%s: %d files with %d bytes in %s' % (claim, new.files - 1, new.bytes, history.describe(new))
                         for claim, (*_, new) in zip(self.claims, histories))

    @contextlib.contextmanager
    def yielding(self) -> Iterator[None]:
        """Ends the work when the app moves to another node. The next attempt follows it, and reuses the uploads."""
        finished, moved = threading.Event(), ['']

        def watch() -> None:
            while not moved[0] and not finished.wait(YIELD_SECONDS):
                with contextlib.suppress(OSError):
                    pods = app_pods.read(self.config, self.index)
                    moved[0] = app_pods.on_other_node(self.config, pods, os.environ['NODE_NAME']) or ''
            if moved[0]:
                os.kill(os.getpid(), signal.SIGUSR1)

        signal.signal(signal.SIGUSR1, lambda *_: sys.exit('the pod %s needs the volume on another node' % moved[0]))
        threading.Thread(target=watch, daemon=True).start()
        try:
            yield
        finally:
            finished.set()

    def needs_first_backup(self) -> bool:
        """It waits for the app, which its hooks need, and which may start on another node."""
        return (settings.needs_first_backup(self.config, backup_status.read(self.name), self.index)
                and any(map(app_pods.is_running, app_pods.read(self.config, self.index))))


def on_demand() -> None:
    """Runs until the controller removes the pod. A backup ends the process, which the kubelet starts again."""
    main_loop.exit_on_sigterm()
    while True:
        group = Group()
        try:
            group.prepare()
        except OSError as error:
            group.report(str(error))
        else:
            with contextlib.suppress(OSError):
                if group.needs_first_backup():
                    backup_job.run(group.name, group.task('backup'), group.back_up)
        time.sleep(RETRY_SECONDS)


log = LogOnce()

if __name__ == '__main__':
    action, *arguments = sys.argv[1:] or ['backup']
    if action == 'first':
        on_demand()
    if action != 'backup':
        reading.run(action, arguments, past_files.dump)
    own = Group()
    backup_job.run(own.name, own.task('backup'), own.back_up)
