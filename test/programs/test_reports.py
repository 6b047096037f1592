"""The reports of controllers in the ConfigMap `<name>-status`."""
import copy
import unittest
import urllib.error
from unittest import mock

from cdk8s_patterns.common import kube_api, reports
from cdk8s_patterns.engine import approval
from cdk8s_patterns.engine.controller.pods import Pods

WHY, APPLIED, PHASE = 'why', 'applied', 'import'


class Reports(unittest.TestCase):
    def setUp(self):
        self.annotations = {reports.DECLARATION: 'abc'}
        self.metadata = {'name': 'a', 'namespace': 'shop', 'uid': '1', 'generation': 1, 'annotations': self.annotations}
        self.data, self.version, self.reads = {}, 1, 0
        for patch in (mock.patch.object(kube_api, 'call', self.call), mock.patch.dict(reports.copies)):
            patch.start()
            self.addCleanup(patch.stop)

    def call(self, method, path, body=None, content_type=None):
        if (method, path) == ('GET', '/apis/apps/v1/namespaces/shop/statefulsets/a'):
            return copy.deepcopy({'metadata': self.metadata})
        self.assertEqual('/api/v1/namespaces/shop/configmaps/a-status', path)
        if self.data is None:
            raise urllib.error.HTTPError(path, 404, 'not found', None, None)
        if body:
            if body.get('metadata', {}).get('resourceVersion') not in (None, str(self.version)):
                raise urllib.error.HTTPError(path, 409, 'conflict', None, None)
            self.data = {key: value for key, value in {**self.data, **body['data']}.items() if value is not None}
            self.version += 1
        self.reads += not body
        return {'metadata': {'resourceVersion': str(self.version)}, 'data': dict(self.data)}

    def read(self):
        return reports.of(reports.read('shop', 'a')['metadata'])

    def write(self, changes):
        reports.write('shop', 'a', changes, self.call)

    def test_each_key_is_read_back_and_removed(self):
        self.assertEqual('abc', self.read()[reports.DECLARED])
        for key in reports.KEYS:
            for value in ('abc/1', None):
                self.write({key: value})
                self.assertEqual(value, self.read().get(key))

    def test_the_annotations_of_an_earlier_controller_are_taken_over_once(self):
        self.annotations.update({reports.PREFIX + WHY: 'old', reports.PREFIX + PHASE: 'done'})
        self.assertEqual('old', self.read()[WHY])
        self.write({WHY: None})
        self.assertEqual((None, 'done'), (self.read().get(WHY), self.read()[PHASE]))

    def test_an_apply_that_only_moves_the_reports_is_recorded_again(self):
        self.annotations.update({reports.PREFIX + APPLIED: 'abc/1', reports.PREFIX + PHASE: 'done'})
        self.assertNotIn(APPLIED, self.read())
        self.write({APPLIED: 'abc/1'})
        self.assertEqual({reports.OWNER: '1', 'applied': 'abc/1', 'import': 'done'}, self.data)

    def test_a_failure_to_read_them_is_reported_in_the_config_map(self):
        with mock.patch.object(reports, 'read_copy', side_effect=OSError('forbidden')):
            self.assertRaises(OSError, self.read)
        self.write({WHY: 'forbidden'})
        self.assertEqual({'why': 'forbidden'}, self.data)

    def test_a_report_without_a_read_leaves_the_others_and_is_removed_later(self):
        self.data = {reports.OWNER: '1', 'import': 'done'}
        with mock.patch.object(reports, 'read', side_effect=OSError):
            Pods('shop').statefulset_for_report('a')
        self.write({WHY: 'forbidden'})
        self.assertEqual('forbidden', self.read()[WHY])
        self.write({WHY: None})
        self.assertEqual({reports.OWNER: '1', 'import': 'done'}, self.data)

    def test_taking_them_over_erases_nothing_that_another_program_has_written(self):
        self.read()
        self.data, self.version = {reports.OWNER: '1', 'import': 'copying'}, 2
        self.assertRaises(OSError, self.write, {WHY: 'waiting'})
        self.read()
        self.write({WHY: 'waiting'})
        self.assertEqual('copying', self.read()[PHASE])

    def test_a_recreated_statefulset_begins_without_reports(self):
        self.data = {reports.OWNER: '1', 'applied': 'abc/1'}
        self.read()
        self.metadata['uid'] = '2'
        self.assertNotIn(APPLIED, self.read())
        self.write({WHY: 'waiting'})
        self.assertEqual({reports.OWNER: '2', 'why': 'waiting'}, self.data)

    def test_only_a_finished_apply_saves_the_request(self):
        self.data = {reports.OWNER: '1', 'applied': 'abc/1'}
        for generation, reads in ((1, 1), (1, 1), (2, 2), (2, 3)):
            self.metadata['generation'] = generation
            self.read()
            self.assertEqual(reads, self.reads)

    def test_a_deleted_config_map_stops_only_the_reports(self):
        self.data = None
        self.read()
        self.assertRaises(OSError, self.write, {WHY: 'waiting'})

    def test_a_confirmation_is_valid_once_and_can_be_given_again(self):
        def request():
            pods.statefulset = pods.get_statefulset('a')
            return approval.request(pods.statefulset['metadata'], 'the data', 'a-0', 'evidence')

        pods, self.annotations[approval.REQUIRED] = Pods('shop'), 'true'
        for _ in range(3):
            self.annotations[approval.APPROVED] = request().rpartition('=')[2]
            self.assertIsNone(request())
            pods.withdraw_approval()
