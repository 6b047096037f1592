import unittest
from unittest import mock

from cdk8s_patterns.rabbitmq.controller import engine

NODE = {'name': 'rabbit@events-0.a', 'running': True, 'enabled_plugins': ['acme'], 'applications': [{'name': 'acme'}]}


def problems(used=(), outdated=False, ready=True, seconds=30, **node):
    """The subject of each problem, and whether it holds the rollout."""
    hooks, pods = engine.Engine('shop'), {'events-0': {'outdated': outdated, 'ready': ready, 'leaving': False}}
    responses = {'nodes': [{**NODE, **node}], 'deprecated-features': [{'name': name} for name in used]}
    hooks.want, hooks.management = {'plugins': ['acme'], 'deniedFeatures': ['global_qos']}, mock.Mock(get=lambda *path: responses[path[0]])
    with mock.patch.object(engine.time, 'monotonic', side_effect=[0, seconds]):
        hooks.observe_settings(pods)
        found = hooks.problems(hooks.want, {'pods': pods, 'outsiders': [], 'nodes': {}, 'lacks_leader': False,
                                            **hooks.observe_settings(pods)})
    return [(problem.message.partition(' is ')[0], problem.holds_rollout) for problem in found]


class RejectedSettings(unittest.TestCase):
    def test_a_denied_feature_in_use_holds_the_rollout(self):
        self.assertEqual([('the deprecated feature global_qos', True)], problems(['global_qos', 'permitted'], outdated=True))

    def test_a_feature_is_not_reported_if_it_is_unused_or_no_pod_is_outdated(self):
        self.assertEqual([], problems(outdated=True) + problems(['global_qos']))

    def test_an_enabled_plugin_that_does_not_run_is_reported(self):
        self.assertEqual([('the plugin acme', False)], problems(applications=[]))

    def test_a_plugin_is_not_reported_for_a_member_that_is_starting_stopped_or_outdated(self):
        for state in ({'seconds': 29}, {'ready': False}, {'running': False}, {'enabled_plugins': []}):
            self.assertEqual([], problems(applications=[], **state), state)

    def test_a_member_with_its_previous_settings_holds_the_rollout_until_others_are_declared(self):
        hooks, tagged = engine.Engine('shop'), {'rejected_settings': 'a,b'}
        hooks.hosts = {'events-0': 'host'}
        for tags, outdated, expected in ((tagged, False, [True]), (tagged, True, []), ({}, False, [])):
            pods = {'events-0': {'outdated': outdated, 'last_exit': 'BOOT FAILED'}}
            with mock.patch.object(engine.Management, 'get', return_value={'node_tags': tags}):
                rejected = hooks.rejected_settings(pods, {'events-0': {'serves': True}})
            found = hooks.problems({}, {'pods': pods, 'rejected': rejected, 'denied_in_use': [], 'missing_plugins': {},
                                        'lacks_leader': False, 'outsiders': [], 'nodes': {}, 'changed_source': None})
            self.assertEqual(expected, [one.holds_rollout and 'change of a, b (BOOT FAILED)' in one.message for one in found])
