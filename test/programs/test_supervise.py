import os
import signal
import subprocess
import sys
import tempfile
import threading
import time
import unittest

from cdk8s_patterns.engine.member import signals, supervise
from test_signals import AS_IN_MYSQLSH

# A process 1 with short limits: the time to stop, the time to be idle, and the file that stands in for a running server.
SUPERVISOR = AS_IN_MYSQLSH + '''
import os
from cdk8s_patterns.engine.member import signals, supervise
signals.catch()
stop, idle, server, *command = sys.argv[1:]
sys.exit(supervise.supervise(command, lambda: os.path.exists(server), float(stop), float(idle), lambda: print('before', flush=True)))
'''
NO_SERVER = '/nonexistent/server'
PATIENCE_SECONDS = 55


class SuperviseProcess(unittest.TestCase):
    def supervised(self, program, stop=60, idle=60, server=NO_SERVER):
        """A shell program. Returns when it has reported that it runs."""
        return self.started([sys.executable, '-c', SUPERVISOR, str(stop), str(idle), server, 'sh', '-c', program])

    def started(self, command):
        process = subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, universal_newlines=True, start_new_session=True)
        # a lost signal fails the test instead of blocking it
        patience = threading.Timer(PATIENCE_SECONDS, os.killpg, (process.pid, signal.SIGKILL))
        patience.start()
        self.addCleanup(self.end, process)
        self.addCleanup(patience.cancel)
        return process

    @staticmethod
    def end(process):
        """Kills the process and all of its children."""
        try:
            os.killpg(process.pid, signal.SIGKILL)
        except ProcessLookupError:
            pass
        process.communicate()

    def test_the_supervisor_exits_with_the_code_of_its_child(self):
        self.assertEqual(7, self.supervised('exit 7').wait(50))
        self.assertEqual(128 + signal.SIGKILL, self.supervised('kill -9 $$').wait(50))

    def test_the_supervisor_forwards_signals(self):
        for signo in signals.FORWARDED:
            with self.subTest(signo):
                process = self.supervised('trap "exit 3" HUP INT TERM; echo runs; while :; do sleep 0.05; done')
                process.stdout.readline()
                process.send_signal(signo)
                self.assertEqual(3, process.wait(50))

    def test_the_supervisor_runs_the_hook_once_before_the_first_sigterm(self):
        process = self.supervised('trap "echo reloads" HUP; trap "echo stops" TERM; echo runs; while [ -e /proc/$PPID ]; do sleep 0.05; done')
        for signo, lines in [(None, ['runs']), (signal.SIGHUP, ['reloads']), (signal.SIGTERM, ['before', 'stops']), (signal.SIGTERM, ['stops'])]:
            if signo:
                process.send_signal(signo)
            for line in lines:
                self.assertEqual(line + '\n', process.stdout.readline())

    def test_the_supervisor_sends_sighup_to_its_child_if_its_mounted_files_changed(self):
        always = 'class Always:\n    def on_change(self, act):\n        act()\n'
        program = SUPERVISOR.replace('signals.catch()', 'supervise.RENEWAL_SECONDS = 0.2\n%ssignals.catch()' % always)
        program = program.replace('flush=True)))', 'flush=True), Always()))')
        child = ['sh', '-c', 'trap "echo reloads" HUP; while :; do sleep 0.05; done']
        process = self.started([sys.executable, '-c', program, '60', '60', NO_SERVER, *child])
        self.assertEqual('reloads\n', process.stdout.readline())

    def test_the_supervisor_kills_its_child_on_request_and_reports_it(self):
        program = SUPERVISOR.replace('signals.catch()', 'supervise.POLL_SECONDS = 0.1\nsignals.catch()')
        program = program.replace('flush=True)))', 'flush=True), None, lambda: True) == supervise.ENDED)')
        child = ['sh', '-c', 'trap "" TERM; while :; do sleep 0.05; done']
        process = self.started([sys.executable, '-c', program, '60', '60', NO_SERVER, *child])
        self.assertEqual(1, process.wait(50))

    def test_the_supervisor_loses_no_signal_next_to_another_one(self):
        process = self.supervised('trap "echo heard" HUP; echo runs; while :; do sleep 0.01; done')
        process.stdout.readline()
        for _ in range(50):
            process.send_signal(signal.SIGCHLD)
            process.send_signal(signal.SIGHUP)
            self.assertEqual('heard\n', process.stdout.readline())

    def test_the_supervisor_keeps_a_signal_that_arrives_before_the_child_has_started(self):
        before = SUPERVISOR.replace('stop, idle', 'print("blocked", flush=True); sys.stdin.readline(); stop, idle')
        process = self.started([sys.executable, '-c', before, '60', '60', NO_SERVER, 'sleep', '60'])
        process.stdout.readline()
        process.send_signal(signal.SIGTERM)
        process.communicate('go\n', timeout=50)
        self.assertEqual(128 + signal.SIGTERM, process.returncode)

    def test_the_supervisor_reaps_orphaned_processes(self):
        # orphans are reparented to process 1; in this test a child of the process stands in for one
        child, other = supervise.start(['sleep', '60']), supervise.start(['true'])
        os.waitid(os.P_PID, other, os.WEXITED | os.WNOWAIT)
        self.assertIsNone(supervise.reap(child))
        self.assertRaises(ChildProcessError, os.waitpid, other, os.WNOHANG)
        os.kill(child, signal.SIGKILL)
        os.waitpid(child, 0)

    def test_the_supervisor_kills_a_child_without_a_running_server_after_sigterm(self):
        process = self.supervised('trap "" TERM; echo runs; while :; do sleep 0.05; done', idle=1)
        process.stdout.readline()
        process.send_signal(signal.SIGTERM)
        self.assertEqual(128 + signal.SIGKILL, process.wait(50))
        self.assertIn('s after the signal to stop: killed', process.stdout.read())

    def test_the_supervisor_waits_for_a_server_that_is_stopping_until_the_timeout(self):
        with tempfile.NamedTemporaryFile() as server:
            process = self.supervised('trap "" TERM; echo runs; while :; do sleep 0.05; done', stop=4, idle=1, server=server.name)
            process.stdout.readline()
            process.send_signal(signal.SIGTERM)
            began = time.monotonic()
            self.assertEqual(128 + signal.SIGKILL, process.wait(50))
            self.assertGreater(time.monotonic() - began, 3.5)

    def test_the_supervisor_does_not_kill_a_child_without_sigterm(self):
        process = self.supervised('echo runs; while :; do sleep 0.05; done', idle=0, stop=0)
        process.stdout.readline()
        process.send_signal(signal.SIGCHLD)
        self.assertRaises(subprocess.TimeoutExpired, process.wait, 1.5)
