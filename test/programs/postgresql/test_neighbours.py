import json
import unittest
import urllib.error
from unittest import mock

from cdk8s_patterns.postgresql.member import neighbours
from postgresql.stops import ME, REPLICA

Store = neighbours.patroni_state.Store


class ObservePods(unittest.TestCase):
    def pod(self, role=None, address='10.0.0.1', **metadata):
        return {'metadata': dict({'name': 'orders-1', 'labels': {'role': role}}, **metadata), 'status': {'podIP': address}}

    def see(self, *pods):
        with mock.patch.object(neighbours.kube_api, 'read', return_value='ns'), \
                mock.patch.object(neighbours.kube_api, 'call', return_value={'items': list(pods)}), \
                mock.patch.object(neighbours.patroni_api, 'call', side_effect=lambda host, *_, **__: REPLICA if host == 'localhost' else host):
            return neighbours.observe(ME)[0]

    def test_connects_to_the_primary_by_ip_address_without_dns(self):
        self.assertEqual((REPLICA, {'orders-1': False}, ('orders-1', '10.0.0.1'), None, []), self.see(self.pod('primary')))
        self.assertEqual(('orders-1', '[fd00::1]'), self.see(self.pod('primary', 'fd00::1'))[2])

    def test_reports_which_pods_are_terminating(self):
        self.assertEqual({'orders-1': True}, self.see(self.pod('replica', deletionTimestamp='now'))[1])

    def test_does_not_report_its_own_pod_as_another_primary(self):
        self.assertEqual((None, None), self.see(self.pod('primary', name=ME))[2])
        self.assertEqual((None, None), self.see(self.pod('replica'))[2])


@mock.patch('cdk8s_patterns.common.kube_api.read', lambda name: 'ns')
class RecordedSyncState(unittest.TestCase):
    def recorded(self, answer):
        with mock.patch.object(Store, 'annotations', side_effect=[answer]):
            return neighbours.recorded_sync(ME)

    def test_contains_the_last_primary_and_its_synchronous_standbys(self):
        self.assertEqual((ME, ['orders-1', 'orders-2']), self.recorded({'leader': ME, 'sync_standby': 'orders-1,orders-2,' + ME}))

    def test_is_empty_without_a_configmap(self):
        for answer in ({}, {'leader': None, 'sync_standby': ''}, urllib.error.HTTPError('', 404, 'Not Found', {}, None)):
            self.assertEqual((None, []), self.recorded(answer))


@mock.patch('cdk8s_patterns.common.kube_api.read', lambda name: 'ns')
class RequiredConfirmations(unittest.TestCase):
    @mock.patch.object(neighbours.peers, 'unfinished_scale_down', lambda _: None)
    def test_depend_on_the_synchronous_mode(self):
        for config, number in (({'synchronous_mode': 'quorum', 'synchronous_mode_strict': True}, 1), ({'synchronous_mode': 'quorum'}, 0),
                               ({'synchronous_mode': 'off', 'synchronous_mode_strict': True}, 0), ({}, 0)):
            with self.subTest(config), mock.patch.object(Store, 'annotations', return_value={'config': json.dumps(config)}):
                self.assertEqual(number, neighbours.confirmations('orders-2'))
        with mock.patch.object(Store, 'annotations', return_value={}):
            self.assertEqual(0, neighbours.confirmations('orders-2'))


if __name__ == '__main__':
    unittest.main()
