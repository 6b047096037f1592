import contextlib
import os
import shutil
import socket
import subprocess
import tempfile
import unittest
from unittest import mock

from cdk8s_patterns.rabbitmq.controller import bootstrap_permit, empty_port
from local_servers import eventually
from programs import LIB
from rabbitmq.local_broker import PROGRAMS

HOST = '127.0.0.1'


class SparePort(unittest.TestCase):
    def setUp(self):
        self.stack = contextlib.ExitStack()
        self.addCleanup(self.stack.close)
        self.listener = self.stack.enter_context(socket.create_server((HOST, 0)))
        self.stack.enter_context(mock.patch.object(empty_port, 'PORT', self.listener.getsockname()[1]))

    def test_a_proxy_that_only_accepts_the_connection_is_no_empty_member(self):
        with mock.patch.object(empty_port, 'TIMEOUT_SECONDS', 0.1):
            self.assertFalse(empty_port.responds(HOST))

    @unittest.skipUnless(PROGRAMS, 'set RABBITMQ_PROGRAMS to the folders of rabbitmq-server and erl')
    def test_a_real_epmd_is_one(self):
        self.listener.close()
        command = [shutil.which('epmd', path=PROGRAMS), '-address', HOST, '-port', str(empty_port.PORT)]
        self.stack.callback(self.stack.enter_context(subprocess.Popen(command)).kill)
        eventually(lambda: empty_port.responds(HOST))

    @unittest.skipUnless(PROGRAMS, 'set RABBITMQ_PROGRAMS to the folders of rabbitmq-server and erl')
    def test_the_first_member_asks_until_it_gets_the_permission(self):
        self.listener.close()
        home = self.stack.enter_context(tempfile.TemporaryDirectory())
        script = 'set -eu; . ./permit.sh; trap stop_asking EXIT; ask_for_permit; ask_for_permit; wait; may_bootstrap'
        member = self.stack.enter_context(subprocess.Popen(
            ['bash', '-c', script], cwd=os.path.join(LIB, 'engines/rabbitmq/programs/member'),
            env={'PATH': PROGRAMS + ':' + os.environ['PATH'], 'HOME': home, 'EMPTY': str(empty_port.PORT)}))
        self.stack.callback(member.terminate)
        eventually(lambda: empty_port.exchange(HOST) == bootstrap_permit.ASKS)
        socket.create_connection((HOST, empty_port.PORT)).close()
        self.assertFalse(empty_port.responds(HOST))
        self.assertEqual([], os.listdir(home))
        bootstrap_permit.permit(HOST)
        self.assertEqual(0, member.wait(20))
