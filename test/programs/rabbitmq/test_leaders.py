import unittest
import urllib.error
from unittest import mock

from cdk8s_patterns.rabbitmq.controller import engine, leaders

HOSTS = {'events-0': 'host-0', 'events-1': 'host-1'}
NO_LEADER = urllib.error.HTTPError('', 503, 'Detected quorum queues without an elected leader', None, None)


class QueuesWithoutLeader(unittest.TestCase):
    def setUp(self):
        self.engine = engine.Engine('shop')
        self.engine.want = {'members': list(HOSTS), 'virtualHosts': [], 'removed': [], 'plugins': []}
        self.engine.hosts, self.engine.management, self.engine.provisioned = HOSTS, mock.Mock(), 'digest'
        patch = mock.patch.object(leaders, 'Management')
        self.member = patch.start()
        self.addCleanup(patch.stop)

    def observe(self, seconds, error=NO_LEADER, replicas=('01',), **node):
        """Whether it is reported at each of these times. `replicas` has the ordinals of each queue."""
        queues = [{'name': 'q', 'vhost': '/', 'type': 'quorum', 'members': ['rabbit@events-' + i for i in ordinals]}
                  for ordinals in replicas]
        nodes = [{'name': 'rabbit@events-0', 'running': True}, {'name': 'rabbit@events-1', 'running': True, **node}]
        responses = {'nodes': nodes, 'feature-flags': [], 'queues': queues}
        self.engine.management.get.side_effect = lambda *path: responses.get(path[0])
        self.member.return_value.call.side_effect = error
        reported = []
        for now in seconds:
            with mock.patch.object(engine.time, 'monotonic', return_value=now):
                reported.append(self.engine.observe_cluster(dict.fromkeys(HOSTS, {'leaving': False}))['lacks_leader'])
        return reported

    def test_are_reported_when_an_election_would_be_over(self):
        self.assertEqual([False, False, False, True, True], self.observe([0, 3, 12, 24, 27]))
        self.assertEqual(3, self.member.call_count)

    def test_are_checked_once_a_minute_while_there_are_none(self):
        self.assertFalse(any(self.observe(range(0, 120, 3), error=None)))
        self.assertEqual(2, self.member.call_count)
        self.assertEqual('digest', self.engine.provisioned)

    def test_are_not_assumed_if_the_check_itself_fails(self):
        for start, error in enumerate((TimeoutError(), urllib.error.HTTPError('', 500, '', None, None))):
            self.assertFalse(any(self.observe(range(100 * start, 100 * start + 99, 3), error)))
            self.assertIn('can\'t check the leaders', self.engine.leaders.error)
        self.observe([210], error=None)
        self.assertIsNone(self.engine.leaders.error)

    def test_are_not_checked_while_a_member_is_stopped_or_drained(self):
        self.observe([0], running=False)
        self.observe([100], being_drained=True)
        self.member.assert_not_called()

    def test_are_not_checked_while_a_declared_member_has_not_joined(self):
        self.engine.hosts = {**HOSTS, 'events-2': 'host-2'}
        self.observe([0])
        self.member.assert_not_called()

    def test_are_checked_only_by_a_member_with_a_replica_of_each(self):
        self.observe([0], replicas=('0', '1'))
        self.member.assert_not_called()
        self.observe([3], replicas=('01', '1'))
        self.member.assert_called_once_with('host-1')

    def test_are_declared_again_after_their_deletion(self):
        self.observe([0, 12, 24])
        self.assertEqual([False], self.observe([36], replicas=()))
        self.assertIsNone(self.engine.provisioned)
