"""A backup path of MySQL as 15708ba has written it: without key.json, and without sizes and checksums."""
from pathlib import Path
from unittest import mock

from cdk8s_patterns.mysql.backup import archiver, inventory, recovery, relay_logs, repository
from mysql.backup_fakes import log
from mysql.stored_history import OPTIONS, FakeServer, upto
from mysql.test_healing import GROUP
from stored_data.samples import BucketTest


class FirstFormat(BucketTest):
    """It has a backup after the transaction 2, and the transactions 1 to 6. Each has its number as its time."""

    def setUp(self):
        super().setUp()
        self.enter(mock.patch.multiple(recovery, ScratchServer=FakeServer, replay=FakeServer.replay))
        self.repository = repository.Repository(self.bucket_of('15708ba/mysql'))
        self.data = Path(self.folder, 'data')

    def restored(self, **target):
        target = relay_logs.Target(**target)
        backups = recovery.candidates(self.repository, target, None, OPTIONS)
        with recovery.recovered(self.repository, backups, target, self.data) as result:
            return result.server.executed()

    def test_is_restored_with_its_files_and_all_transactions(self):
        self.assertEqual(upto(6), self.restored())
        self.assertEqual('Müller'.encode(), (self.data / 'shop/notes.ibd').read_bytes())

    def test_is_listed_without_a_problem(self):
        found = inventory.read(self.repository.store)
        self.assertEqual([], found['problems'] + [one for one in found['backups'] if 'problem' in one])
        self.assertEqual([{'from': '1970-01-01T00:00:03Z', 'to': '1970-01-01T00:00:05Z'}], found['windows'])

    def test_is_continued_by_its_owner(self):
        self.repository.store.claim(GROUP, self.repository.samples)
        file = Path(self.folder, 'log')
        file.write_bytes(log(4, 5, 6, 7))
        archiver.Archive(self.repository).append([file], '')
        self.assertEqual(upto(7), self.restored())
