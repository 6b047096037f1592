import unittest
from unittest import mock

from cdk8s_patterns.postgresql.controller import engine, repair, retained_wal, wal
from cdk8s_patterns.postgresql.member import base_backup, member
from postgresql.situations import EMPTY, cluster, want


class WithoutMajority(unittest.TestCase):
    def test_a_member_that_is_only_behind_is_copied_and_a_forked_one_does_not_block_it(self):
        seen = cluster(broken=[1, 2], unrecoverable={'orders-1': wal.REMOVED, 'orders-2': wal.BEHIND})
        self.assertEqual(('reinitialize', {'member': 'orders-2', 'because': wal.BEHIND}), repair.next_step(want(), seen))

    def test_the_next_member_keeps_its_data_until_that_copy_is_complete(self):
        seen = cluster(broken=[1, 2], unrecoverable={'orders-2': wal.BEHIND})
        seen['members']['orders-1'] = {**EMPTY, 'state': 'creating replica'}
        self.assertIn('it is copied after orders-1', repair.next_step(want(), seen)[1])


class RemovedMember(unittest.TestCase):
    def test_is_not_copied_again(self):
        seen = cluster(members=5, broken=[4], unrecoverable={'orders-4': wal.BEHIND})
        self.assertIsNone(repair.while_pods_change(want(3), seen))

    def test_keeps_its_claim_while_the_sync_state_names_it(self):
        self.assertIn('quorum', engine.Engine('ns').needs_claim('orders-4', want(3), cluster(members=5)))
        self.assertIsNone(engine.Engine('ns').needs_claim('orders-4', want(3), cluster()))

    def test_does_not_stay_for_the_election_after_a_stopping_primary(self):
        primary = 'orders-0', {'role': 'primary', 'state': 'running'}
        found = ({'role': 'replica', 'state': 'running'}, {'orders-0': True, 'orders-1': True}, primary, None, []), {}
        with mock.patch.object(member.neighbours, 'observe', return_value=found):
            steps = [member.Member('orders-1', '', '', '').observe(declared, away=False).step for declared in (3, 1)]
        self.assertEqual(['linger', None], steps)


class Copy(unittest.TestCase):
    def test_is_given_up_only_if_another_member_has_the_lock(self):
        for lock, expected in (({'leader': 'orders-1'}, True), ({'leader': 'orders-0'}, False), ({}, False), (OSError(), False)):
            with mock.patch.object(base_backup.neighbours, 'store', return_value=mock.Mock(annotations=mock.Mock(side_effect=[lock]))):
                self.assertEqual(expected, base_backup.has_successor('orders-0'))


class RetainedWal(unittest.TestCase):
    def test_is_reported_from_128_mib_and_with_the_way_out_if_the_user_has_removed_the_limit(self):
        seen = cluster(retained={'limit': -1, 'slots': {'orders_1': 127, 'orders_2': 3000}})
        (problem,) = retained_wal.problems(want(), seen)
        self.assertIn('at least 2048 MiB of WAL for orders-2: start it, or remove the setting', problem.message)
