import json
import ssl
import subprocess
import tempfile
import time
import unittest
from pathlib import Path
from unittest import mock

from cdk8s_patterns.postgresql.backup import archive_get, backup_certificate, recovery, repository
from cdk8s_patterns.postgresql.backup.job import backup
from cdk8s_patterns.postgresql.backup.member import pgbackrest_push
from cdk8s_patterns.postgresql.controller import archivers, dynamic_config
from postgresql.situations import CONFIG, cluster, decide, want

S3 = {'type': 's3', 'bucket': 'b', 'path': 'shop/orders', 'host': 's3.example', 'port': 443, 'tls': True, 'pathStyle': True, 'region': 'r'}


@mock.patch.object(repository, 'config', lambda: {'name': 'orders', 'backup': {'location': S3}})
class Store(unittest.TestCase):
    def test_refuses_the_path_of_another_bootstrap(self):
        source, clone = repository.stanza_name('7', ''), repository.stanza_name('7', 'restored')
        with mock.patch.object(repository.Repository, 'stanzas', return_value=[source]):
            repository.Repository('backup', source).check_owner()
            with self.assertRaisesRegex(OSError, 'shop/orders is in use'):
                repository.Repository('backup', clone).check_owner()

    def test_missing_passphrase_is_an_error(self):
        with self.assertRaises(OSError):
            repository.store_options({**S3, 'passphraseFile': '/absent/passphrase'})

    def test_only_a_missing_file_ends_a_restore(self):
        for code, mode, expected in ((0, 'strict', 0), (1, 'strict', 1), (49, 'strict', 255), (49, 'standby', 1)):
            with mock.patch.object(repository.Repository, 'folders', return_value=['pg']), mock.patch('sys.stderr'), \
                    mock.patch.object(repository.Repository, 'call', return_value=subprocess.CompletedProcess([], code, '', 'ERROR: down')):
                self.assertEqual(expected, archive_get.main('backup', 'file', 'path', mode))

    def test_a_restore_waits_five_minutes_for_the_store_but_not_for_a_damaged_file(self):
        for outage, code, expected, seconds in ((300, 0, 0, 300), (300, 1, 1, 300), (999, 0, 255, 360), (0, 29, 255, 0)):
            slept = []

            def call(_, command, *__, outage=outage, code=code, slept=slept):
                return subprocess.CompletedProcess([], 49 if sum(slept) < outage else 0 if command == 'repo-ls' else code, '{}', 'ERROR: no')
            with mock.patch.object(repository.Repository, 'call', call), mock.patch('time.sleep', slept.append), \
                    mock.patch('time.monotonic', lambda slept=slept: sum(slept)), \
                    mock.patch('sys.stderr'), mock.patch('sys.stdout'):
                self.assertEqual((expected, seconds), (archive_get.main('backup', 'file', 'path', 'strict', 'pg'), sum(slept)))

    def test_copy_of_another_member_counts_as_archived_but_no_other_failure(self):
        store = mock.Mock(**{'call.side_effect': [subprocess.CompletedProcess([], code, '', 'ERROR: no') for code in (45, 49)],
                             'error.return_value': OSError()})
        with mock.patch('sys.stderr'):
            pgbackrest_push.upload(store, 'file', True)
        with self.assertRaises(OSError):
            pgbackrest_push.upload(store, 'file', True)

    def test_creates_no_stanza_before_the_bootstrap_is_complete(self):
        store = mock.Mock(**{'call.return_value': subprocess.CompletedProcess([], 103, '', 'ERROR: no stanza')})
        with tempfile.TemporaryDirectory() as volume, mock.patch.object(pgbackrest_push, 'DATA', volume + '/pgdata'):
            Path(volume, 'pgdata').mkdir()
            Path(volume, 'pgdata.begun').touch()
            self.assertRaisesRegex(OSError, 'bootstrap is complete', pgbackrest_push.upload, store, 'file', False)
            store.run.assert_not_called()
            Path(volume, 'pgdata', 'patroni.dynamic.json').touch()
            pgbackrest_push.upload(store, 'file', False)
            store.run.assert_any_call('stanza-create')

    def test_slow_upload_is_reported_and_cancelled_at_shutdown(self):
        with tempfile.NamedTemporaryFile() as file, mock.patch.object(pgbackrest_push, 'ERROR', Path(file.name)), \
                mock.patch.object(pgbackrest_push, 'server_status', side_effect=['ready', 'ready', 'stopping']):
            for seconds, reported in ((1, False), (60, True)):
                pgbackrest_push.watch(time.monotonic() - seconds)
                self.assertEqual(reported, bool(file.read()))
            with self.assertRaises(SystemExit):
                pgbackrest_push.watch(time.monotonic())

    def test_each_path_gets_the_history_of_the_timeline_once(self):
        with tempfile.TemporaryDirectory() as folder, mock.patch.multiple(
                pgbackrest_push, HISTORY_ARCHIVED=Path(folder, 'mark'), upload=mock.DEFAULT) as mocks:
            Path(folder, '00000002.history').touch()
            for path, timeline, uploads in (('a', 1, 0), ('a', 2, 1), ('a', 2, 1), ('b', 2, 2)):
                pgbackrest_push.upload_history(mock.Mock(location=path, stanza='pg'), '%s/%08X%016X' % (folder, timeline, 7))
                self.assertEqual(uploads, mocks['upload'].call_count)

    def test_backup_waits_until_the_primary_has_its_path(self):
        old, new = (json.dumps({'backup': {'location': location}}) for location in ({**S3, 'path': 'old'}, S3))
        with mock.patch('time.sleep') as sleep, mock.patch.object(backup.psql, 'run', side_effect=['{}', old, new] + [old] * 99):
            backup.await_location('psql', 'orders-0', S3)
            self.assertEqual(2, sleep.call_count)
            with self.assertRaisesRegex(OSError, 'archive to shop/orders yet'):
                backup.await_location('psql', 'orders-0', S3)

    def test_backup_leaves_the_creation_of_the_stanza_to_the_primary(self):
        store = mock.Mock(location=S3, **{'stanzas.side_effect': [[], ['pg']] + [[]] * 99})
        with mock.patch('time.sleep'), mock.patch.object(backup.psql, 'run') as sql:
            backup.await_stanza('psql', 'orders-0', store)
            self.assertEqual((1, 2, 0), (sql.call_count, store.stanzas.call_count, store.run.call_count))
            self.assertRaisesRegex(OSError, 'no WAL to shop/orders', backup.await_stanza, 'psql', 'orders-0', store)

    def test_retains_by_count_and_by_days(self):
        backups = [{'label': str(days), 'type': 'incr' if days == 1 else 'full', 'timestamp': {'stop': time.time() - days * 86400}}
                   for days in (9, 7, 5, 3, 1)]
        for rules, kept in (({'retentionCount': 2}, 2), ({'retentionCount': 1, 'retentionDays': 6}, 3), ({'retentionCount': 9}, 4)):
            store = mock.Mock()
            backup.expire(store, backups, rules)
            store.run.assert_called_once_with('expire', '--repo1-retention-full=%d' % kept)


class Recovery(unittest.TestCase):
    def test_fails_if_it_ended_before_the_last_archived_segment(self):
        history = '1\t0/5000000\tfailover\n\n2\t1/A000000\tno recovery target specified\n'
        for last in ('000000020000000100000009', '00000002000000010000000A', '00000001000000010000000F'):
            recovery.check_complete(last, history, 16 << 20)
        for last in ('00000002000000010000000B', '000000030000000100000009'):
            with self.assertRaisesRegex(OSError, 'ended at 00000002000000010000000A'):
                recovery.check_complete(last, history, 16 << 20)


class Certificate(unittest.TestCase):
    def test_is_the_same_for_all_members_with_the_same_password(self):
        def content(password, host):
            with tempfile.NamedTemporaryFile() as file:
                backup_certificate.write(password, host, file.name)
                ssl.create_default_context(cafile=file.name).load_cert_chain(file.name)
                return Path(file.name).read_text()
        self.assertEqual(content('one', 'orders-0.headless'), content('one', 'orders-1.headless'))
        self.assertNotEqual(content('one', 'orders-0.headless'), content('two', 'orders-0.headless'))


class Controller(unittest.TestCase):
    def test_raises_archive_timeout_while_archiving_fails(self):
        for archive, timeout in ((None, '60s'), ({'error': None}, '60s'), ({'error': 'down'}, '1h')):
            config = dynamic_config.shared_config({**want(), 'archives': True}, cluster(archive=archive))
            self.assertEqual(timeout, config['postgresql']['parameters']['archive_timeout'])

    def test_remembers_the_backlog_of_a_member_until_it_is_removed(self):
        observer, up = archivers.Archivers(mock.Mock(side_effect=[1, 2, 3, OSError()])), {'state': 'streaming'}
        with mock.patch.object(archivers, 'INTERVAL_SECONDS', 0):
            for members, expected in (({'a': up, 'b': up}, {'a': 1, 'b': 2}), ({'a': up, 'b': None}, {'a': 3, 'b': 2}), ({'a': up}, {'a': 3})):
                self.assertEqual(expected, observer.backlogs(members))

    def test_promotes_only_its_own_standby_cluster_and_provisions_none(self):
        for method, declared, step in (('restore_standby', True, ('done', None)), ('basebackup', False, ('done', None)),
                                       ('restore_standby', False, ('configure', {'standby_cluster': None}))):
            seen = cluster(config={**CONFIG, 'standby_cluster': {'create_replica_methods': [method]}}, provisioned=None)
            self.assertEqual(step, decide({**want(), 'standby': declared}, seen))

    def test_reports_a_standby_cluster_that_is_behind(self):
        self.assertIn('minutes behind', decide({**want(), 'standby': True}, cluster(config={**CONFIG, 'standby_cluster': {}}, replay_age=601))[1])

    def test_never_demotes_a_cluster(self):
        self.assertIn('can\'t become a standby', decide({**want(), 'standby': True}, cluster())[1])
