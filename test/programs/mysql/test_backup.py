import contextlib
import io
import tarfile
import tempfile
import unittest
from pathlib import Path
from unittest import mock

from cdk8s_patterns.mysql.backup import archiver, backup_restore, binlog, data_directory, drill, recovery, relay_logs, repository
from cdk8s_patterns.mysql.member import restore_request
from mysql import entered
from mysql.backup_fakes import MemoryStore, log
from mysql.test_healing import GROUP


class BackupTest(unittest.TestCase):
    def setUp(self):
        self.store = MemoryStore()
        self.repository = repository.Repository(self.store)

    def folder(self, files=()):
        folder = Path(entered(self, tempfile.TemporaryDirectory()))
        for name, content in dict(files).items():
            (folder / name).parent.mkdir(exist_ok=True)
            (folder / name).write_bytes(content)
        return folder

    def archive(self, *logs, purged=''):
        """Archives these files as a new primary."""
        archive = archiver.Archive(self.repository)
        archive.append(sorted(self.folder((str(i), content) for i, content in enumerate(logs)).iterdir()), purged)
        return archive

    def back_up(self, upto):
        self.repository.add('backups/19700101T0000%02dZ' % upto, [], {'gtids': '%s:1-%d' % (GROUP, upto), 'finished': upto, 'options': {}})

    def replayed(self, **target):
        """Returns the numbers of the transactions in the relay logs."""
        data, target = self.folder(), relay_logs.Target(**target)
        relay_logs.RelayLogs(self.repository, recovery.candidates(self.repository, target, None, {})[0], target, data).write()
        return [one.time // 10**6 for name in (data / 'relay.index').read_text().split()
                for one in binlog.transactions(io.BytesIO((data / name).read_bytes()), 4)]


class Archiving(BackupTest):
    def test_new_primary_with_other_files_adds_each_transaction_once(self):
        self.back_up(1)
        self.archive(log(0, 1, 2, 3))
        self.archive(log(0, 1), log(1, 2, 4, 3), log(4, 1000001)).check_gap()
        self.assertEqual([1, 2, 3, 4, 1000001], self.replayed())

    def test_resumes_after_a_failed_upload_and_splits_a_backlog(self):
        self.back_up(1)
        archive, file = archiver.Archive(self.repository), self.folder({'log': log(0, 1, 2, 3)}) / 'log'
        with mock.patch.object(self.store, 'put_json', side_effect=OSError), self.assertRaises(OSError):
            archive.append([file], '')
        with mock.patch.object(archiver, 'SEGMENT_BYTES', 1):
            archive.append([file], '')
        self.assertEqual(([1, 2, 3], 3), (self.replayed(), archive.number))

    def test_reports_purged_logs_until_a_full_backup_has_their_transactions(self):
        self.back_up(1)
        self.archive(log(0, 1, 2))
        self.archive(log(0, 5), purged=GROUP + ':1-4')
        for check in (self.archive().check_gap, self.replayed):
            self.assertRaisesRegex(OSError, 'has a hole', check)
        self.back_up(4)
        self.archive().check_gap()
        self.assertEqual(5, self.replayed()[-1])


class TerminatingMember(BackupTest):
    PRIMARY = {'state': 'ONLINE', 'majority': True, 'role': 'PRIMARY', 'read_only': False, 'primary': 'shop-0', 'purged': '', 'view': '1'}

    def archived(self, status, second_claim=None, meanwhile=lambda: None):
        """Runs one round as the primary and one with `status`. Then the server logs more and stops."""
        self.setUp()
        self.back_up(1)
        file, rounds = self.folder({'log': log(0, 1, 2)}) / 'log', [False, False]

        def is_stopping():
            if rounds:
                return rounds.pop()
            file.write_bytes(log(0, 1, 2, 3, 4))
            meanwhile()
            return True
        with mock.patch.multiple(archiver, read_config=lambda: {'name': 'shop', 'backup': {'location': {}}}, log_files=lambda: [file],
                                 Marker=mock.DEFAULT, kube_api=mock.DEFAULT,
                                 configured=lambda *_, **__: self.store, write_heartbeat=mock.DEFAULT, backup_status=mock.DEFAULT), \
                mock.patch.object(archiver.group, 'query_status', side_effect=[self.PRIMARY, status and {**self.PRIMARY, **status}]), \
                mock.patch.object(repository.Repository, 'claim', side_effect=[None, second_claim]), contextlib.redirect_stdout(io.StringIO()):
            archiver.Archiver(mock.Mock(is_set=is_stopping)).run()
        return self.replayed()

    def test_uploads_the_rest_if_it_was_the_last_primary(self):
        for status in (self.PRIMARY, {'read_only': True}, {'state': 'OFFLINE', 'primary': None}, None):
            self.assertEqual([1, 2, 3, 4], self.archived(status), status)

    def test_lists_only_the_end_of_the_archive(self):
        def watch():
            self.store.list = mock.Mock(wraps=self.store.list)
        self.archived(None, meanwhile=watch)
        self.assertEqual(mock.call('binlogs/', 'binlogs/000000000001'), self.store.list.call_args_list[0])

    def test_does_not_repeat_the_uploads_of_a_successor(self):
        self.assertEqual([1, 2, 3, 4], self.archived(None, meanwhile=lambda: self.archive(log(0, 1, 2, 3))))

    def test_uploads_nothing_as_a_replica_after_a_clone_or_to_a_refused_path(self):
        for status in ({'role': 'SECONDARY', 'primary': 'shop-1'}, {'state': 'OFFLINE', 'purged': GROUP + ':1'}, {'view': '2'}):
            self.assertEqual([1, 2], self.archived(status, OSError('in use')), status)


class Recovery(BackupTest):
    def setUp(self):
        super().setUp()
        self.archive(log(0, 1, 2), log(2, 3, 4), log(4, 5, 6), log(6, 7, 8), log(8, 9))
        self.back_up(2)

    def test_ends_at_the_target_and_starts_from_a_backup_before_it(self):
        self.back_up(8)
        for target in ({'time': 5 * 10**6}, {'time': 6 * 10**6 - 1}, {'gtid': GROUP + ':5'}):
            self.assertEqual([3, 4, 5], self.replayed(**target))

    def test_rejects_a_target_outside_of_the_archive(self):
        for target, error in [({'time': 1}, 'before the oldest'), ({'time': 10**9}, 'ends before'), ({'gtid': 'other:5'}, 'ends before')]:
            self.assertRaisesRegex(OSError, error, self.replayed, **target)

    def test_finds_a_deleted_segment_and_still_reaches_earlier_targets(self):
        for key in self.store.list('binlogs/000000000003'):
            self.store.delete(key)
        self.assertRaisesRegex(OSError, 'hole before binlogs/0+4', self.replayed)
        self.assertEqual([3], self.replayed(time=3 * 10**6))

    def test_expiry_keeps_what_the_remaining_backups_need(self):
        self.back_up(7)
        self.repository.expire([])
        self.repository.expire(self.repository.backups()[1:])
        self.assertEqual((2, 8, [7, 8, 9]), (len(self.store.list('backups/')), len(self.store.list('binlogs/')), self.replayed()[-3:]))

    def test_time_is_utc_with_microseconds(self):
        self.assertEqual((86400_500_000, None), relay_logs.Target.of({'targetType': 'time', 'target': '1970-01-02T00:00:00.5Z'}))

    def test_request_applies_only_to_the_data_directory_that_it_names(self):
        for request, pending in ((b'u1', True), (b'u2', False), (b'', False)):
            data = self.folder({'auto.cnf': b'[auto]\nserver-uuid=u1\n', 'request': request})
            with mock.patch.object(restore_request, 'REQUEST', data / 'request'):
                self.assertEqual(pending, restore_request.is_pending(data))

    def test_rejects_other_bootstrap_settings(self):
        self.assertRaisesRegex(OSError, 'lowerCaseTableNames true', backup_restore.check_options,
                               {'lower_case_table_names': 1, 'innodb_page_size': 16384}, {'lower_case_table_names': '0', 'innodb_page_size': '16K'})

    def test_drill_fails_for_old_data_and_for_damaged_tables(self):
        for mark, result, error in (('0', 'a.b\tcheck\tstatus\tOK', '999 s old'), ('990', 'a.b\tcheck\terror\tCorrupt', '`a`.`b` is damaged')):
            server = mock.Mock(**{'value.side_effect': [mark, '[["a", "b"]]'], 'rows.return_value': [result]})
            self.assertRaisesRegex(OSError, error, drill.verify, server, 999)


class DataDirectory(BackupTest):
    def test_is_restored_without_the_identity_of_its_server(self):
        kept, data = {'relay/%s.ibd' % ('t' * 200): bytes(513), 'relay.ibd': b''}, self.folder() / 'data'
        self.repository.add('backups/19700101T000001Z', data_directory.pack(self.folder({**kept, 'auto.cnf': b'x', 'server-key.pem': b'x'})), {})
        data_directory.unpack(self.repository.open(self.repository.names('backups/')[0]), data)
        self.assertEqual(kept, {str(path.relative_to(data)): path.read_bytes() for path in data.rglob('*') if path.is_file()})

    def test_announces_its_exact_size(self):
        data = self.folder({'shop/%s.ibd' % ('t' * 200): bytes(513), 'empty': b'', 'auto.cnf': b'x', 'a': bytes(512)})
        self.assertEqual(sum(map(len, data_directory.pack(data))), data_directory.packed_size(data))

    def test_rejects_entries_outside_of_it(self):
        self.assertRaisesRegex(OSError, 'outside', data_directory.unpack, io.BytesIO(tarfile.TarInfo('../outside').tobuf()), self.folder() / 'data')
