import contextlib
import unittest
from unittest import mock

from cdk8s_patterns.jobs import await_rollout
from programs import Messages

JOB = 'contract-d1'
ANNOTATION = 'cdk8s-patterns/then-contract'


def deployment(generation=2, job=JOB, replicas=3, **status):
    whole = {'observedGeneration': generation, 'replicas': replicas, 'updatedReplicas': replicas, 'availableReplicas': replicas}
    return {'metadata': {'name': 'api', 'generation': generation, 'annotations': {ANNOTATION: job}}, 'spec': {'replicas': replicas},
            'status': dict(whole, **status)}


class RolloutStatus(unittest.TestCase):
    def test_the_rollout_status_reports_what_is_missing(self):
        for what, state, reason in [
            ('rollout complete', deployment(), None),
            ('scaled to zero', deployment(replicas=0), None),
            ('applied for another Job', deployment(job='contract-d0'), 'api: is not at the version of contract-d1'),
            ('no annotations', {'metadata': {'name': 'api'}, 'spec': {}}, 'api: is not at the version of contract-d1'),
            ('not observed', deployment(observedGeneration=1), 'api: the Deployment controller has not observed the new version'),
            ('no status', {'metadata': {'name': 'api', 'generation': 1, 'annotations': {ANNOTATION: JOB}}, 'spec': {}},
             'api: the Deployment controller has not observed the new version'),
            ('in progress', deployment(updatedReplicas=1), 'api: 1 of 3 pods are updated'),
            ('old pods remain', deployment(replicas=3, updatedReplicas=3) | {'status': dict(deployment()['status'], replicas=4)},
             'api: 1 old pods are still running'),
            ('new pods are not available', deployment(availableReplicas=2), 'api: 2 of 3 pods are available'),
        ]:
            with self.subTest(what):
                self.assertEqual(reason, await_rollout.waits_for(state, ANNOTATION, JOB))


class ObserveDeployments(unittest.TestCase):
    def test_the_job_checks_one_deployment_after_another(self):
        wanted = {'deployments': ['api', 'mailer'], 'annotation': ANNOTATION}
        call = mock.Mock(side_effect=[deployment(), deployment(updatedReplicas=0)])
        self.assertEqual('api: 0 of 3 pods are updated', await_rollout.first_incomplete(wanted, JOB, 'shop', call))
        self.assertEqual([mock.call('GET', '/apis/apps/v1/namespaces/shop/deployments/' + name) for name in ['api', 'mailer']], call.mock_calls)


class AwaitRollout(unittest.TestCase):
    def test_the_job_prints_each_reason_once_and_ends_when_all_are_complete(self):
        attempt = mock.Mock(side_effect=['a', 'a', OSError('away'), 'b', None])
        with contextlib.redirect_stdout(Messages()) as printed:
            await_rollout.wait(attempt, mock.Mock())
        self.assertEqual(['a', 'trying again: away', 'b'], printed.getvalue().split('\n')[:-1])
