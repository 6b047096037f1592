import unittest

from cdk8s_patterns.mysql.member import stalled_recovery

STALLED = {'state': 'RECOVERING', 'executed': 'g:1-5', 'group': {'a': 'ONLINE', 'b': 'ONLINE', 'c': 'RECOVERING'}}


def first_restart(changes=lambda _: {}, is_busy=lambda _: False):
    """Returns the second in which the member restarts, or None. The arguments describe it in each second."""
    recovery = stalled_recovery.StalledRecovery(lambda _: str(int(is_busy(now))))
    for now in range(1000):
        if recovery.needs_restart({**STALLED, **changes(now)}, now):
            return now
    return None


class RecoveringMember(unittest.TestCase):
    def test_restarts_90_seconds_after_its_last_work(self):
        self.assertEqual(91, first_restart())
        self.assertEqual(591, first_restart(is_busy=lambda now: now <= 500))
        self.assertEqual(591, first_restart(lambda now: {'executed': 'g:1-%d' % min(now, 500)}))
        self.assertEqual(591, first_restart(lambda now: {'state': 'ONLINE'} if now < 500 else {}))

    def test_keeps_running_while_it_applies_slowly_or_the_quorum_needs_it(self):
        self.assertIsNone(first_restart(lambda now: {'executed': 'g:1-%d' % (now // 80)}))
        for others in ['ONLINE'], ['ONLINE', 'RECOVERING'], ['ONLINE', 'UNREACHABLE']:
            group = dict(enumerate([*others, 'RECOVERING']))
            self.assertIsNone(first_restart(lambda _, group=group: {'group': group}))
