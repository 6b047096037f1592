import signal
import subprocess
import sys
import unittest

from programs import PROGRAMS

# As in mysqlsh, another thread blocks no signals. The program's own thread blocks all, so the kernel delivers them to the other one.
AS_IN_MYSQLSH = '''
import signal, sys, threading
threading.Thread(target=threading.Event().wait, daemon=True).start()
signal.pthread_sigmask(signal.SIG_BLOCK, signal.valid_signals())
sys.dont_write_bytecode = True
sys.path.insert(0, %r)
''' % PROGRAMS

# Reports that it handles signals, and continues when its input has a line.
PROGRAM = AS_IN_MYSQLSH + '''
from cdk8s_patterns.engine.member import signals
signals.catch()
print('ready', flush=True)
sys.stdin.readline()
'''


class CaughtSignals(unittest.TestCase):
    def started(self, program):
        process = subprocess.Popen([sys.executable, '-c', PROGRAM + program], stdin=subprocess.PIPE, stdout=subprocess.PIPE, universal_newlines=True)
        self.addCleanup(process.communicate)
        self.addCleanup(process.kill)
        self.assertEqual('ready\n', process.stdout.readline())
        return process

    def test_signals_are_recorded_whichever_thread_receives_them(self):
        process = self.started('print(sorted([signals.wait(5), signals.wait(5)]), signals.wait(0.1))')
        process.send_signal(signal.SIGHUP)
        process.send_signal(signal.SIGTERM)
        self.assertEqual('[1, 15] None\n', process.communicate('go\n', timeout=50)[0])

    def test_signals_end_a_pause_immediately_if_they_stop_the_program(self):
        for signo, code in ((signal.SIGTERM, 0), (signal.SIGINT, 0), (signal.SIGHUP, 7)):
            with self.subTest(signo):
                process = self.started('signals.pause(60 if %d else 0.5); sys.exit(7)' % (code == 0))
                process.send_signal(signo)
                process.communicate('go\n', timeout=50)
                self.assertEqual(code, process.returncode)

    def test_signals_are_still_recorded_if_they_do_not_end_a_pause(self):
        process = self.started('signals.pause(0.2); print(signals.wait(5))')
        process.send_signal(signal.SIGHUP)
        self.assertEqual('1\n', process.communicate('go\n', timeout=50)[0])
