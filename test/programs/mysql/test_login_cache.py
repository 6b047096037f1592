import unittest
from unittest import mock

from cdk8s_patterns.mysql.controller import login_cache

USERS = [{'name': 'strict', 'password': 'b'}, {'name': 'waiting', 'password': None}]
WANT = {'withoutTls': ['blog', 'waiting'], 'databases': [{'owner': 'blog', 'password': 'a', 'users': USERS}]}


class LoginCache(unittest.TestCase):
    def test_is_filled_on_each_member_once_a_period_and_only_for_users_without_tls(self):
        cache = login_cache.LoginCache()
        logins = [mock.call('select 1', host, user='blog', passwords={'BLOG_PASSWORD': 'a'}) for host in 'xy']
        for now, expected in [(100, logins), (109, []), (110, logins)]:
            with mock.patch('time.monotonic', return_value=now), mock.patch.object(login_cache.sql, 'run', side_effect=OSError) as run:
                cache.fill(WANT, ['x', 'y'])
            self.assertEqual(expected, run.call_args_list)
