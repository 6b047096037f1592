import glob
import http.client
import http.server
import json
import os
import socket
import threading
import unittest
import urllib.error
from unittest import mock

from cdk8s_patterns.common import http_client, kube_api
from programs import LIB

SENTENCE = 'Cannot evict pod as it would violate the pod\'s disruption budget.'
POD = (200, b'{"kind": "Pod"}')
CLOSE, HANG = 'close', 'hang'


class Handler(http.server.BaseHTTPRequestHandler):
    protocol_version = 'HTTP/1.1'

    def respond(self):
        body = self.rfile.read(int(self.headers.get('Content-Length', 0)))
        self.server.received.append((self.command, self.client_address[1], self.headers['Authorization'], body))
        answer = self.server.answers.pop(0)
        if answer == HANG:
            self.rfile.read(1)
        if answer in (CLOSE, HANG):
            self.close_connection = True
            return
        self.send_response(answer[0])
        self.send_header('Content-Length', str(len(answer[1])))
        self.end_headers()
        self.wfile.write(answer[1])

    do_GET = do_POST = respond

    def log_message(self, *_):
        pass


class KubeApiCall(unittest.TestCase):
    def serve(self, *answers):
        self.server = server = http.server.ThreadingHTTPServer(('127.0.0.1', 0), Handler)
        server.answers, server.received = list(answers), []
        threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        session = http_client.Session(lambda: http.client.HTTPConnection(*server.server_address))
        for patch in (mock.patch.object(kube_api, 'session', session), mock.patch.object(kube_api, 'read', return_value='token')):
            patch.start()
            self.addCleanup(patch.stop)
        self.addCleanup(server.server_close)
        self.addCleanup(server.shutdown)
        self.addCleanup(lambda: [connection.close() for connection, _ in session.idle])

    def connections(self):
        return len({port for _, port, *_ in self.server.received})

    def test_a_request_returns_the_response(self):
        self.serve(POD)
        self.assertEqual({'kind': 'Pod'}, kube_api.call('POST', '/path', {'a': 1}))
        self.assertEqual([('POST', mock.ANY, 'Bearer token', b'{"a": 1}')], self.server.received)

    def test_a_request_raises_errors_with_the_message_of_the_server(self):
        cases = ((json.dumps({'kind': 'Status', 'message': SENTENCE}).encode(), SENTENCE), (b'blocked by proxy\n', 'blocked by proxy'),
                 (b'', 'Too Many Requests'), (b'[]', '[]'))
        self.serve(*((429, body) for body, _ in cases))
        for body, message in cases:
            with self.subTest(body), self.assertRaises(urllib.error.HTTPError) as raised:
                kube_api.call('POST', '/path')
            self.assertEqual((429, 'HTTP Error 429: ' + message), (raised.exception.code, str(raised.exception)))

    def test_a_response_that_is_no_object_raises_os_error(self):
        self.serve((200, b''), (200, b'{"a"'), (200, b'<html>'), CLOSE)
        for _ in range(4):
            self.assertRaises(OSError, kube_api.call, 'POST', '/path')

    def test_reads_share_a_connection(self):
        self.serve(POD, (404, b''), POD)
        kube_api.call('GET', '/path')
        self.assertRaises(urllib.error.HTTPError, kube_api.call, 'GET', '/path')
        kube_api.call('GET', '/path')
        self.assertEqual(1, self.connections())

    def test_a_read_is_repeated_if_the_server_has_closed_the_connection(self):
        self.serve(POD, CLOSE, POD)
        self.assertEqual([{'kind': 'Pod'}] * 2, [kube_api.call('GET', '/path') for _ in range(2)])

    def test_a_write_has_a_new_connection_and_is_never_repeated(self):
        self.serve(POD, CLOSE, POD)
        kube_api.call('GET', '/path')
        self.assertRaises(OSError, kube_api.call, 'POST', '/path')
        self.assertEqual((2, 2), (len(self.server.received), self.connections()))

    def test_a_timeout_applies_to_an_open_connection_and_ends_it(self):
        self.serve(POD, HANG, POD)
        kube_api.call('GET', '/path', timeout=600)
        self.assertRaises(socket.timeout, kube_api.call, 'GET', '/path', timeout=0.05)
        self.assertEqual({'kind': 'Pod'}, kube_api.call('GET', '/path'))

    def test_a_connection_is_replaced_after_a_server_error_and_when_it_is_old(self):
        self.serve((503, b''), POD, POD)
        self.assertRaises(urllib.error.HTTPError, kube_api.call, 'GET', '/path')
        with mock.patch.object(http_client, 'MAX_CONNECTION_SECONDS', 0):
            kube_api.call('GET', '/path')
        kube_api.call('GET', '/path')
        self.assertEqual(3, self.connections())

    def test_the_api_server_can_have_an_ipv6_address(self):
        with mock.patch.dict(os.environ, KUBERNETES_SERVICE_HOST='fd00::1', KUBERNETES_SERVICE_PORT='443'), \
                mock.patch.object(kube_api.ssl, 'create_default_context'):
            connection = kube_api.connect()
        self.assertEqual(('fd00::1', 443), (connection.host, connection.port))

    def test_all_programs_use_the_shared_http_client(self):
        for file in glob.glob(os.path.join(LIB, '**', '*.py'), recursive=True):
            with self.subTest(file), open(file) as opened:
                program = opened.read()
                self.assertEqual(file.endswith('/http_client.py'), 'urlopen(' in program)


if __name__ == '__main__':
    unittest.main()
