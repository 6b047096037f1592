"""`archive_command`, in which pgBackRest requires its own name. The argument is the path of a WAL file.

Every member archives (`archive_mode: always`), and pgBackRest skips a file that the store already has. So replicas retain the WAL that isn't
archived yet, and a failover while the store is down leaves no gap.
"""
import os
import re
import signal
import sys
import time
from pathlib import Path
from typing import Optional

from ....backup import container_limits
from ...member.control_file import system_identifier
from .. import store_errors
from ..majors import majors_in
from ..recovery import server_status
from ..repository import DATA, LINEAGE, Repository, config, earlier_systems, stanza_of, text_of
from ..wal_archive import name_of, number_of, parse_history
from . import archive_permit

# The controller reads the last error from this file.
ERROR = Path('/tmp/archive-error')
# Names the archive that has got the history of the timeline.
HISTORY_ARCHIVED = Path('/tmp/history-archived')
# Names the archive that knows of the last major upgrade.
STANZA_UPGRADED = Path('/tmp/stanza-upgraded')
# pgBackRest retries an unreachable store for minutes, so the delay is reported before it fails.
SLOW_SECONDS = 45
# Lets the primary upload a file first.
REPLICA_DELAY_SECONDS = 10
# A shutdown, and so a switchover, waits for this command. It is cancelled after this time, and another member archives the file.
SHUTDOWN_SECONDS = 1
# Ends PostgreSQL's archiver instead of making it retry.
CANCELLED = 130
# pgBackRest's exit code for a file that the store has with another checksum.
DUPLICATE = 45
# With this many waiting files, several are uploaded at a time. Fewer go in order, so that a sudden end leaves no gap in the archive.
BACKLOG_FILES = 16
SPOOL = '/tmp/pgbackrest/push-'


def push(path: str) -> None:
    is_replica = Path(DATA, 'standby.signal').exists()
    if is_replica:
        if config().get('restoreFrom', {}).get('standby'):
            return  # the WAL belongs to the source
        time.sleep(max(0, REPLICA_DELAY_SECONDS - abs(time.time() - os.path.getmtime(path))))
    repository = Repository('backup', stanza_of(DATA, system_identifier(DATA)))
    archive_permit.require(repository)
    if not is_replica:
        upgrade_stanza(repository)
        upload_history(repository, path)
    previous = unarchived_predecessor(Path(path))
    if previous:
        upload(repository, str(previous), is_replica)
    if not (has_backlog(Path(path)) and upload_in_parallel(repository, path)):
        upload(repository, path, is_replica)


def has_backlog(file: Path) -> bool:
    return len(list(file.parent.glob('archive_status/*.ready'))) >= BACKLOG_FILES


def upload_in_parallel(repository: Repository, path: str) -> bool:
    """Lets a background process upload the waiting files, and returns whether it has stored this one. It leaves half of the cores to the server."""
    spool = SPOOL + repository.fingerprint()
    workers = max(2, container_limits.workers() // 2)
    done = repository.call('archive-push', '--archive-async', '--spool-path=' + spool, '--lock-path=' + spool, '--process-max=%d' % workers, path)
    return done.returncode == 0


def unarchived_predecessor(segment: Path) -> Optional[Path]:
    """Returns the last segment of an earlier timeline that ends where `segment` begins, unless it is archived.

    A standby archives a segment when it has received its last byte. If the primary fails while it sends the padding after a WAL switch, the
    standby has all records, and is promoted in the next segment. PostgreSQL archives the previous one only when it is due for removal.
    """
    history = segment.with_name(segment.name[:8] + '.history')
    if not re.fullmatch('[0-9A-F]{24}', segment.name) or not history.exists():
        return None
    size = segment.stat().st_size
    number = number_of(segment.name, size)
    for timeline, end in parse_history(history.read_text(errors='replace')).items():
        if end == number * size:
            previous = segment.with_name(name_of(timeline, number - 1, size))
            is_archived = (segment.parent / 'archive_status' / (previous.name + '.done')).exists()
            return previous if previous.exists() and not is_archived else None
    return None


def upgrade_stanza(repository: Repository) -> None:
    """Continues the path after a major upgrade, only if it ends with an earlier version of this data."""
    earlier = earlier_systems(text_of(DATA, LINEAGE))
    if not earlier:
        return
    archive = ascii([repository.location, repository.stanza, earlier])
    if STANZA_UPGRADED.exists() and STANZA_UPGRADED.read_text() == archive:
        return
    # `describe` reads the file that `stanza-upgrade` writes last, so an interrupted one is repeated
    if repository.stanza in repository.folders('backup') and majors_in(repository.describe())[-1].system in earlier:
        repository.run('stanza-upgrade', '--no-online')
    STANZA_UPGRADED.write_text(archive)


def upload_history(repository: Repository, path: str) -> None:
    """PostgreSQL archives a history file only at a promotion, so a new path lacks it. A standby cluster can't create replicas without it."""
    history = Path(path).with_name(Path(path).name[:8] + '.history')
    archive = ascii([repository.location, repository.stanza, text_of(DATA, LINEAGE), history.name])
    if history.exists() and not (HISTORY_ARCHIVED.exists() and HISTORY_ARCHIVED.read_text() == archive):
        upload(repository, str(history), False)
        HISTORY_ARCHIVED.write_text(archive)


def upload(repository: Repository, path: str, is_replica: bool) -> None:
    done = repository.call('archive-push', path)
    if done.returncode == DUPLICATE:
        # the unused end of a timeline's last segment differs between members, and a recovery reads that segment from the next timeline
        print('keeping the copy of another member: %s' % store_errors.message(done), file=sys.stderr)
    elif done.returncode != 0:
        if is_replica:
            raise repository.error(done)
        # the first file of a cluster
        if is_bootstrapping():
            raise OSError('archiving starts when the bootstrap is complete')
        repository.check_owner()
        repository.run('stanza-create')
        HISTORY_ARCHIVED.write_text('')  # the path may have lost its content
        repository.run('archive-push', path)


def is_bootstrapping() -> bool:
    """An interrupted bootstrap is repeated (start.py), and must find the path empty then."""
    return os.path.exists(DATA + '.begun') and not Path(DATA, 'patroni.dynamic.json').exists()


def watch(began: float) -> None:
    if time.monotonic() - began > SLOW_SECONDS and not (ERROR.exists() and ERROR.stat().st_size):
        ERROR.write_text('the store hasn\'t accepted a WAL file within %d s' % SLOW_SECONDS)
    if server_status(DATA) in ('stopping', ''):
        sys.exit(CANCELLED)  # subprocess.run kills pgBackRest


def main(path: str) -> None:
    began = time.monotonic()
    signal.signal(signal.SIGALRM, lambda *_: watch(began))
    signal.setitimer(signal.ITIMER_REAL, SHUTDOWN_SECONDS, SHUTDOWN_SECONDS)
    try:
        push(path)
        ERROR.write_text('')
    except OSError as error:
        ERROR.write_text(str(error), encoding='ascii', errors='replace')
        sys.exit(str(error))
    finally:
        signal.setitimer(signal.ITIMER_REAL, 0)


if __name__ == '__main__':
    main(sys.argv[1])
