"""The reports of a controller as 826254f0 has stored them, in both places."""
import unittest
from unittest import mock

from cdk8s_patterns.common import kube_api, reports
from cdk8s_patterns.engine import approval, recall_record
from stored_data.samples import sample


class FirstFormat(unittest.TestCase):
    def setUp(self):
        for patch in (mock.patch.object(kube_api, 'call', self.call), mock.patch.dict(reports.copies, clear=True)):
            patch.start()
            self.addCleanup(patch.stop)

    def call(self, _method, path, body=None, _content_type=None):
        if '/statefulsets/' in path:
            return self.statefulset
        data = {**self.config_map.get('data', {}), **(body or {}).get('data', {})}
        self.config_map['data'] = {key: value for key, value in data.items() if value is not None}
        return self.config_map

    def assert_has_the_reports(self):
        reports.copies.clear()
        found = reports.read('shop', 'orders')
        record = reports.of(found['metadata'])
        self.assertEqual((3, 3), recall_record.counts(found['metadata']))
        self.assertEqual(range(1, 3), recall_record.recalled(found))
        self.assertEqual('orders-2.a40ee4a5', record[approval.USED])
        keys = ('import', 'import-status', 'when-scaled-members', 'system-passwords-validated')
        self.assertEqual(['done', 'shop: imported', '3', 'true'], [record[key] for key in keys])

    def test_the_config_map_is_read(self):
        self.statefulset, self.config_map = sample('826254f0/reports/config-map.json')
        self.assert_has_the_reports()

    def test_annotations_move_to_the_config_map_with_the_first_report(self):
        [self.statefulset] = sample('826254f0/reports/annotations.json')
        # the apply replaces the annotation of the digest, and creates the ConfigMap
        annotations = self.statefulset['metadata']['annotations']
        annotations[reports.DECLARATION] = annotations.pop('cdk8s-patterns/declared')
        self.config_map = {'metadata': {'resourceVersion': '1'}}
        self.assert_has_the_reports()

        reports.write('shop', 'orders', {'why': None}, self.call)
        self.statefulset['metadata']['annotations'] = {reports.DECLARATION: annotations[reports.DECLARATION]}
        self.assert_has_the_reports()
