"""A path whose cluster was upgraded in place."""
from pathlib import Path
from unittest import mock

from cdk8s_patterns.postgresql.backup import recovery, repository
from cdk8s_patterns.postgresql.backup.job import listing
from cdk8s_patterns.postgresql.backup.member import old_volume, pgbackrest_push, routes
from postgresql.archives import DATABASES, SIZE, backup_at, files_of, segment
from postgresql.test_large_backups import WithRepository

BEFORE = {'db': DATABASES, 'backup': [backup_at(2, timeline=3)]}
UPGRADED = {**BEFORE, 'db': [*DATABASES, {'id': 2, 'version': '18', 'system-id': 8}]}
BACKED_UP = {**UPGRADED, 'backup': [*BEFORE['backup'], backup_at(6, database={'id': 2})]}
WAL = {'archive/pg/17-1': files_of('3:2-4'), 'archive/pg/18-2': files_of('1:5-7')}


def path_with(info, prop='backup'):
    path = mock.Mock(prop=prop, stanza='pg', location={'path': 'orders'}, info=lambda: info, describe=lambda: info, names=WAL.get,
                     all_stanzas=lambda: ['pg'], folders=lambda _: ['pg'])
    path.files.return_value = {segment(3, 4) + '-0.zst': {'time': 40}}
    path.discover.return_value = path
    return path


class UpgradedPath(WithRepository):
    def lineage(self, text):
        Path(self.folder, repository.LINEAGE).write_text(text)

    def test_keeps_its_stanza(self):
        self.enter(mock.patch.object(repository, 'config', lambda: {'name': 'orders'}))
        before = repository.stanza_of(self.folder, '6')
        self.lineage('16 6\n17 7\n')
        self.assertEqual(before, repository.stanza_of(self.folder, '8'))

    def test_is_continued_once_and_only_by_a_successor_of_its_data(self):
        for index, (info, lineage, count) in enumerate([(BEFORE, '', 0), (BEFORE, '17 7', 1), (BEFORE, '16 6', 0), (UPGRADED, '17 7', 0)]):
            path = path_with(info)
            self.lineage(lineage)
            with mock.patch.multiple(pgbackrest_push, DATA=self.folder, STANZA_UPGRADED=Path(self.folder, str(index))):
                pgbackrest_push.upgrade_stanza(path)
                pgbackrest_push.upgrade_stanza(path)
            self.assertEqual(count, path.run.call_count)

    def restored(self, info, prop, version, **source):
        with mock.patch.multiple(recovery, version_of=lambda _: version, restore_files=mock.DEFAULT, recovered=mock.DEFAULT):
            return routes.restore(path_with(info, prop), 'bin', 'data', {'targetType': 'latest', **source}, {}, '')

    def test_restores_each_version_but_recovers_only_the_newest(self):
        self.assertEqual(['02', '06'], [self.restored(BACKED_UP, 'restoreFrom', version) for version in ('17', '18')])
        for arguments, source, message in (
            ((BEFORE, 'restoreFrom', '18'), {}, 'restore with version 17'),
            ((BACKED_UP, 'backup', '17'), {}, 'restore with version 18'),
            ((UPGRADED, 'backup', '18'), {}, 'no backup of PostgreSQL 18: restoreFrom with version 17'),
            ((BACKED_UP, 'restoreFrom', '18'), {'backup': '02'}, 'other backups need version 17'),
        ):
            self.assertRaisesRegex(OSError, message, self.restored, *arguments, **source)

    def test_holds_a_volume_from_before_the_upgrade(self):
        for info, system, lineage, waits in ((BACKED_UP, '7', '', True), (BACKED_UP, '8', '17 7', False), (BEFORE, '8', '17 7', False)):
            self.lineage(lineage)
            with mock.patch.multiple(old_volume, Repository=mock.Mock(return_value=path_with(info)), stanza_of=mock.DEFAULT,
                                     system_identifier=mock.Mock(return_value=system), progress=lambda *_: (1, {}, 9),
                                     control_data=lambda *_: {'Bytes per WAL segment': SIZE}):
                self.assertEqual(waits, bool(old_volume.reason_to_wait('bin', self.folder)))

    def test_lists_a_window_for_each_version(self):
        with mock.patch.multiple(listing, damage=lambda *_: None, last_commit=lambda *_: 70):
            found = listing.read(path_with(BACKED_UP), 'bin')
        self.assertEqual(['00:40', '01:10'], [window['to'][14:19] for window in found['windows']])
        self.assertEqual((['17', '18'], []), ([backup['version'] for backup in found['backups']], found['problems']))
