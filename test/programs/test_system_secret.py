import os
import unittest
from unittest import mock

from cdk8s_patterns.engine.controller import system_secret

SYSTEM = {'secretName': 'orders-system', 'variables': {'ADMIN': 'admin'}}


@mock.patch.dict(os.environ)
class SystemSecret(unittest.TestCase):
    def setUp(self):
        self.secret = system_secret.SystemSecret({'admin': 6})

    def test_system_passwords_are_kept_while_the_secret_is_missing(self):
        for entries, messages, password in (
                ({'admin': b'first'}, [], 'first'), (None, ['the Secret orders-system doesn\'t exist: no member can start without it'], 'first'),
                ({}, ['the Secret orders-system has no admin'], 'first'), ({'admin': b'second'}, [], 'second'), ({'admin': b'second'}, [], 'second')):
            self.assertEqual(messages, [problem.message for problem in self.secret.load(SYSTEM, entries)])
            self.assertEqual(password, os.environ['ADMIN'])
        self.assertEqual('first', os.environ['PREVIOUS_ADMIN'])

    def test_a_change_to_an_invalid_password_is_ignored_and_holds_the_rollout(self):
        self.secret.load(SYSTEM, {'admin': b'first'})
        for value in (b'', b'a\n', b'\xff', b'\0', 'üüüü'.encode()):
            [problem] = self.secret.load(SYSTEM, {'admin': value})
            self.assertEqual((True, 'first'), (problem.holds_rollout, os.environ['ADMIN']))

    def test_a_cluster_that_was_installed_with_an_invalid_password_can_still_be_updated(self):
        [problem] = self.secret.load(SYSTEM, {'admin': b'a\n'})
        self.assertEqual((False, 'a\n'), (problem.holds_rollout, os.environ['ADMIN']))

    def test_a_restarted_controller_holds_the_rollout_if_the_password_has_been_valid(self):
        reports = {}
        pods = mock.Mock(reported=reports.get, report=reports.__setitem__)
        for value, holds in ((b'a\n', [False]), (b'a\n', [False]), (b'a', []), (b'a\n', [True])):
            secret = system_secret.SystemSecret({})
            self.assertEqual(holds, [problem.holds_rollout for problem in secret.remember(secret.load(SYSTEM, {'admin': value}), pods)])

    def test_passwords_that_only_members_use_are_checked_too(self):
        [problem] = self.secret.load({**SYSTEM, 'keys': ['admin', 'replication']}, {'admin': b'a', 'replication': b''})
        self.assertIn('replication in the Secret orders-system is empty', problem.message)
