import contextlib
import json
import os
import unittest
from signal import SIGCONT, SIGKILL, SIGSTOP
from unittest import mock

from cdk8s_patterns.common import kube_api, logger
from cdk8s_patterns.engine.member import peers
from cdk8s_patterns.engine.scale_down import SWITCHOVER
from cdk8s_patterns.postgresql.member import force_deletion, member, service_label


def steps(event='DELETED', uid='own', role='primary', replicas=3, step=SWITCHOVER, error=None):
    """What process 1 of orders-2 does after this event of a pod with its name."""
    pod, done = {'metadata': {'uid': uid, 'labels': {service_label.PATRONI_LABEL: role}}}, []
    statefulset = None if replicas is None else {'metadata': {}, 'spec': {'replicas': replicas}}
    with mock.patch.dict(os.environ, POD_UID='own'), mock.patch.object(kube_api, 'read', return_value='token'), \
            mock.patch.object(kube_api, 'connect') as connect, mock.patch.object(member, 'Member') as hook, \
            mock.patch.object(peers, 'find_statefulset', return_value=statefulset), mock.patch('time.sleep', done.append), \
            mock.patch.object(force_deletion, 'signal_patroni', done.append), mock.patch.object(logger, 'warning'):
        connect().getresponse.return_value = [json.dumps({'type': event, 'object': pod})]
        hook().observe().step = step
        hook().switchover.side_effect = error or (lambda *_, **__: done.append(SWITCHOVER))
        label = service_label.ServiceLabel('ns', 'orders-2', lambda: force_deletion.step_down('orders-2', '/bin', '/d'))
        with contextlib.suppress(OSError):
            list(label.watch())
    return done


class ForceDeletion(unittest.TestCase):
    def test_a_primary_releases_the_lock_while_patroni_can_write_nothing(self):
        self.assertEqual(steps(), [SIGSTOP, SWITCHOVER, 1.5, SIGKILL, SIGCONT])

    def test_patroni_continues_if_that_fails(self):
        self.assertEqual(steps(error=OSError('Unauthorized')), [SIGSTOP, SIGCONT])

    def test_nothing_stops_for_another_event_another_pod_or_a_replica(self):
        self.assertEqual([steps(event='MODIFIED'), steps(uid='earlier'), steps(role='replica')], [[]] * 3)

    def test_a_scale_down_and_a_stop_of_all_members_are_left_to_the_kubelet(self):
        self.assertEqual([*(steps(replicas=count) for count in (1, 0, None)), steps(step=None)], [[SIGCONT]] * 4)
