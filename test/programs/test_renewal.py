import os
import tempfile
import unittest

from cdk8s_patterns.engine.member import renewal


class MountedFiles(unittest.TestCase):
    def setUp(self):
        self.folder, self.reloads = tempfile.mkdtemp(), 0

    def put(self, version):
        link = os.path.join(self.folder, 'new')
        os.symlink(version, link)
        os.replace(link, os.path.join(self.folder, '..data'))

    def act(self):
        self.reloads += 1

    def fail_reload(self):
        raise OSError('not now')

    def test_servers_reload_once_after_a_change(self):
        self.put('..one')
        found = renewal.Renewal(self.folder)
        found.on_change(self.act)
        self.assertEqual(0, self.reloads)
        self.put('..two')
        for _ in range(2):
            found.on_change(self.act)
        self.assertEqual(1, self.reloads)

    def test_servers_reload_again_if_the_reload_failed(self):
        self.put('..one')
        found = renewal.Renewal(self.folder)
        self.put('..two')
        self.assertRaises(OSError, found.on_change, self.fail_reload)
        found.on_change(self.act)
        self.assertEqual(1, self.reloads)

    def test_servers_never_reload_without_a_volume(self):
        renewal.Renewal(os.path.join(self.folder, 'none')).on_change(self.act)
        self.assertEqual(0, self.reloads)


if __name__ == '__main__':
    unittest.main()
