import os
import subprocess
import tempfile
import unittest
from pathlib import Path
from unittest import mock

from cdk8s_patterns.postgresql.member import server_exit

WOKEN = [('GET', '/leader'), ('PATCH', '/config')]


class ExitOfTheServer(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.file, self.watch = Path(folder.name, 'postmaster.pid'), server_exit.ServerExit(folder.name)
        self.server = subprocess.Popen(['sleep', '60'])
        self.addCleanup(self.kill)
        self.file.write_text('%d\n%s\n' % (self.server.pid, folder.name))

    def kill(self):
        self.server.kill()
        self.server.wait()

    def requests(self, error=None):
        with mock.patch.object(server_exit.patroni_api, 'call', side_effect=error) as call:
            self.watch.poll()
        return [one[0][1:3] for one in call.call_args_list]

    @unittest.skipUnless(os.path.isdir('/proc/self'), 'needs /proc')
    def test_wakes_patroni_once(self):
        self.assertEqual([[], []], [self.requests(), self.requests()])
        self.kill()
        self.assertEqual([WOKEN, []], [self.requests(), self.requests()])

    @unittest.skipUnless(os.path.isdir('/proc/self'), 'needs /proc')
    def test_does_not_wake_a_member_without_the_leader_lock(self):
        self.requests()
        self.kill()
        self.assertEqual(WOKEN[:1], self.requests(OSError('503')))

    def test_ignores_a_clean_shutdown(self):
        self.requests()
        self.file.unlink()
        self.kill()
        self.assertEqual([], self.requests())

    def test_ignores_the_file_of_an_earlier_container(self):
        self.kill()
        self.assertEqual([[], []], [self.requests(), self.requests()])
