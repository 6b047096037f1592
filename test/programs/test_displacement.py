import unittest
from unittest import mock

from cdk8s_patterns.common import kube_api
from cdk8s_patterns.engine import scheduling
from cdk8s_patterns.engine.member import displacement, peers

LABELS = {'app': 'orders'}
OWN_NODE = {'podAntiAffinity': {'requiredDuringSchedulingIgnoredDuringExecution': [
    {'topologyKey': scheduling.HOST, 'labelSelector': {'matchLabels': LABELS}}]}}


def pod(node=None, affinity=OWN_NODE, **metadata):
    return {'metadata': {'labels': LABELS, **metadata}, 'spec': {'nodeName': node, 'affinity': affinity}}


def claim(node='a', created='2026-01'):
    return {'metadata': {'creationTimestamp': created, 'annotations': {scheduling.SELECTED_NODE: node}}, 'spec': {'volumeName': 'pvc'}}


# The pod of the empty member, the pod and the claim of the other member, and whether the empty member waits.
CASES = {
    'the other member needs this node': (pod('a'), pod(), claim(), True),
    'a hibernation has deleted its pod': (pod('a', deletionTimestamp='now'), None, claim(), True),
    'a rolling update has deleted its pod': (pod('a'), None, claim(), True),
    'it has no pod, and can share the node': (pod('a', affinity=None), None, claim(), False),
    'its volume has moved to another node': (pod('a'), pod('b'), claim(), False),
    'it needs another node': (pod('a'), pod(), claim('b'), False),
    'it can share the node': (pod('a'), pod(affinity=None), claim(), False),
    'its claim is newer': (pod('a'), pod(), claim(created='2026-03'), False),
}


class EmptyMember(unittest.TestCase):
    def test_remains_empty_only_on_the_node_that_an_older_volume_needs(self):
        for case, (own, other, of_other, waits) in CASES.items():
            primary = pod('c', labels={**LABELS, 'role': 'primary'})
            pods = {'orders-1': own, 'orders-2': primary, **({'orders-0': other} if other else {})}
            with self.subTest(case), mock.patch.object(peers, 'pods', return_value=pods), mock.patch.object(kube_api, 'read', return_value='ns'), \
                    mock.patch.object(kube_api, 'call', side_effect=[claim(created='2026-02'), of_other]):
                self.assertEqual(waits, bool(displacement.reason_to_stay_empty('orders-1')))
