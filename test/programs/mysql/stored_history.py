"""A path in a store on loopback, written by the real archiver, and a server that only tracks its GTIDs."""
import contextlib
import io
import tempfile
from pathlib import Path
from unittest import mock

from backups.test_path_history import PathTest
from cdk8s_patterns.mysql import gtids
from cdk8s_patterns.mysql.backup import archiver, binlog, data_directory, recovery, relay_logs, repository, scratch_server
from mysql.backup_fakes import log
from mysql.test_healing import GROUP

OPTIONS = {'lower_case_table_names': 0, 'innodb_page_size': 16384}


def upto(number):
    return '%s:1-%d' % (GROUP, number)


class FakeServer:
    def __init__(self, data, _options):
        self.data = data

    @contextlib.contextmanager
    def running(self):
        if not (self.data / 'executed').read_text():
            raise scratch_server.DoesNotStart('the server doesn\'t start')
        yield self

    def executed(self):
        return (self.data / 'executed').read_text()

    def replay(self, _expected):
        logs = [io.BytesIO((self.data / name).read_bytes()) for name in (self.data / 'relay.index').read_text().split()]
        applied = [one.gtid for file in logs for one in binlog.transactions(file, 4)]
        (self.data / 'executed').write_text(gtids.compact(self.executed(), *applied))


class HistoryTest(PathTest):
    """The transaction n is committed n seconds after the epoch."""

    def setUp(self):
        super().setUp()
        self.enter(mock.patch.multiple(recovery, ScratchServer=FakeServer, replay=FakeServer.replay))
        self.repository = repository.Repository(self.using('secret'))
        self.repository.store.claim(GROUP)

    def scratch(self):
        return Path(tempfile.mkdtemp(dir=self.folder))

    def archive(self, first, last, purged=''):
        file = self.scratch() / 'log'
        file.write_bytes(log(first - 1, *range(first, last + 1)))
        archiver.Archive(self.repository).append([file], purged)

    def back_up(self, number, executed=None):
        data = self.scratch()
        (data / 'executed').write_text(upto(number) if executed is None else executed)
        self.repository.add('backups/19700101T0000%02dZ' % number, data_directory.pack(data),
                            {'gtids': upto(number), 'finished': number + 0.5, 'options': OPTIONS})

    def write_history(self):
        """Five segments with the transactions from 1 to 10, and backups after 2 and after 6."""
        for first in range(1, 10, 2):
            self.archive(first, first + 1)
        self.back_up(2)
        self.back_up(6)

    def key(self, piece):
        """`piece`: such as 'backup 6.gz' or 'segment 2.json'."""
        kind, number, suffix = piece.replace('.', ' ').split()
        start = 'orders/' + ('backups/19700101T0000%02dZ' if kind == 'backup' else 'binlogs/%012d') % int(number)
        return next(key for key in self.server.objects if key.startswith(start) and key.endswith(suffix))

    def delete(self, *pieces):
        for piece in pieces:
            del self.server.objects[self.key(piece)]

    def restored(self, named=None, **target):
        """Returns the number of the backup that was used, and that of the last transaction."""
        target = relay_logs.Target(**target)
        backups = recovery.candidates(self.repository, target, named, OPTIONS)
        with recovery.recovered(self.repository, backups, target, self.scratch() / 'data') as result:
            [(first, last)] = gtids.parse(result.server.executed())[GROUP, '']
            self.assertEqual(1, first)
            return repository.time_of(result.backup), last
