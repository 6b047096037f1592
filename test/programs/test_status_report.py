import unittest
from unittest import mock

from cdk8s_patterns.daemon import status_report

STATEFULSET = {'apiVersion': 'apps/v1', 'kind': 'StatefulSet', 'metadata': {'name': 'orders', 'uid': 'u', 'reports': {}}}


class StatusReport(unittest.TestCase):
    def setUp(self):
        self.time, self.object, self.events = 0, {**STATEFULSET, 'metadata': {**STATEFULSET['metadata'], 'reports': {}}}, []
        self.patches = []
        self.report = status_report.StatusReport('ns', 'orders-controller', self.call, lambda: self.time)

    def call(self, method, path, body, content_type=None):
        if method == 'PATCH':
            self.assertEqual(('/api/v1/namespaces/ns/configmaps/orders-status', 'application/merge-patch+json'), (path, content_type))
            [(key, text)] = body['data'].items()
            self.assertEqual('why', key)
            self.patches.append(text)
            self.object['metadata']['reports'] = {'why': text} if text else {}
        else:
            self.assertEqual(('POST', '/api/v1/namespaces/ns/events'), (method, path))
            self.events.append(body)

    def loops(self, *reasons, seconds=3):
        for reason in reasons:
            self.report.waiting(self.object, reason)
            self.time += seconds

    def reported(self):
        return [(event['type'], event['reason'], event['message'], event['count']) for event in self.events]

    def test_the_controller_reports_a_reason_after_the_second_check_and_only_once(self):
        self.loops('a')
        self.assertEqual([], self.patches)
        self.loops('a', 'a', 'a', 'a')
        self.assertEqual(['a'], self.patches)
        self.assertEqual([('Warning', 'Waiting', 'a', 1)], self.reported())

    def test_the_controller_removes_the_reason_immediately(self):
        self.loops('a', 'a', None, None)
        self.assertEqual(['a', None], self.patches)
        self.assertEqual([('Warning', 'Waiting', 'a', 1), ('Normal', 'Settled', 'the cluster is in its desired state', 1)], self.reported())

    def with_pod(self, *reasons, seconds=3, has_failure=False, refused=None, **changes):
        pod = {'uid': 'first', 'leaving': False, 'ready': False, 'stuck': None, 'pending': False, 'last_exit': None, **changes}
        for reason in reasons:
            self.report.observe({'pods': {'orders-0': pod}, 'refused': refused}, has_failure)
            self.loops(reason, seconds=seconds)
        return [event['type'] for event in self.events]

    def test_a_rolling_update_causes_no_warning(self):
        for uid in 'abc':
            self.with_pod('stops', 'stops', uid=uid, leaving=True, seconds=40)
            self.with_pod('starts', 'starts', uid=uid + ' again', seconds=40)
        self.assertEqual({'Normal'}, set(self.with_pod(None, uid='c again', ready=True)))
        self.assertEqual(['stops', 'starts'] * 3 + [None], self.patches)

    def test_a_new_pod_that_takes_too_long_causes_one_warning(self):
        self.assertEqual(['Normal'], self.with_pod(*'aaa', seconds=40))
        self.assertEqual(['Normal', 'Warning'], self.with_pod(*'aaa', seconds=400))

    def test_a_failure_causes_a_warning_at_once(self):
        for failure in ({'stuck': 'ImagePullBackOff'}, {'pending': True}, {'last_exit': 'no'}, {'has_failure': True}, {'refused': {'a': 'quota'}}):
            with self.subTest(failure):
                self.setUp()
                self.assertEqual(['Warning'], self.with_pod('a', 'a', **failure))

    def test_a_pod_that_has_run_for_long_causes_a_warning_at_once(self):
        self.with_pod(None, seconds=600, ready=True)
        self.assertEqual(['Warning'], self.with_pod('a', 'a'))

    def test_the_controller_does_nothing_without_a_reason(self):
        self.loops(None, None)
        self.assertEqual(([], []), (self.patches, self.events))

    def test_the_controller_reports_each_changed_reason(self):
        self.loops('a', 'a', 'b', 'b')
        self.assertEqual(['a', 'b'], self.patches)

    def test_the_controller_counts_repeated_reasons_and_reports_them_again_later(self):
        self.loops('a', 'a', 'b', 'b', 'a', 'a', 'b', 'b')
        self.assertEqual(['a', 'b', 'a', 'b'], self.patches)
        self.assertEqual([('a', 1), ('b', 1)], [(event['message'], event['count']) for event in self.events])
        self.time += status_report.REPEAT_SECONDS
        self.loops('a', 'a')
        self.assertEqual(('a', 3, '1970-01-01T00:00:03Z'), (self.events[-1]['message'], self.events[-1]['count'], self.events[-1]['firstTimestamp']))

    def test_event_refers_to_the_observed_object(self):
        self.loops('a', 'a')
        [event] = self.events
        self.assertEqual({'apiVersion': 'apps/v1', 'kind': 'StatefulSet', 'namespace': 'ns', 'name': 'orders', 'uid': 'u'}, event['involvedObject'])
        self.assertEqual(('ns', {'component': 'orders-controller'}), (event['metadata']['namespace'], event['source']))

    def test_a_new_controller_does_not_repeat_the_reason(self):
        self.object['metadata']['reports'] = {status_report.WHY: 'a'}
        self.loops('a', 'a')
        self.assertEqual(([], []), (self.patches, self.events))

    def test_the_controller_truncates_reasons_that_are_too_long_for_an_event(self):
        self.loops('a' * 2000, 'a' * 2000, 'a' * 2000)
        self.assertEqual(['a' * status_report.MAX_LENGTH], self.patches)

    def test_the_controller_reports_a_reason_that_keeps_changing(self):
        self.loops(*'abcdefghij')
        self.assertEqual(['e', 'j'], self.patches)

    def test_the_controller_sets_the_report_while_events_are_rejected_and_creates_the_event_later(self):
        def without_events(method, *request):
            if method == 'POST':
                raise OSError('exceeded quota')
            self.call(method, *request)
        with mock.patch.object(self.report, 'call', without_events):
            self.loops('a', 'a')
        self.assertEqual((['a'], []), (self.patches, self.events))
        self.loops('a', 'a')
        self.assertEqual([('Warning', 'Waiting', 'a', 1)], self.reported())

    def test_the_controller_retries_if_the_api_server_rejects_the_patch(self):
        with mock.patch.object(self.report, 'call', side_effect=OSError('refused')):
            self.report.waiting(self.object, 'a')
            with self.assertRaises(OSError):
                self.report.waiting(self.object, 'a')
        self.loops('a')
        self.assertEqual(['a'], self.patches)


if __name__ == '__main__':
    unittest.main()
