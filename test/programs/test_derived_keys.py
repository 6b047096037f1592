import random
import unittest
from urllib.parse import unquote, urlsplit

from cdk8s_patterns.credentials import derived_keys

TEMPLATE = 'db://app:{password}@orders.{namespace}.svc/shop'


def stale(uri, password='new', template=None):
    entries = {'username': 'app', 'password': password, **({} if uri is None else {'uri': uri})}
    return derived_keys.stale(entries, {'uri': template, 'port': '1'} if template else {}, 'ns').get('uri')


class DerivedKeys(unittest.TestCase):
    def test_a_users_uri_keeps_everything_but_its_password(self):
        for uri in ('db://app:%s@pooler:6432/shop?sslmode=require&name=a@b', 'postgresql+psycopg://app:%s@[::1],b/shop\n',
                    'jdbc:db://h:1/shop?password=%s&user=app', 'db://h/shop?user=app&password=%s'):
            with self.subTest(uri):
                self.assertEqual(uri % 'new', stale(uri % 'old'))

    def test_a_password_that_was_not_encoded_is_replaced_completely(self):
        self.assertEqual(['db://app:new@h/shop'] * 2, [stale('db://app:%s@h/shop' % old) for old in ('a/b+c=', 'a@b')])

    def test_a_uri_without_a_stale_password_of_the_user_is_kept(self):
        for uri in (None, '', 'mine', 'db://h/shop', 'db://app@h', 'db://other:old@h', 'db://app:5432/shop?name=a@b', 'db://app:%6Eew@h'):
            with self.subTest(uri):
                self.assertIsNone(stale(uri))

    def test_a_generated_uri_is_restored_and_keeps_added_options(self):
        uri = 'db://app:%s@orders.ns.svc/shop'
        self.assertEqual(uri % 'new', stale(None, template=TEMPLATE))
        self.assertEqual(uri % 'new' + '?a=b', stale(uri % 'old' + '?a=b', template=TEMPLATE))

    def test_a_generated_uri_can_have_its_password_anywhere(self):
        self.assertEqual('db://h?u=app&token=new', stale('db://h?u=app&token=old', template='db://h?u=app&token={password}'))

    def test_any_password_is_read_back_by_a_url_parser_and_needs_no_second_update(self):
        generator = random.Random(1)
        for template in (TEMPLATE, None):
            uri = 'db://app:old@orders.ns.svc/shop'
            for _ in range(500):
                password = ''.join(generator.choices('a1:/?#[]@%&=+ {}\\\'"$ü€', k=8))
                uri = stale(uri, password, template)
                self.assertEqual((password, 'orders.ns.svc'), (unquote(urlsplit(uri).password), urlsplit(uri).hostname))
                self.assertIsNone(stale(uri, password, template))
