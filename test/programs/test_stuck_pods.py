import unittest
from unittest import mock

from cdk8s_patterns.rollback import stuck_pods


def pod(revision, ready, **metadata):
    return {
        'metadata': {
            'name': 'queue', 'uid': 'pod', 'resourceVersion': '7', 'labels': {'controller-revision-hash': revision},
            'ownerReferences': [{'uid': 'set'}], **metadata,
        },
        'status': {'conditions': [{'type': 'Ready', 'status': str(ready)}]},
    }


GOOD, BROKEN = pod('old', True), pod('broken', False)


def deletions(pods, **status):
    stateful_set = {
        'metadata': {'uid': 'set', 'generation': 3}, 'spec': {'replicas': len(pods)},
        'status': {'observedGeneration': 3, 'currentRevision': 'old', 'updateRevision': 'old', **status},
    }
    with mock.patch.object(stuck_pods.kube_api, 'call') as call:
        call.side_effect = lambda method, path, body=None: stateful_set if 'statefulsets' in path else pods[int(path[-1])]
        stuck_pods.reconcile('shop', 'queue')
    return [args[1:] for args, _ in call.call_args_list if args[0] == 'DELETE']


class ThePodOfAFailedRollout(unittest.TestCase):
    def test_is_deleted_after_a_rollback_or_a_fix(self):
        for revision in 'old', 'fixed':
            self.assertEqual(deletions([GOOD, BROKEN, BROKEN], updateRevision=revision),
                             [('/api/v1/namespaces/shop/pods/queue-1', {'preconditions': {'uid': 'pod', 'resourceVersion': '7'}})])

    def test_remains_in_all_other_states(self):
        for name, pods, status in [
            ('its rollout continues', [GOOD, BROKEN], {'updateRevision': 'broken'}),
            ('the status is outdated', [GOOD, BROKEN], {'observedGeneration': 2}),
            ('it is ready', [GOOD, pod('broken', True)], {}),
            ('an old member recovers', [pod('old', False), BROKEN], {'updateRevision': 'fixed'}),
            ('it is terminating', [GOOD, pod('broken', False, deletionTimestamp='now')], {}),
            ('it has another owner', [GOOD, pod('broken', False, ownerReferences=[])], {}),
        ]:
            with self.subTest(name):
                self.assertEqual(deletions(pods, **status), [])
