"""Programs of third-party engines that use the previous names of modules and hooks."""
import os
import unittest
from unittest import mock

from cdk8s_patterns.engine.controller import controller, order
from cdk8s_patterns.engine.deprecated import founding, hand_over, leaving, verbs
from cdk8s_patterns.engine.member import peers, renewal, role_label, supervise
from postgresql import situations


class Engine(verbs.Engine):
    def __init__(self, namespace):
        super().__init__(namespace)
        self.problems = self.available = 'an attribute of its own'

    def reconcile(self):
        raise AssertionError('a method of its own')

    def see(self, want, pods):
        return {**super().see(want, pods), 'extra': 1}


def decide(engine, **changes):
    seen = situations.seen({i: situations.pod(ready=changes.get('ready', True)) for i in range(3)}, dict.fromkeys(range(3), situations.REPLICA))
    return order.decide(engine.as_hooks(), situations.want(), {**seen, **changes})


def engine_with(**results):
    return type('Engine', (Engine,), {hook: lambda *_, result=result: result for hook, result in results.items()})('ns')


class DeprecatedNames(unittest.TestCase):
    def test_the_controller_calls_each_hook_by_its_previous_name(self):
        for hook in ('note', 'hand_over', 'correct', 'copy_anew', 'finish'):
            self.assertEqual((hook, 1), decide(engine_with(**{hook: (hook, 1)})))
        self.assertEqual(('heal', 1), decide(engine_with(works=False, heal=('heal', 1))))
        self.assertEqual(('done', None), decide(engine_with(confirmed=False), provisioned=None))
        self.assertEqual(('wait', 'x; x; x'), decide(engine_with(ails='x'), ready=False))
        self.assertEqual({'members': {}, 'leader': None, 'extra': 1}, Engine('ns').as_hooks().observe({}, {}))

    def test_an_engines_own_attributes_are_not_taken_for_new_hooks(self):
        self.assertEqual((('done', None), []), (decide(Engine('ns')), Engine('ns').as_hooks().problems({}, {})))

    def test_the_engine_and_the_controller_share_the_provisioned_digest(self):
        engine = Engine('ns')
        controller.Controller('want.json', 'ns', engine.as_hooks()).act({}, 'provision', 'abc')
        self.assertEqual('abc', engine.provisioned)

    def test_the_pre_stop_hook_calls_each_hook_by_its_previous_name(self):
        class Member(verbs.Member):
            pass_on = mock.Mock()

            def look(self, declared, away):
                status = {'leads': True, 'works': True, 'follows': ['a-1']}
                return verbs.Look(leaving.before_stopping(self.name, status, {'a-0': True, 'a-1': False}, (None, None), None))

        with mock.patch.dict(os.environ, HOSTNAME='a-0'), \
                mock.patch('sys.argv', ['hand_over.py', '480']), \
                mock.patch.object(peers, 'find_statefulset', return_value={'metadata': {}, 'spec': {'replicas': 2}}):
            hand_over.switchover.run_with_arguments(Member)
        Member.pass_on.assert_called_once_with(('hand over',), away=False)

    def test_functions_keep_their_previous_names_and_results(self):
        self.assertEqual(('found', '7'), founding.found_anew({'members': []}, {'finished': True, 'version': '7'}, {}))
        self.assertEqual((role_label.release, renewal.Renewal.on_change, supervise.signals.catch),
                         (role_label.give_back, renewal.Renewal.tell, supervise.block))
