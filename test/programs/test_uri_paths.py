import unittest

from cdk8s_patterns.credentials import derived_keys


class UriOfLimitedAccount(unittest.TestCase):
    def test_only_a_path_that_can_not_work_is_replaced(self):
        uri = 'amqp://a:secret@events-client.shop.svc:5672%s?heartbeat=9'
        for path, paths, changes in (('/shop', ['/sales'], True), ('/%2f', ['/sales', '/%2F'], False),
                                     ('/shop', [], False), ('/sales', ['/sales'], False)):
            entries, declared = ({'port': '5672', 'uri': uri % one} for one in (path, '/sales'))
            self.assertEqual({'uri': uri % '/sales'} if changes else {}, derived_keys.moved(entries, declared, paths))
