import base64
import contextlib
import io
import re
import unittest
import urllib.error
from unittest import mock

from cdk8s_patterns.credentials import generated_secrets

WANTED = {
    'name': 'orders-db-shop', 'type': 'servicebinding.io/postgresql',
    'annotations': {'tool': 'keep'},
    'passwords': ['password', 'other-password'],
    'strings': {
        'host': 'orders-primary.{namespace}.svc', 'port': '5432',
        'uri': 'postgresql://shop:{password}@orders-primary.{namespace}.svc:5432/shop',
    },
}

BOBS_SECRET = {'name': 'orders-db-shop', 'type': 'x', 'annotations': {}, 'passwords': ['password'],
          'strings': {'username': 'bob', 'uri': 'postgresql://bob:{password}@orders', 'port': '5432'}}


def http_error(code):
    return urllib.error.HTTPError('https://api', code, 'refused', {}, None)


class SecretContents(unittest.TestCase):
    def test_values_have_their_format(self):
        for name, length, pattern in [
            ('hex', 64, '[0-9a-f]{64}'), ('hex', 17, '[0-9a-f]{17}'), ('alphanumeric', 500, '[0-9A-Za-z]{500}'),
            ('base64', 32, '[0-9A-Za-z+/]{43}='), ('base64-url', 301, '[0-9A-Za-z_-]{402}=='),
            ('uuid', 32, '[0-9a-f]{8}-[0-9a-f]{4}-4[0-9a-f]{3}-[89ab][0-9a-f]{3}-[0-9a-f]{12}'),
        ]:
            with self.subTest(name):
                spec = {'passwords': ['a', 'b'], 'strings': {}, 'format': name, 'length': length}
                values = generated_secrets.contents(spec, 'shop')
                self.assertRegex(values['a'], '^%s$' % pattern)
                self.assertNotEqual(values['a'], values['b'])

    def test_secrets_contain_the_passwords_and_the_namespace(self):
        passwords = iter(['first', 'second'])
        self.assertEqual({
            'password': 'first', 'other-password': 'second', 'host': 'orders-primary.ns.svc', 'port': '5432',
            'uri': 'postgresql://shop:first@orders-primary.ns.svc:5432/shop',
        }, generated_secrets.contents(WANTED, 'ns', random=lambda size: next(passwords)))

    def test_secrets_have_random_passwords_without_special_characters(self):
        made = {generated_secrets.contents(WANTED, 'ns')[key] for _ in range(50) for key in WANTED['passwords']}
        self.assertEqual(100, len(made))
        for password in made:
            self.assertTrue(re.fullmatch('[A-Za-z0-9_-]{32}', password), password)


    def test_secrets_have_passwords_of_the_given_length(self):
        for length in (32, 33, 34, 35, 50, 256):
            made = generated_secrets.contents(dict(WANTED, length=length), 'ns')
            self.assertEqual([length, length], [len(made[key]) for key in WANTED['passwords']])


class CreateSecret(unittest.TestCase):
    def test_the_job_uses_server_side_apply_without_force(self):
        call = mock.Mock()
        self.assertEqual('created', generated_secrets.ensure(WANTED, 'ns', call))
        method, path, secret, content_type = call.call_args[0]
        self.assertEqual(('PATCH', 'application/apply-patch+yaml'), (method, content_type))
        self.assertRegex(path, r'^/api/v1/namespaces/ns/secrets/orders-db-shop\?fieldManager=made-[0-9a-f]{8}$')
        self.assertEqual({'name': 'orders-db-shop', 'annotations': WANTED['annotations']}, secret['metadata'])
        self.assertEqual('servicebinding.io/postgresql', secret['type'])
        self.assertEqual({'password', 'other-password', 'host', 'uri', 'port'}, set(secret['data']))

    def test_the_job_uses_another_field_manager_each_time_to_detect_an_existing_secret(self):
        call = mock.Mock()
        for _ in range(2):
            generated_secrets.ensure(WANTED, 'ns', call)
        self.assertEqual(2, len({one[0][1] for one in call.call_args_list}))

    def test_the_job_uses_given_passwords(self):
        call = mock.Mock()
        generated_secrets.create(WANTED, 'ns', {'password': 'kept', 'other-password': 'too'}, call)
        data = call.call_args[0][2]['data']
        self.assertEqual(b'postgresql://shop:kept@orders-primary.ns.svc:5432/shop', base64.b64decode(data['uri']))
        self.assertEqual(b'kept', base64.b64decode(data['password']))

    def existing(self, wanted, **data):
        """What is patched in an existing Secret, and the result."""
        data = {key: base64.b64encode(value if isinstance(value, bytes) else value.encode()).decode() for key, value in data.items()}
        call = mock.Mock(side_effect=[http_error(409), {'data': data}, {}])
        answer = generated_secrets.ensure(wanted, 'ns', call)
        patches = [one[0][2] for one in call.call_args_list if one[0][3:] == ('application/merge-patch+json',)]
        return answer, patches

    def test_the_job_does_not_change_an_existing_secret(self):
        call = mock.Mock(side_effect=[http_error(409)])
        self.assertEqual('kept', generated_secrets.ensure(WANTED, 'ns', call))  # a Secret without a user name isn't even read
        self.assertEqual(('kept', []), self.existing(BOBS_SECRET, username='bob', password='old', uri='mine'))

    def test_the_job_changes_the_user_name_in_an_existing_secret_and_keeps_the_password(self):
        answer, [patch] = self.existing(BOBS_SECRET, username='alice', password='old', uri='postgresql://alice:old@orders', port='5432')
        self.assertEqual('updated', answer)
        self.assertEqual({'stringData': {'username': 'bob', 'uri': 'postgresql://bob:old@orders'}}, patch)

    def test_the_job_updates_the_address_in_an_existing_secret_and_keeps_manual_changes(self):
        def secret(template, **strings):
            return {**BOBS_SECRET, 'strings': {'username': 'bob', 'uri': template, **strings}}

        store = secret('rediss://bob:{password}@jobs.{namespace}.svc:6379/2', port='6379', database='2')
        broker = secret('amqps://bob:{password}@mq:5671/a', port='5671')
        for wanted, existing, expected in (
            (store, {'uri': 'redis://bob:old@jobs.ns.svc:6379/0', 'port': '6379', 'database': '0'},
             {'uri': 'rediss://bob:old@jobs.ns.svc:6379/2', 'database': '2'}),
            (store, {'uri': 'redis://bob:older@jobs.ns.svc:6379/5?family=6', 'port': '6379', 'database': '2'},
             {'uri': 'rediss://bob:old@jobs.ns.svc:6379/5?family=6'}),
            (store, {'uri': 'redis://bob:old@proxy:6379/2', 'port': '6379', 'database': '2'}, None),
            (store, {'uri': 'valkey://bob:old@jobs.ns.svc:6379/2', 'port': '6379', 'database': '2'}, None),
            (broker, {'uri': 'amqp://bob:old@mq:5672/b', 'port': '5672'},
             {'uri': 'amqps://bob:old@mq:5671/b', 'port': '5671'}),
            (broker, {'uri': 'mqtt://bob:old@mq:1883', 'port': '5671'}, None),
        ):
            with self.subTest(existing['uri']):
                _, patches = self.existing(wanted, username='bob', password='old', **existing)
                self.assertEqual([{'stringData': expected}] if expected else [], patches)

    def test_the_job_does_not_change_a_secret_whose_password_is_missing_or_not_text(self):
        self.assertEqual(('kept', []), self.existing(BOBS_SECRET, username='alice', password=b'\xff\xfe', uri='mine'))
        self.assertEqual(('kept', []), self.existing(BOBS_SECRET, username='alice', uri='mine'))

    def test_the_job_raises_any_other_error(self):
        for error in (http_error(403), http_error(422), http_error(500), urllib.error.URLError('no route'), OSError('cut off')):
            with self.subTest(repr(error)), self.assertRaises(OSError):
                generated_secrets.ensure(WANTED, 'ns', mock.Mock(side_effect=error))


class RetryCreation(unittest.TestCase):
    def run_with(self, answers):
        with mock.patch.object(generated_secrets, 'ensure', side_effect=answers) as create, \
                mock.patch('time.sleep') as sleep, contextlib.redirect_stdout(io.StringIO()):
            try:
                return generated_secrets.ensure_with_retries(WANTED, 'ns'), create.call_count, sleep.call_count
            except OSError as error:
                return str(error), create.call_count, sleep.call_count

    def test_the_job_retries_until_the_api_server_is_reachable(self):
        self.assertEqual((True, 3, 2), self.run_with([OSError('1'), OSError('2'), True]))
        self.assertEqual((False, 1, 0), self.run_with([False]))

    def test_the_job_gives_up_after_a_number_of_attempts(self):
        attempts = generated_secrets.ATTEMPTS
        self.assertEqual(('no', attempts, attempts - 1), self.run_with([OSError('no')] * attempts))


if __name__ == '__main__':
    unittest.main()
