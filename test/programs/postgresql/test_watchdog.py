"""The watchdog stops the server exactly if Patroni has armed it, and then falls silent."""
import random
import signal
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

from cdk8s_patterns.postgresql.member import watchdog
from programs import PROGRAMS

ENTRY_POINT = 'import runpy, sys; sys.path.insert(0, %r); runpy.run_module(%r, run_name="__main__")' % (PROGRAMS, watchdog.__name__)
SERVER = 'import signal, sys; signal.signal(signal.SIGQUIT, lambda *_: sys.exit(3)); print(flush=True); signal.pause()'


class Timer(unittest.TestCase):
    def test_expires_one_timeout_after_the_last_command_unless_it_is_disarmed(self):
        choose = random.Random(14)
        for _ in range(200):
            timer, timeout = watchdog.Timer(), None
            for now in range(8):
                commands = choose.choices([b'1', b'V', 1, 11, 17, 117], k=choose.randint(1, 4))
                for command in commands:
                    timeout = {b'1': timeout, b'V': None}.get(command, command)
                timer.receive(b''.join(b'Ctimeout=%d\n' % one if isinstance(one, int) else one for one in commands), now)
                self.assertEqual(timer.remaining(now + 5), timeout and max(timeout - 5, 0))


class Program(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.device, self.pid_file = Path(folder.name, 'device'), Path(folder.name, 'postmaster.pid')
        self.server = subprocess.Popen([sys.executable, '-c', SERVER], stdout=subprocess.PIPE)
        with self.server.stdout as started:
            started.readline()
        self.pid_file.write_text('%d\n/data\n' % self.server.pid)
        Path(folder.name, 'watchdog.py').write_text(ENTRY_POINT)
        self.guard = watchdog.start(folder.name, folder.name, str(self.device))
        for process in self.server, self.guard:
            self.addCleanup(process.wait)
            self.addCleanup(process.send_signal, signal.SIGKILL)

    def test_stops_the_server_and_exits_when_patroni_falls_silent(self):
        self.device.write_bytes(b'Ctimeout=1\n1')
        self.assertEqual((self.server.wait(30), self.guard.wait(30)), (3, 0))

    def test_exits_without_a_server(self):
        self.pid_file.unlink()
        self.device.write_bytes(b'Ctimeout=1\n')
        self.assertEqual((self.guard.wait(30), self.server.poll()), (0, None))

    def test_spares_a_demoted_server_and_guards_it_after_its_next_promotion(self):
        self.device.write_bytes(b'Ctimeout=1\n1V')
        self.assertRaises(subprocess.TimeoutExpired, self.server.wait, 2)
        self.device.write_bytes(b'Ctimeout=1\n')
        self.assertEqual(self.server.wait(30), 3)
