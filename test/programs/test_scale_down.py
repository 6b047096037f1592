import itertools
import unittest

from cdk8s_patterns.engine import scale_down

# the stopping member, the declared members, the primary, the streaming replicas, the terminating pods, the required confirmations; the step
SITUATIONS = {
    'the primary switches over to a remaining member': (2, 1, 2, [0, 1], [1, 2], 1, scale_down.SWITCHOVER),
    'the primary switches over once the only remaining member is streaming': (4, 3, 4, [1], [3, 4], 1, scale_down.SWITCHOVER),
    'the primary does not switch over to another removed member': (2, 1, 2, [1], [1, 2], 1, 'hold'),
    'the primary does not switch over to a declared member that is terminating': (2, 1, 2, [0, 1], [0, 1, 2], 1, 'hold'),
    'the primary waits until a remaining member is streaming': (2, 1, 2, [], [1, 2], 1, 'hold'),
    'a replica waits while a removed member is the primary': (1, 1, 2, [0, 1], [1, 2], 1, 'hold'),
    'a replica waits without a primary: its vote may be needed': (1, 1, None, [], [1, 2], 1, 'hold'),
    'a replica stops when remaining members are the primary and a synchronous standby': (4, 3, 0, [1, 3], [3, 4], 1, None),
    'a replica waits if no remaining standby can confirm': (4, 3, 0, [3], [3, 4], 1, 'hold'),
    'a replica waits if too few remaining standbys can confirm': (4, 3, 0, [1, 3], [3, 4], 2, 'hold'),
    'the last replica waits until commits require no confirmation': (1, 1, 0, [1, 2], [1, 2], 1, 'hold'),
    'the last replica stops when commits require no confirmation': (1, 1, 0, [1, 2], [1, 2], 0, None),
    'declared again: the primary switches over anyway': (2, 3, 2, [0, 1], [1, 2], 1, scale_down.SWITCHOVER),
    'declared again: a replica waits while another one is terminating': (1, 3, 0, [1, 2], [1, 2], 1, 'hold'),
    'declared again: the highest ordinal stops first while the other confirms': (2, 3, 0, [1, 2], [1, 2], 1, None),
    'declared again: a replica waits if the other one is not streaming': (2, 3, 0, [2], [1, 2], 1, 'hold'),
    'declared again: the other replica stops when the first is back': (1, 3, 0, [1, 2], [1], 1, None),
    'declared again: the other replica waits until the first is back': (1, 3, 0, [1], [1, 2], 1, 'hold'),
    'declared again: all stop at once if commits require no confirmation': (1, 3, 0, [1, 2], [1, 2], 0, None),
    'declared again: all stop at once if others confirm': (3, 5, 0, [1, 2, 3, 4], [3, 4], 2, None),
    'all members stop': (2, 0, 2, [0, 1], [0, 1, 2], 1, None),
    'the StatefulSet is deleted': (2, None, 2, [0, 1], [0, 1, 2], 1, None),
}


def name(number):
    return None if number is None else 'orders-%d' % number


def step(me, declared, leader, followers, terminating, confirmations):
    return scale_down.before_removal(name(me), declared, name(leader), [name(one) for one in followers], {name(one) for one in terminating},
                                     confirmations)


class StepBeforeShutdown(unittest.TestCase):
    def test_the_shutdown_step_depends_on_the_state_of_the_cluster(self):
        for title, (*situation, answer) in SITUATIONS.items():
            with self.subTest(title):
                self.assertEqual(answer, step(*situation))

    def combinations(self):
        """All combinations of the arguments of `step` with up to five members."""
        sets = [numbers for size in range(6) for numbers in itertools.combinations(range(5), size)]
        for declared, leader, followers, terminating, confirmations in itertools.product(
                (None, 0, 1, 3, 5), [None, *range(5)], sets, sets, (0, 1, 2)):
            if leader not in followers and (leader is not None or not followers):
                for me in terminating:
                    yield me, declared, leader, followers, terminating, confirmations

    def test_the_shutdown_step_keeps_the_invariants_in_all_combinations(self):
        for me, declared, leader, followers, terminating, confirmations in self.combinations():
            answer = step(me, declared, leader, followers, terminating, confirmations)
            stay = [one for one in followers if declared and one < declared and one not in terminating]
            situation = (me, declared, leader, followers, terminating, confirmations, answer)
            if not declared:
                self.assertIsNone(answer, 'no member waits if all stop: %s' % (situation,))
            elif answer == scale_down.SWITCHOVER:
                self.assertTrue(me == leader and stay, 'the primary switches over to a remaining member: %s' % (situation,))
            elif answer is None:
                self.assertTrue(leader is not None and leader < declared, 'no member stops before a remaining one is the primary: %s' % (situation,))
                others = [one for one in followers if one != me and one < declared]
                self.assertGreaterEqual(len(others if me < declared else stay), confirmations, 'enough members confirm: %s' % (situation,))
            elif leader is not None and leader < declared and leader != me:
                self.assertLess(len(stay), confirmations, 'no member waits without a reason: %s' % (situation,))

    def test_streaming_members_can_confirm_commits_after_all_released_members_have_stopped(self):
        for me, declared, leader, followers, terminating, confirmations in self.combinations():
            if me == min(terminating) and declared:
                released = {one for one in terminating if step(one, declared, leader, followers, terminating, confirmations) is None}
                remaining = [one for one in followers if one < declared and one not in released]
                self.assertTrue(not released or len(remaining) >= confirmations, (declared, leader, followers, terminating, confirmations))


class ScaledDown(unittest.TestCase):
    def test_is_scaled_down_is_true_for_ordinals_that_are_not_declared_unless_no_member_is(self):
        self.assertEqual([False, True, True], [scale_down.is_scaled_down(name(number), 1) for number in range(3)])
        self.assertFalse(scale_down.is_scaled_down(name(2), 0))
        self.assertFalse(scale_down.is_scaled_down(name(2), None))

    def test_is_scaled_down_compares_ordinals_as_numbers(self):
        self.assertFalse(scale_down.is_scaled_down('orders-2-9', 10))
        self.assertTrue(scale_down.is_scaled_down('orders-2-10', 9))


if __name__ == '__main__':
    unittest.main()
