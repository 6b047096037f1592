import contextlib
import io
import os
import pathlib
import re
import unittest
from unittest import mock

from cdk8s_patterns.postgresql.member import other_volumes
from programs import LIB

EARLIER, NOW, NEXT_SECOND = '2026-01-01T00:00:00Z', '2026-02-01T00:00:00Z', '2026-02-01T00:00:01Z'
WAITS = {'cdk8s-patterns/problem': other_volumes.REASON + ': reason'}


def claim(created, **spec):
    return {'metadata': {'uid': 'u', 'creationTimestamp': created}, 'spec': spec}


def pod(annotations=None):
    return {'metadata': {'creationTimestamp': NEXT_SECOND, 'annotations': annotations}}


CLAIMS = {
    'of a first apply': (claim(NOW, volumeName='pvc-u'), pod(), False),
    'that was never bound, without a pod': (claim(EARLIER), None, False),
    'of a member that waits too': (claim(EARLIER, volumeName='pvc-u'), pod({**WAITS, 'status': '{}'}), False),
    'of an earlier pod': (claim(EARLIER, volumeName='pvc-u'), pod(), True),
    'of a removed member': (claim(EARLIER, volumeName='pvc-u'), None, True),
    'of a pod in which Patroni has run': (claim(NOW, volumeName='pvc-u'), pod({'status': '{}'}), True),
    'that is bound to an existing volume': (claim(NOW, volumeName='pvc-other'), pod(), True),
    'from a snapshot': (claim(NOW, dataSourceRef={'name': 'snapshot'}), pod(), True),
}


class EmptyMember(unittest.TestCase):
    def check(self, marker=None, own=None, claims=()):
        """Returns whether it starts, and the problems that it writes to its pod."""
        def find(path):
            return claim(EARLIER, volumeName='pvc-u') if path.endswith(claims) else None
        with mock.patch.object(other_volumes.Store, 'bootstrap_marker', return_value=marker), \
                mock.patch.object(other_volumes, 'find', find), mock.patch.dict(os.environ, HOSTNAME='db-0'), \
                mock.patch.object(other_volumes.peers, 'pods', return_value={'db-0': pod(own)}), \
                mock.patch.object(other_volumes.peers, 'find_statefulset', return_value={'metadata': {}}), \
                mock.patch('cdk8s_patterns.common.kube_api.read'), mock.patch('cdk8s_patterns.common.kube_api.call') as call, \
                contextlib.redirect_stdout(io.StringIO()):
            starts = other_volumes.may_start('ns', 'db-0')
        return starts, [one[0][2]['metadata']['annotations']['cdk8s-patterns/problem'] for one in call.call_args_list]

    def test_knows_which_claims_may_have_data(self):
        for title, (found, its_pod, answer) in CLAIMS.items():
            with self.subTest(title):
                self.assertEqual(answer, other_volumes.may_have_data(found, its_pod))

    def test_waits_for_any_other_possible_member_and_names_it(self):
        facts = pathlib.Path(LIB, 'engines', 'cluster-facts.ts').read_text()
        last = 'data-db-%d' % (int(re.search(r'MOST_MEMBERS = (\d+)', facts)[1]) - 1)
        starts, (problem,) = self.check(claims=(last,))
        self.assertFalse(starts)
        self.assertIn(last, problem)

    def test_starts_if_only_its_own_claim_is_old(self):
        self.assertEqual((True, []), self.check(claims=('data-db-0',)))

    def test_withdraws_its_report_before_it_starts_with_a_restored_marker(self):
        self.assertEqual((True, [None]), self.check({'finished': True}, WAITS, ('data-db-1',)))
