import os
import signal
import subprocess
import sys
import tempfile
import unittest

from cdk8s_patterns.engine.member import volume_lock
from test_signals import AS_IN_MYSQLSH

# A process 1 that holds the lock until its input ends.
HOLDER = AS_IN_MYSQLSH + '''
from cdk8s_patterns.engine.member import signals, volume_lock
signals.catch()
volume_lock.hold(sys.argv[1])
print('locked', flush=True)
sys.stdin.read()
'''


class HoldLock(unittest.TestCase):
    def setUp(self):
        volume = tempfile.TemporaryDirectory()
        self.addCleanup(volume.cleanup)
        self.lock = os.path.join(volume.name, 'lock')

    def start(self):
        holder = subprocess.Popen([sys.executable, '-c', HOLDER, self.lock], stdin=subprocess.PIPE, stdout=subprocess.PIPE, universal_newlines=True)
        self.addCleanup(holder.communicate)
        self.addCleanup(holder.kill)
        return holder

    def test_a_new_pod_waits_until_the_previous_process_has_ended(self):
        one, other = self.start(), None
        self.assertEqual('locked\n', one.stdout.readline())
        other = self.start()
        self.assertIn(' INFO the previous pod still uses the volume: waiting for it to exit\n', other.stdout.readline())
        one.kill()
        self.assertEqual('locked\n', other.stdout.readline())

    def test_a_new_pod_exits_on_sigterm_while_it_waits(self):
        one = self.start()
        one.stdout.readline()
        other = self.start()
        other.stdout.readline()
        other.send_signal(signal.SIGTERM)
        self.assertEqual(0, other.wait(50))

    def test_lock_file_can_be_opened_by_any_user(self):
        os.close(volume_lock.hold(self.lock))
        self.assertEqual(0o666, os.stat(self.lock).st_mode & 0o777)
