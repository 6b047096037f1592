"""Restores a backup and replays the archive on an isolated server, for a bootstrap and for the drill."""
import contextlib
import os
import re
import shlex
import shutil
import signal
import subprocess
import time
from pathlib import Path
from typing import Callable, Iterator, Optional

from ...backup import container_limits, restore_progress
from .. import psql
from . import outage, prefetch, wal_archive
from .repository import Repository, accepting

SOCKET = '/tmp'
# The copy must have no effects outside: no clients, no archiving, and no workers, which run subscriptions and jobs.
# Without hot standby, limits such as max_connections needn't match those of the source.
SETTINGS = {
    'listen_addresses': '', 'unix_socket_directories': SOCKET, 'archive_mode': 'off', 'hot_standby': 'off', 'max_worker_processes': '0',
    'max_logical_replication_workers': '0', 'autovacuum': 'off', 'huge_pages': 'off', 'config_file': '/dev/null',
}
# The buffers get a quarter of the memory beyond this.
RESERVED_MEBIBYTES, MIN_BUFFER_MEBIBYTES = 256, 32
# Replay needs these as on the source.
INHERITED = ('shared_preload_libraries', 'max_prepared_transactions', 'max_replication_slots', 'min_wal_size', 'max_wal_size')
# PostgreSQL's messages for a target that the WAL after a backup doesn't have.
ENDED = 'recovery ended before configured recovery target'
TOO_EARLY = 'recovery stop point is before consistent recovery point'
LOG_TAIL_BYTES = 1 << 18

Query = Callable[[str], str]


class Unreachable(OSError):
    """The archive doesn't lead from this backup to the target, so another attempt would fail too."""


class EndsEarly(Unreachable):
    """The WAL after this backup ends before the target."""


def version_of(programs: str) -> str:
    """Returns the major version of the image."""
    output = subprocess.run([programs + '/postgres', '--version'], stdout=subprocess.PIPE, text=True, check=True).stdout
    return re.findall(r'\d+', output)[0]


def restore_files(repository: Repository, folder: str, backup: dict, *options: str) -> None:
    """`folder` is scratch space. The source's ALTER SYSTEM settings are discarded, with the recovery settings that pgBackRest adds to them."""
    def attempt() -> None:
        resuming = prepare(folder)
        repository.run('restore', '--pg1-path=' + folder, '--process-max=%d' % container_limits.workers(), '--set=' + backup['label'],
                       *accepting(backup), *options, *resuming)

    restore_progress.step(lambda: restore_progress.download(backup['label'], bytes_in(folder), backup['info']['size']))
    outage.outlast(repository, attempt)
    Path(folder, 'postgresql.auto.conf').write_text('')


def prepare(folder: str) -> list[str]:
    """Returns the options with which pgBackRest keeps those files of an earlier attempt that have the backup's checksums."""
    if any(Path(folder, name).exists() for name in ('backup.manifest', 'PG_VERSION')):
        Path(folder, 'postmaster.pid').unlink(missing_ok=True)
        os.chmod(folder, 0o700)
        return ['--delta']
    shutil.rmtree(folder, ignore_errors=True)
    os.mkdir(folder, 0o700)
    return []


def bytes_in(folder: str) -> int:
    return sum(os.lstat(os.path.join(parent, name)).st_size for parent, _, names in os.walk(folder) for name in names)


def replay_progress(log: Path, last_archived: Optional[str]) -> str:
    """The server accepts no queries yet. It logs each segment, and the time that it has reached at each restartpoint."""
    with log.open('rb') as file:
        file.seek(max(0, log.stat().st_size - LOG_TAIL_BYTES))
        text = file.read().decode(errors='replace')
    segments = re.findall(r'restored log file "([0-9A-F]{24})"', text)
    times = re.findall(r'completed transaction was at log time (.+?)\.?\n', text)
    parts = ['replaying WAL', segments and 'at ' + segments[-1], times and 'past ' + times[-1], last_archived and 'up to ' + last_archived]
    return ', '.join(str(part) for part in parts if part)


def restore_command(repository: Repository, folder: str, prefetches: bool = True) -> str:
    """Starting Python can take longer than replaying a segment, so archive_get.py runs only after an error. The code 1 means a missing file."""
    options = shlex.join(['--config=/dev/null', '--pg1-path=' + folder, *(prefetch.options(repository, folder) if prefetches else [])])
    return '; '.join([
        'mv %s/%%f %%p 2>/dev/null && exit' % prefetch.queue(repository),
        'pgbackrest archive-get %s %%f %%p 2>/dev/null' % options,
        'case $? in 0) exit 0;; 1) exit 1;; esac',
        'exec python3 %s %s %%f %%p strict %s' % (Path(__file__).with_name('archive_get.py'), repository.prop, repository.stanza),
    ])


def isolated_settings(programs: str, folder: str, also_inherited: tuple[str, ...] = ()) -> dict[str, str]:
    """Returns the settings of a server on restored data."""
    def of_source(name: str) -> str:
        command = [programs + '/postgres', '-D', folder, '-C', name]
        return subprocess.run(command, stdout=subprocess.PIPE, text=True, check=True).stdout.strip()

    buffers = max((container_limits.mebibytes() - RESERVED_MEBIBYTES) // 4, MIN_BUFFER_MEBIBYTES)
    return {**{name: of_source(name) for name in INHERITED + also_inherited}, **SETTINGS, 'shared_buffers': '%dMB' % buffers}


@contextlib.contextmanager
def recovered(repository: Repository, programs: str, folder: str, parameters: dict[str, str],
              last_archived: Optional[str], prefetches: bool = True) -> Iterator[Query]:
    """Replays up to the target in `parameters`, or else at least up to the segment `last_archived`.

    Yields a function that queries the promoted server.
    """
    postgres, log = [programs + '/postgres', '-D', folder], Path(folder + '.log')
    settings = {
        **isolated_settings(programs, folder), **parameters, 'recovery_target_action': 'promote',
        'restore_command': restore_command(repository, folder, prefetches),
    }
    with log.open('w') as output:
        server = subprocess.Popen([*postgres, *('--%s=%s' % setting for setting in settings.items())], stdout=output, stderr=output,
                                  env=repository.environment())
    restore_progress.step(lambda: replay_progress(log, last_archived))

    def query(text: str) -> str:
        return psql.run(programs + '/psql', 'host=%s user=postgres dbname=postgres' % SOCKET, text).strip()

    try:
        while server_status(folder) != 'ready':
            if server.poll() is not None:
                text = log.read_text(errors='replace')
                print(text, flush=True)
                reason = '; '.join(re.findall(r'(?:(?:FATAL|PANIC):  |(?=can.t fetch ))(.+)', text)[:2])
                kind = EndsEarly if ENDED in reason else Unreachable if TOO_EARLY in reason else OSError
                raise kind('the recovery failed: ' + reason)
            time.sleep(0.05)
        if last_archived:
            check_complete(last_archived, last_history(folder).read_text(), int(query('select bytes_per_wal_segment from pg_control_init()')))
        yield query
    finally:
        server.send_signal(signal.SIGINT)  # a fast shutdown
        server.wait()
        prefetch.discard(folder)


def last_history(folder: str) -> Path:
    return max(Path(folder, 'pg_wal').glob('*.history'))


def check_complete(last_archived: str, history: str, segment_size: int) -> None:
    """PostgreSQL ends a recovery at a missing segment without an error. The history of the new timeline has the position where it ended."""
    timeline, position = history.strip().splitlines()[-1].split()[:2]
    ended = wal_archive.name_of(int(timeline), wal_archive.position(position) // segment_size, segment_size)
    if ended < last_archived:
        raise EndsEarly('the WAL archive has a gap: the recovery ended at %s, and the archive continues to %s: '
                        'take a new backup, or restore to a time before the gap' % (ended, last_archived))


def server_status(folder: str) -> str:
    """Returns the status in postmaster.pid: 'starting', 'standby', 'ready', 'stopping', or an empty string."""
    try:
        return Path(folder, 'postmaster.pid').read_text().splitlines()[7].strip()
    except (OSError, IndexError):
        return ''
