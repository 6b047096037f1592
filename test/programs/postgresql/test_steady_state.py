import unittest
from unittest import mock

from cdk8s_patterns.postgresql.controller import engine, steady_state
from postgresql.situations import LEADER, REPLICA, member

WANT = {'members': ['a', 'b', 'c'], 'digest': 'abc'}
MEMBERS = {'a': LEADER, 'b': REPLICA, 'c': REPLICA}
SYNC = {'leader': 'a', 'standbys': ['c', 'b']}


def state(want=WANT, leader='a', members=MEMBERS, sync=SYNC):
    return steady_state.steady_state(want, leader, members, sync)


class QueryOfThePrimary(unittest.TestCase):
    def queries(self, *states, seconds=3, answer=None):
        recent, query = steady_state.RecentAnswer(), mock.Mock(return_value=answer or {})
        for i, one in enumerate(states):
            with mock.patch('time.monotonic', return_value=i * seconds):
                recent.get(one, query)
        return query.call_count

    def test_runs_every_15_seconds_while_nothing_happens(self):
        self.assertEqual(2, self.queries(*[state()] * 10))
        self.assertEqual(1, self.queries(*[state({**WANT, 'members': ['a']}, members={'a': LEADER}, sync={})] * 5))

    def test_runs_in_each_loop_unless_all_members_confirm_writes(self):
        for one in (state(members={**MEMBERS, 'c': None}), state(members={**MEMBERS, 'd': REPLICA}), state(leader=None),
                    state(sync={**SYNC, 'standbys': ['b']}), state(sync={**SYNC, 'leader': 'b'})):
            self.assertEqual(3, self.queries(one, one, one))

    def test_runs_after_a_change_or_an_error(self):
        self.assertEqual(2, self.queries(state(), state({**WANT, 'digest': 'new'})))
        self.assertEqual(2, self.queries(state(), state(leader='b', sync={'leader': 'b', 'standbys': ['a', 'c']})))
        self.assertEqual(2, self.queries(state(), state(), answer={'sql_error': 'no'}))


class ShortPauses(unittest.TestCase):
    def test_are_only_for_a_primary_without_its_databases_while_no_start_fails(self):
        for leader, provisioned, other, expected in (('a', None, None, True), ('a', None, REPLICA, True), (None, None, REPLICA, False),
                                                     ('a', 'abc', REPLICA, False), ('a', None, member(failed=1), False)):
            seen = {'leader': leader, 'provisioned': provisioned, 'members': {'a': LEADER, 'b': other}}
            self.assertEqual(expected, engine.Engine('ns').is_starting(seen))
