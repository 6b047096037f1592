import io
import os
import unittest
import urllib.error
from unittest import mock

from cdk8s_patterns.postgresql import patroni_api


class PatroniApi(unittest.TestCase):
    def headers(self, **environment):
        with mock.patch.dict(os.environ, environment, clear=True), \
                mock.patch.object(patroni_api.http_client.urllib.request, 'urlopen', return_value=io.BytesIO(b'{}')) as opened:
            self.assertEqual({}, patroni_api.call('host', 'GET', '/primary'))
        return opened.call_args[0][0].headers

    def test_uses_basic_authentication(self):
        headers = self.headers(PATRONI_RESTAPI_USERNAME='patroni', PATRONI_RESTAPI_PASSWORD='secret')
        self.assertEqual('Basic cGF0cm9uaTpzZWNyZXQ=', headers['Authorization'])

    def test_sends_no_credentials_in_patroni_callbacks_which_have_none(self):
        self.assertNotIn('Authorization', self.headers())

    def test_reports_why_patroni_rejects_a_request(self):
        error = urllib.error.HTTPError('http://host', 412, 'Precondition Failed', {}, io.BytesIO(b'candidate name does not match with sync_standby'))
        with mock.patch.object(patroni_api.http_client.urllib.request, 'urlopen', side_effect=error), self.assertRaises(OSError) as raised:
            patroni_api.call('host', 'POST', '/failover', {'candidate': 'shop-1'})
        self.assertEqual('HTTP Error 412: candidate name does not match with sync_standby', str(raised.exception))


if __name__ == '__main__':
    unittest.main()
