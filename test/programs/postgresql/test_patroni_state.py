import unittest

from cdk8s_patterns.postgresql import patroni_state
from cdk8s_patterns.postgresql.controller import member_history
from postgresql.situations import member


class MemberState(unittest.TestCase):
    STANDBY = {'role': 'replica', 'state': 'running', 'timeline': 5, 'database_system_identifier': '7',
               'xlog': {'received_location': 300, 'replayed_location': 200, 'paused': False}}

    def test_position_is_the_received_or_replayed_location_whichever_is_higher(self):
        for received, replayed, position in ((300, 200, 300), (200, 300, 300), (None, 300, 300), (None, None, None)):
            with self.subTest(received=received, replayed=replayed):
                found = patroni_state.parse_member({**self.STANDBY, 'xlog': {'received_location': received, 'replayed_location': replayed}})
                self.assertEqual((position, replayed), (found['position'], found['replayed']))

    def test_is_streaming_only_if_patroni_reports_it(self):
        self.assertEqual('streaming', patroni_state.parse_member({**self.STANDBY, 'replication_state': 'streaming'})['state'])
        self.assertEqual('running', patroni_state.parse_member(self.STANDBY)['state'])

    def test_is_empty_until_its_initialization_is_complete(self):
        for status in ({'role': 'uninitialized', 'state': 'stopped'}, {'role': 'uninitialized', 'state': 'creating replica'},
                       {'role': 'replica', 'state': 'creating replica'}):
            with self.subTest(status):
                self.assertTrue(patroni_state.parse_member(status)['empty'])
        self.assertFalse(patroni_state.parse_member(self.STANDBY)['empty'])

    def test_has_a_primary_while_patroni_runs_in_failsafe_mode(self):
        self.assertTrue(patroni_state.parse_member({**self.STANDBY, 'cluster_unlocked': True})['unlocked'])
        self.assertFalse(patroni_state.parse_member({**self.STANDBY, 'cluster_unlocked': True, 'failsafe_mode_is_active': True})['unlocked'])
        self.assertFalse(patroni_state.parse_member(self.STANDBY)['unlocked'])

    def test_contains_role_and_position_of_a_primary(self):
        found = patroni_state.parse_member({'role': 'primary', 'state': 'running', 'timeline': 5, 'xlog': {'location': 400}})
        self.assertEqual(('leader', 400), (found['role'], found['position']))


class StandsStill(unittest.TestCase):
    def test_requires_two_checks_with_the_same_result(self):
        self.assertTrue(member_history.is_idle(member(), member()))
        self.assertFalse(member_history.is_idle(None, member()))
        for changed in ({'position': 201}, {'replayed': 199}, {'timeline': 6}, {'state': 'in archive recovery'}):
            with self.subTest(changed):
                self.assertFalse(member_history.is_idle(member(**changed), member()))

    def test_is_false_for_a_primary_and_for_streaming_or_starting_members(self):
        for changed in ({'role': 'leader'}, {'state': 'streaming'}, {'state': 'starting'}, {'position': None}, {'timeline': None}):
            with self.subTest(changed):
                self.assertFalse(member_history.is_idle(member(**changed), member(**changed)))


class SyncState(unittest.TestCase):
    def test_contains_the_last_primary_and_its_synchronous_standbys(self):
        self.assertEqual({'leader': 'a', 'standbys': ['b', 'c'], 'quorum': 1},
                         patroni_state.parse_sync({'leader': 'a', 'sync_standby': 'b,c', 'quorum': '1'}))
        self.assertEqual({'leader': 'a', 'standbys': [], 'quorum': 0}, patroni_state.parse_sync({'leader': 'a', 'quorum': '0'}))
        self.assertEqual({'leader': None, 'standbys': [], 'quorum': 0}, patroni_state.parse_sync({}))


if __name__ == '__main__':
    unittest.main()
