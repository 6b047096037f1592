import os
import socket
import tempfile
import time
import unittest
import urllib.error
import urllib.request

from cdk8s_patterns.mysql.member import probes


class ProbeServer(unittest.TestCase):
    def setUp(self):
        self.beat = os.path.join(tempfile.mkdtemp(), 'beat')
        self.now = True, 'ONLINE'
        self.server = probes.ProbeServer(lambda: self.now, lambda: 'mysql_up 1\n', 0, self.beat)
        self.server.start()
        self.addCleanup(self.server.server_close)
        self.addCleanup(self.server.shutdown)

    def request(self, path='/'):
        try:
            with urllib.request.urlopen('http://localhost:%d%s' % (self.server.socket.getsockname()[1], path), timeout=60) as answer:
                return answer.status, answer.read()
        except urllib.error.HTTPError as refusal:
            with refusal:
                return refusal.code, refusal.read()

    def test_reports_whether_the_member_is_ready(self):
        self.assertEqual((200, b'ONLINE\n'), self.request())
        self.now = False, 'RECOVERING'
        self.assertEqual((503, b'RECOVERING\n'), self.request())

    def test_returns_metrics_whether_the_member_is_ready_or_not(self):
        self.now = False, 'RECOVERING'
        self.assertEqual((200, b'mysql_up 1\n'), self.request('/metrics'))
        self.assertEqual((200, b'mysql_up 1\n'), self.request('/metrics?name=all'))

    def test_touches_the_liveness_file_without_any_request(self):
        until = time.monotonic() + 60
        while not os.path.exists(self.beat) and time.monotonic() < until:
            time.sleep(0.05)
        self.assertTrue(os.path.exists(self.beat))

    def test_continues_to_respond_after_clients_disconnected(self):
        port = self.server.socket.getsockname()[1]
        for _ in range(3):
            socket.create_connection(('localhost', port), 5).close()
        self.assertEqual((200, b'ONLINE\n'), self.request())
