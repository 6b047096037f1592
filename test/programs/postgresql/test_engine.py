import contextlib
import io
import json
import unittest
import urllib.error
from unittest import mock

from cdk8s_patterns.common import kube_api
from cdk8s_patterns.postgresql.controller import engine
from postgresql.situations import EMPTY, LEADER, NAME, member
from postgresql.situations import seen as situations_seen


class Engine(unittest.TestCase):
    DECLARED = {'name': NAME, 'members': ['orders-0', 'orders-1'], 'hosts': ['host-0', 'host-1'], 'psql': 'psql',
                'databases': [{'name': 'shop', 'owner': 'shop', 'folder': '/secrets/shop', 'waits': False, 'users': []}], 'initdb': {}}

    def setUp(self):
        self.kube, self.patroni = mock.Mock(), mock.Mock()
        for module, double in ((kube_api, self.kube), (engine.patroni_api, self.patroni)):
            patcher = mock.patch.object(module, 'call', double)
            patcher.start()
            self.addCleanup(patcher.stop)
        self.engine = engine.Engine('ns')
        self.engine.want = self.DECLARED
        self.engine.leader = 'orders-0'

    def answers(self, **answers):
        """The status that each host returns. Other hosts don't respond."""
        def call(host, method, path, *_):
            self.assertEqual(('GET', '/patroni'), (method, path))
            if host not in answers:
                raise OSError('away')
            return answers[host]
        self.patroni.side_effect = call

    def test_queries_the_status_of_each_member(self):
        self.answers(host_0={'role': 'replica', 'state': 'running'}, host_1={'role': 'primary', 'state': 'running'})
        self.engine.want = {**self.DECLARED, 'hosts': ['host_2', 'host_1']}
        self.engine.query_members()
        self.assertIsNone(self.engine.members['orders-0'])
        self.assertEqual(('leader', 'orders-1'), (self.engine.members['orders-1']['role'], self.engine.leader))

    def test_reports_no_leader_if_two_members_report_to_be_the_primary(self):
        leader = {'role': 'primary', 'state': 'running'}
        self.answers(**{'host-0': leader, 'host-1': leader})
        self.engine.query_members()
        self.assertIsNone(self.engine.leader)

    def test_standby_stands_still_if_two_checks_return_the_same_position(self):
        standby = {'role': 'replica', 'state': 'running', 'timeline': 5, 'xlog': {'replayed_location': 200}}
        self.answers(**{'host-1': standby})
        self.engine.query_members()
        self.assertFalse(self.engine.members['orders-1']['idle'])
        self.engine.query_members()
        self.assertTrue(self.engine.members['orders-1']['idle'])

    def test_provisions_again_if_a_database_is_missing(self):
        self.engine.provisioned = 'abc'
        for databases, provisioned in ((['postgres', 'shop'], 'abc'), (['postgres'], None)):
            answer = {'slots': ['s'], 'streaming': [], 'databases': databases}
            with mock.patch.object(self.engine, 'sql', lambda text, member=None, answer=answer: json.dumps(answer)):
                self.assertEqual(answer, self.engine.primary_state())
            self.assertEqual(provisioned, self.engine.provisioned)

    def test_provisions_an_imported_database_once_when_it_appears(self):
        self.engine.want = {**self.engine.want, 'imported': ['shop']}
        for databases, provisioned in (([], 'abc'), (['shop'], None), (['shop'], 'abc')):
            self.engine.provisioned = 'abc'
            with mock.patch.object(self.engine, 'sql', return_value=json.dumps({'databases': databases})):
                self.engine.primary_state()
            self.assertEqual(provisioned, self.engine.provisioned)

    def test_provisions_again_if_the_server_has_another_password(self):
        self.engine.want = {**self.DECLARED, 'digest': 'abc', 'databases': [{'name': 'shop', 'owner': 'app', 'password': 'new', 'waits': False}]}
        # a changed Secret that isn't applied yet is reported as postponed
        for before, password, after in (('abc', 'new', 'abc'), ('abc', 'old', None), ('earlier', 'old', 'earlier')):
            self.engine.provisioned = before
            answer = {'slots': [], 'streaming': [], 'databases': ['shop'], 'verifiers': {'app': engine.password_hash.verifier(password)}}
            with mock.patch.object(self.engine, 'sql', return_value=json.dumps(answer)):
                self.assertNotIn('verifiers', self.engine.primary_state())
            self.assertEqual(after, self.engine.provisioned)

    def test_continues_if_the_primary_has_no_free_connection(self):
        with mock.patch.object(self.engine, 'sql', side_effect=OSError('sorry, too many clients already')):
            self.assertEqual({'slots': [], 'streaming': [], 'sql_error': 'sorry, too many clients already'}, self.engine.primary_state())

    def test_compares_only_members_that_stand_still(self):
        self.engine.members = {'orders-0': LEADER, 'orders-1': member(), 'orders-2': member(idle=False), 'orders-3': None}
        with mock.patch.object(engine.wal, 'unrecoverable', return_value='forked') as unrecoverable:
            self.assertEqual({'orders-1': 'forked'}, self.engine.unrecoverable())
        self.assertEqual(1, unrecoverable.call_count)

    def test_reinitializes_a_member_whose_data_directory_is_neither_empty_nor_readable(self):
        waiting, copying = {'role': 'uninitialized', 'state': 'stopped'}, {'role': 'uninitialized', 'state': 'creating replica'}
        for before, now, found in ((waiting, waiting, {'orders-1': engine.UNREADABLE}), (copying, waiting, {}), (waiting, copying, {})):
            with self.subTest(before=before['state'], now=now['state']):
                for answer in before, now:
                    self.answers(**{'host-0': {'role': 'primary', 'state': 'running'}, 'host-1': answer})
                    self.engine.query_members()
                self.assertEqual(found, self.engine.unrecoverable())

    def test_gives_an_empty_member_time_to_notice_a_new_primary(self):
        self.engine.leader = None
        self.answers(**{'host-0': {'role': 'primary', 'state': 'running'}, 'host-1': {'role': 'uninitialized', 'state': 'stopped'}})
        for now, found in ((0, {}), (0.4, {}), (engine.FOLLOW_SECONDS, {'orders-1': engine.UNREADABLE})):
            with mock.patch.object(engine.time, 'monotonic', return_value=now):
                self.engine.query_members()
                self.assertEqual(found, self.engine.unrecoverable())

    LOST = 'a file is missing (SQLSTATE 58P01)'

    def rejecting(self, *states, **errors):
        """The failing members, if these hosts report an error when a connection is opened."""
        with mock.patch.object(engine.damage, 'damage', lambda psql, host, **_: errors.get(host.replace('-', '_'))), \
                mock.patch.object(self.engine, 'sql', side_effect=OSError('rejected') if 'host_0' in errors else None):
            self.observe(*states)
            return self.engine.failing()

    def test_reinitializes_once_a_member_that_rejects_connections_because_files_are_missing(self):
        reason = {'orders-1': 'its server rejects connections: ' + self.LOST}
        self.assertEqual({}, self.rejecting('running', 'unknown', host_1=self.LOST))
        self.assertEqual(reason, self.rejecting('unknown', host_1=self.LOST))
        self.assertEqual({}, self.rejecting('unknown'))
        with mock.patch.object(engine.patroni_api, 'call'):
            self.engine.act('reinitialize', {'member': 'orders-1', 'because': ''})
        self.assertEqual({}, self.rejecting('creating replica', 'unknown', 'unknown', host_1=self.LOST))
        self.assertEqual(reason, self.rejecting('streaming', 'unknown', 'unknown', host_1=self.LOST))

    def test_treats_an_error_of_all_members_as_a_wrong_setting(self):
        self.assertEqual({}, self.rejecting('unknown', 'unknown', host_0=self.LOST, host_1=self.LOST))

    def test_does_not_blame_the_data_unless_another_member_accepts_connections(self):
        self.assertEqual({}, self.rejecting('unknown', 'unknown', host_0=None, host_1=self.LOST))

    def test_primary_has_missing_files_only_if_two_checks_report_them(self):
        self.observe('streaming')
        with mock.patch.object(engine.damage, 'damage', side_effect=[self.LOST, self.LOST, None, self.LOST]), mock.patch.object(self.engine, 'sql'):
            self.assertEqual([None, self.LOST, None], [self.engine.lost_files(True) for _ in range(3)])
            self.assertIsNone(self.engine.lost_files(True))
        self.assertIsNone(self.engine.lost_files(False))

    def test_requests_the_switchover_from_the_primary_itself(self):
        self.engine.act('switchover', {'member': 'orders-0', 'because': 'it rejects connections'})
        self.assertEqual(('host-0', 'POST', '/switchover', {'leader': 'orders-0'}), self.patroni.call_args[0][:4])

    def observe(self, *states):
        for state in states:
            self.answers(**{'host-0': {'role': 'primary', 'state': 'running'}, 'host-1': {'role': 'replica', 'state': state}})
            self.engine.query_members()
        return self.engine.failing()

    def test_server_is_failing_if_it_does_not_start_for_a_minute(self):
        failed, starts = ['start failed'] * engine.FAILED_CHECKS, ['starting'] * engine.FAILED_CHECKS
        self.assertIn('orders-1', self.observe('starting', *failed))
        self.assertEqual({}, self.observe('running'))
        self.assertEqual({}, self.observe(*starts))
        self.assertEqual({}, self.observe(*failed[1:]))
        self.assertIn('orders-1', self.observe('starting', 'start failed'))

    def test_reinitializes_a_failing_server_once_until_it_streams_again(self):
        failed = ['start failed'] * engine.FAILED_CHECKS
        self.observe(*failed)
        with mock.patch.object(engine.patroni_api, 'call'):
            self.engine.act('reinitialize', {'member': 'orders-1', 'because': ''})
        self.assertEqual({}, self.observe('creating replica', *failed))
        self.assertIn('orders-1', self.observe('streaming', *failed))

    def test_does_not_reinitialize_a_diverged_member_that_patroni_rewinds(self):
        self.engine.members = {'orders-0': LEADER, 'orders-1': member()}
        for rewinds, found in ((True, {}), (False, {'orders-1': 'diverged'})):
            self.engine.want = {**self.DECLARED, 'config': {'postgresql': {'use_pg_rewind': rewinds}}}
            with mock.patch.object(engine.wal, 'unrecoverable', return_value=None), \
                    mock.patch.object(engine.wal, 'diverged', return_value='diverged'):
                self.assertEqual(found, self.engine.unrecoverable())

    def test_continues_if_a_server_rejects_the_wal_comparison(self):
        self.engine.members = {'orders-0': LEADER, 'orders-1': member()}
        with mock.patch.object(engine.wal, 'unrecoverable', side_effect=OSError('too many clients')), \
                contextlib.redirect_stdout(io.StringIO()) as printed:
            self.assertEqual({}, self.engine.unrecoverable())
        self.assertIn('too many clients', printed.getvalue())

    def test_compares_members_with_the_most_up_to_date_one_of_their_timeline_if_there_is_no_primary(self):
        self.engine.leader = None
        self.engine.members = {'orders-0': member(position=300), 'orders-1': member(), 'orders-2': member(timeline=4), 'orders-3': None}
        with mock.patch.object(engine.wal, 'differ', return_value=True) as differ:
            self.assertEqual((['orders-1'], None), self.engine.forked())
        self.assertEqual(('orders-1', 'orders-0'), differ.call_args[0][2:])

    def test_reports_the_error_if_a_standby_rejects_the_comparison_without_a_primary(self):
        self.engine.leader, self.engine.members = None, {'orders-0': member(position=300), 'orders-1': member()}
        with mock.patch.object(self.engine, 'sql', side_effect=OSError('too many clients')):
            self.assertEqual(([], 'too many clients'), self.engine.forked())

    def test_treats_a_missing_configmap_of_patroni_as_empty(self):
        self.kube.side_effect = urllib.error.HTTPError('https://api', 404, 'not found', {}, None)
        self.assertEqual({}, self.engine.store().annotations('sync'))
        self.kube.side_effect = urllib.error.HTTPError('https://api', 403, 'forbidden', {}, None)
        with self.assertRaises(OSError):
            self.engine.store().annotations('sync')

    def test_requests_a_failover_from_a_member_other_than_the_candidate_if_there_is_one(self):
        for members, host in (({'orders-0': member(), 'orders-1': member()}, 'host-0'), ({'orders-0': None, 'orders-1': member()}, 'host-1')):
            self.engine.members = members
            self.engine.act('failover', 'orders-1')
            self.assertEqual((host, 'POST', '/failover', {'candidate': 'orders-1'}), self.patroni.call_args[0][:4])

    def test_requests_the_reinitialization_from_the_patroni_of_the_member(self):
        self.engine.act('reinitialize', {'member': 'orders-1', 'because': 'forked'})
        self.assertEqual(('host-1', 'POST', '/reinitialize', {'force': True}), self.patroni.call_args[0])

    def test_database_that_waits_for_its_secret_is_not_reported_as_missing(self):
        self.engine.provisioned = 'abc'
        self.engine.want = {**self.DECLARED, 'databases': [{**self.DECLARED['databases'][0], 'waits': True}]}
        with mock.patch.object(self.engine, 'sql', lambda text, member=None: json.dumps({'slots': [], 'streaming': [], 'databases': ['postgres']})):
            self.engine.primary_state()
        self.assertEqual('abc', self.engine.provisioned)
        with mock.patch.object(engine.provisioning, 'provision') as provision:
            self.engine.provision({**self.engine.want, 'rewinder': 'rewinder'})
        self.assertEqual([], provision.call_args[0][1])

    def test_restarts_a_member_only_if_a_restart_is_still_pending(self):
        self.engine.act('restart', 'orders-1')
        self.assertEqual(('host-1', 'POST', '/restart', {'restart_pending': True}), self.patroni.call_args[0][:4])

    def test_queries_scaled_down_members_that_are_still_running(self):
        self.engine.want = {**self.DECLARED, 'hosts': ['orders-0.headless.ns.svc', 'orders-1.headless.ns.svc']}
        self.engine.leaving = ['orders-2']
        self.assertEqual('orders-2.headless.ns.svc', self.engine.hosts()['orders-2'])
        self.engine.leaving = []
        self.assertNotIn('orders-2', self.engine.hosts())

    def test_reports_a_bootstrap_marker_without_data_at_the_second_check(self):
        for annotations, finished in (({'initialize': '7'}, True), ({'initialize': ''}, False)):
            self.engine.stale_marker, self.engine.members = engine.Twice(), {'orders-0': EMPTY, 'orders-1': EMPTY}
            self.kube.return_value = {'metadata': {
                'name': 'orders-config', 'resourceVersion': '17', 'creationTimestamp': 'then', 'annotations': annotations}}
            self.assertIsNone(self.engine.blocking_marker())
            self.assertEqual({'name': 'orders-config', 'version': '17', 'made': 'then', 'finished': finished}, self.engine.blocking_marker())

    def test_reports_no_bootstrap_marker_that_is_in_use_or_changes(self):
        mark = {'metadata': {'name': 'orders-config', 'resourceVersion': '17', 'creationTimestamp': 'then', 'annotations': {'initialize': '7'}}}
        for other in (None, member(), {**EMPTY, 'state': 'creating replica'}, {**EMPTY, 'unlocked': False}):
            self.engine.stale_marker, self.engine.members, self.kube.return_value = engine.Twice(), {'orders-0': EMPTY, 'orders-1': other}, mark
            self.assertEqual([None, None], [self.engine.blocking_marker(), self.engine.blocking_marker()])
        self.engine.members = {'orders-0': EMPTY, 'orders-1': EMPTY}
        self.assertIsNone(self.engine.blocking_marker())
        self.kube.return_value = {'metadata': {**mark['metadata'], 'resourceVersion': '18'}}
        self.assertIsNone(self.engine.blocking_marker())
        self.kube.side_effect = urllib.error.HTTPError('https://api', 404, 'not found', {}, None)
        self.assertEqual([None, None], [self.engine.blocking_marker(), self.engine.blocking_marker()])

    def test_bootstraps_again_by_deleting_the_configmaps_with_the_bootstrap_marker_last_and_unchanged(self):
        gone = urllib.error.HTTPError('https://api', 404, 'not found', {}, None)
        self.kube.side_effect = [{}, gone, {}, {}]
        self.engine.act('bootstrap', '17')
        self.assertEqual(['leader', 'failover', 'sync', 'config'], [call[0][1].rsplit('-', 1)[1] for call in self.kube.call_args_list])
        self.assertEqual({'preconditions': {'resourceVersion': '17'}}, self.kube.call_args[0][2])

    def test_does_not_bootstrap_again_if_the_api_server_rejects_a_deletion(self):
        self.kube.side_effect = urllib.error.HTTPError('https://api', 409, 'changed', {}, None)
        with self.assertRaises(OSError):
            self.engine.act('bootstrap', '17')

    def test_counts_the_members_in_the_leader_lock_as_receivers_if_no_standby_is_named_after_an_outage(self):
        self.engine.want = {**self.DECLARED, 'name': 'a-b'}
        lock = {'failsafe': '{"a-b-3":"http://10.0.0.3:8008/patroni"}', 'retain_slots': '["a_b_4","other"]'}
        for leader, standbys, annotations, added in (
                (None, [], lock, ['a-b-3', 'a-b-4']), (None, [], None, []), (None, ['a-b-1'], lock, []), ('a-b-0', [], lock, [])):
            self.engine.leader, self.kube.return_value = leader, {'metadata': {'annotations': annotations}}
            self.assertEqual(['a-b-0', *added], self.engine.receivers({'cdk8s_patterns': {'receivers': ['a-b-0']}}, {'standbys': standbys}))

    def test_observes_everything_that_the_decision_needs(self):
        self.answers(**{'host-0': {'role': 'primary', 'state': 'running'}, 'host-1': {'role': 'replica', 'state': 'running'}})
        self.kube.return_value = {'metadata': {'annotations': {
            'config': json.dumps({'pause': True, 'cdk8s_patterns': {'receivers': ['orders-0']}}), 'leader': 'orders-0', 'sync_standby': 'orders-1'}}}
        primary_state = {'slots': ['orders_1'], 'streaming': ['orders-1'], 'databases': ['shop']}
        with mock.patch.object(self.engine, 'sql', lambda text, member=None: json.dumps(primary_state)):
            seen = self.engine.observe(self.DECLARED, {'orders-0': {}, 'orders-1': {}, 'orders-2': {}})
        self.assertEqual(set(situations_seen({}, {})) - {'statefulset', 'settled', 'pods', 'refused', 'gone', 'provisioned'}, set(seen))
        self.assertEqual(('orders-0', True, ['orders-0'], ['orders-1'], ['orders-2']),
                         (seen['leader'], seen['paused'], seen['receivers'], seen['sync']['standbys'], self.engine.leaving))


if __name__ == '__main__':
    unittest.main()
