import os
import unittest
from unittest import mock

from cdk8s_patterns.rabbitmq.controller import engine

DECLARED = {'members': ['events-0', 'events-1'], 'hosts': ['events-0.events-headless', 'events-1.events-headless'],
        'virtualHosts': [{'name': '/', 'queues': [{'name': 'log', 'type': 'stream'}], 'links': []}],
        'removed': [], 'plugins': [], 'claims': []}
NODES = [{'name': 'rabbit@' + host, 'running': True} for host in DECLARED['hosts']]


def observed(*features):
    """The observed state if the first member responds, and the requested versions."""
    one = engine.Engine('shop')
    one.want, one.hosts = DECLARED, dict(zip(DECLARED['members'], DECLARED['hosts']))
    one.management = mock.Mock()
    one.management.get.side_effect = lambda *path: {'nodes': NODES, 'feature-flags': list(features), 'queues': []}.get(path[0])
    with mock.patch.object(engine, 'version', side_effect=lambda host: '4.3.6'):
        return one.observe_cluster({name: {'leaving': False} for name in DECLARED['members']})


class DeclaredStreams(unittest.TestCase):
    def test_are_taken_from_the_declaration(self):
        self.assertTrue(observed()['streams'])


class QueueList(unittest.TestCase):
    def test_is_new_in_each_loop_while_a_pod_terminates_that_the_configuration_still_declares(self):
        for leaving, lists in ((False, 1), (True, 3)):
            one = engine.Engine('shop')
            one.want, one.management = DECLARED, mock.Mock()
            one.management.get.side_effect = lambda *path: {'nodes': NODES, 'feature-flags': [], 'queues': []}.get(path[0])
            for _ in range(3):
                one.observe_cluster({'events-0': {'leaving': False}, 'events-1': {'leaving': leaving}})
            self.assertEqual(lists, [call.args[0] for call in one.management.get.call_args_list].count('queues'))


class AdministratorPassword(unittest.TestCase):
    def test_members_are_unknown_without_it(self):
        with mock.patch.dict(os.environ, clear=True), mock.patch.object(engine, 'member_state', return_value={'ready': True}):
            self.assertEqual({}, engine.Engine('shop').observe(DECLARED, {})['nodes'])


class NodeVersions(unittest.TestCase):
    def test_are_only_requested_if_a_feature_flag_is_disabled(self):
        self.assertEqual({}, observed({'name': 'a', 'state': 'enabled', 'stability': 'required'})['versions'])
        self.assertEqual({'events-0': '4.3.6', 'events-1': '4.3.6'}, observed({'name': 'a', 'state': 'disabled', 'stability': 'stable'})['versions'])

    def test_are_none_for_a_member_that_does_not_respond(self):
        with mock.patch.object(engine.Management, 'get', side_effect=OSError):
            self.assertIsNone(engine.version('events-0'))


class FeatureFlags(unittest.TestCase):
    def test_are_enabled_one_after_the_other(self):
        one = engine.Engine('shop')
        one.management = mock.Mock()
        one.act('enable', ['a', 'b'])
        self.assertEqual([('feature-flags', name, 'enable') for name in 'ab'], [call.args[0] for call in one.management.put.call_args_list])


class RemoveObjects(unittest.TestCase):
    def test_deletes_the_paths_in_order(self):
        one = engine.Engine('shop')
        one.management = mock.Mock()
        one.act('remove', {'what': 'the queue a in /', 'paths': [['queues', '/', 'a'], ['policies', '/', 'queue a']]})
        self.assertEqual([mock.call('queues', '/', 'a'), mock.call('policies', '/', 'queue a')], one.management.delete.call_args_list)


class RequiredPlugins(unittest.TestCase):
    def test_are_checked_until_all_running_nodes_have_them(self):
        one = engine.Engine('shop')
        one.want, one.management = {'plugins': ['rabbitmq_shovel']}, mock.Mock()
        some, others = {'running': True, 'enabled_plugins': ['rabbitmq_shovel']}, {'running': True, 'enabled_plugins': []}
        one.management.get.side_effect = [[some, others], [some, {'running': False}]]
        self.assertEqual([False, True, True], [one.has_plugins() for _ in range(3)])

    def test_are_not_checked_without_links(self):
        one = engine.Engine('shop')
        one.want, one.management = {'plugins': []}, mock.Mock()
        self.assertTrue(one.has_plugins())
        one.management.get.assert_not_called()


class QueueRequests(unittest.TestCase):
    def requests(self, *rounds):
        """How often all queues were requested. Each round has a time in seconds, whether a member is being removed, and the members of the stream."""
        one = engine.Engine('shop')
        one.all_queues = mock.Mock()
        for seconds, leave, members in rounds:
            one.all_queues.return_value = [{'type': 'stream', 'members': members}]
            with mock.patch.object(engine.time, 'monotonic', return_value=seconds):
                one.refresh_queues(leave, {'events-0': {}, 'events-1': {}})
        return one.all_queues.call_count

    def test_members_are_its_replicas_or_the_node_that_has_it(self):
        one = engine.Engine('shop')
        one.management = mock.Mock()
        copies, alone, down = {'members': ['rabbit@events-0.a', 'rabbit@events-1.a']}, {'node': 'rabbit@events-1.a'}, {}
        one.management.get.return_value = [{'name': 'q', 'vhost': '/', 'type': 'stream', **where} for where in (copies, alone, down)]
        self.assertEqual([['events-0', 'events-1'], ['events-1'], ['']], [queue['members'] for queue in one.all_queues()])

    def test_are_repeated_periodically(self):
        both = ['events-0', 'events-1']
        self.assertEqual(2, self.requests((1000, False, both), (1003, False, both), (1059, False, both), (1060, False, both)))

    def test_are_made_in_each_round_while_a_member_is_being_removed(self):
        both = ['events-0', 'events-1']
        self.assertEqual(2, self.requests((1000, True, both), (1003, True, both)))

    def test_are_made_in_each_round_while_a_stream_lacks_a_replica(self):
        self.assertEqual(3, self.requests((1000, False, ['events-0']), (1003, False, ['events-0']), (1006, False, ['events-0', 'events-1']),
                                       (1009, False, [])))
