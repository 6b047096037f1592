import unittest
from unittest import mock

from cdk8s_patterns.rabbitmq.controller import replica_lag

BEHIND = {'b': 'work in shop'}


def status(committed, written, snapshot=-1):
    return [{'Node Name': 'a', 'Commit Index': committed, 'Last Written': committed, 'Snapshot Index': -1},
            {'Node Name': 'b', 'Commit Index': written, 'Last Written': written, 'Snapshot Index': snapshot}]


def queue(name='work', **changes):
    return {'name': name, 'vhost': 'shop', 'type': 'quorum', 'messages': None, 'members': ['a', 'b'], **changes}


# The responses to consecutive checks, and their results.
CASES = {
    'an empty replica, until it has the earlier entries': (
        [status(90, 0), status(95, 0), status(99, 89), status(120, 90)], [{}, BEHIND, BEHIND, {}]),
    'a follower of a busy queue': ([status(90, 88), status(900, 880)], [{}, {}]),
    'a replica that does not run': ([status(90, '', '')] * 2, [{}, BEHIND]),
    'a replica that got a snapshot': ([status(90, 0), status(90, 0, 90)], [{}, {}]),
    'a queue that was deleted': ([status(90, 0), None], [{}, {}]),
    'a queue that was created again': ([status(90, 0), status(2, 2)], [{}, {}]),
    'a failed request': ([OSError(), status(90, 0), status(90, 0)], [{}, {}, BEHIND]),
}


class ReplicaLag(unittest.TestCase):
    def setUp(self):
        self.lag, self.management = replica_lag.ReplicaLag(), mock.Mock(**{'get.return_value': status(9, 9)})

    def check(self, *queues, running=True, now=0):
        cluster = {'nodes': {'b': {'running': running, 'drained': False}}, 'queues': list(queues) or [queue()]}
        with mock.patch.object(replica_lag.time, 'monotonic', return_value=now):
            return self.lag.check(self.management, cluster)

    def test_is_reported_while_a_replica_lacks_what_was_committed_at_an_earlier_check(self):
        for name, (responses, results) in CASES.items():
            with self.subTest(name):
                self.setUp()
                self.management.get.side_effect = responses
                self.assertEqual(results, [self.check() for _ in responses])

    def test_is_checked_once_a_minute_and_when_a_member_returns(self):
        for now, running, requests in ((0, True, 1), (59, True, 1), (60, True, 2), (61, False, 2), (62, True, 3)):
            self.check(running=running, now=now)
            self.assertEqual(requests, self.management.get.call_count)

    def test_is_checked_for_the_longest_replicated_quorum_queues(self):
        self.check(queue(type='stream', messages=99), queue(members=['a'], messages=99),
                   *(queue(str(number), messages=number) for number in range(30)))
        self.assertEqual([('queues', 'quorum', 'shop', str(number), 'status') for number in range(29, 9, -1)],
                         [call.args for call in self.management.get.call_args_list])
