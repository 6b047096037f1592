"""The first backup in the pod of a ReplicaSet."""
import contextlib
import io
import os
import unittest
from unittest import mock

from cdk8s_patterns.backup import backup_status
from cdk8s_patterns.backup.controller import backup_monitor, backup_pod, first_backup
from cdk8s_patterns.backup.job import backup_job
from cdk8s_patterns.common import kube_api

CONFIG = {'cronJob': 'a-backup', 'suspended': False, 'location': 'a', 'onDemand': {'replicaSet': 'a-backup-now'},
          'maximumAgeSeconds': {}}
READY = {'settled': True, 'provisioned': 'abc',
         'pods': {'a-0': {'uid': 'u', 'ready': True, 'outdated': False, 'leaving': False}}}


class BackupPod(unittest.TestCase):
    def setUp(self):
        stack = contextlib.ExitStack()
        self.addCleanup(stack.close)
        for context in (mock.patch.multiple(kube_api, call=self.call, read=str), mock.patch('signal.signal'),
                        contextlib.redirect_stdout(io.StringIO())):
            stack.enter_context(context)
        self.alarm = stack.enter_context(mock.patch('signal.alarm'))
        self.clock = stack.enter_context(mock.patch('time.time', return_value=1000))
        stack.enter_context(mock.patch('time.monotonic', self.clock))
        # each number of pods, from that of a new ReplicaSet
        self.data, self.replicas = {}, [1]
        self.monitor = backup_monitor.BackupMonitor('a', CONFIG)

    def call(self, method, path, body=None, content_type=None):
        if path.endswith('/replicasets/a-backup-now/scale'):
            self.replicas += [body['spec']['replicas']] if body else []
            return dict.fromkeys(('spec', 'status'), {'replicas': self.replicas[-1]})
        if '/configmaps/' not in path:
            return {'metadata': {'creationTimestamp': 'a'}, 'spec': {'volumeName': 'volume'}}
        self.data.update(body['data'] if body else {})
        return {'data': {key: value for key, value in self.data.items() if value}}

    def after(self, seconds, **seen):
        self.clock.return_value += seconds
        self.monitor.check({**READY, **seen}, mock.Mock())
        return self.replicas

    def run_container(self, work):
        request = {backup_job.REQUEST: 'any'} if self.data.get('backup.request') else {}
        with mock.patch.dict(os.environ, {backup_job.DEADLINE: '600', **request}), self.assertRaises(SystemExit):
            backup_job.run('a', 'backup', work)

    def test_a_new_pod_runs_once_when_the_cluster_is_ready(self):
        self.assertEqual([1, 0], self.after(0, settled=False))
        self.assertEqual([1, 0, 1], self.after(3))
        work = mock.Mock(return_value='done')
        self.run_container(work)
        with mock.patch('threading.Event.wait', side_effect=SystemExit):
            self.run_container(work)
        work.assert_called_once()
        self.alarm.assert_called_once_with(600)
        self.after(30)
        self.assertEqual([1, 0, 1, 0], self.after(9999))

    def test_a_long_backup_outlasts_its_controller(self):
        def work():
            for _ in range(100):
                self.monitor = backup_monitor.BackupMonitor('a', CONFIG)
                self.after(30)
                backup_status.heartbeat('a', 'backup', 'pod')

        self.after(0)
        self.run_container(work)
        self.assertEqual(([1, 0, 1], None), (self.replicas, self.data['backup.failure']))

    def test_a_failure_is_repeated_after_a_pause_in_a_new_pod(self):
        self.after(0)
        self.run_container(mock.Mock(side_effect=OSError))
        self.assertEqual([1, 0, 1, 0], self.after(backup_pod.AFTER_FAILURE_SECONDS))
        self.assertEqual([1, 0, 1, 0, 1], self.after(first_backup.RETRY_SECONDS))

    def test_a_pod_that_never_starts_is_replaced(self):
        self.after(0)
        self.assertEqual([1, 0, 1], self.after(backup_pod.START_SECONDS - 1))
        self.assertEqual([1, 0, 1, 0, 1], self.after(1))
