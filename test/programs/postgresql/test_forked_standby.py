import unittest

from cdk8s_patterns.postgresql.controller import engine
from postgresql.situations import LEADER, REPLICA


def after(*checks):
    """Returns whether the standby is healthy, and whether its WAL is examined, after checks of the primary and the standby."""
    controller = engine.Engine('shop')
    controller.hosts = lambda: {'a': 'a', 'b': 'b'}
    for primary, standby in checks:
        controller.member = {'a': {**LEADER, **primary}, 'b': {**REPLICA, **standby}}.get
        controller.query_members()
    return controller.healthy(controller.members['b']), controller.members['b']['idle']


AHEAD = {'position': 300, 'replayed': 300}


class StreamingStandby(unittest.TestCase):
    def test_is_examined_as_long_as_it_stays_ahead_of_the_primary(self):
        for checks in 2, 3, 4:
            self.assertEqual((False, True), after(*[({'position': 200 + i}, AHEAD) for i in range(checks)]))

    def test_is_healthy_if_the_order_of_the_responses_or_a_timeline_explains_its_position(self):
        for name, checks in {
            'one check': [({}, AHEAD)],
            'it responds later each time': [({}, AHEAD), ({'position': 350}, {'position': 400, 'replayed': 400})],
            'the primary has reached it': [({}, AHEAD), ({'position': 300}, AHEAD)],
            'the primary has another timeline': [({'timeline': 4}, AHEAD)] * 2,
            'the position of the primary is unknown': [({'position': None}, AHEAD)] * 2,
            'its own position is unknown': [({}, {'replayed': None})] * 2,
            'there is no primary': [({'role': 'replica'}, AHEAD)] * 2,
        }.items():
            with self.subTest(name):
                self.assertEqual((True, False), after(*checks))
