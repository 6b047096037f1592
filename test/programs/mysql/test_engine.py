import json
import os
import unittest
from unittest import mock

from cdk8s_patterns.mysql import group, sql
from cdk8s_patterns.mysql.controller import engine
from mysql import entered
from mysql.test_healing import PRIMARY

PODS = {'shop-0': {'uid': 'a'}, 'shop-1': {'uid': 'b'}}
RECREATED = {'shop-0': {'uid': 'a'}, 'shop-1': {'uid': 'c'}}


class UserPasswords(unittest.TestCase):
    def test_are_provisioned_again_if_the_server_has_others_and_compared_only_periodically(self):
        controller, clock = engine.Engine('ns'), entered(self, mock.patch('time.monotonic', return_value=100))
        controller.want = {'digest': 'abc', 'databases': [{'name': 'shop', 'owner': 'app', 'password': 'new', 'waits': False}]}
        controller.provisioned = 'abc'
        for seconds, password, provisioned in ((0, 'new', 'abc'), (3, 'old', 'abc'), (20, 'old', None)):
            clock.return_value += seconds
            found = json.dumps({'verifiers': {'app': engine.password_hash.verifier(password).hex().upper()}})
            with mock.patch.object(controller, 'as_provisioner', return_value=found):
                controller.check_passwords()
            self.assertEqual(provisioned, controller.provisioned)


class MemberPasswords(unittest.TestCase):
    def setUp(self):
        entered(self, mock.patch.dict(os.environ, {'ACTOR_PASSWORD': 'one'}))
        self.engine = engine.Engine('ns')

    def outdated(self, pods=PODS, denied=(), **changed):
        def run(text, host, timeout):
            if host in denied:
                raise OSError('ERROR 1045 (28000): Access denied for user')

        os.environ.update(changed)
        with mock.patch.object(sql, 'run', run):
            return self.engine.rejecting(pods, {'shop-0': 'first', 'shop-1': 'second'})

    def test_match_the_secret_until_it_changes(self):
        self.assertEqual([], self.outdated())
        self.assertEqual([], self.outdated(denied=['first']))

    def test_are_outdated_for_members_that_started_before_the_secret_changed(self):
        self.outdated()
        self.assertEqual(['shop-0', 'shop-1'], self.outdated(denied=['first', 'second'], ACTOR_PASSWORD='three'))
        self.assertEqual(['shop-0'], self.outdated(RECREATED, denied=['first']))
        self.assertEqual([], self.outdated({'shop-0': {'uid': 'd'}, 'shop-1': {'uid': 'c'}}))

    def test_are_current_for_members_that_restarted_before_the_controller_did(self):
        self.outdated()
        self.assertEqual(['shop-0'], self.outdated(denied=['first'], ACTOR_PASSWORD='three'))

    def test_are_current_once_a_running_member_has_applied_the_change(self):
        self.outdated()
        self.outdated(denied=['first', 'second'], ACTOR_PASSWORD='three')
        self.assertEqual(['shop-1'], self.outdated(denied=['second']))

    def test_are_not_checked_without_a_known_password(self):
        del os.environ['ACTOR_PASSWORD']
        self.assertEqual((None, []), (self.engine.status('shop-1', 'second'), self.outdated()))

    def test_are_outdated_if_the_server_denies_access_even_if_the_change_was_not_observed(self):
        answers = {'denied': OSError('ERROR 1045 (28000): Access denied for user'), 'gone': OSError('no response'), 'there': PRIMARY}
        entered(self, mock.patch.object(self.engine, 'session', lambda host: host))

        def look_by(host, _):
            if isinstance(answers[host], OSError):
                raise answers[host]
            return answers[host]

        entered(self, mock.patch.object(group, 'session_status', look_by))
        self.assertEqual((None, ['shop-1']), (self.engine.status('shop-1', 'denied'), self.outdated()))
        self.assertEqual((None, []), (self.engine.status('shop-1', 'gone'), self.outdated()))
        self.engine.status('shop-1', 'denied')
        self.assertEqual((PRIMARY, []), (self.engine.status('shop-1', 'there'), self.outdated()))
