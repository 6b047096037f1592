import io
import os
import unittest
import urllib.error
from unittest import mock

from cdk8s_patterns.rabbitmq.controller import management


class ManagementApi(unittest.TestCase):
    def test_reports_why_the_server_rejects_a_request(self):
        body = io.BytesIO(b'{"error": "bad_request", "reason": "inequivalent arg"}')
        error = urllib.error.HTTPError('http://host', 400, 'Bad Request', {}, body)
        with mock.patch.dict(os.environ, ADMINISTRATOR_PASSWORD='secret'), self.assertRaises(OSError) as raised, \
                mock.patch('urllib.request.urlopen', side_effect=error):
            management.Management('host').put(('queues', '/', 'orders'), {})
        self.assertEqual('HTTP Error 400: inequivalent arg', str(raised.exception))

    def test_tries_the_previous_password_only_if_the_login_is_rejected(self):
        for status, passwords in ((401, ['new', 'old']), (500, ['new'])):
            error = urllib.error.HTTPError('http://host', status, '', {}, None)
            with mock.patch.dict(os.environ, ADMINISTRATOR_PASSWORD='new', PREVIOUS_ADMINISTRATOR_PASSWORD='old'), self.assertRaises(OSError), \
                    mock.patch.object(management.http_client, 'request', side_effect=error) as request:
                management.Management('host').get('users')
            self.assertEqual([management.http_client.basic_auth('administrator', password) for password in passwords],
                             [call.kwargs['headers'] for call in request.call_args_list])
