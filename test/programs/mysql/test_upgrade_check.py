import json
import unittest

from cdk8s_patterns.mysql.controller import engine, upgrade_check


def problems(series, versions, server):
    hooks = engine.Engine('ns')
    hooks.want, hooks.as_provisioner = {'series': series}, server
    seen = hooks.upgrade({'shop-0': {'versions': dict(enumerate(versions))}, 'shop-1': None})
    return [(one.reason, one.holds_rollout, one.message) for one in upgrade_check.problems(hooks.want, seen)]


def failing(*_):
    raise OSError('no response')


class UpgradeCheck(unittest.TestCase):
    def test_a_table_with_a_removed_function_holds_the_upgrade_and_is_named(self):
        [(reason, holds, message)] = problems('9.7', ['8.4.13'], lambda *_: '["shop.users.hash"]')
        self.assertEqual(('UpgradeRefused', True), (reason, holds))
        self.assertIn('use SHA2() in shop.users.hash', message)

    def test_the_tables_that_are_not_named_are_counted(self):
        [(_, _, message)] = problems('9.7', ['8.4.13'], lambda *_: json.dumps(list('abcdefghijkl')))
        self.assertIn('g, h and 4 more, or declare', message)

    def test_other_tables_hold_nothing(self):
        self.assertEqual([], problems('9.7', ['8.4.13', '9.7.4'], lambda *_: '[]'))

    def test_a_failed_search_holds_the_upgrade(self):
        self.assertEqual([('UpgradeUnchecked', True)], [one[:2] for one in problems('10.0', ['8.4.13'], failing)])

    def test_nothing_is_searched_without_an_upgrade(self):
        for series, versions in (('8.4', ['8.4.12']), ('9.7', ['9.7.3']), ('9.7', ['']), ('9.7', [])):
            self.assertEqual([], problems(series, versions, failing))
