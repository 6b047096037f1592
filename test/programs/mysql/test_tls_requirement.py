import json
import unittest
from unittest import mock

from cdk8s_patterns.mysql.controller import tls_requirement


class TlsRequirement(unittest.TestCase):
    def test_is_set_for_all_users_but_the_exempt_and_keeps_stricter_ones(self):
        for found, expected in [
            ({'blog': '', 'shop': ''}, ["alter user 'shop'@'%' require ssl;"]),
            ({'blog': 'ANY', 'shop': 'ANY'}, ["alter user 'blog'@'%' require none;"]),
            ({'blog': '', 'shop': 'ANY'}, []),
            ({'blog': 'X509', 'shop': 'X509'}, []),
        ]:
            sql = mock.Mock(return_value=json.dumps(found))
            tls_requirement.require_tls(sql, ['blog'])
            self.assertEqual(expected, [call.args[0] for call in sql.call_args_list[1:]])
