"""From the Job through the ConfigMap to the controller."""
import contextlib
import io
import unittest
from unittest import mock

from cdk8s_patterns.backup import backup_metrics, backup_status
from cdk8s_patterns.backup.controller import backup_monitor
from cdk8s_patterns.backup.job import backup_job
from cdk8s_patterns.common import http_client, kube_api

CONFIG = {'drill': True, 'archive': True, 'cronJob': 'orders-backup', 'suspended': False, 'location': 'a',
          'onDemand': {'cronJob': 'orders-backup-now', 'intervalSeconds': 940},
          'maximumAgeSeconds': {'backup': 5000, 'archive': 600}}
POD = {'uid': 'u', 'ready': True, 'outdated': False, 'leaving': False}
READY = {'settled': True, 'provisioned': 'abc', 'pods': {'orders-0': POD}}


class BackupStatus(unittest.TestCase):
    def setUp(self):
        stack = contextlib.ExitStack()
        self.addCleanup(stack.close)
        for context in (mock.patch.multiple(kube_api, call=self.call, read=str), mock.patch('time.sleep'), mock.patch('signal.signal'),
                        contextlib.redirect_stdout(io.StringIO())):
            stack.enter_context(context)
        self.clock = stack.enter_context(mock.patch('time.time', return_value=1000))
        self.data, self.event = {}, mock.Mock()
        self.monitor = backup_monitor.BackupMonitor('orders', dict(CONFIG))
        self.cron_job, self.scheduled, self.requests, self.claims = {}, {}, [], {}

    def call(self, method, path, body=None, content_type=None):
        if path.endswith('/cronjobs/orders-backup-now/status'):
            self.requests += [body['status']] if body else []
            return self.cron_job
        if path.endswith('/cronjobs/orders-backup/status'):
            self.assertEqual('GET', method)
            return self.scheduled
        if '/persistentvolumeclaims/' in path:
            return {'metadata': {'creationTimestamp': self.claims.get(path[-1], 'a')}, 'spec': {'volumeName': 'volume'}}
        self.data.update(body['data'] if body else {})
        return {'data': {key: value for key, value in self.data.items() if value}}

    def run_job(self, task, *results):
        self.work = mock.Mock(side_effect=results)
        with self.assertRaises(SystemExit) as exited:
            backup_job.run('orders', task, self.work)
        return exited.exception.code

    def problems(self, **seen):
        return ['%s: %s' % problem[:2] for problem in self.monitor.check({**READY, **seen}, self.event)]

    def test_a_refused_renewal_of_the_lease_is_a_problem(self):
        backup_status.record('orders', 'lease', 'MaxVersionsExceeded')
        self.assertRegex(''.join(self.problems()), '^BackupLeaseFailed: .*MaxVersionsExceeded$')

    def test_a_success_gives_one_event_and_a_metric(self):
        self.assertEqual(('', []), (self.monitor.metrics(), self.problems()))
        self.assertEqual((0, [], []), (self.run_job('backup', '3 MiB'), self.problems(), self.problems()))
        self.event.assert_called_once_with('BackupSucceeded', '1970-01-01T00:16:40Z: 3 MiB')
        with backup_metrics.serve(0, self.monitor.metrics) as server:
            metrics = http_client.request('GET', 'http://127.0.0.1:%d/metrics' % server.server_address[1])
            server.shutdown()
        self.assertIn('\ncdk8s_patterns_backup_last_success_timestamp_seconds 1000\n', metrics)

    def test_a_failure_is_reported_until_the_next_success(self):
        self.assertEqual((1, ['DrillFailed: the last restore drill failed: a gap']), (self.run_job('drill', OSError('a gap')), self.problems()))
        self.assertIn('drill_failed 1', self.monitor.metrics())
        self.assertEqual((0, []), (self.run_job('drill', 'ok'), self.problems()))

    def test_a_killed_job_is_detected_by_its_heartbeat(self):
        backup_status.heartbeat('orders', 'backup', 'orders-backup-1')
        self.assertEqual([], self.problems())
        self.clock.return_value += 121
        self.assertIn('the pod orders-backup-1', self.problems()[0])

    def test_the_first_backup_is_requested_once_when_the_cluster_is_ready(self):
        for state in ({'provisioned': None}, {'pods': {}}, {'pods': {'orders-0': {**POD, 'outdated': True}}}):
            self.assertEqual(([], []), (self.problems(**state), self.requests))
        self.assertEqual(([], [], [{'lastScheduleTime': '1970-01-01T00:01:00Z'}]), (self.problems(), self.problems(), self.requests))

    def test_a_job_that_does_not_start_is_reported_and_not_requested_again(self):
        self.cron_job = {'status': {'active': [{}]}}
        self.problems()
        self.clock.return_value += 301
        self.assertIn('BackupOverdue: there is no backup yet', self.problems()[0])
        self.assertEqual([], self.requests)

    def test_no_backup_is_requested_in_the_minute_of_the_last_job(self):
        self.cron_job = {'status': {'lastScheduleTime': '1970-01-01T00:16:05Z'}}
        for self.clock.return_value, requests in ((1000, 0), (1019.9, 0), (1020, 1)):
            self.assertEqual(([], requests), (self.problems(), len(self.requests)))

    def test_a_backup_counts_only_for_its_location_and_its_maximum_age(self):
        self.run_job('backup', 'ok')
        self.assertEqual(([], []), (self.problems(), self.requests))
        self.clock.return_value += 5001
        self.assertIn('BackupOverdue: no backup has succeeded since', self.problems()[0])
        self.monitor.config['location'] = 'b'
        self.assertEqual(([], 1), (self.problems(), len(self.requests)))

    def test_no_backup_is_requested_while_the_scheduled_cron_job_runs_or_is_suspended(self):
        for self.scheduled in ({'status': {'active': [{}]}}, {'spec': {'suspend': True}}):
            self.assertEqual(([], []), (self.problems(), self.requests))
        self.scheduled = {'spec': {'suspend': False}, 'status': {'lastScheduleTime': '2026-11-24T02:00:00Z'}}
        self.assertEqual(([], 1), (self.problems(), len(self.requests)))

    def test_the_first_backup_is_repeated_with_growing_pauses_until_a_job_succeeds(self):
        minutes = []
        for minute in range(400):
            self.cron_job, self.requests = {'status': {'lastSuccessfulTime': 'old' if minute < 200 else 'new'}}, []
            self.clock.return_value += 60
            self.problems()
            minutes += [minute] * len(self.requests)
        self.assertEqual([0, 5, 15, 35, 75, 135, 195], minutes)

    def test_a_job_that_started_at_another_location_does_not_count(self):
        self.monitor.config['location'] = 'https://s3/b/new'
        for path, requests in (('new', 0), ('old', 1)):
            config = '{"backup": {"location": {"endpoint": "https://s3", "bucket": "b", "path": "%s"}}}' % path
            with mock.patch('builtins.open', mock.mock_open(read_data=config)):
                self.run_job('backup', 'ok')
            self.assertEqual(([], requests), (self.problems(), len(self.requests)))

    def test_a_backup_counts_until_all_claims_are_replaced_together(self):
        self.run_job('backup', 'ok')
        # a letter for the claim of each member, whether the cluster is ready, and the number of requests
        for claims, ready, requests in (('aa', True, 0), ('ba', True, 0), ('bb', True, 0), ('b', True, 0), ('bc', True, 0), ('dc', False, 0),
                                        ('dd', True, 1)):
            self.claims = dict(zip('01', claims))
            self.problems(pods={'orders-' + i: {**POD, 'uid': i + claim, 'ready': ready} for i, claim in self.claims.items()})
            self.assertEqual(requests, len(self.requests), claims)
        self.assertIn('backup_last_success_timestamp_seconds 0', self.monitor.metrics())

    def test_a_backup_counts_until_a_major_upgrade(self):
        self.run_job('backup', 'ok')
        for major, requests in ((17, 0), (None, 0), (17, 0), (None, 0), (18, 1)):
            self.problems(major=major)
            self.assertEqual(requests, len(self.requests))

    def test_a_drill_that_never_ran_is_overdue_from_the_first_backup_on(self):
        self.monitor.config['maximumAgeSeconds'] = {'drill': 100}
        for self.clock.return_value, reasons in ((1000, []), (1100, []), (1101, ['DrillOverdue'])):
            self.run_job('backup', 'ok')
            self.assertEqual(reasons, [problem.partition(':')[0] for problem in self.problems()])
        self.assertIn('backup_first_success_timestamp_seconds 1000', self.monitor.metrics())

    def test_the_backlog_of_any_member_is_reported_by_its_age_and_by_the_free_space(self):
        empty = {'bytes': 0, 'seconds': 0, 'error': 'outdated', 'available': 0}
        for backlog, expected, metric in (
                ({'bytes': 1, 'seconds': 30, 'available': 4}, '^$', 'fill_ratio 0.2\n'),
                ({'bytes': 1 << 40, 'available': None}, '^$', 'backlog_bytes 1099511627776\n'),
                ({'bytes': 1, 'available': 3}, '^ArchiveFillsVolume: .* of orders-1,', 'fill_ratio 0.25\n'),
                ({'seconds': 121, 'error': 'denied'}, '^ArchiveFailed: .* on orders-1: denied$', 'archive_failed 1'),
                ({}, '^$', 'archive_failed 0')):
            problems = self.problems(archive={'at': 1000}, archive_backlogs={'orders-0': empty, 'orders-1': {**empty, **backlog}})
            self.assertRegex(''.join(problems), expected)
            self.assertIn(metric, self.monitor.metrics())

    def test_an_archive_that_fails_or_lags_is_reported(self):
        self.assertEqual(['ArchiveFailed: log archiving failed: timeout'], self.problems(archive={'at': None, 'error': 'timeout'}))
        self.assertEqual([], self.problems(archive={'at': 900, 'error': None}))
        self.clock.return_value = 1501
        self.assertIn('writes since 1970-01-01T00:15:00Z', self.problems()[-1])

    def test_an_unreadable_status_does_not_stop_the_controller(self):
        for value in ('{', '[1]', '{"a": 1}'):
            self.data['backup.failure'] = value
            self.assertIn('BackupStatusUnknown', self.problems()[0])
