import json
import os
import tempfile
import unittest
from unittest import mock

from cdk8s_patterns.engine.controller import declaration

SYSTEM = {'secretName': 'orders-system', 'folder': '/system', 'variables': {'PATRONI_SUPERUSER_PASSWORD': 'superuser-password'}}


def declared(secrets, databases=({'name': 'orders', 'owner': 'app', 'secretName': 'orders-db-orders', 'folder': '/secrets/orders'},)):
    with tempfile.TemporaryDirectory() as folder, mock.patch.dict(os.environ):
        path = os.path.join(folder, 'want.json')
        with open(path, 'w') as file:
            json.dump({'databases': databases, 'system': SYSTEM}, file)
        return declaration.declared(path, secrets.get)


class ReadDeclaration(unittest.TestCase):
    def declared(self, password=b'long enough', **more):
        return declared({'orders-system': {'superuser-password': b'secret'}, 'orders-db-orders': {'username': b'app', 'password': password, **more}})

    def test_a_password_that_the_server_lacks_is_found_and_each_hash_is_computed_once(self):
        matches = mock.Mock(side_effect=lambda password, stored: stored == 'hash of ' + password)
        for stored, lacks in (({'app': 'hash of long enough'}, False), ({'app': 'other'}, True), ({'app': None}, True), ({}, True)) * 2:
            self.assertEqual(lacks, declaration.lacks_password(self.declared(), stored, matches))
        self.assertEqual(3, matches.call_count)

    def test_an_invalid_or_missing_password_is_not_compared(self):
        for want in (self.declared(b'short'), declared({})):
            self.assertFalse(declaration.lacks_password(want, {}, self.fail))

    def test_digest_depends_on_passwords_and_owners(self):
        digests = [self.declared()['digest'], self.declared()['digest'], self.declared(b'another one')['digest'],
                   self.declared(username=b'other')['digest'], declared({})['digest']]
        self.assertEqual(digests[0], digests[1])
        self.assertEqual(3, len(set(digests)))  # a waiting database is not provisioned, whatever the reason

    def test_the_controller_reports_why_a_password_is_invalid(self):
        for password, (usable, invalid) in {
            b'long enough': ('long enough', None), 'größer'.encode() + b'-und': ('größer-und', None),
            b'': (None, 'is empty'), b'short': (None, 'has fewer than 8 characters'),
            b'long enough\n': (None, 'has a line break or another control character'),
            b'\x00' * 8: (None, 'has a line break or another control character'),
            b'\xff\xfe long enough': (None, 'isn\'t valid UTF-8'),
        }.items():
            with self.subTest(password):
                want = self.declared(password)
                [database] = want['databases']
                self.assertEqual((usable, False), (database['password'], database['waits']))
                self.assertEqual([invalid and 'the password in the Secret orders-db-orders %s: app keeps the previous password' % invalid],
                                 want['unfit'] or [None])

    def test_only_databases_without_their_secret_wait(self):
        databases = [{'name': name, 'owner': name, 'secretName': 'db-' + name, 'folder': '/secrets/' + name} for name in ('a', 'b', 'c')]
        want = declared({'orders-system': {'superuser-password': b'x'}, 'db-b': {'username': b'b', 'password': b'long enough'},
                         'db-c': {'username': b'alice', 'password': b'long enough'}}, databases)
        self.assertEqual([True, False, True], [database['waits'] for database in want['databases']])
        self.assertEqual([
            'the Secret db-a doesn\'t exist: create it to provision a',
            'the Secret db-c has the username \'alice\', but c is declared: nothing is changed until they match',
        ], want['unfit'])

    def test_a_user_without_a_secret_blocks_neither_its_database_nor_other_users(self):
        users = [{'name': name, 'secretName': name, 'folder': name} for name in ('b', 'c')]
        databases = [{'name': 'a', 'owner': 'a', 'secretName': 'a', 'folder': 'a', 'users': users}]
        secrets = {name: {'username': name.encode(), 'password': b'long enough'} for name in ('a', 'c')}
        want = declared(secrets, databases)
        self.assertEqual([('c', 'long enough')], [(user['name'], user['password']) for user in declaration.provisionable(want)[0]['users']])
        self.assertEqual(['the Secret b doesn\'t exist: create it to provision b'], want['unfit'])
        secrets['c']['password'] = b'another one'
        self.assertNotEqual(want['digest'], declared(secrets, databases)['digest'])

    def test_the_controller_supports_a_declaration_without_databases_and_users(self):
        with tempfile.TemporaryDirectory() as folder:
            path = os.path.join(folder, 'want.json')
            with open(path, 'w') as file:
                json.dump({'name': 'orders'}, file)
            want = declaration.declared(path, None)
        self.assertEqual(('orders', [], [], []), (want['name'], want['databases'], want['secrets'], want['unfit']))


if __name__ == '__main__':
    unittest.main()
