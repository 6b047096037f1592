import base64
import unittest
import urllib.error
from unittest import mock

from cdk8s_patterns.engine.controller import secret_store

SYSTEM = {'name': 'orders-system', 'passwords': ['one', 'two'], 'renewable': False}
OWNER = {'name': 'orders-db-shop', 'passwords': ['password'], 'renewable': True}


def http_error(code):
    return urllib.error.HTTPError('https://api', code, 'exceeded quota', {}, None)


class SecretStore(unittest.TestCase):
    def setUp(self):
        self.existing, self.time = {}, 0
        self.store = secret_store.SecretStore('ns', lambda content: content.isalnum(), self.call, lambda: self.time)

    def call(self, method, path):
        self.assertEqual('GET', method)
        name = path.rsplit('/', 1)[1]
        if name not in self.existing:
            raise http_error(404)
        if isinstance(self.existing[name], int):
            raise http_error(self.existing[name])
        return {'data': {key: base64.b64encode(value).decode() for key, value in self.existing[name].items()}}

    def missing(self):
        self.store.refresh()
        return self.store.missing([SYSTEM, OWNER])

    def test_the_store_reads_a_secret_once_in_each_loop(self):
        for password in (b'old', b'new'):
            self.existing['s'] = {'password': password}
            self.assertEqual({'password': b'old'}, self.store.entries('s'))
        self.store.refresh()
        self.assertEqual({'password': b'new'}, self.store.entries('s'))

    def test_the_store_returns_none_for_a_missing_secret_and_an_empty_result_for_missing_keys(self):
        self.assertIsNone(self.store.entries('s'))
        self.existing['s'] = {}
        self.store.refresh()
        self.assertEqual({}, self.store.entries('s'))

    def test_the_store_does_not_treat_a_forbidden_request_as_a_missing_secret(self):
        self.existing['orders-system'] = 403
        with self.assertRaises(OSError):
            self.missing()

    def test_the_store_reports_nothing_if_all_secrets_exist(self):
        self.existing = {'orders-system': {'one': b'1', 'two': b'2'}, 'orders-db-shop': {'password': b'p'}}
        self.assertEqual({}, self.missing())

    def test_the_store_restores_known_passwords(self):
        self.existing = {'orders-system': {'one': b'1', 'two': b'2'}, 'orders-db-shop': {'password': b'p'}}
        self.missing()
        self.existing = {}
        self.assertEqual({'orders-system': ('known', None), 'orders-db-shop': ('known', None)}, self.missing())
        with mock.patch.object(secret_store.generated_secrets, 'create') as create:
            self.store.restore(SYSTEM)
        self.assertEqual({'one': '1', 'two': '2'}, create.call_args[0][2])

    def test_the_store_does_not_remember_passwords_that_servers_reject(self):
        self.existing = {'orders-system': {'one': b'1', 'two': b'2'}, 'orders-db-shop': {'password': b'p'}}
        self.missing()
        self.existing['orders-db-shop'] = {'password': b'\xff\xfe'}
        self.assertEqual({}, self.missing())
        self.assertEqual({'password': 'p'}, self.store.passwords['orders-db-shop'])

    def test_the_store_does_not_remember_passwords_that_were_deleted(self):
        self.existing = {'orders-system': {'one': b'1', 'two': b'2'}, 'orders-db-shop': {'password': b'p'}}
        self.missing()
        self.existing = {'orders-system': {'one': b'1'}, 'orders-db-shop': {'password': b''}}
        self.assertEqual({}, self.missing())
        self.assertEqual({'orders-system': {'one': '1', 'two': '2'}, 'orders-db-shop': {'password': 'p'}}, self.store.passwords)

    def test_the_store_reports_which_secrets_can_get_new_passwords(self):
        self.assertEqual({'orders-system': ('lost', None), 'orders-db-shop': ('renewable', None)}, self.missing())
        with mock.patch.object(secret_store.generated_secrets, 'create') as create:
            self.store.restore(OWNER)
        self.assertIsNone(create.call_args[0][2])

    def test_the_store_retries_a_rejected_creation_only_after_a_while(self):
        with mock.patch.object(secret_store.generated_secrets, 'create', side_effect=http_error(403)), self.assertRaises(OSError):
            self.store.restore(OWNER)
        self.assertEqual(('refused', 'HTTP Error 403: exceeded quota'), self.missing()['orders-db-shop'])
        self.time += secret_store.RETRY_SECONDS
        self.assertEqual(('renewable', None), self.missing()['orders-db-shop'])


if __name__ == '__main__':
    unittest.main()
