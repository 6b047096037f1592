import unittest

from cdk8s_patterns.valkey.member import membership
from valkey.statuses import group, member


class Membership(unittest.TestCase):
    def test_counts_a_replica_when_the_fence_of_the_primary_does(self):
        for case, was_counted, members, replicas, declared, expected in [
            ('the primary is unaware of the scale-up', False, 1, [], 3, False),
            ('it knows the replica from earlier', False, 1, ['kv-1'], 3, False),
            ('the other added member is pending', False, 2, ['kv-1'], 3, True),
            ('the fence is still that of three', False, 3, ['kv-1', 'kv-2', 'kv-3'], 5, False),
            ('an earlier member remains counted', True, 3, ['kv-1', 'kv-2', 'kv-3'], 5, True),
            ('unless the primary has scaled down to itself', True, 1, ['kv-1'], 3, False),
        ]:
            with self.subTest(case):
                me, primary = member(name='kv-1', counted=was_counted), member(members=members, replicas=replicas)
                self.assertEqual(expected, membership.is_counted(me, primary, declared))

    def test_scales_down_only_with_a_majority_of_the_old_members(self):
        for members, needed in [(2, 1), (3, 1), (4, 2), (5, 2), (7, 3)]:
            found = [membership.has_old_majority(group(0, member(members=members)), count) for count in (needed - 1, needed)]
            self.assertEqual([False, True], found)
        self.assertTrue(membership.has_old_majority(group(0, member(), persistent=False), 0))

    def test_scales_down_only_with_a_majority_of_the_remaining_members(self):
        for case, others, expected in [
            ('one of the other two responds', (member(), None, None, None), True),
            ('only removed members do', (None, None, member(), member()), False),
            ('one knows of a failover', (member(), member(), None, member(names=3, epoch=6)), False),
        ]:
            with self.subTest(case):
                self.assertEqual(expected, membership.has_new_majority(group(0, member(), *others), ['kv-0', 'kv-1', 'kv-2']))
