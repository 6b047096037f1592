"""While old and new pods coexist, both read the same patroni.yml."""
import json
import tempfile
import unittest
from pathlib import Path
from unittest import mock

from cdk8s_patterns.postgresql.member import runtime_config, start


class RestartedContainer(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.folder = Path(folder.name)
        (self.folder / 'parameters.json').write_text('{}')

    def start(self, pod, declared, system='7'):
        """Returns the settings that Patroni gets."""
        (self.folder / 'patroni.yml').write_text(declared)
        with mock.patch.multiple(runtime_config, FOLDER=str(self.folder / pod), write_passwords=mock.Mock()), \
                mock.patch.multiple(start, password_rotation=mock.Mock(), system_identifier=lambda _: system), \
                mock.patch.object(start.parameter_trial, 'check', return_value=({}, {})):
            start.configure('/bin', '/data', str(self.folder / 'patroni.yml'))
        return (self.folder / pod / '1-declared.yml').read_text()

    def test_keeps_the_settings_for_the_memory_of_its_pod(self):
        self.start('old', 'shared_buffers: 256MB')
        self.assertEqual('shared_buffers: 256MB', self.start('old', 'shared_buffers: 4GB'))
        self.assertEqual('shared_buffers: 4GB', self.start('new', 'shared_buffers: 4GB'))

    def test_gets_corrected_settings_for_its_bootstrap(self):
        self.start('old', 'locale: wrong', system=None)
        self.assertEqual('locale: C', self.start('old', 'locale: C', system=None))

    def test_gets_the_hooks_of_its_own_programs(self):
        self.start('old', '')
        hooks = json.loads((self.folder / 'old' / '0-hooks.yml').read_text())
        self.assertEqual('python3 -S %s/post_bootstrap.py' % self.folder, hooks['bootstrap']['post_bootstrap'])
        self.assertEqual(['base_backup'], hooks['postgresql']['create_replica_methods'])
        self.assertIn('post_bootstrap.py', hooks['bootstrap']['post_bootstrap'])
