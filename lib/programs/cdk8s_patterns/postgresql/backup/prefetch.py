"""Fetches the next WAL segments in the background while PostgreSQL replays, with pgBackRest's `archive-async`."""
import contextlib
import fcntl
import shutil
from pathlib import Path

from ...backup import container_limits
from .repository import Repository

# In the data directory, because /tmp is too small. Backups, new replicas and pg_rewind skip names with this prefix.
FOLDER = 'pgsql_tmp_prefetch'
# Four segments of the default size for each process.
WORKER_BYTES = 64 << 20
# The queue takes at most this share of the free space.
MAX_SHARE = 0.25


def spool(repository: Repository) -> Path:
    """Relative to the data directory, in which PostgreSQL runs `restore_command`."""
    return Path(FOLDER, repository.fingerprint())


def queue(repository: Repository) -> Path:
    """Returns the folder in which a segment appears when it is complete."""
    return spool(repository) / 'archive' / (repository.stanza or '*') / 'in'


def take(repository: Repository, name: str, destination: str) -> bool:
    """Returns whether the segment was in the queue."""
    for file in Path().glob(str(queue(repository) / name)):
        file.replace(destination)
        return True
    return False


def options(repository: Repository, data: str) -> list[str]:
    """Returns the options of `archive-get` that fill the queue, or none if the volume is too full."""
    workers = container_limits.workers()
    size = workers * WORKER_BYTES
    if size > MAX_SHARE * shutil.disk_usage(data).free:
        return []
    folder = data / spool(repository)
    return ['--archive-async', '--spool-path=%s' % folder, '--lock-path=%s' % folder,
            '--process-max=%d' % workers, '--archive-get-queue-max=%d' % size]


def discard(data: str) -> None:
    """Waits for the background process, which would create the folder again."""
    for lock in Path(data, FOLDER).glob('*/*.lock'):
        with contextlib.suppress(OSError), lock.open() as file:
            fcntl.flock(file, fcntl.LOCK_SH)
    shutil.rmtree(Path(data, FOLDER), ignore_errors=True)
