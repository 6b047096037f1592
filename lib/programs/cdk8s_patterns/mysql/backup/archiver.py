"""The sidecar that archives the binary log while its member is the primary. It only reads files, so the server never waits for the store.

Every member logs all transactions. A new primary continues with those that aren't in the archive yet. As there may be none, the last
primary uploads once more at SIGTERM, which the kubelet sends to a sidecar after the server has stopped.
"""
import contextlib
import os
import signal
import threading
import time
from pathlib import Path
from typing import BinaryIO, Iterator, Optional

from ...backup import backup_status
from ...backup.lease_keeper import LeaseKeeper
from ...backup.store.byte_streams import MEBIBYTE
from ...backup.store.object_store import configured
from ...common import kube_api
from ...common.log_once import LogOnce
from ...engine.member import password_rotation
from .. import group, gtids, sql
from ..bootstrap_marker import Marker
from ..member import accounts
from ..member_status import Status
from . import binlog
from .repository import HEARTBEAT, SEGMENTS, Repository, read_config

INDEX = Path('/data/mysql/binlog.index')
ALIVE = Path('/tmp/archiver-beat')  # checked by the liveness probe
INTERVAL_SECONDS = 30
# The longest delay of a terminating pod, if the store is slow or unavailable.
LAST_UPLOAD_SECONDS = 10
SEGMENT_BYTES = 16 * MEBIBYTE
CREATE = 'create table if not exists %s (id int primary key, at bigint not null);' % HEARTBEAT
WRITE = 'replace into %s values (1, unix_timestamp())' % HEARTBEAT


class Archive:
    """The end of the archive, and the matching position in this member's files."""

    def __init__(self, repository: Repository, known: int = 0) -> None:
        self.repository = repository
        self.number, last = repository.last_segment(known)
        # `gap`: the set that a full backup needs, because some of it was never archived
        self.archived, self.gap = last.get('after', ''), last.get('gap', '')
        self.file: Optional[Path] = None
        self.position = 0

    def append(self, files: list[Path], purged: str) -> None:
        """Uploads the new transactions of these files. `purged`: the member's transactions that are in none of them."""
        first = files.index(self.file) if self.file in files else max((i for i, path in enumerate(files) if self.reaches(path)), default=0)
        for path in files[first:]:
            with open(path, 'rb') as file:
                header, previous = binlog.read_header(file)
                if not gtids.contains(self.archived, gtids.union(previous, purged)):
                    self.archived = gtids.compact(self.archived, previous, purged)
                    self.gap = self.archived if self.number else ''
                if path != self.file:
                    self.file, self.position = path, len(header)
                while self.add_segment(file, header):
                    pass

    def reaches(self, path: Path) -> bool:
        with open(path, 'rb') as file:
            return gtids.contains(self.archived, binlog.read_header(file)[1])

    def add_segment(self, file: BinaryIO, header: bytes) -> bool:
        """Returns whether the segment was full."""
        new, size, position, archived = [], 0, self.position, gtids.parse(self.archived)
        for transaction in binlog.transactions(file, position):
            position = transaction.end
            if not gtids.includes(archived, transaction.gtid):
                new.append(transaction)
                size += transaction.end - transaction.start
            if size >= SEGMENT_BYTES:
                break
        if new:
            # otherwise the archive could have transactions that the member loses in a power failure
            os.fsync(file.fileno())
            number, after = self.number + 1, gtids.compact(self.archived, *(transaction.gtid for transaction in new))
            self.repository.add('%s%012d' % (SEGMENTS, number), content(file, header, new),
                                {'number': number, 'before': self.archived, 'after': after, 'gap': self.gap})
            self.number, self.archived = number, after
        self.position = position
        return size >= SEGMENT_BYTES

    def check_gap(self) -> None:
        if self.gap and not any(gtids.contains(backup['gtids'], self.gap) for backup in self.repository.backups()):
            raise OSError('the archive has a hole, because the primary no longer has some binary logs: take a full backup')
        self.gap = ''


def content(file: BinaryIO, header: bytes, transactions: list[binlog.Transaction]) -> Iterator[bytes]:
    yield header
    for _, _, start, end in transactions:
        file.seek(start)
        yield from (file.read(min(MEBIBYTE, end - position)) for position in range(start, end, MEBIBYTE))


class Archiver:
    def __init__(self, stopping: threading.Event) -> None:
        self.stopping = stopping
        # the member's status at its last upload, until it has another primary or other data
        self.as_primary: Optional[Status] = None
        self.archive: Optional[Archive] = None
        self.valid_for: Optional[tuple] = None
        self.log = LogOnce()

    def run(self) -> None:
        while not self.stopping.is_set():
            config, began = read_config(), time.time()
            password_rotation.load(accounts.VARIABLES)
            status = group.query_status()
            if 'backup' in config and status and group.is_writable(status):
                error = self.upload(config, status)
                self.log(error and 'cannot archive the binary log: ' + error, level='WARNING')
                with contextlib.suppress(OSError):  # the controller reports an outdated status
                    backup_status.record(config['name'], 'archive', error, began)
            else:
                self.valid_for = None
                if status and not self.is_last_primary(status):
                    self.as_primary = None
            self.stopping.wait(max(began + INTERVAL_SECONDS - time.time(), 0))
        self.upload_rest()

    def is_last_primary(self, status: Status) -> bool:
        last = self.as_primary
        return last is not None and status['primary'] in (None, last['primary']) and status['purged'] == last['purged']

    def upload_rest(self) -> None:
        """Doesn't need the API server, because the ServiceAccount may have been deleted with the StatefulSet."""
        if not self.as_primary or not self.archive:
            return
        try:
            # a successor may have continued the archive
            archive = Archive(self.archive.repository, self.archive.number)
            archive.append(log_files(), self.as_primary['purged'])
            self.log('archived up to ' + archive.archived)
        except (OSError, ValueError) as error:
            self.log('cannot archive the end of the binary log: %s' % error, level='WARNING')

    def upload(self, config: dict, status: Status) -> Optional[str]:
        """Returns the error, if there is one."""
        location = config['backup']['location']
        write_heartbeat()
        try:
            # in another view, the server may have other files, or another history
            if not self.archive or self.valid_for != (location, status['view']):
                self.as_primary = None
                Marker(kube_api.read('namespace'), config['name']).seal()
                repository = Repository(configured('backup', attempts=2))
                repository.claim(config, waits=False)
                self.archive, self.valid_for = Archive(repository), (location, status['view'])
            self.as_primary = status
            self.archive.append(log_files(), status['purged'])
            self.archive.check_gap()
            return None
        except (OSError, ValueError) as error:
            return str(error)


def log_files() -> list[Path]:
    return [INDEX.parent / name for name in INDEX.read_text().split()]


def write_heartbeat() -> None:
    """Creates the table only if necessary, because DDL delays a switchover. A failure doesn't stop the archiving, and fails the drill."""
    for statements in (WRITE, CREATE + WRITE):
        with contextlib.suppress(OSError):
            sql.run(statements, timeout=sql.LOGIN_SECONDS, user=sql.ROOT)
            return


def lease_keeper() -> LeaseKeeper:
    return LeaseKeeper(read_config, lambda _: Repository(configured('backup', attempts=1, timeout=10)).lease_file())


def main() -> None:
    stopping = threading.Event()
    signal.signal(signal.SIGTERM, lambda *_: stopping.set())
    keeper = lease_keeper().start()
    # a sidecar that crashes would make the pod unready, so a failed thread is replaced
    while True:
        thread = threading.Thread(target=Archiver(stopping).run, daemon=True)
        thread.start()
        earliest = time.monotonic() + INTERVAL_SECONDS
        while thread.is_alive() or time.monotonic() < earliest:
            ALIVE.touch()
            time.sleep(1)
            if stopping.is_set():
                thread.join(LAST_UPLOAD_SECONDS)
                keeper.stop()
                os._exit(0)


if __name__ == '__main__':
    main()
