"""The log, the main loop and the HTTP server that all programs share."""
import contextlib
import io
import os
import socket
import tempfile
import unittest
from unittest import mock

from cdk8s_patterns.common import logger
from cdk8s_patterns.common.log_once import LogOnce
from cdk8s_patterns.daemon import http_server, main_loop


class LogLines(unittest.TestCase):
    def test_have_the_time_in_utc_and_a_level(self):
        log = LogOnce('WARNING')
        with mock.patch('time.time', return_value=86461.25), contextlib.redirect_stdout(io.StringIO()) as output:
            logger.info('100 %')
            log('a')
            log('a')
            log('b', level='ERROR')
        self.assertEqual(['1970-01-02T00:01:01.250Z ' + end for end in ('INFO 100 %', 'WARNING a', 'ERROR b')], output.getvalue().splitlines())


class MainLoop(unittest.TestCase):
    def test_renews_the_heartbeat_after_each_step_and_pauses_as_the_step_asks(self):
        pauses = []

        def pause(seconds):
            pauses.append((seconds, os.stat(heartbeat).st_mtime > 0))
            os.utime(heartbeat, (0, 0))

        with tempfile.TemporaryDirectory() as folder, self.assertRaises(KeyError):
            heartbeat = folder + '/beat'
            main_loop.run(mock.Mock(side_effect=[3, 0.4, KeyError]), heartbeat, pause)
        self.assertEqual([(3, True), (0.4, True)], pauses)


class HttpServer(unittest.TestCase):
    def setUp(self):
        server = http_server.Server(0, lambda path: {'/': (503, 'grün')}[path]).start(0.01)
        self.addCleanup(server.server_close)
        self.addCleanup(server.shutdown)
        self.address = 'localhost', server.server_address[1]

    def send(self, request):
        with socket.create_connection(self.address, 60) as client, client.makefile('rb') as response:
            client.sendall(request)
            return response.read().decode()

    def test_responds_with_the_status_and_the_length_in_bytes(self):
        self.assertRegex(self.send(b'GET /?a=1 HTTP/1.1\r\nHost: a\r\n\r\n'), r'(?s)^HTTP/1.0 503 Service Unavailable\r\n.*Length: 5\r\n\r\ngrün$')

    def test_logs_a_failure_and_does_not_send_its_message(self):
        with mock.patch.object(logger, 'warning') as warning:
            self.assertRegex(self.send(b'GET /other HTTP/1.1\r\n\r\n'), r'(?s)^HTTP/1.0 500 .*\r\n\r\n$')
        self.assertIn('KeyError', warning.call_args.args[0])

    def test_rejects_other_methods_and_protocols(self):
        self.assertIn(' 501 ', self.send(b'POST / HTTP/1.1\r\n\r\n'))
        self.assertEqual('', self.send(b'\x16\xff\n'))
