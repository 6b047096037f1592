import queue
import shlex
import subprocess
import tempfile
import unittest
from unittest import mock

from cdk8s_patterns.postgresql.member import pipe_hook

SECONDS = 60


class PipeHook(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.calls, self.results = queue.Queue(), queue.Queue()
        self.hook = pipe_hook.PipeHook(folder.name + '/pipe', self.succeeds)

    def succeeds(self):
        self.calls.put(None)
        result = self.results.get()
        if isinstance(result, Exception):
            raise result
        return result

    def start(self):
        """Runs the command as Patroni does."""
        command = subprocess.Popen(shlex.split(pipe_hook.command(self.hook.path)))
        self.hook.poll()
        return command

    def exit_code(self, *results):
        command = self.start()
        for result in results:
            self.results.put(result)
        return command.wait(SECONDS)

    def test_each_command_gets_the_result_of_a_call_of_its_own(self):
        self.assertEqual([0, 1, 1, 0] * 10, [self.exit_code(result) for result in (True, False, False, True) * 10])
        self.assertEqual(40, self.calls.qsize())

    def test_the_result_of_a_cancelled_command_does_not_reach_the_next(self):
        cancelled = self.start()
        self.calls.get(timeout=SECONDS)
        cancelled.kill()
        cancelled.wait()
        self.assertEqual(1, self.exit_code(True, False))

    def test_an_exception_fails_only_its_command(self):
        with mock.patch('threading.excepthook'):
            self.assertEqual(1, self.exit_code(KeyError('unexpected')))
            self.hook.thread.join(SECONDS)
        self.assertEqual(0, self.exit_code(True))
