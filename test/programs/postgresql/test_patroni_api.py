import http.server
import os
import ssl
import tempfile
import threading
import unittest
from pathlib import Path
from unittest import mock

from cdk8s_patterns.common import authority
from cdk8s_patterns.credentials import server_certificate
from cdk8s_patterns.postgresql import patroni_api

OWN, FOREIGN = (server_certificate.issue('orders', ['orders']) for _ in range(2))
LOGIN = {'PATRONI_RESTAPI_USERNAME': 'patroni', 'PATRONI_RESTAPI_PASSWORD': 'secret'}


class PatroniApi(unittest.TestCase):
    def serve(self, certificate, mode=authority.VERIFIED, status=200, body=b'{}'):
        """Starts a member, and returns the list of the logins that reach it."""
        logins = []

        class Handler(http.server.BaseHTTPRequestHandler):
            def do_GET(self):
                logins.append(self.headers['Authorization'])
                self.send_response(status)
                self.end_headers()
                self.wfile.write(body)

            def log_message(self, *_):
                pass

        folder = tempfile.TemporaryDirectory()
        server = http.server.HTTPServer(('127.0.0.1', 0), Handler)
        if certificate:
            Path(folder.name, 'pem').write_text(certificate['tls.crt'] + certificate['tls.key'])
            context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
            context.load_cert_chain(Path(folder.name, 'pem'))
            server.socket = context.wrap_socket(server.socket, server_side=True)
        threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        patches = mock.patch.object(authority, 'COPIED', folder.name), mock.patch.object(patroni_api, 'PORT', server.server_port)
        for patch in patches:
            patch.start()
        for clean_up in (folder.cleanup, server.server_close, server.shutdown, *(patch.stop for patch in patches)):
            self.addCleanup(clean_up)
        authority.keep_copy({'ca.crt': OWN['ca.crt'], authority.MODE: mode})
        return logins

    def call(self, environment):
        with mock.patch.dict(os.environ, environment, clear=True):
            return patroni_api.call('127.0.0.1', 'GET', '/primary')

    def test_uses_basic_authentication_except_in_callbacks_which_have_no_credentials(self):
        logins = self.serve(OWN)

        self.assertEqual([{}, {}], [self.call(LOGIN), self.call({})])
        self.assertEqual(['Basic cGF0cm9uaTpzZWNyZXQ=', None], logins)

    def test_sends_no_password_to_a_server_without_the_certificate(self):
        for certificate in (FOREIGN, None):
            logins = self.serve(certificate)
            with self.assertRaisesRegex(OSError, 'SSL'):
                self.call(LOGIN)
            self.assertEqual([], logins)

    def test_reaches_a_member_in_plain_text_until_all_have_the_certificate(self):
        self.serve(None, authority.UNVERIFIED)

        self.assertEqual({}, self.call(LOGIN))

    def test_reports_why_patroni_rejects_a_request(self):
        self.serve(OWN, status=412, body=b'candidate name does not match with sync_standby')

        with self.assertRaises(OSError) as raised:
            self.call(LOGIN)

        self.assertEqual('HTTP Error 412: candidate name does not match with sync_standby', str(raised.exception))


if __name__ == '__main__':
    unittest.main()
