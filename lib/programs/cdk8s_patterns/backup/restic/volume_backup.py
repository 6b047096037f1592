"""Restores and backs up one volume.

An empty volume on a used path is restored before its app starts. A volume that lacks the newest backup of its path
writes none.
"""
import concurrent.futures
import json
import os
import secrets
from typing import Callable, List, Optional

from ...common import kube_api
from ..path_lease import Lease
from . import history
from .repository import Repository, Snapshot, tag
from .volume import MARKER, PREFIX, Volume

VOLUMES = '/volumes'
KEEP_FILES = 'To keep the files of the volume instead, set another backup.path'


class VolumeBackup:
    def __init__(self, config: dict, lease: Lease, claim: str, index: int) -> None:
        self.config, self.lease, self.claim = config, lease, claim
        self.repository = Repository(config['backup']['location'], claim)
        self.volume = Volume('%s/%d' % (VOLUMES, index))

    def prepare(self, report: Callable[[str], None]) -> Optional[str]:
        """Gives the volume its marker, or raises the reason to wait. Returns the summary of a restore."""
        if self.volume.marker() is not None:
            return None
        with self.volume.locked():
            if self.volume.marker() is not None:
                return None
            snapshots = self.repository.snapshots()
            newest = snapshots[-1] if snapshots else None
            if newest and (self.volume.is_restoring() or self.volume.is_empty()):
                return self.restore(newest, report)
            if self.volume.is_restoring():
                raise OSError('the restore of %s is unfinished, and the path %s has no backup: set the previous path '
                              'again, or delete the claim to start empty' % (self.claim, self.repository.path))
            # some programs delete the files that they don't know
            if newest and newest.tags.get('claim') != self.claim_uid():
                raise OSError('the volume %s has other files than the backups in %s: to restore these, delete the '
                              'claim and its pods. %s' % (self.claim, self.repository.path, KEEP_FILES))
            self.volume.mark(newest)
            return None

    def restore(self, snapshot: Snapshot, report: Callable[[str], None]) -> str:
        if not self.config['backup'].get('autoRecover'):
            raise OSError('the volume %s is empty, and the path %s has backups: set backup.autoRecover: true to '
                          'restore the latest, or another backup.path to start without them'
                          % (self.claim, self.repository.path))
        self.lease.require(may_force=True)
        self.volume.begin_restore()
        subject = 'restoring %s from %s' % (self.claim, history.describe(snapshot))
        report(subject)
        with self.repository.start('restore', snapshot.id, '--target', str(self.volume.path),
                                   '--exclude', '/' + MARKER, *history.RESTORE) as lines:
            for line in lines:
                if b'"percent_done"' in line:
                    report('%s: %d %%' % (subject, 100 * json.loads(line)['percent_done']))
        self.volume.set_root(snapshot.tags.get('root', ''))
        os.sync()
        self.volume.mark(snapshot)
        return 'restored %s from %s' % (self.claim, history.describe(snapshot))

    def back_up(self) -> List[Snapshot]:
        """Returns all snapshots, the new one last."""
        with self.volume.locked(), concurrent.futures.ThreadPoolExecutor() as pool:
            listing = pool.submit(self.repository.snapshots)
            self.lease.wait(lambda: self.check_history(listing.result()), may_force=True)
            snapshots = listing.result()
            self.check_history(snapshots)
            attempt = secrets.token_hex(8)
            self.volume.mark(snapshots[-1] if snapshots else None, attempt)
            excluded = ['lost+found', PREFIX + '*']
            return [*snapshots, history.back_up(
                self.repository, self.config['name'], str(self.volume.path),
                '--tag', tag(attempt=attempt, claim=self.claim_uid(), root=self.volume.root()),
                *('--exclude=%s/%s' % (self.volume.path, name) for name in excluded),
                # restic refuses a snapshot without any file
                '--exclude=!%s/%s' % (self.volume.path, MARKER))]

    def check_history(self, snapshots: List[Snapshot]) -> None:
        if snapshots and not self.volume.continues(snapshots[-1]):
            raise OSError('the volume %s lacks %s in %s, so nothing is written there: to restore that backup, delete '
                          'the claim and its pods. %s'
                          % (self.claim, history.describe(snapshots[-1]), self.repository.path, KEEP_FILES))

    def claim_uid(self) -> str:
        path = '/api/v1/namespaces/%s/persistentvolumeclaims/%s' % (kube_api.read('namespace'), self.claim)
        return kube_api.call('GET', path)['metadata']['uid']
