import unittest

from cdk8s_patterns.mysql.member import transaction_limit
from mysql.test_healing import ERROR, PRIMARY, online

UNLIMITED, WRITABLE = transaction_limit.UNLIMITED, dict(PRIMARY, read_only=False)


class BinlogCacheSize(unittest.TestCase):
    def test_is_limited_only_on_a_writable_primary(self):
        for title, status, limit, size, needed in [
            ('new primary', WRITABLE, 9000, UNLIMITED, 8192),
            ('already limited', WRITABLE, 9000, 8192, None),
            ('still applies its queue', dict(PRIMARY, read_only=True), 9000, UNLIMITED, None),
            ('no limit', WRITABLE, 0, UNLIMITED, None),
            ('value of the user on the primary', WRITABLE, 9000, 40960, None),
            ('value of the user on a replica', online(), 9000, 40960, None),
            ('after a switchover', online(), 9000, 8192, UNLIMITED),
            ('expelled', ERROR, 9000, 8192, UNLIMITED),
        ]:
            with self.subTest(title):
                self.assertEqual(needed, transaction_limit.needed_cache_size(dict(status, transaction_limit=limit, cache_size=size)))
