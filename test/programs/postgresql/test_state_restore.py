import contextlib
import io
import json
import os
import tempfile
import unittest
import urllib.error
from unittest import mock

from cdk8s_patterns.postgresql.member import state_restore

QUORUM, OFF = {'synchronous_mode': 'quorum', 'ttl': 20}, {'synchronous_mode': 'off'}
BOOTSTRAPPED = {'initialize': '7', 'config': json.dumps(QUORUM)}
SYNC_STATE = {'leader': 'orders-1', 'sync_standby': 'orders-0', 'quorum': '0'}
NO_SYNC_STATE = {'leader': 'nobody', 'quorum': '0'}
# the content of Patroni's ConfigMaps, the last settings of this member, what is restored
SITUATIONS = {
    'nothing is missing': ({'config': BOOTSTRAPPED, 'sync': SYNC_STATE}, QUORUM, {}),
    'everything is missing': ({}, QUORUM, {'config': BOOTSTRAPPED, 'sync': NO_SYNC_STATE}),
    'the sync state is missing': ({'config': BOOTSTRAPPED}, QUORUM, {'sync': NO_SYNC_STATE}),
    'the sync state is empty': ({'config': BOOTSTRAPPED, 'sync': {}}, QUORUM, {'sync': NO_SYNC_STATE}),
    'the bootstrap marker is missing, the sync state is not': ({'sync': SYNC_STATE}, QUORUM, {'config': BOOTSTRAPPED}),
    'the bootstrap marker is empty': ({'config': {}, 'sync': SYNC_STATE}, QUORUM, {'config': BOOTSTRAPPED}),
    'the settings of the cluster take precedence': ({'config': {'config': json.dumps(OFF)}}, QUORUM, {'config': {'initialize': '7'}}),
    'a bootstrap is running': ({'config': {'initialize': ''}, 'sync': SYNC_STATE}, QUORUM, {}),
    'no confirmations were required': ({}, OFF, {'config': {'initialize': '7', 'config': json.dumps(OFF)}}),
    'no confirmations were required, nothing is missing': ({'config': {'initialize': '7', 'config': json.dumps(OFF)}}, OFF, {}),
    'no settings were left after a crash': ({}, None, {'config': {'initialize': '7'}, 'sync': NO_SYNC_STATE}),
}


class MissingState(unittest.TestCase):
    def test_is_what_a_member_with_data_knows_and_patroni_does_not(self):
        for title, (found, settings, again) in SITUATIONS.items():
            with self.subTest(title):
                self.assertEqual(again, state_restore.missing_annotations(found, '7', settings))

    def test_is_empty_after_it_was_restored(self):
        for title, (found, settings, again) in SITUATIONS.items():
            with self.subTest(title):
                after = {suffix: {**found.get(suffix, {}), **again.get(suffix, {})} for suffix in {*found, *again}}
                self.assertEqual({}, state_restore.missing_annotations(after, '7', settings))


class RestoreConfigMaps(unittest.TestCase):
    def calls(self, config=None, sync=None, settings=BOOTSTRAPPED['config'], error=None):
        """The requests to the API server if these ConfigMaps exist."""
        missing = urllib.error.HTTPError('', 404, 'not found', {}, None)
        answers = [config and {'metadata': config} or missing, sync and {'metadata': sync} or missing, error or {}, {}]
        with tempfile.TemporaryDirectory() as folder, mock.patch('cdk8s_patterns.common.kube_api.call', side_effect=answers) as call, \
                contextlib.redirect_stdout(io.StringIO()):
            file = os.path.join(folder, 'patroni.dynamic.json')
            with open(file, 'w') as content:
                content.write(settings)
            state_restore.restore('ns', 'my-db', '7', file)
        return [one[0] for one in call.call_args_list]

    def test_creates_configmaps_with_the_labels_that_patroni_selects(self):
        of_config, of_sync, config, sync = self.calls()
        self.assertEqual([('GET', '/api/v1/namespaces/ns/configmaps/my-db-config'), ('GET', '/api/v1/namespaces/ns/configmaps/my-db-sync')],
                         [of_config, of_sync])
        labels = {'app.kubernetes.io/instance': 'my-db', 'app.kubernetes.io/component': 'database'}
        for (method, path, body), name, annotations in ((config, 'my-db-config', BOOTSTRAPPED), (sync, 'my-db-sync', NO_SYNC_STATE)):
            self.assertEqual(('POST', '/api/v1/namespaces/ns/configmaps'), (method, path))
            self.assertEqual({'name': name, 'labels': labels, 'annotations': annotations}, body['metadata'])

    def test_patches_an_existing_configmap_only_if_it_has_not_changed(self):
        *_, (method, path, body, kind) = self.calls({'resourceVersion': '5'}, {'resourceVersion': '6', 'annotations': SYNC_STATE})
        self.assertEqual(('PATCH', '/api/v1/namespaces/ns/configmaps/my-db-config', 'application/merge-patch+json'), (method, path, kind))
        self.assertEqual((BOOTSTRAPPED, '5'), (body['metadata']['annotations'], body['metadata']['resourceVersion']))

    def test_only_reads_the_configmaps_if_nothing_is_missing(self):
        config, sync = {'resourceVersion': '5', 'annotations': BOOTSTRAPPED}, {'resourceVersion': '6', 'annotations': SYNC_STATE}
        self.assertEqual(2, len(self.calls(config, sync)))

    def test_fails_if_another_member_restored_them_at_the_same_time(self):
        with self.assertRaises(OSError):
            self.calls(error=urllib.error.HTTPError('', 409, 'exists', {}, None))

    def test_treats_an_incomplete_settings_file_as_no_settings(self):
        for settings in ('', '{}', '{"ttl"'):
            _, _, config, _ = self.calls(settings=settings)
            self.assertEqual({'initialize': '7'}, config[2]['metadata']['annotations'])


if __name__ == '__main__':
    unittest.main()
