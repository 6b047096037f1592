import unittest

from cdk8s_patterns.postgresql.member import shutdown
from postgresql.stops import (
    ALONE,
    ALSO_STREAMING,
    CATCHING_UP,
    LEADER,
    ME,
    NO_OTHER_PRIMARY,
    NO_PRIMARY,
    RECORDED,
    REPLICA,
    STOPPING,
    STREAMING,
    leaving,
    primary,
)


class DecideShutdown(unittest.TestCase):
    CASES = {
        'the primary, a replica is streaming': (LEADER, leaving(), NO_OTHER_PRIMARY, 'switchover'),
        'the primary, with its older role name': ({**LEADER, 'role': 'master'}, leaving(), NO_OTHER_PRIMARY, 'switchover'),
        'the primary, no replica is streaming': ({**LEADER, 'replication': [CATCHING_UP]}, leaving(), NO_OTHER_PRIMARY, None),
        'the primary, the only member': (ALONE, leaving(pods=1), NO_OTHER_PRIMARY, None),
        'the primary, all members are terminating': (LEADER, leaving(1, 2), NO_OTHER_PRIMARY, None),
        'the primary, the streaming replica is terminating': (LEADER, leaving(1), NO_OTHER_PRIMARY, None),
        'the primary, one of two streaming replicas remains': (
            {**LEADER, 'replication': [STREAMING, ALSO_STREAMING]}, leaving(1), NO_OTHER_PRIMARY, 'switchover'),
        'the primary, a receiver is streaming': ({**LEADER, 'replication': [{'application_name': 'archive', 'state': 'streaming'}]}, leaving(),
                                                       NO_OTHER_PRIMARY, None),
        'the primary, the pod of the streaming replica is gone': (LEADER, leaving(pods=1), NO_OTHER_PRIMARY, None),
        'a replica': (REPLICA, leaving(), primary(LEADER), None),
        'a replica with cascading replication': ({**REPLICA, 'replication': [STREAMING]}, leaving(), primary(LEADER), None),
        'a replica, there is no primary': (REPLICA, leaving(1, 2), NO_OTHER_PRIMARY, None),
        'a replica, the primary is terminating too': (REPLICA, leaving(1, 2), primary(LEADER), 'linger'),
        'a replica, the terminating primary is stopping': (REPLICA, leaving(1, 2), primary(STOPPING), None),
        'a replica, the terminating primary does not respond': (REPLICA, leaving(1, 2), primary(None), None),
        'a replica, the labelled member is no longer the primary': (REPLICA, leaving(1, 2), primary(NO_PRIMARY), None),
        'it was promoted while it waited, one member remains': (
            {**LEADER, 'replication': [ALSO_STREAMING]}, leaving(1), NO_OTHER_PRIMARY, 'switchover'),
    }

    def test_returns_the_step_before_the_stop(self):
        for title, (status, pods, other, answer) in self.CASES.items():
            with self.subTest(title):
                self.assertEqual(answer, shutdown.decide(ME, status, pods, other, RECORDED))

    def test_new_primary_waits_until_it_is_recorded(self):
        for recorded, status, answer in (('orders-1', ALONE, 'linger'), (ME, ALONE, None), (None, ALONE, None), ('orders-1', STOPPING, None),
                                      ('orders-1', REPLICA, None), ('orders-1', LEADER, 'switchover')):
            with self.subTest(recorded=recorded, status=status):
                self.assertEqual(answer, shutdown.decide(ME, status, leaving(), NO_OTHER_PRIMARY, recorded))


class DecideForceDeletion(unittest.TestCase):
    """The pod of a force-deleted primary is gone or replaced, and Patroni soon stops the replication from it."""
    GONE = {'orders-1': False, 'orders-2': False}

    def test_switches_over_to_members_that_may_have_confirmed_though_they_no_longer_stream(self):
        for pods in (self.GONE, {**self.GONE, ME: False}):
            self.assertEqual('switchover', shutdown.decide(ME, ALONE, pods, NO_OTHER_PRIMARY, RECORDED, ['orders-1', 'orders-2']))

    def test_does_not_switch_over_without_other_members(self):
        self.assertIsNone(shutdown.decide(ME, ALONE, self.GONE, NO_OTHER_PRIMARY, RECORDED, []))
        self.assertIsNone(shutdown.decide(ME, ALONE, {}, NO_OTHER_PRIMARY, RECORDED, ['orders-1']))

    def test_only_streaming_members_count_for_a_regular_deletion(self):
        self.assertIsNone(shutdown.decide(ME, ALONE, leaving(), NO_OTHER_PRIMARY, RECORDED, ['orders-1', 'orders-2']))


class SwitchoverCandidate(unittest.TestCase):
    """The server's WAL ended at 200 on timeline 3; these members have received and replayed so much."""
    BOTH = ['orders-1', 'orders-2']
    CASES = {
        'one member has all WAL': ({1: (200, 200), 2: (190, 190)}, 'orders-1'),
        'both members have all WAL': ({1: (200, 200), 2: (200, 200)}, 'orders-1'),
        'the other member has all WAL': ({1: (199, 199), 2: (200, 200)}, 'orders-2'),
        'one member has all WAL, the other does not respond': ({2: (200, 200)}, 'orders-2'),
        'one member received all WAL and is still replaying': ({1: (200, 150), 2: (200, 200)}, 'orders-2'),
        'both members stopped streaming before the end': ({1: (180, 180), 2: (190, 190)}, 'orders-2'),
        'both members are at the same position': ({1: (180, 180), 2: (180, 180)}, 'orders-1'),
        'both members stopped streaming, one does not respond': ({2: (190, 190)}, None),
        'both members stopped streaming, the more up-to-date one has an incomplete record': ({1: (180, 180), 2: (190, 150)}, 'orders-2'),
        'both members stopped streaming, the one that replayed more received less': ({1: (180, 180), 2: (190, 170)}, 'orders-2'),
        'one member received more than the primary wrote': ({1: (900, 150), 2: (190, 190)}, None),
        'one member is on another timeline': ({1: (180, 180, 2), 2: (190, 190)}, None),
        'one member reports no WAL': ({1: (0, 0), 2: (190, 190)}, None),
        'no member responds': ({}, None),
    }

    def test_has_every_confirmed_write(self):
        for title, (places, answer) in self.CASES.items():
            with self.subTest(title):
                answers = {'orders-%d' % i: {'timeline': (*timeline, 3)[0], 'xlog': {'received_location': received, 'replayed_location': replayed}}
                           for i, (received, replayed, *timeline) in places.items()}
                self.assertEqual(answer, shutdown.switchover_candidate(200, 3, answers, self.BOTH))

    def test_is_none_if_a_member_has_much_wal_to_replay(self):
        end, most = 9 * shutdown.REPLAY_TOLERANCE, 3 * shutdown.REPLAY_TOLERANCE
        for replayed, answer in ((most - shutdown.REPLAY_TOLERANCE, 'orders-1'), (most - shutdown.REPLAY_TOLERANCE - 1, None)):
            answers = {'orders-1': {'timeline': 3, 'xlog': {'received_location': most, 'replayed_location': replayed}},
                       'orders-2': {'timeline': 3, 'xlog': {'received_location': 190, 'replayed_location': 190}}}
            self.assertEqual(answer, shutdown.switchover_candidate(end, 3, answers, self.BOTH))

    def test_is_none_if_it_lacks_writes_and_no_confirmation_was_required(self):
        self.assertIsNone(shutdown.switchover_candidate(200, 3, {'orders-1': {'timeline': 3,
                                                                              'xlog': {'received_location': 190, 'replayed_location': 190}}}, []))

    def test_is_none_if_it_lacks_writes_and_was_not_a_synchronous_standby(self):
        positions = {'timeline': 3, 'xlog': {'received_location': 190, 'replayed_location': 190}}
        self.assertIsNone(shutdown.switchover_candidate(200, 3, {'orders-1': positions}, ['orders-2']))


class DecideScaleDown(unittest.TestCase):
    """What a removed member observes of the others; the decision that follows is tested in test_scale_down.py."""
    ME = 'orders-2'
    CASES = {
        'it is the primary, a remaining member is streaming': (
            {**LEADER, 'replication': [{'application_name': 'orders-0', 'state': 'streaming'}]}, primary(None), 'switchover'),
        'it is the primary, a remaining member is catching up': (
            {**LEADER, 'replication': [{'application_name': 'orders-0', 'state': 'catchup'}]}, primary(None), 'hold'),
        'it is the primary, the remaining member is terminating': ({**LEADER, 'replication': [STREAMING]}, primary(None), 'hold'),
        'no pod has the primary label': (REPLICA, NO_OTHER_PRIMARY, 'hold'),
        'the labelled member does not respond': (REPLICA, primary(None, 'orders-0'), 'hold'),
        'the labelled member is no longer the primary': (REPLICA, primary(NO_PRIMARY, 'orders-0'), 'hold'),
        'it has no data': ({'role': 'uninitialized', 'state': 'stopped'}, NO_OTHER_PRIMARY, None),
        'another removed member is the primary': (REPLICA, primary(LEADER, 'orders-3'), 'hold'),
        'a remaining member is the primary, no other remaining member is streaming': (REPLICA, primary(LEADER, 'orders-0'), 'hold'),
        'a remaining member is the primary, another streams': (REPLICA, primary({**LEADER, 'replication': [STREAMING]}, 'orders-0'), None, {}),
    }

    def test_depends_on_the_primary_and_on_the_streaming_members_that_remain(self):
        for title, (status, other, answer, *gone) in self.CASES.items():
            with self.subTest(title):
                pods = {'orders-%d' % number: number in (1, 2, 3) for number in range(4)}
                pods = {name: name == self.ME for name in pods} if gone else pods
                self.assertEqual(answer, shutdown.decide_leaving(self.ME, 2, 1, status, pods, other))

    def test_does_not_wait_if_commits_require_no_confirmation(self):
        self.assertIsNone(shutdown.decide_leaving(self.ME, 1, 0, REPLICA, leaving(2), primary(ALONE, 'orders-0')))

    def test_replica_stops_if_its_pod_is_gone(self):
        for pods in ({'orders-0': False}, {'orders-0': False, self.ME: False}):
            for other in (NO_OTHER_PRIMARY, primary(None, 'orders-0')):
                self.assertIsNone(shutdown.decide_leaving(self.ME, 1, 1, REPLICA, pods, other))

    def test_switches_over_after_a_force_deletion_to_a_member_that_may_have_confirmed(self):
        for confirming, answer in ((['orders-0', 'orders-1'], 'switchover'), (['orders-1'], 'hold'), ([], 'hold')):
            pods = {'orders-0': False, 'orders-1': True}
            self.assertEqual(answer, shutdown.decide_leaving(self.ME, 1, 1, ALONE, pods, NO_OTHER_PRIMARY, confirming))


class SwitchoverComplete(unittest.TestCase):
    def test_is_true_if_another_member_is_the_primary(self):
        self.assertEqual([True, False, False], [shutdown.switchover_complete(status) for status in (REPLICA, NO_PRIMARY, LEADER)])


if __name__ == '__main__':
    unittest.main()
