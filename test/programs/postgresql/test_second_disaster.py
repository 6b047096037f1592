"""A cluster never starts with less than its backup path has."""
import contextlib
import io
import tempfile
import unittest
from pathlib import Path
from unittest import mock

from backups.sites import only_cluster
from cdk8s_patterns.postgresql.backup import repository
from cdk8s_patterns.postgresql.backup.member import marker, old_volume, restore, restore_watch
from cdk8s_patterns.postgresql.controller import settings
from postgresql.archives import SIZE, archive_of, history_of, lsn, segment

OWN, SOURCE = {'location': {'path': 'own'}}, {'location': {'path': 'source'}, 'targetType': 'latest'}
RECOVERING = {**OWN, 'autoRecover': True}
DOWN, EMPTY, WAL_ONLY, HISTORY = OSError('down'), [], ['wal'], ['backups']
# the configuration, and the path at each attempt; the reports, and what creates the data
BOOTSTRAPS = {
    'the first apply': ({'backup': OWN}, [EMPTY], [], 'initialize'),
    'the first apply with autoRecover': ({'backup': RECOVERING}, [EMPTY], [], 'initialize'),
    'the first restore': ({'backup': RECOVERING, 'restoreFrom': SOURCE}, [EMPTY], [], 'restore'),
    'a clone without backups': ({'restoreFrom': SOURCE}, [DOWN], [], 'restore'),
    'the second disaster': ({'backup': OWN, 'restoreFrom': SOURCE}, [HISTORY] * 2, ['autoRecover'] * 2, None),
    'the second disaster with autoRecover': ({'backup': RECOVERING, 'restoreFrom': SOURCE}, [HISTORY], [], 'recover'),
    'an outage of the store': ({'backup': RECOVERING}, [DOWN, HISTORY], ['down'], 'recover'),
    'an outage at the first apply': ({'backup': OWN}, [DOWN, DOWN, EMPTY], ['down'] * 2, 'initialize'),
    'WAL without a backup': ({'backup': RECOVERING, 'restoreFrom': SOURCE}, [WAL_ONLY], ['no full backup'], None),
    'a standby that was promoted before': ({'backup': OWN, 'restoreFrom': {**SOURCE, 'standby': True}}, [HISTORY],
                                           ['earlier'], None),
}


class Bootstrap(unittest.TestCase):
    def setUp(self):
        stack = contextlib.ExitStack()
        self.addCleanup(stack.close)
        self.enter = stack.enter_context
        self.volume = self.enter(tempfile.TemporaryDirectory())
        self.enter(contextlib.redirect_stdout(io.StringIO()))
        self.enter(mock.patch.multiple(restore, SCRATCH=self.volume + '/scratch', DATA=self.volume + '/data',
                                       backup_status=mock.Mock(), withdraw=mock.Mock()))

    @only_cluster()
    def run_with(self, facts, paths, markers=None):
        """Returns the reports, and what has created the data directory."""
        def creator(name):
            def create(*_):
                Path(restore.SCRATCH).mkdir()
                Path(restore.SCRATCH, 'creator').write_text(name)
                return name
            return create

        def describe(store):
            return {'backup': ['one'] if store.stanza == 'backups' else []}

        def config():
            return {'name': 'orders', **facts}

        pause = mock.Mock(side_effect=[None] * (len(paths) - 1) + [SystemExit()])
        with mock.patch.multiple(restore, config=config, pause=pause,
                                 is_bootstrapped=mock.Mock(side_effect=markers or [False] * 9),
                                 **{name: creator(name) for name in ('initialize', 'restore', 'recover')}), \
                mock.patch.object(repository, 'config', config), contextlib.suppress(SystemExit), \
                mock.patch.multiple(repository.Repository, all_stanzas=mock.Mock(side_effect=paths), describe=describe):
            restore.main('bin', 'standby' if facts.get('restoreFrom', {}).get('standby') else 'primary')
        created = Path(restore.DATA, 'creator')
        return [call.args[3] for call in pause.call_args_list], created.read_text() if created.exists() else None

    def test_follows_the_backup_path(self):
        for title, (facts, paths, reports, creator) in BOOTSTRAPS.items():
            with self.subTest(title), mock.patch.object(restore, 'DATA', '%s/%s' % (self.volume, title)):
                found, created = self.run_with(facts, paths)
                self.assertEqual((len(reports), creator), (len(found), created))
                for message, part in zip(found, reports):
                    self.assertIn(part, message)

    def test_gives_way_to_a_member_with_data(self):
        self.assertEqual(([], None), self.run_with({'backup': RECOVERING}, [HISTORY], [True]))
        self.assertEqual([], list(Path(self.volume).iterdir()))

    def test_continues_the_stanza_also_under_another_name(self):
        Path(restore.SCRATCH).mkdir()
        file = Path(restore.SCRATCH, 'restore-id')
        self.enter(mock.patch.multiple(restore, routes=mock.Mock(), system_identifier=lambda _: '7'))
        config = self.enter(mock.patch.object(repository, 'config', return_value={'name': 'orders'}))
        store = mock.Mock(stanza=repository.stanza_name('7', ''), location={'path': 'own'})
        restore.recover('bin', store)
        self.assertFalse(file.exists())
        config.return_value = {'name': 'sales'}
        restore.recover('bin', store)
        self.assertEqual(store.stanza, repository.stanza_name('7', file.read_text()))


# the WAL and the promotions in the path; the timeline, the promotions and the first incomplete segment of the volume
VOLUMES = {
    'as it was left': ('1:1-5', {}, 1, {}, 6, False),
    'with WAL that was never archived': ('1:1-5', {}, 1, {}, 9, False),
    'a snapshot from within the last segment': ('1:1-5', {}, 1, {}, 5, True),
    'from before a recovery, however long': ('1:1-5 2:6', {1: 6}, 1, {}, 99, True),
    'after a failover': ('1:1-5 2:6', {1: 6}, 2, {1: 6}, 7, False),
    'after a failover that was never archived': ('1:1-5', {}, 2, {1: 6}, 6, False),
    'a replica that has only the history of the failover': ('1:1-5', {}, 2, {1: 6}, 4, True),
    'promoted from an old snapshot': ('1:1-5', {}, 2, {1: 3}, 9, True),
    'another timeline with the same number': ('1:1-5 2:6', {1: 6}, 2, {1: 7}, 9, True),
    'nothing archived': ('', {}, 1, {}, 1, False),
}


class OldVolumes(unittest.TestCase):
    def test_start_only_with_all_archived_wal(self):
        for title, (wal, promotions, timeline, own, complete, is_behind) in VOLUMES.items():
            with self.subTest(title):
                self.assertEqual(is_behind,
                                 archive_of(wal, [], promotions).is_ahead_of(timeline, history_of(own), complete))

    def test_are_measured_without_recycled_segments(self):
        control = {'Bytes per WAL segment': str(SIZE), 'Latest checkpoint\'s TimeLineID': '1',
                   'Latest checkpoint location': lsn(3 * SIZE + 40)}
        with tempfile.TemporaryDirectory() as folder:
            wal = Path(folder, 'pg_wal')
            (wal / 'archive_status').mkdir(parents=True)
            (wal / segment(1, 9)).touch()
            self.assertEqual((1, {}, 3), old_volume.progress(folder, control))
            (wal / '00000002.history').write_text('1\t0/40\treason\n')
            for name in (segment(2, 4) + '.ready', segment(1, 8) + '.partial.done', '00000002.history.done'):
                (wal / 'archive_status' / name).touch()
            self.assertEqual((2, {1: 64}, 5), old_volume.progress(folder, control))

    def test_need_the_store_only_without_a_bootstrap_marker(self):
        for markers, reasons, reports in (([True], [], 0), ([False], [None], 0), ([False] * 2, ['down', None], 1),
                                          ([False, False, True], ['behind'] * 2, 2)):
            with mock.patch.multiple(old_volume, config=lambda: {'backup': OWN}, system_identifier=lambda _: '7',
                                     signals=mock.Mock(), report=mock.DEFAULT,
                                     is_original=mock.Mock(side_effect=markers),
                                     reason_to_wait=mock.Mock(side_effect=reasons)) as mocks:
                old_volume.hold('bin', 'pgdata')
            self.assertEqual(reports, mocks['report'].call_count)

    def test_are_checked_with_a_copy_of_the_marker_until_a_member_has_started(self):
        for annotations, is_original, is_patched in (
                ({}, False, False), ({'initialize': ''}, False, False), ({'initialize': '7'}, True, True),
                ({'initialize': '7', marker.SEAL: 'a'}, True, False),
            ({'initialize': '7', marker.SEAL: 'b'}, False, True)):
            with mock.patch.multiple(marker, Store=mock.DEFAULT, kube_api=mock.DEFAULT, config=mock.DEFAULT) as mocks:
                mocks['Store']().metadata.return_value = {'uid': 'a', 'annotations': annotations}
                self.assertEqual(is_original, marker.is_original())
                marker.seal()
                self.assertEqual(is_patched, mocks['kube_api'].call.called)


class AfterRestore(unittest.TestCase):
    def test_another_source_is_reported(self):
        same = '{"path": "source"}'
        for source, recorded, was_restored, is_reported in (
                (SOURCE, same, True, False), (None, same, True, False), (SOURCE, None, True, False),
                (SOURCE, restore_watch.STANDBY, True, False), (SOURCE, None, False, True),
                *(({**SOURCE, **change}, same, True, True) for change in ({'target': '7'}, {'backup': 'F'}, OWN))):
            self.assertEqual(is_reported, bool(restore_watch.changed_source(source, recorded, was_restored)),
                             (source, recorded))

    def test_a_new_member_is_ready_once_the_passwords_are_set(self):
        with mock.patch.multiple(restore_watch, config=dict, report=mock.Mock(), has_data=mock.DEFAULT) as mocks, \
                mock.patch.object(restore_watch.runtime_config, 'write') as write, mock.patch('os.kill') as reload:
            mocks['has_data'].return_value = False
            watch = restore_watch.RestoreWatch(mock.Mock(side_effect=[OSError(), 't\n', 'f\n']))
            mocks['has_data'].return_value = True
            for tag in ('false', 'false', 'true', 'true'):
                watch.poll()
                self.assertIn('"provisioned": ' + tag, write.call_args.args[1])
            self.assertEqual(1, reload.call_count)

    def test_the_controller_reports_the_same_problem_of_all_members_once(self):
        pods = {'a': {'reported': 'RestoreFailed: x: y'}, 'b': {'reported': 'RestoreFailed: x: y'},
                'c': {'reported': None}}
        self.assertEqual([('RestoreFailed', 'x: y', False)], list(settings.reported_problems({'pods': pods})))
