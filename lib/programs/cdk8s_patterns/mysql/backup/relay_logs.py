"""Downloads the archived segments that lead from a full backup to a target, as relay logs."""
import calendar
import shutil
import time
from pathlib import Path
from typing import BinaryIO, Iterator, NamedTuple, Optional

from .. import gtids
from . import binlog
from .repository import DAMAGE, Repository, damage, number_of


class NoRoute(OSError):
    """What the store has doesn't lead to the target."""


class Target(NamedTuple):
    """Without a time and a GTID, the end of the archive."""
    time: Optional[int] = None
    gtid: Optional[str] = None

    @staticmethod
    def of(source: dict) -> 'Target':
        if source['targetType'] != 'time':
            return Target(gtid=source.get('target', '').lower() or None)
        seconds, _, fraction = source['target'].rstrip('Z').partition('.')
        return Target(time=calendar.timegm(time.strptime(seconds, '%Y-%m-%dT%H:%M:%S')) * 10**6 + int(fraction.ljust(6, '0')))

    def follows(self, backup: dict) -> bool:
        if self.gtid:
            return not gtids.contains(backup['gtids'], self.gtid)
        return self.time is None or backup['finished'] * 10**6 <= self.time


class RelayLogs:
    def __init__(self, repository: Repository, backup: dict, target: Target, data: Path) -> None:
        self.repository, self.backup, self.target, self.data = repository, backup, target, data
        # the GTID set that the server has after the relay logs, and the commit time of their last transaction
        self.expected: str = backup['gtids']
        self.last_time = 0
        # the last segment whose transactions are all in `expected`
        self.number = 0
        self.files = 0

    def write(self) -> None:
        """Skips an unreadable segment: the backup, or another primary's upload, may have its transactions."""
        lost = None
        for name in self.repository.segments_after(self.backup):
            described = self.repository.describe(name)
            if described and not gtids.contains(self.expected, described['before']):
                raise hole(lost or 'before ' + name)
            try:
                if not (described and gtids.contains(self.expected, described['after'])) and self.add(name, described):
                    return
                self.number, lost = number_of(name), None
            except DAMAGE as error:
                if described or number_of(name) > self.number:
                    lost = lost or 'where ' + damage(name, error)
        if lost:
            raise hole(lost)
        if self.target != Target():
            raise NoRoute('the archive ends before the target: choose an earlier target, or the latest state')

    def add(self, name: str, described: Optional[dict]) -> bool:
        """Returns whether the segment has the target."""
        path = self.data / ('relay.%06d' % (self.files + 1))
        try:
            with open(path, 'w+b') as file:
                shutil.copyfileobj(self.repository.open(name), file)
                self.check(name, described, file)
                found, end = until(self.target, binlog.transactions(file, len(binlog.MAGIC)))
                if end:
                    file.truncate(end)
        except DAMAGE:
            path.unlink()
            raise
        with open(self.data / 'relay.index', 'a') as index:
            index.write('./%s\n' % path.name)
        self.files += 1
        self.expected = gtids.compact(self.expected, *(transaction.gtid for transaction in found))
        self.last_time = max([self.last_time, *(transaction.time for transaction in found)])
        return end is not None

    def check(self, name: str, described: Optional[dict], file: BinaryIO) -> None:
        """The encryption doesn't tie an object to its name."""
        previous = binlog.read_header(file)[1]
        content = gtids.compact(*(transaction.gtid for transaction in binlog.transactions(file, len(binlog.MAGIC))))
        if described:
            if gtids.compact(described['before'], content) != gtids.compact(described['after']):
                raise ValueError('it has other transactions than its description')
        elif not gtids.contains(self.expected, content) and not (
                number_of(name) <= self.number + 1 and gtids.contains(self.expected, previous)):
            raise ValueError('it has no description, and doesn\'t follow the previous segment')


def hole(where: str) -> NoRoute:
    return NoRoute('the archive has a hole %s: only an earlier target can be restored, until there is a new full backup'
                   % where)


def until(target: Target, transactions: Iterator[binlog.Transaction]) -> tuple[list[binlog.Transaction], Optional[int]]:
    """Returns the transactions up to the target, and its position if it is among these."""
    found: list[binlog.Transaction] = []
    for transaction in transactions:
        if target.time is not None and transaction.time > target.time:
            return found, transaction.start
        found.append(transaction)
        if transaction.gtid == target.gtid:
            return found, transaction.end
    return found, None
