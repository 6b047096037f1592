import json
import unittest
import urllib.error
from unittest import mock

from cdk8s_patterns.postgresql.member import service_label


def metadata(role, of_patroni):
    labels = {'role': role, service_label.PATRONI_LABEL: of_patroni}
    return {'uid': 'new', 'resourceVersion': '7', 'labels': {key: value for key, value in labels.items() if value}}


class ServiceLabel(unittest.TestCase):
    def copy(self, *states, error=None):
        """Returns the time and the value of each change of the label."""
        label, slept, changes = service_label.ServiceLabel('ns', 'orders-0'), [], []

        def patch(method, path, body, *_):
            self.assertEqual(('7', ['role']), (body['metadata']['resourceVersion'], list(body['metadata']['labels'])))
            changes.append((sum(slept), body['metadata']['labels']['role']))
            if error:
                raise urllib.error.HTTPError(path, error, 'rejected', {}, None)

        clock = mock.Mock(sleep=slept.append, monotonic=lambda: sum(slept))
        with mock.patch.object(service_label, 'time', clock), mock.patch('cdk8s_patterns.common.kube_api.call', patch):
            for state in states:
                label.copy(metadata(*state))
        return changes

    def test_only_a_stopped_primary_keeps_its_label_briefly(self):
        for state, expected in {
            ('primary', None): [(1.5, None)],
            ('primary', 'replica'): [(0, 'replica')],
            ('replica', None): [(0, None)],
            (None, 'primary'): [(0, 'primary')],
            ('primary', 'primary'): [],
            (None, None): [],
        }.items():
            self.assertEqual(expected, self.copy(state), state)

    def test_a_force_deleted_pod_does_not_label_its_replacement(self):
        for uid, expected in (('new', [(0, 'primary')]), ('old', [])):
            with mock.patch.dict('os.environ', POD_UID=uid):
                self.assertEqual(expected, self.copy((None, 'primary')))

    def test_a_conflict_does_not_prolong_the_delay(self):
        self.assertEqual([(1.5, None)] * 2, self.copy(('primary', None), ('primary', None), error=409))

    def test_each_stop_has_its_own_delay(self):
        self.assertEqual([(1.5, None), (3, None)], self.copy(('primary', None), ('primary', 'primary'), ('primary', None)))

    def test_another_rejection_restarts_the_watch(self):
        with self.assertRaises(OSError):
            self.copy((None, 'replica'), error=500)

    def test_the_watch_yields_the_pod_and_raises_the_message_of_a_rejection(self):
        lines = [json.dumps(event) for event in ({'type': 'ADDED', 'object': 'pod'}, {'kind': 'Status', 'message': 'forbidden'})]
        with mock.patch('cdk8s_patterns.common.kube_api.read', return_value='token'), mock.patch('cdk8s_patterns.common.kube_api.connect') as connect:
            connect().getresponse.return_value = lines
            pods = service_label.ServiceLabel('ns', 'orders-0').watch()
            self.assertEqual('pod', next(pods))
            self.assertRaisesRegex(OSError, 'forbidden', next, pods)


if __name__ == '__main__':
    unittest.main()
