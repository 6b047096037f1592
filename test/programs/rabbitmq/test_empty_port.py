import contextlib
import shutil
import socket
import subprocess
import unittest
from unittest import mock

from cdk8s_patterns.rabbitmq.controller import empty_port
from local_servers import eventually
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
