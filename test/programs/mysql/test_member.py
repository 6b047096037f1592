import contextlib
import io
import unittest
from unittest import mock

from cdk8s_patterns.common import kube_api
from cdk8s_patterns.engine.member import peers
from cdk8s_patterns.mysql import group
from cdk8s_patterns.mysql.member import member, roles
from mysql import entered
from mysql.test_healing import EMPTY, PRIMARY, RECOVERING, online

ALL = ['shop-0', 'shop-1', 'shop-2']
IDS = {'shop-0': 'u0', 'shop-1': 'u1', 'shop-2': 'u2'}
LEADER = dict(PRIMARY, primary='shop-0', ids=IDS, versions=dict.fromkeys(IDS, '8.4.2'), read_only=False)
CLOSED = dict(LEADER, read_only=True)
FOLLOWER = dict(online(), primary='shop-0', ids=IDS, read_only=True)


def stopping(*names):
    return {name: name in names for name in ALL}


class ShutdownStep(unittest.TestCase):
    def setUp(self):
        self.begun, self.hosts = [], dict.fromkeys(ALL)
        entered(self, mock.patch.object(group, 'declared', lambda: self.hosts))

    def step(self, me, mine, leaving, primary=None, answer=None, declared=3, away=False):
        with mock.patch.object(peers, 'see', return_value=peers.Peers(leaving, {}, primary)), \
                mock.patch.object(group, 'query_status', lambda host=None: answer if host else mine), \
                mock.patch.object(member.shutdown, 'begin', lambda: self.begun.append(me)):
            return member.Member(me, 'shop-headless.default.svc').observe(declared, away).step

    def test_returns_the_step_of_a_member_that_restarts(self):
        for title, me, mine, leaving, primary, answer, step in [
            ('the primary, other members remain', 'shop-0', LEADER, stopping('shop-0'), None, None, 'switchover'),
            ('the primary, its pod was force-deleted', 'shop-0', LEADER, {'shop-1': False, 'shop-2': False}, None, None, 'switchover'),
            ('the primary, all members stop: it accepts no more writes', 'shop-0', LEADER, stopping(*ALL), None, None, 'switchover'),
            ('the primary, it no longer accepts writes', 'shop-0', CLOSED, stopping(*ALL), None, None, None),
            ('a secondary', 'shop-1', FOLLOWER, stopping('shop-1'), 'shop-0', LEADER, None),
            ('a secondary, the primary stops as well', 'shop-1', FOLLOWER, stopping(*ALL), 'shop-0', LEADER, 'linger'),
            ('a secondary, the primary no longer accepts writes', 'shop-1', FOLLOWER, stopping(*ALL), 'shop-0', CLOSED, None),
            ('a secondary, the primary is gone', 'shop-1', FOLLOWER, stopping(*ALL), 'shop-0', None, None),
            ('it is recovering', 'shop-1', dict(RECOVERING, primary='shop-0', read_only=True), stopping('shop-1'), 'shop-0', LEADER, None),
            ('its server is not running', 'shop-1', None, stopping('shop-1'), 'shop-0', LEADER, None),
            ('it is not in a group', 'shop-1', dict(EMPTY, primary=None, read_only=True), stopping('shop-1'), 'shop-0', LEADER, None),
        ]:
            with self.subTest(title):
                self.assertEqual(step, self.step(me, mine, leaving, primary, answer))

    def test_keeps_the_sidecar_from_joining_again_whichever_members_stop_too(self):
        for leaving in (stopping(*ALL), stopping('shop-1')):
            self.begun = []
            self.step('shop-1', FOLLOWER, leaving, 'shop-0', CLOSED)
            self.assertEqual(['shop-1'], self.begun)

    def test_returns_the_step_of_a_member_that_is_scaled_down(self):
        follows = dict(FOLLOWER, primary='shop-2')
        leader = dict(LEADER, primary='shop-2')
        for title, me, mine, declared, primary, answer, step in [
            ('the primary, one member remains', 'shop-2', leader, 1, None, None, 'switchover'),
            ('a secondary, the primary is removed too', 'shop-1', follows, 1, 'shop-2', leader, 'hold'),
            ('a secondary, the primary remains', 'shop-1', FOLLOWER, 1, 'shop-0', LEADER, None),
            ('a secondary, enough members remain', 'shop-2', FOLLOWER, 2, 'shop-0', LEADER, None),
            ('there is no primary', 'shop-2', FOLLOWER, 1, None, None, 'hold'),
            ('its server is not running', 'shop-2', None, 1, 'shop-0', LEADER, None),
        ]:
            with self.subTest(title):
                leaving = stopping(*(name for name in ALL if int(name[-1]) >= declared))
                self.assertEqual(step, self.step(me, mine, leaving, primary, answer, declared, away=True))

    def test_scaled_down_member_whose_pod_is_gone_does_not_wait_for_the_primary(self):
        gone = {'shop-0': False, 'shop-1': True}
        cut_off = dict(FOLLOWER, majority=False)
        for title, mine, leaving, step in [
            ('its server sees that a remaining member is the primary', FOLLOWER, gone, None),
            ('its pod exists', FOLLOWER, {**gone, 'shop-2': True}, 'hold'),
            ('its server sees that a removed member is the primary', dict(FOLLOWER, primary='shop-1'), gone, 'hold'),
            ('its server sees no primary', dict(FOLLOWER, primary=None), gone, 'hold'),
            ('its server sees no quorum', cut_off, gone, 'hold'),
        ]:
            with self.subTest(title):
                self.assertEqual(step, self.step('shop-2', mine, leaving, 'shop-0', None, 1, away=True))


class Switchover(unittest.TestCase):
    def steps(self, leaving, away=False, failures=0, looks=None, mine=LEADER, message='a member recovers'):
        """The steps, in order."""
        done, self.slept = [], []
        looks = iter(looks or [FOLLOWER])
        errors = iter([OSError(message)] * failures)

        def lead(uuid):
            done.append('lead ' + uuid)
            for error in errors:
                raise error
        with mock.patch.object(group, 'set_primary', lead), mock.patch.object(group, 'set_read_only', lambda: done.append('close')), \
                mock.patch.object(group, 'query_status', lambda: next(looks)), mock.patch.object(kube_api, 'read', return_value='default'), \
                mock.patch.object(roles, 'put', lambda _, name, role, *more: done.append('%s %s' % (name, role))), \
                mock.patch.object(member.time, 'sleep', self.slept.append), contextlib.redirect_stdout(io.StringIO()):
            member.Member('shop-0', 'domain').switchover(member.Observation('switchover', mine, leaving), away)
        return done

    def test_moves_the_primary_label_to_the_new_primary_before_the_switchover(self):
        self.assertEqual(['shop-1 primary', 'lead u1', 'shop-0 replica'], self.steps(stopping('shop-0')))

    def test_waits_until_endpoints_are_updated_unless_its_pod_is_gone(self):
        self.steps(stopping('shop-0'))
        self.assertEqual([member.BEFORE_SYNC_SECONDS, member.AFTER_SYNC_SECONDS], self.slept)
        self.steps({'shop-1': False, 'shop-2': False})
        self.assertEqual([], self.slept)

    def test_chooses_a_member_that_remains(self):
        self.assertEqual(['shop-2 primary', 'lead u2', 'shop-0 replica'], self.steps(stopping('shop-0', 'shop-1')))

    def test_moves_the_label_after_the_switchover_if_the_group_may_reject_it(self):
        mine = dict(LEADER, group={'shop-0': 'ONLINE', 'shop-1': 'ONLINE', 'shop-2': 'RECOVERING'})
        self.assertEqual(['lead u1', 'shop-1 primary', 'shop-0 replica'], self.steps(stopping('shop-0'), mine=mine))

    def test_retries_a_rejected_switchover(self):
        self.assertEqual(['shop-1 primary', 'lead u1', 'shop-1 replica', 'lead u1', 'shop-1 primary', 'shop-0 replica'],
                         self.steps(stopping('shop-0'), failures=1, looks=[LEADER, FOLLOWER]))

    def test_leaves_the_election_to_the_group_in_an_upgrade(self):
        message = 'The appointed primary member is not the lowest version in the group.'
        mine = dict(LEADER, versions={'shop-0': '8.4.2', 'shop-1': '9.7.4', 'shop-2': '9.7.4'})
        self.assertEqual(['lead u1', 'close'],
                         self.steps(stopping('shop-0'), mine=mine, failures=1, looks=[mine], message=message))

    def test_prefers_a_member_that_is_not_upgraded_yet(self):
        mine = dict(LEADER, versions={'shop-0': '8.4.2', 'shop-1': '9.7.4', 'shop-2': '8.4.2'})
        self.assertEqual(['lead u2', 'shop-2 primary', 'shop-0 replica'], self.steps(stopping('shop-0'), mine=mine))

    def test_gives_up_if_another_member_became_the_primary(self):
        self.assertEqual(['shop-1 primary', 'lead u1', 'shop-1 replica'], self.steps(stopping('shop-0'), failures=1, looks=[FOLLOWER, FOLLOWER]))

    def test_stops_accepting_writes_if_no_member_can_take_over(self):
        self.assertEqual(['close'], self.steps(stopping(*ALL), looks=[LEADER, LEADER, {**LEADER, 'group': {'shop-0': 'ONLINE'}}]))
        self.assertEqual([member.DEPARTURE_PAUSE_SECONDS], self.slept)
        refused = self.steps(stopping('shop-0'), failures=member.TRIES, looks=[LEADER] * (member.TRIES + 1))
        self.assertEqual(['lead u1', 'close'], refused[-2:])

    def test_remains_the_primary_while_it_waits_for_confirmation(self):
        self.assertEqual([], self.steps(stopping(*ALL), away=True, looks=[LEADER]))

    def test_continues_if_labelling_fails(self):
        with mock.patch.object(roles, 'put', side_effect=OSError('no response')), mock.patch.object(kube_api, 'read', return_value='default'), \
                contextlib.redirect_stdout(io.StringIO()) as printed:
            member.label('shop-1', roles.PRIMARY)
        self.assertIn('shop-1 is not labelled', printed.getvalue())
