import contextlib
import functools
import json
import os
import tempfile
import unittest
from unittest import mock

from cdk8s_patterns.common.watches import Watches
from cdk8s_patterns.engine import hooks
from cdk8s_patterns.engine.controller import controller
from cdk8s_patterns.postgresql.controller import engine
from postgresql.situations import OPTIONS
from programs import Messages


class FailedStep(unittest.TestCase):
    def test_a_failure_reports_the_step_and_the_message_of_the_server(self):
        budget = OSError('This pod has more than one PodDisruptionBudget')
        templates = {**controller.STEPS, 'reinitialize': 'can\'t reinitialize %s'}
        for step, argument, message in (('evict', 'orders-1', 'can\'t evict orders-1: %s'),
                                        ('provision', 'abc', 'can\'t provision databases and users: %s'),
                                        ('restore_secret', 'orders-system', 'can\'t restore the Secret orders-system: %s'),
                                        ('reinitialize', {'member': 'orders-1', 'because': 'x'}, 'can\'t reinitialize orders-1: %s')):
            self.assertEqual(message % budget, controller.failure_message(templates[step], argument, budget))
        self.assertEqual('can\'t evict orders-1: TimeoutError()', controller.failure_message(templates['evict'], 'orders-1', TimeoutError()))


class ReconcileLoop(unittest.TestCase):
    WANT = {'name': 'orders', 'members': ['orders-0'], 'databases': [], 'digest': 'abc', 'secrets': [{'name': 'orders-system', 'strings': {}}]}

    def loops(self, *steps, rejected=()):
        """The reportd message of each loop, and the output."""
        with mock.patch.object(controller, 'declared', return_value=self.WANT), \
                mock.patch.object(controller, 'StatusReport') as report, \
                mock.patch.object(controller, 'decide', side_effect=steps), contextlib.redirect_stdout(Messages()) as printed:
            runs = controller.Controller('want.json', 'ns', hooks.Engine('ns'))
            runs.name, runs.pods.statefulset = 'orders', {'metadata': {}, 'status': {}}
            runs.observe = lambda want: {'pods': {}}
            runs.act = lambda want, step, argument: self.reject(step, rejected)
            self.pauses = []
            for _ in steps:
                runs.loop()
                self.pauses.append(runs.pause)
            return [call[0][1] for call in report.return_value.waiting.call_args_list], printed.getvalue().splitlines()

    def reject(self, step, rejected):
        if step in rejected:
            raise OSError('no')

    def test_the_controller_prints_a_step_that_is_rejected_repeatedly_only_once(self):
        self.assertEqual(['evict "orders-1"', 'wait "can\'t evict orders-1: no"'],
                         self.loops(*[('evict', 'orders-1')] * 3, rejected=['evict'])[1])

    def test_the_controller_reports_what_it_waits_for_and_that_it_no_longer_waits(self):
        self.assertEqual((['a', 'a', None], ['wait "a"', 'done']), self.loops(('wait', 'a'), ('wait', 'a'), ('done', None)))

    def test_the_pause_is_longer_only_while_there_is_nothing_to_do(self):
        steps = [('done', None)] * 5 + [('wait', 'a'), ('done', None)]
        for idle, expected in ((None, [3] * 7), (6, [3, 3, 3, 6, 6, 3, 3])):
            with mock.patch.object(hooks.Engine, 'IDLE_PAUSE_SECONDS', idle):
                self.loops(*steps)
            self.assertEqual(expected, self.pauses)

    def test_watches_are_used_only_after_several_loops_without_a_step_a_wait_or_an_error(self):
        for other in (('wait', 'a'), ('evict', 'orders-1'), OSError('no')):
            with mock.patch.object(Watches, 'begin_loop') as begin:
                self.loops(*[('done', None)] * 4, other, ('done', None))
            self.assertEqual([False] * 4 + [True, False], [call[0][0] for call in begin.call_args_list])

    def test_an_outdated_answer_leads_to_no_step_and_completes_no_apply(self):
        with mock.patch.object(Watches, 'are_current', return_value=False):
            self.assertEqual(([], []), self.loops(*((step, 'orders-1') for step in ('wait', *controller.STEPS))))
            with mock.patch.object(controller.ApplyStatus, 'is_pending', return_value=True):
                self.assertEqual(([], []), self.loops(('done', None)))

    def test_a_failed_step_hides_no_other_reason(self):
        runs, problems = controller.Controller('want.json', 'ns', hooks.Engine('ns')), [hooks.Problem('Reason', 'a problem')]
        for step, following, why in (('evict', None, 'no; a problem'), ('provision', ('evict', 'orders-0'), 'no; a problem'),
                                     ('provision', ('wait', 'a wait; no; a problem'), 'a wait; no; a problem')):
            with mock.patch.object(controller, 'decide', return_value=following):
                self.assertEqual(why, runs.explain(self.WANT, {'pods': {}}, problems, step, 'no'))

    def test_the_controller_reports_a_step_that_succeeds_repeatedly_without_effect(self):
        steps = [('evict', 'orders-1'), ('evict', 'orders-2')] * (controller.MAX_REPEATS - 1)
        self.assertEqual(['a'], self.loops(*steps, ('wait', 'a'), *steps)[0])
        self.assertEqual(['this step is repeated without effect, see the logs of the members: evict "orders-1"'], self.loops(*steps, steps[0])[0])

    def test_the_controller_reports_nothing_during_a_step_and_an_error_if_the_step_is_rejected(self):
        self.assertEqual(([], ['evict "orders-1"']), self.loops(('evict', 'orders-1')))
        self.assertEqual((['can\'t evict orders-1: no'], ['evict "orders-1"', 'wait "can\'t evict orders-1: no"']),
                         self.loops(('evict', 'orders-1'), rejected=['evict']))


class RunStep(unittest.TestCase):
    """The steps that are the same for all engines, and those of one engine."""

    def setUp(self):
        self.engine = mock.Mock(STEPS={}, DELETES={}, provisioned=None)
        self.controller = controller.Controller('want.json', 'ns', self.engine)
        self.controller.pods, self.controller.secrets = mock.Mock(), mock.Mock()

    def act(self, step, argument):
        self.controller.act(ReconcileLoop.WANT, step, argument)

    def test_the_controller_evicts_a_pod_and_frees_a_node(self):
        self.act('evict', 'orders-1')
        self.act('free_node', 'orders-2')
        self.assertEqual([mock.call.evict('orders-1'), mock.call.withdraw_approval(), mock.call.free_node('orders-2')],
                         self.controller.pods.method_calls)

    def test_a_changed_password_that_cannot_be_provisioned_is_reported(self):
        for provisioned, possible, problems in (('old', False, 1), ('old', True, 0), ('abc', False, 0), (None, False, 0)):
            self.engine.provisioned, self.engine.can_provision.return_value = provisioned, possible
            self.assertEqual(problems, len(self.controller.postponed_changes(ReconcileLoop.WANT, {})))

    def test_the_controller_restores_a_secret(self):
        self.act('restore_secret', 'orders-system')
        self.controller.secrets.restore.assert_called_once_with({'name': 'orders-system', 'strings': {}})

    def test_the_controller_remembers_what_was_provisioned_only_if_it_succeeded(self):
        self.engine.provision.side_effect = OSError('read-only')
        with self.assertRaises(OSError):
            self.act('provision', 'abc')
        self.assertIsNone(self.engine.provisioned)
        self.engine.provision.side_effect = None
        self.act('provision', 'abc')
        self.assertEqual('abc', self.engine.provisioned)

    def test_the_controller_delegates_other_steps_to_the_engine(self):
        self.act('failover', 'orders-1')
        self.engine.act.assert_called_once_with('failover', 'orders-1')

    def test_the_controller_does_nothing_while_it_waits(self):
        self.act('wait', 'no primary')
        self.act('done', None)
        self.assertEqual([], self.engine.method_calls + self.controller.pods.method_calls + self.controller.secrets.method_calls)


class ObserveCluster(unittest.TestCase):
    def test_the_controller_combines_the_state_of_pods_secrets_and_members(self):
        sample = mock.Mock(STEPS={}, DELETES={}, provisioned=None)
        runs = controller.Controller('want.json', 'ns', sample)
        runs.pods, runs.secrets = mock.Mock(statefulset={'metadata': {}}), mock.Mock()
        runs.pods.observe.return_value = {'settled': True, 'pods': {'orders-0': {}}, 'refused': {}}
        runs.removed_claims = mock.Mock(observe=lambda want: {'orders-1': 'uid'})
        runs.deleted_claims = mock.Mock(observe=list)
        runs.secrets.missing.return_value = {}
        sample.observe.side_effect = lambda want, pods: {'members': dict.fromkeys(pods), 'leader': None}
        sample.provisioned = 'abc'
        self.assertEqual({'settled': True, 'pods': {'orders-0': {}}, 'refused': {}, 'members': {'orders-0': None}, 'leader': None, 'gone': {},
                          'provisioned': 'abc', 'deletable_claims': {'orders-1': 'uid'}, 'deleted_claims': ['orders-0'],
                          'recalled': [], 'recall': None, 'is_recall_due': False, 'added': []}, runs.observe(ReconcileLoop.WANT))


class CompleteLoop(unittest.TestCase):
    """From the declaration to the API server, with the PostgreSQL engine."""
    PATH = '/api/v1/namespaces/ns/'
    NAMES = ['orders-0', 'orders-1', 'orders-2']
    CONFIG = {'ttl': 20, 'synchronous_mode': 'quorum', 'synchronous_mode_strict': True, 'synchronous_node_count': 1}
    WANT = {'name': 'orders', 'members': NAMES, 'hosts': NAMES, 'claims': [], 'psql': 'psql', 'config': CONFIG, **OPTIONS}
    STATEFULSET = {'apiVersion': 'apps/v1', 'kind': 'StatefulSet', 'metadata': {'name': 'orders', 'uid': 'u', 'generation': 1},
                   'spec': {'replicas': 2, 'selector': {'matchLabels': {'app': 'orders'}}},
                   'status': {'observedGeneration': 1, 'updateRevision': 'r2'}}

    def setUp(self):
        self.requests = []
        ready = {'conditions': [{'type': 'Ready', 'status': 'True'}]}
        self.pods = [{'metadata': {'name': name, 'labels': {'controller-revision-hash': 'r1'}}, 'status': ready} for name in self.NAMES]
        config = json.dumps({**self.CONFIG, 'cdk8s_patterns': {'receivers': self.NAMES}})
        self.objects = {
            '/apis/apps/v1/namespaces/ns/statefulsets/orders': self.STATEFULSET,
            **{'/apis/apps/v1/namespaces/ns/controllerrevisions/' + name: {'data': name} for name in ('r1', 'r2')},
            self.PATH + 'pods?labelSelector=app%3Dorders': {'items': self.pods},
            self.PATH + 'configmaps/orders-config': {'metadata': {'annotations': {'config': config}}},
            self.PATH + 'configmaps/orders-sync': {'metadata': {'annotations': {'leader': 'orders-1', 'sync_standby': 'orders-0,orders-2'}}},
        }

    def kube(self, method, path, *body):
        if method != 'GET':
            self.requests.append((method, path.replace(self.PATH, '')))
        return self.objects[path] if method == 'GET' else {}

    def patroni(self, host, method, path, *body):
        if method != 'GET':
            self.requests.append((method, path))
        return {'role': 'primary', 'state': 'running'} if host == 'orders-1' else {
            'role': 'replica', 'state': 'running', 'replication_state': 'streaming'}

    def loops(self, number):
        inside = json.dumps({'slots': [], 'streaming': ['orders-0', 'orders-2'], 'databases': ['postgres']})
        with tempfile.TemporaryDirectory() as folder, contextlib.redirect_stdout(Messages()) as printed, \
                mock.patch.object(controller.kube_api, 'call', self.kube), mock.patch.object(engine.patroni_api, 'call', self.patroni), \
                mock.patch.object(controller, 'StatusReport', functools.partial(controller.StatusReport, call=self.kube)), \
                mock.patch.object(engine.Engine, 'sql', lambda *_, **__: inside), \
                mock.patch.object(engine.Engine, 'lacking_in_image', return_value=[]):
            path = os.path.join(folder, 'want.json')
            with open(path, 'w') as file:
                json.dump(self.WANT, file)
            runs = controller.Controller(path, 'ns', engine.Engine('ns'))
            for _ in range(number):
                runs.loop()
        return printed.getvalue().splitlines()

    def test_the_controller_provisions_databases_and_evicts_an_outdated_pod(self):
        self.assertEqual(['provision', 'evict "orders-2"'], self.loops(2))
        self.assertEqual([('POST', 'pods/orders-2/eviction')], self.requests)

    def test_a_controller_that_saw_the_template_change_leaves_time_for_its_replacement(self):
        path = '/apis/apps/v1/namespaces/ns/statefulsets/orders'
        for seconds, evictions in ((15, 0), (0, 2)):
            self.objects[path] = {**self.STATEFULSET, 'status': {'observedGeneration': 1, 'updateRevision': 'r1'}}
            with mock.patch.object(engine.Engine, 'provision', lambda *_: self.objects.update({path: self.STATEFULSET})), \
                    mock.patch.object(controller, 'NEW_REVISION_SECONDS', seconds):
                self.assertEqual(evictions, self.loops(3).count('evict "orders-2"'))

    def test_failed_provisioning_does_not_block_the_rollout_and_is_retried_later(self):
        with mock.patch.object(engine.Engine, 'provision', side_effect=OSError('no')) as provision:
            self.assertEqual('evict "orders-2"', self.loops(2)[-1])
            self.assertEqual(1, provision.call_count)
            with mock.patch.object(controller, 'PROVISION_RETRY_SECONDS', 0):
                self.loops(2)
            self.assertEqual(3, provision.call_count)

    def test_a_problem_of_the_engine_reaches_the_annotation_and_the_events(self):
        with mock.patch.object(engine.Engine, 'problems', return_value=[hooks.Problem('SettingRejected', 'bad', True)]):
            self.assertEqual('wait "the rolling update is paused; bad"', self.loops(4)[-1])
        self.assertEqual(2, self.requests.count(('POST', 'events')))

    def test_an_error_of_any_hook_or_read_reaches_the_annotation_and_the_events(self):
        places = [(engine.Engine, hook) for hook in ('observe', 'problems', 'available', 'reconcile', 'provision')]
        for target, name in [*places, (controller, 'declared'), (controller.Pods, 'get_statefulset')]:
            for error in (OSError('refused'), TypeError('a bug')):
                if name != 'get_statefulset' or isinstance(error, OSError):
                    with self.subTest(name=name, error=error), mock.patch.object(target, name, side_effect=error):
                        self.setUp()
                        self.pods[2]['metadata']['deletionTimestamp'] = 'now'
                        self.assertIn(str(error), ' '.join(self.loops(3)))
                        self.assertLessEqual({('POST', 'events'), ('PATCH', 'configmaps/orders-status')},
                                             set(self.requests))

    def test_the_controller_reports_what_it_waits_for(self):
        self.pods[2]['metadata']['deletionTimestamp'] = 'now'
        self.assertEqual(['provision', 'wait "orders-2 is terminating"'], self.loops(4))
        self.assertEqual([('POST', 'events'), ('PATCH', 'configmaps/orders-status')], self.requests[:2])


if __name__ == '__main__':
    unittest.main()
