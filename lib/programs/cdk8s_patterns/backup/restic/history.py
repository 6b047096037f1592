"""What the backups of volumes and of Secrets do alike with the snapshots of a repository."""
import json
from typing import List, Optional

from ...common import logger
from ...daemon.status_report import timestamp
from ..job import retention
from ..path_lease import Lease
from .repository import LOCKED, Repository, ResticError, Snapshot, seconds_of

# The attributes of SELinux and the kernel belong to the node, and a restricted pod can't set them.
# Without --sparse, the holes of a file would fill the volume.
RESTORE = ('--no-lock', '--sparse', '--include-xattr=user.*', '--include-xattr=system.posix_acl_*')
ID_LENGTH = 8


def back_up(repository: Repository, name: str, folder: str, *options: str) -> Snapshot:
    # the scan is a second walk of the folder, only for a display of the progress
    args = ('--quiet', '--no-scan', '--host', name, '--group-by=host', *options)
    output = repository.write('backup', '.', *args, cwd=folder)
    summary = json.loads(output.splitlines()[-1])
    return Snapshot(summary['snapshot_id'], name, seconds_of(summary['backup_start']), {},
                    summary['total_files_processed'], summary['total_bytes_processed'])


def expired(snapshots: List[Snapshot], facts: dict, now: Optional[float] = None) -> List[str]:
    """The last snapshot with files stays, so that an emptied volume displaces nothing. The marker is one file."""
    kept = [snapshot.id for snapshot in snapshots if snapshot.files > 1][-1:]
    times = {snapshot.id: snapshot.at for snapshot in snapshots}
    return [one for one in retention.expired(times, facts.get('retentionDays'), facts['retentionCount'], now)
            if one not in kept]


def expire(repository: Repository, snapshots: List[Snapshot], lease: Lease) -> None:
    """The lock of a backup that was just killed only postpones it."""
    names = expired(snapshots, lease.config['backup'])
    if not names:
        return
    lease.require()
    try:
        repository.write('forget', '--prune', '--quiet', *names, seconds=1)
        logger.info('deleted %d expired backups of %s' % (len(names), repository.path))
    except ResticError as error:
        if error.code != LOCKED:
            raise
        logger.warning('expired backups remain until the next backup: %s' % error)


def as_of(repository: Repository, at: str = '') -> Snapshot:
    """Returns the last snapshot, or the last one up to an ISO 8601 time in UTC."""
    snapshots = repository.snapshots()
    if not snapshots:
        raise OSError('the path %s has no backup' % repository.path)
    earlier = [snapshot for snapshot in snapshots if not at or timestamp(snapshot.at)[:-1] <= at[:-1]]
    if not earlier:
        raise OSError('the path %s has no backup up to %s: its backups are from %s to %s' % (
            repository.path, at, timestamp(snapshots[0].at), timestamp(snapshots[-1].at)))
    return earlier[-1]


def describe(snapshot: Snapshot) -> str:
    return 'the backup %s of %s' % (snapshot.id[:ID_LENGTH], timestamp(snapshot.at))
