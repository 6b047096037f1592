import unittest
from unittest import mock

from cdk8s_patterns.common import kube_api
from cdk8s_patterns.engine import hooks
from cdk8s_patterns.engine.controller import order, pods, removed_claims

WANT = {'members': ['orders-0'], 'claims': ['data-orders-0', 'data-orders-1']}


def statefulset(replicas=1, generation=4):
    annotations, reports = {removed_claims.WHEN_SCALED: 'Delete'}, {removed_claims.COVERED: '3'}
    return {'metadata': {'name': 'orders', 'generation': generation, 'annotations': annotations, 'reports': reports},
            'spec': {'replicas': replicas}, 'status': {'observedGeneration': generation}}


class ClaimsOfRemovedMembers(unittest.TestCase):
    def setUp(self):
        self.pods = pods.Pods('ns')
        self.pods.statefulset = statefulset()
        self.claims = removed_claims.RemovedClaims(self.pods)

    def observe(self, **metadata):
        with mock.patch.object(kube_api, 'call', return_value={'metadata': {'uid': 'u1', **metadata}}) as call:
            return self.claims.observe(WANT), call.call_count

    def test_are_read_until_none_is_left_and_again_after_an_apply(self):
        self.assertEqual([({'orders-1': 'u1'}, 1), ({}, 1), ({}, 0)], [self.observe(), self.observe(deletionTimestamp='now'), self.observe()])
        self.pods.statefulset = statefulset(generation=5)
        self.assertEqual(({'orders-1': 'u1'}, 1), self.observe())

    def test_are_not_found_by_the_previous_controller_after_a_hibernation_or_a_scale_up(self):
        for replicas in (0, 3):
            self.pods.statefulset = statefulset(replicas)
            self.assertEqual(({}, 0), self.observe())

    def test_are_kept_if_their_members_were_removed_without_the_policy(self):
        for steps, expected in (([(1, 'Delete')], []), ([(3, None), (1, None), (1, 'Delete')], []), ([(3, 'Delete'), (1, None), (1, 'Delete')], []),
                                ([(3, 'Delete'), (0, 'Delete'), (1, 'Delete')], ['orders-1'])):
            reports = {}
            self.pods.report = reports.__setitem__
            for replicas, policy in steps:
                self.pods.statefulset = statefulset(replicas)
                self.pods.statefulset['metadata'].update(annotations={removed_claims.WHEN_SCALED: policy}, reports=reports)
                self.claims = removed_claims.RemovedClaims(self.pods)
                found, _ = self.observe()
            self.assertEqual(expected, list(found), steps)

    def test_are_deleted_by_their_uid_and_only_if_the_statefulset_is_unchanged(self):
        deletion = mock.call('DELETE', '/api/v1/namespaces/ns/persistentvolumeclaims/data-orders-1', {'preconditions': {'uid': 'u1'}})
        for now, expected in ((statefulset(), [deletion]), (statefulset(3, generation=5), [])):
            with mock.patch.object(kube_api, 'call', return_value=now) as call:
                self.claims.delete('orders-1', 'u1')
            self.assertEqual(expected, call.call_args_list[1:])

    def test_are_kept_while_the_engine_needs_them(self):
        engine, seen = hooks.Engine('ns'), {'deletable_claims': {'orders-1': 'u1'}}
        self.assertEqual(('delete_claim', {'member': 'orders-1', 'uid': 'u1'}), order.delete_claim(engine, WANT, seen))
        with mock.patch.object(engine, 'needs_claim', return_value='it has a shard'):
            self.assertEqual(('wait', 'the claim of the removed member orders-1 is kept: it has a shard'), order.delete_claim(engine, WANT, seen))


if __name__ == '__main__':
    unittest.main()
