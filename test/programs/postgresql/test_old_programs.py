"""The copy of the old programs for a major upgrade."""
import tempfile
import unittest
from pathlib import Path
from unittest import mock

from cdk8s_patterns.postgresql import requirements
from cdk8s_patterns.postgresql.upgrade import old_programs


class Copy(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.image, self.volume = Path(folder.name, 'image'), Path(folder.name, 'volume')
        for name in ('bin/postgres', 'bin/raster2pgsql', 'lib/postgis.so', 'share/contrib/postgis.sql', 'gdal.so'):
            (self.image / name).parent.mkdir(parents=True, exist_ok=True)
            (self.image / name).touch()

    def copy(self, limit):
        def ldd(command, **_):
            return mock.Mock(stdout='=> %s/gdal.so' % self.image if 'raster2pgsql' in str(command) else '')
        folders = '{0}/bin\n{0}/lib\n{0}/share'.format(self.image)
        paths = {name: self.volume / name for name in ('ROOT', 'LIBRARIES', 'PROGRAMS')}
        programs = mock.Mock(run=ldd, check_output=mock.Mock(return_value=folders))
        with mock.patch.multiple(old_programs, subprocess=programs, MAX_MEBIBYTES=limit, **paths):
            old_programs.copy('bin')
        return sorted(path.name for path in self.volume.rglob('*') if path.is_file())

    def test_leaves_out_other_tools_and_their_libraries(self):
        self.assertEqual(['PROGRAMS', 'postgis.so', 'postgres'], self.copy(10))

    def test_has_all_that_a_member_needs(self):
        self.assertLess(set(requirements.SERVER_PROGRAMS), set(old_programs.NEEDED))

    def test_fails_at_once_if_it_exceeds_the_volume(self):
        self.assertRaisesRegex(SystemExit, 'set upgradeFromImage', self.copy, 0)
