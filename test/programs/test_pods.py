import unittest
import urllib.error
from unittest import mock

from cdk8s_patterns.common import kube_api
from cdk8s_patterns.engine import approval, scheduling
from cdk8s_patterns.engine.controller import pods


class PodRequests(unittest.TestCase):
    DECLARED = {'name': 'orders', 'members': ['orders-0', 'orders-1']}
    STATEFULSET = {'metadata': {'generation': 4},
                   'spec': {'replicas': 2, 'selector': {'matchLabels': {'instance': 'orders', 'component': 'database'}}},
                   'status': {'observedGeneration': 4, 'updateRevision': 'r2'}}

    def setUp(self):
        self.kube = mock.Mock()
        patcher = mock.patch.object(kube_api, 'call', self.kube)
        patcher.start()
        self.addCleanup(patcher.stop)
        self.pods = pods.Pods('ns')
        self.pods.revisions.template = lambda revision: revision

    def requests(self):
        return [call[0] for call in self.kube.call_args_list]

    def test_the_controller_selects_the_pods_of_the_statefulset(self):
        found = [{'metadata': {'name': 'orders-%d' % i, 'labels': {'controller-revision-hash': 'r%d' % (i + 1)}}} for i in range(2)]
        self.kube.side_effect = [self.STATEFULSET, {'items': found}]
        seen = self.pods.observe(self.DECLARED)
        self.assertEqual(({'orders-0': True, 'orders-1': False}, True, {}),
                         ({name: pod['outdated'] for name, pod in seen['pods'].items()}, seen['settled'], seen['refused']))
        self.assertEqual([('GET', '/apis/apps/v1/namespaces/ns/statefulsets/orders'),
                          ('GET', '/api/v1/namespaces/ns/pods?labelSelector=instance%3Dorders%2Ccomponent%3Ddatabase')], self.requests())

    def test_the_controller_pods_are_not_settled_before_the_statefulset_controller_observed_the_change(self):
        changed = {**self.STATEFULSET, 'metadata': {'generation': 5}}
        self.kube.side_effect = [changed, {'items': []}, {'items': []}]
        self.assertEqual({'statefulset': {'generation': 5, 'reports': {}}, 'settled': False, 'declared': 2, 'pods': {}, 'refused': {}},
                         self.pods.observe(self.DECLARED))
        self.assertEqual(changed['status'], self.pods.statefulset['status'])

    def with_claim(self, pending, *claim):
        self.kube.side_effect = claim
        return self.pods.with_claims({'orders-1': {'uid': 'p', 'pending': pending}})['orders-1']['claim']

    def test_the_controller_reads_claims_only_while_a_pod_cannot_be_scheduled(self):
        metadata = {'uid': 'c', 'creationTimestamp': 'then', 'annotations': {pods.SELECTED_NODE: 'node-2'}}
        self.assertFalse(self.with_claim(False))
        self.kube.assert_not_called()
        bound = self.with_claim(True, {'metadata': metadata, 'spec': {'volumeName': 'pv'}})
        self.assertEqual({'created': 'then', 'bound': True, 'node': 'node-2'}, bound)
        self.assertEqual({'created': 'then', 'bound': False, 'node': 'node-2'}, self.with_claim(True, {'metadata': metadata, 'spec': {}}))
        self.assertIsNone(self.with_claim(True, urllib.error.HTTPError('https://api', 404, 'not found', {}, None)))

    def test_the_controller_reads_events_only_if_pods_are_missing(self):
        self.assertEqual({}, self.pods.rejections(self.DECLARED, {'orders-0': {}, 'orders-1': {}}))
        self.kube.assert_not_called()
        self.kube.return_value = {'items': []}
        self.assertEqual({}, self.pods.rejections(self.DECLARED, {'orders-0': {}}))

    def test_eviction_respects_pod_disruption_budgets(self):
        self.pods.evict('orders-1')
        [(method, path, body)] = self.requests()
        self.assertEqual(('POST', '/api/v1/namespaces/ns/pods/orders-1/eviction', 'Eviction'), (method, path, body['kind']))

    def test_the_controller_deletes_a_pod_and_its_claim_only_if_they_are_unchanged(self):
        self.with_claim(True, {'metadata': {'uid': 'c', 'creationTimestamp': 'then'}})
        self.kube.reset_mock(side_effect=True)
        self.pods.free_node('orders-1')
        self.assertEqual([('DELETE', '/api/v1/namespaces/ns/persistentvolumeclaims/data-orders-1', {'preconditions': {'uid': 'c'}}),
                          ('DELETE', '/api/v1/namespaces/ns/pods/orders-1', {'preconditions': {'uid': 'p'}})], self.requests())

    def test_the_controller_records_an_existing_confirmation_as_used(self):
        self.kube.return_value = {'metadata': {}}
        self.pods.statefulset = {'metadata': {'name': 'orders', 'annotations': {'other': 'x'}}}
        self.pods.withdraw_approval()
        self.kube.assert_not_called()
        self.pods.statefulset['metadata']['annotations'][approval.APPROVED] = 'orders-1.0'
        self.pods.withdraw_approval()
        [(method, path, body, _)] = self.requests()
        self.assertEqual(('PATCH', '/api/v1/namespaces/ns/configmaps/orders-status', {'data': {'used-approval': 'orders-1.0'}}),
                         (method, path, body))

    def test_the_controller_returns_the_creation_time_of_claims_with_a_volume(self):
        self.kube.side_effect = [{'metadata': {'creationTimestamp': 'then'}, 'spec': {'volumeName': 'pvc'}}, {'spec': {}},
                                 urllib.error.HTTPError('https://api', 404, 'not found', {}, None)]
        self.assertEqual({'data-orders-0': 'then'}, pods.claimed('ns', ['data-orders-0', 'data-orders-5', 'data-orders-6']))


class PodState(unittest.TestCase):
    def pod(self, metadata=None, conditions=(('Ready', 'True'),)):
        return {'metadata': {'labels': {'controller-revision-hash': 'r2'}, **(metadata or {})},
                'status': {'conditions': [{'type': name, 'status': status} for name, status in conditions]}}

    def test_a_pod_is_outdated_if_its_revision_is_not_the_current_one(self):
        self.assertFalse(pods.pod_state(self.pod(), 'r2')['outdated'])
        self.assertTrue(pods.pod_state(self.pod(), 'r3')['outdated'])
        self.assertTrue(pods.pod_state(self.pod({'labels': {}}), 'r3')['outdated'])

    def test_the_pod_state_contains_the_message_of_the_scheduler(self):
        def pending(condition):
            return {'metadata': {'labels': {}}, 'status': {'conditions': [dict(condition, type='PodScheduled')]}}
        self.assertEqual('0/3 nodes', pods.pod_state(pending({'status': 'False', 'message': '0/3 nodes'}), 'r2')['unschedulable'])
        self.assertIsNone(pods.pod_state(pending({'status': 'True'}), 'r2')['unschedulable'])
        self.assertIsNone(pods.pod_state({'metadata': {'labels': {}}}, 'r2')['unschedulable'])

    def test_a_pod_is_pending_only_if_the_scheduler_found_no_node(self):
        for status, reason, is_pending in (('False', 'Unschedulable', True), ('False', 'SchedulingGated', False), ('False', 'SchedulerError', False),
                                           ('True', None, False)):
            pod = {'metadata': {'labels': {}}, 'status': {'conditions': [{'type': 'PodScheduled', 'status': status, 'reason': reason}]}}
            self.assertEqual(is_pending, pods.pod_state(pod, 'r2')['pending'])

    def test_a_pod_requires_its_own_node_with_required_anti_affinity(self):
        def needs(kind, **term):
            affinity = {'podAntiAffinity': {kind: [{'topologyKey': scheduling.HOST, 'labelSelector': {'matchLabels': {'app': 'orders'}}, **term}]}}
            return pods.pod_state({'metadata': {'labels': {'app': 'orders', 'role': 'x'}}, 'spec': {'affinity': affinity}}, 'r2')['own_node']
        required = 'requiredDuringSchedulingIgnoredDuringExecution'
        self.assertTrue(needs(required))
        self.assertFalse(needs(required, topologyKey='topology.kubernetes.io/zone'))
        self.assertFalse(needs(required, labelSelector={'matchLabels': {'app': 'other'}}))
        self.assertFalse(needs(required, labelSelector={'matchExpressions': [{'key': 'app', 'operator': 'Exists'}]}))
        self.assertFalse(needs('preferredDuringSchedulingIgnoredDuringExecution'))

    def test_a_pod_is_leaving_if_it_has_a_deletion_timestamp(self):
        self.assertFalse(pods.pod_state(self.pod(), 'r2')['leaving'])
        self.assertTrue(pods.pod_state(self.pod({'labels': {}, 'deletionTimestamp': 'now'}), 'r2')['leaving'])

    def test_the_pod_state_contains_finalizers_and_the_reason_of_a_waiting_container(self):
        found = pods.pod_state(self.pod({'labels': {}, 'deletionTimestamp': 'now', 'finalizers': ['example.com/hold']}), 'r2')
        self.assertEqual(['example.com/hold'], found['finalizers'])
        for waiting, stuck in (({'reason': 'ErrImagePull', 'message': 'no such image'}, 'ErrImagePull: no such image'),
                               ({'reason': 'ContainerCreating'}, None), ({}, None)):
            pod = {'metadata': {'labels': {}}, 'status': {'containerStatuses': [{'state': {'running': {}}}, {'state': {'waiting': waiting}}]}}
            self.assertEqual(stuck, pods.pod_state(pod, 'r2')['stuck'])

    def test_a_pod_is_ready_if_its_ready_condition_is_true(self):
        self.assertTrue(pods.pod_state(self.pod(), 'r2')['ready'])
        self.assertFalse(pods.pod_state(self.pod(conditions=[('Ready', 'False')]), 'r2')['ready'])
        self.assertFalse(pods.pod_state(self.pod(conditions=[('PodScheduled', 'False')]), 'r2')['ready'])
        self.assertFalse(pods.pod_state({'metadata': {'labels': {}}}, 'r2')['ready'])

    def test_a_crash_loop_is_reported_with_the_termination_message(self):
        container = {'state': {'waiting': {'reason': 'CrashLoopBackOff'}}, 'lastState': {'terminated': {'message': 'bad\nsetting\n'}}}
        self.assertEqual('CrashLoopBackOff: bad setting', pods.start_failure(container))


class RejectedPods(unittest.TestCase):
    def test_rejected_pods_have_the_message_of_the_newest_event(self):
        def event(when, pod, message):
            return {'lastTimestamp': when, 'message': 'create Pod %s in StatefulSet orders failed error: %s' % (pod, message)}
        quota = 'pods "orders-1" is forbidden: exceeded quota: team'
        events = [event('2026-11-25T10:02:00Z', 'orders-1', quota), event('2026-11-25T10:01:00Z', 'orders-1', 'old'),
                  event('2026-11-25T10:02:00Z', 'orders-10', 'another'), event(None, 'orders-2', 'exists by now')]
        self.assertEqual({'orders-1': quota}, pods.creation_errors(events, {'orders-1': ''}))
        self.assertEqual({}, pods.creation_errors(events, {'orders-1': '2026-11-25T10:03:00Z'}))


if __name__ == '__main__':
    unittest.main()
