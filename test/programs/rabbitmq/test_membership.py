import unittest

from cdk8s_patterns.engine.controller import order, placement
from cdk8s_patterns.rabbitmq.controller import engine, membership

NAMES = ['events-0', 'events-1', 'events-2']
OLD, NEW = '2026-01-01T00:00:00Z', '2026-02-01T00:00:00Z'
START_BOTH = ('events-1 runs on the node that has the volume of events-2, and both may have data: to start both, '
              'apply scheduling.hostSpread PREFERRED, and delete their pods')


def pods(created=NEW):
    """The last pod can't be scheduled, and the second one runs on the node of its volume."""
    def pod(node, claimed_on, created=OLD):
        return {'node': node, 'pending': not node, 'unschedulable': None if node else 'no node', 'own_node': True,
                'ready': False, 'leaving': False, 'stuck': None,
                'claim': {'created': created, 'bound': True, 'node': claimed_on}}
    return dict(zip(NAMES, (pod('a', 'a'), pod('b', 'b', created), pod(None, 'b'))))


def queue(ordinals, messages=1):
    return {'members': ['events-' + ordinal for ordinal in ordinals], 'messages': messages}


class InterruptedScaleDown(unittest.TestCase):
    def test_is_reported_if_the_running_members_are_no_majority_without_the_removed_ones(self):
        for nodes, running, declared, problems in (('01234', '01', 3, 1), ('01234', '012', 3, 0), ('012', '0', 3, 0), ('012', '0', 1, 0)):
            seen = {'nodes': {'events-' + one: {'running': one in running} for one in nodes}, 'declared': declared, 'pods': {}}
            self.assertEqual(problems, len(membership.majority_problems(seen)), (nodes, running, declared))


class UnscheduledMembers(unittest.TestCase):
    def advice(self, queues, running='01'):
        cluster = {'nodes': {name: {'running': name[-1] in running} for name in NAMES}, 'queues': queues}
        seen = {'leader': None, 'pods': pods(OLD), 'members': dict.fromkeys(NAMES[:2], {'empty': False}),
                'statefulset': {'namespace': 'shop'},
                'replicated_elsewhere': membership.replicated_elsewhere(pods(OLD), cluster)}
        return placement.advice({'members': NAMES}, seen, bool)

    def test_can_be_replaced_if_each_queue_has_a_majority_without_them(self):
        for queues in ([], [queue('012')], [queue('0'), queue('01', None)]):
            self.assertIn('delete pvc/data-events-2 pod/events-2', self.advice(queues))

    def test_are_kept_if_their_data_may_be_needed(self):
        for queues in (None, [queue('2')], [queue('012'), queue('12')], [queue('012', None)]):
            self.assertEqual(START_BOTH, self.advice(queues), queues)
        self.assertEqual(START_BOTH, self.advice([], running='0'))

    def test_are_named_with_one_way_out_while_no_member_responds(self):
        seen = {'members': {}, 'pods': pods(), 'kept_claims': [], 'leader': None, 'orders': None, 'gone': {}, 'settled': False}
        self.assertEqual(('wait', 'the management API is unavailable: events-0, events-1 and events-2, which can\'t be scheduled '
                          '(no node), don\'t respond; ' + START_BOTH), order.decide(engine.Engine('shop'), {'members': NAMES}, seen))

    def test_are_named_when_a_command_gets_no_majority(self):
        seen = {'members': {}, 'pods': pods(), 'leader': None}
        self.assertEqual('timed out; events-2 can\'t be scheduled (no node); ' + START_BOTH,
                         order.explain_failure(engine.Engine('shop'), {'members': NAMES}, seen, 'timed out'))
