import contextlib
import copy
import io
import itertools
import unittest
import urllib.error
from unittest import mock

from cdk8s_patterns.common import kube_api
from cdk8s_patterns.daemon.apply_status import DECLARED
from cdk8s_patterns.engine import hooks, recall_record
from cdk8s_patterns.engine.controller import apply_progress, order, pods, recall

WANT = {'name': 'orders', 'members': ['orders-0'], 'claims': ['data-orders-%d' % number for number in range(7)], 'digest': None, 'unfit': []}
POD = {'ready': True, 'leaving': False, 'pending': False, 'outdated': False}
BEFORE, CREATED, AFTER = '2026-01', '2026-02', '2026-03'


class Killed(BaseException):
    pass


def claim(created=CREATED, volume='pvc', **metadata):
    return {'metadata': {'creationTimestamp': created, **metadata}, 'spec': {'volumeName': volume}}


class RecallOfRemovedMembers(unittest.TestCase):
    def setUp(self):
        self.reports = {DECLARED: 'one', recall.COUNTED: '3/3'}
        self.metadata = {'name': 'orders', 'generation': 1, 'resourceVersion': 1, 'creationTimestamp': CREATED, 'reports': self.reports}
        self.statefulset = {'metadata': self.metadata, 'spec': {'replicas': 1}}
        self.claims = {number: claim() for number in range(5)}
        self.scaled, self.calls, self.now = [], 0, 0
        self.before_call = lambda path: None
        self.engine = hooks.Engine('ns')
        self.engine.available = lambda seen: bool(self.scaled)
        self.restart()

    def restart(self):
        self.recall = recall.Recall(pods.Pods('ns'), self.engine, mock.Mock(), 'one')

    def call(self, method, path, body=None, *_):
        self.calls += 1
        self.before_call(path)
        if 'persistentvolumeclaims' in path:
            return self.claims.get(int(path[-1]))
        if path.endswith('-status'):
            [(key, value)] = body['data'].items()
            self.reports.update({key: value}) if value else self.reports.pop(key)
        elif method == 'PATCH':
            if body['metadata']['resourceVersion'] != self.metadata['resourceVersion']:
                raise urllib.error.HTTPError(path, 409, 'modified', {}, None)
            self.scaled.append(body['spec']['replicas'])
            self.apply(body['spec']['replicas'])
        annotations = {'cdk8s-patterns/' + key: value for key, value in self.reports.items()}
        return copy.deepcopy({**self.statefulset, 'metadata': {**self.metadata, 'annotations': annotations}})

    def apply(self, replicas, digest='one'):
        self.metadata['generation'] += replicas != self.statefulset['spec']['replicas']
        self.metadata['resourceVersion'] += 1
        self.statefulset['spec']['replicas'], self.reports[DECLARED] = replicas, digest

    def loops(self, count=8):
        """They are a minute apart. Returns the last observed state."""
        for _ in range(count):
            self.now += 60
            names = ['orders-%d' % number for number in range(self.statefulset['spec']['replicas'])]
            seen = {'pods': dict.fromkeys(names, POD), 'members': dict.fromkeys(names, {}), 'leader': None, 'gone': {}, 'provisioned': None,
                    'settled': True}
            with mock.patch.object(kube_api, 'call', self.call), mock.patch('time.monotonic', lambda: self.now), \
                    contextlib.redirect_stdout(io.StringIO()):
                try:
                    self.recall.pods.statefulset = self.recall.pods.get_statefulset('orders')
                    self.recall.reconcile(WANT, seen)
                except Killed:
                    self.restart()
        return seen

    def each_call(self, disturb):
        """Runs a whole recall once for each of its calls, with a disturbance before that call."""
        for number in itertools.count(1):
            self.setUp()
            self.before_call = lambda path, number=number: self.calls == number and disturb()
            self.loops(4)
            if self.calls < number:
                return
            self.loops()
            yield number

    def test_finishes_if_the_controller_is_killed_at_any_call(self):
        for number in self.each_call(mock.Mock(side_effect=Killed)):
            self.assertEqual(([3, 1], {DECLARED: 'one', recall.COUNTED: '1/1'}), (self.scaled, self.reports), number)

    def test_never_overrules_an_apply_or_kubectl_scale_at_any_call(self):
        for replicas, digest in ((0, 'one'), (5, 'one'), (3, 'three'), (1, 'another')):
            for number in self.each_call(lambda replicas=replicas, digest=digest: self.apply(replicas, digest)):
                self.assertEqual(replicas, self.statefulset['spec']['replicas'], number)
                self.assertNotIn(recall_record.RECALLED, self.reports)

    def test_starts_only_members_of_the_unfinished_scale_down_that_have_a_volume(self):
        for counted, claims, expected in (
                ('3/3', {}, [3]), ('1/5', {}, [5]), ('1/1', {}, []), ('3/3', {2: None}, [2]),
                ('3/3', {1: claim(volume=None), 2: claim(deletionTimestamp=AFTER)}, []),
                ('3/0', {}, [5]), ('3/0', {0: claim(AFTER)}, []), ('', dict.fromkeys(range(5), claim(BEFORE)), [])):
            self.setUp()
            self.reports[recall.COUNTED] = counted
            self.claims.update(claims)
            self.loops(2)
            self.assertEqual(expected, self.scaled, (counted, claims))

    def test_ends_when_the_user_deletes_their_claims(self):
        self.engine.available = lambda seen: False
        self.loops()
        self.assertEqual([3], self.scaled)
        self.claims = {0: claim()}
        self.loops()
        self.assertEqual([3, 1], self.scaled)

    def test_is_not_done_although_all_pods_are_healthy(self):
        self.assertEqual((False, []), apply_progress.of_members(self.engine, WANT, self.loops(3), [], None))
        self.assertEqual((True, []), apply_progress.of_members(self.engine, WANT, self.loops(1), [], None))

    def test_reports_a_rejection_with_the_advice_of_the_engine(self):
        def reject(path):
            if '/scale' in path:
                raise OSError('denied by a webhook')
        self.before_call = reject
        self.assertEqual(('wait', 'can\'t manage the removed members: denied by a webhook; there is no primary'),
                         order.decide(self.engine, WANT, self.loops()))
