import os
import unittest
import urllib.error
from unittest import mock

from cdk8s_patterns.engine import scale_down
from cdk8s_patterns.engine.member import peers


class ObservePeers(unittest.TestCase):
    def test_a_member_selects_the_pods_of_the_statefulset_and_returns_another_pod_with_the_primary_label(self):
        def pod(number, **metadata):
            return {'metadata': {'name': 'orders-%d' % number, 'labels': {'role': 'primary'}, **metadata}, 'status': {'podIP': '10.0.0.%d' % number}}
        with mock.patch.object(peers.kube_api, 'read', return_value='ns'), \
                mock.patch.object(peers.kube_api, 'call', return_value={'items': [pod(2), pod(1, deletionTimestamp='now')]}) as call:
            seen = peers.see('orders-2')
        self.assertEqual(({'orders-2': False, 'orders-1': True}, {'orders-2': '10.0.0.2', 'orders-1': '10.0.0.1'}, 'orders-1'), seen)
        call.assert_called_once_with('GET', '/api/v1/namespaces/ns/pods?labelSelector='
                                            'app.kubernetes.io/instance%3Dorders%2Cstatefulset.kubernetes.io/pod-name')


class StoppingMembers(unittest.TestCase):
    def see(self, pods, replicas=3, uid='own'):
        """What orders-0 sees. `pods` says for each ordinal whether its pod is terminating."""
        found = {'orders-%d' % number: {'metadata': {'uid': 'own', 'labels': {}, **({'deletionTimestamp': 'now'} if deleted else {})}, 'status': {}}
                 for number, deleted in pods.items()}
        statefulset = {'metadata': {'annotations': {peers.HIBERNATED: '3'}}, 'spec': {'replicas': replicas}}
        with mock.patch.multiple(peers, pods=lambda _: found, find_statefulset=lambda _: statefulset), mock.patch.dict(os.environ, POD_UID=uid):
            return peers.see('orders-0').leaving, peers.declared_members('orders-0')

    def test_a_member_is_force_deleted_only_if_no_pod_has_its_uid(self):
        for pods, uid, expected in (({0: False}, 'own', False), ({0: True}, 'own', False), ({0: False}, 'earlier', True),
                                    ({0: True}, 'earlier', True), ({1: False}, 'own', True)):
            with self.subTest(pods=pods, uid=uid):
                self.assertEqual(expected, scale_down.is_force_deleted('orders-0', self.see(pods, uid=uid)[0]))

    def test_the_remaining_members_of_a_hibernated_cluster_stay_while_a_removed_member_has_a_pod(self):
        self.assertEqual(({'orders-0': True, 'orders-1': False, 'orders-4': True}, 3), self.see({0: True, 1: True, 4: True}, replicas=0))
        self.assertEqual(({'orders-0': True, 'orders-1': True}, 0), self.see({0: True, 1: True}, replicas=0))

    def test_removed_members_do_not_wait_for_remaining_members_without_pods(self):
        self.assertEqual(0, self.see({3: True, 4: True}, replicas=0)[1])


class DeclaredMembers(unittest.TestCase):
    def declared(self, answer):
        with mock.patch.object(peers.kube_api, 'read', return_value='ns'), mock.patch.object(peers.kube_api, 'call', side_effect=[answer]):
            return peers.declared_members('orders-2')

    def test_the_member_count_is_the_number_of_replicas_of_the_statefulset(self):
        self.assertEqual(1, self.declared({'metadata': {}, 'spec': {'replicas': 1}}))

    def test_the_member_count_is_none_if_the_statefulset_is_deleted_or_terminating(self):
        self.assertIsNone(self.declared({'metadata': {'deletionTimestamp': 'now'}, 'spec': {'replicas': 1}}))
        self.assertIsNone(self.declared(urllib.error.HTTPError('', 404, 'Not Found', {}, None)))

    def test_the_member_count_is_unknown_if_the_api_server_rejects_the_request(self):
        with self.assertRaises(urllib.error.HTTPError):
            self.declared(urllib.error.HTTPError('', 403, 'Forbidden', {}, None))


if __name__ == '__main__':
    unittest.main()
