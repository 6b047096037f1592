import http.client
import io
import unittest
import urllib.error
from unittest import mock

from cdk8s_patterns.common import http_client


def request(response, **options):
    with mock.patch('urllib.request.urlopen', side_effect=[response]):
        return http_client.request('GET', 'http://member/', **options)


class HttpClient(unittest.TestCase):
    def test_a_response_is_json_or_text_or_none(self):
        self.assertEqual([{'a': 1}, [], 'restarted', None], [request(io.BytesIO(body)) for body in (b'{"a": 1}', b'[]', b'restarted', b'')])

    def test_a_broken_response_raises_os_error(self):
        for response in (io.BytesIO(b'{"a"'), http.client.BadStatusLine('x')):
            self.assertRaises(OSError, request, response)

    def test_an_error_has_the_chosen_field_of_the_response(self):
        with self.assertRaisesRegex(OSError, 'HTTP Error 400: bad policy'):
            request(urllib.error.HTTPError('', 400, '', {}, io.BytesIO(b'{"reason": "bad policy"}')), message_key='reason')

    def test_an_error_keeps_its_status_if_its_body_is_incomplete(self):
        for failure in (TimeoutError('timed out'), http.client.IncompleteRead(b'')):
            with self.subTest(failure), self.assertRaisesRegex(urllib.error.HTTPError, 'HTTP Error 404: Not Found'):
                request(urllib.error.HTTPError('', 404, 'Not Found', {}, mock.Mock(read=mock.Mock(side_effect=failure))))
