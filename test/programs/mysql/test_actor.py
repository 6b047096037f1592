import concurrent.futures
import contextlib
import pathlib
import tempfile
import unittest
from unittest import mock

from cdk8s_patterns.engine import approval
from cdk8s_patterns.engine.member import snapshot_restore
from cdk8s_patterns.mysql import bootstrap_marker, group
from cdk8s_patterns.mysql.member import actor, role_publisher, roles
from mysql import entered
from mysql.test_healing import EMPTY, GROUP, LEFT, MARK, OUT, PRIMARY, WITHOUT_ME, YOUNG, answer, online
from programs import Messages

HOSTS = {'shop-0': 'shop-0.members', 'shop-1': 'shop-1.members', 'shop-2': 'shop-2.members'}


class ActorTest(unittest.TestCase):
    def setUp(self):
        self.done, self.holders, self.claimed, self.shutting_down = [], {}, True, False
        self.replicas, self.failure = [], 'no socket'
        self.found, self.answers, self.now, self.error = None, {}, 0, None
        self.actor, self.number = actor.Actor('shop-1', 'default'), 3
        self.actor.responded_at = 0
        entered(self, mock.patch.object(snapshot_restore, 'reason_to_wait', return_value=None))
        do = self.done.append
        for where, name, what in [
            (group, 'declared', lambda: HOSTS), (actor.time, 'monotonic', lambda: self.now),
            (actor.peers, 'declared_members', lambda _: self.number),
            (group, 'query_status', lambda host='shop-1': self.answers[host.partition('.')[0]]), (group, 'session_status', self.look),
            (group, 'join', self.join), (group, 'clone', self.copy),
            (group, 'bootstrap', lambda name, hosts: do('bootstrap ' + name)), (group, 'finish_join', lambda expel_timeout: do('settle')),
            (group, 'drop_stale_connections', self.forget_others), (actor.shutdown, 'request_restart', lambda: do('kill')),
            (roles, 'put', lambda _, name, role, view=None: do('%s is %s' % (name, role))), (roles, 'holders', lambda *_: self.holders),
            (roles.role_label, 'holders', lambda *_: [{'metadata': {'name': name}} for name in self.replicas]),
            (bootstrap_marker.Marker, 'read', lambda _: self.found),
            (bootstrap_marker.Marker, 'change', lambda _, data, version=None: do('note %s' % data)),
            (bootstrap_marker.Marker, 'create', self.make),
            (bootstrap_marker.Marker, 'claim', lambda _, name, declared: do('%s restarts' % name) or self.claimed),
            (actor.displacement, 'reason_to_stay_empty', lambda _: None),
            (actor.peers, 'removed_claims', lambda *_: []),
            (actor.peers, 'see', lambda _: mock.Mock(leaving=dict.fromkeys(HOSTS, False))),
            (actor.given_up_data, 'WAS_MEMBER', pathlib.Path(entered(self, tempfile.TemporaryDirectory()), 'flag')),
            (actor.shutdown, 'begun', lambda: self.shutting_down),
        ]:
            entered(self, mock.patch.object(where, name, what))
        self.printed = entered(self, contextlib.redirect_stdout(Messages()))

    def join(self, name, hosts):
        self.done.append('join ' + name)
        self.seeds = list(hosts)

    def forget_others(self):
        self.done.append('forget')
        if self.error:
            raise self.error

    def copy(self, host):
        self.done.append('copy of ' + host)
        if self.error:
            raise self.error

    def copied(self):
        """Waits until the clone has ended."""
        concurrent.futures.wait([self.actor.clone])

    def look(self, session):
        if session is self.actor.session:
            return self.mine()
        host = session.start()[2].partition('=')[2]
        return self.answers[host.partition('.')[0]]

    def mine(self):
        mine = self.answers['shop-1']
        if mine is None:
            raise OSError(self.failure)
        return mine

    def make(self, founder, member, name=None):
        self.done.append('marker')
        self.found = self.found or {'founder': founder, 'members': member, 'name': name or GROUP}
        return self.found

    def round(self, mine, first=None, last=None):
        """The steps of one reconcile loop."""
        settled = {'cloning': False, 'offline': False, 'expel_timeout': mine and group.expel_timeout(mine)}
        self.answers = {'shop-0': first, 'shop-1': mine and {**settled, **mine, 'uuid': 'u1'}, 'shop-2': last}
        self.done.clear()
        self.actor.reconcile()
        return list(self.done)


class JoinGroup(ActorTest):
    def test_joins_by_incremental_recovery(self):
        self.assertEqual(['shop-1 is None', 'join ' + GROUP], self.round(OUT, WITHOUT_ME))

    def test_uses_members_of_the_group_as_seeds(self):
        self.round(OUT, OUT, online(sees=(2,), role='PRIMARY'))
        self.assertEqual(['shop-2.members'], self.seeds)

    def test_clones_data_before_it_joins_if_logs_are_not_enough(self):
        self.round(EMPTY, WITHOUT_ME, online(sees=(0, 2)))
        self.copied()
        self.assertIn('copy of shop-2.members', self.done)
        # this status is from before the end of the clone
        self.assertEqual([], self.round(EMPTY, WITHOUT_ME))
        self.assertIsNone(self.actor.clone)
        self.assertEqual(['join ' + GROUP], self.round(OUT, WITHOUT_ME))

    def test_clones_over_existing_data_only_after_a_required_confirmation(self):
        behind, first = answer(upto=5), dict(WITHOUT_ME, purged=GROUP + ':1-6')
        found = {'metadata': {'name': 'shop', 'namespace': 'default', 'annotations': {approval.REQUIRED: 'true'}}}
        with mock.patch.object(actor.peers, 'find_statefulset', lambda _: found):
            self.assertNotIn('copy of shop-0.members', self.round(behind, first))
            value = self.printed.getvalue().strip().rpartition('=')[2]
            found['metadata']['annotations'][approval.APPROVED] = value
            self.round(behind, first)
            self.copied()
            self.assertIn('copy of shop-0.members', self.done)

    def test_clones_over_existing_data_only_if_the_confirmation_setting_is_known(self):
        with mock.patch.object(actor.peers, 'find_statefulset', lambda _: None):
            self.assertNotIn('copy of shop-0.members', self.round(answer(upto=5), dict(WITHOUT_ME, purged=GROUP + ':1-6')))

    def test_does_nothing_else_during_a_clone(self):
        self.actor.clone = concurrent.futures.Future()
        self.assertEqual(['shop-1 is None'], self.round(EMPTY, WITHOUT_ME))

    def test_retries_a_rejected_clone(self):
        self.error = OSError('Too many concurrent clone operations')
        for _ in range(2):
            self.round(EMPTY, WITHOUT_ME)
            self.copied()
            self.assertIn('copy of shop-0.members', self.done)
            self.round(EMPTY, WITHOUT_ME)
        self.assertIn('the clone has ended: Too many concurrent clone operations', self.printed.getvalue())

    def test_replaces_data_whose_loss_was_accepted_although_its_gtids_fit(self):
        self.found = {**MARK, 'given-up': 'shop-1'}
        with mock.patch.object(actor.peers, 'find_statefulset', lambda _: {'metadata': {}}):
            self.round(OUT, WITHOUT_ME)
        self.copied()
        self.assertIn('copy of shop-0.members', self.done)
        self.round(OUT, WITHOUT_ME)
        self.assertIn('join ' + GROUP, self.round(dict(OUT, cloning=True), WITHOUT_ME))

    def test_joins_new_members_that_neither_its_file_nor_the_marker_has_yet(self):
        self.found = dict(MARK, members='shop-1')
        with mock.patch.object(group, 'declared', lambda: {'shop-1': 'shop-1.members'}):
            self.assertEqual(['shop-1 is None', 'join ' + GROUP], self.round(OUT, WITHOUT_ME, online(sees=(0, 2))))

    def test_does_not_restart_a_group_that_another_member_has_restarted_before_the_marker_was_read(self):
        def read(_):
            self.answers['shop-2'] = online(sees=(2,), role='PRIMARY')
            return MARK

        with mock.patch.object(bootstrap_marker.Marker, 'read', read):
            self.assertEqual(['shop-1 is None', 'join ' + GROUP], self.round(OUT, answer(upto=8), OUT))

    def test_rejoins_without_the_api_server(self):
        self.round(online())
        with mock.patch.object(bootstrap_marker.Marker, 'read', side_effect=OSError('away')):
            self.assertIn('join ' + GROUP, self.round(OUT, WITHOUT_ME))

    def test_bootstraps_if_it_created_the_marker(self):
        self.found = dict(YOUNG, founder='u1')
        self.assertIn('bootstrap ' + GROUP, self.round(EMPTY, EMPTY, EMPTY))

    def test_does_not_bootstrap_beside_the_claim_of_a_removed_member(self):
        self.actor.me = 'shop-0'
        with mock.patch.object(actor.peers, 'removed_claims', return_value=[3]):
            self.assertNotIn('bootstrap ' + GROUP, self.round(EMPTY, EMPTY, EMPTY))
        self.assertIn('bootstrap ' + GROUP, self.round(EMPTY, EMPTY, EMPTY))

    def test_requests_a_restore_only_in_place_of_a_bootstrap(self):
        request = entered(self, mock.patch.object(actor.restore_request, 'REQUEST'))
        entered(self, mock.patch.dict(actor.os.environ, RESTORE='true'))
        self.found = dict(YOUNG, founder='u1', members='shop-1')
        self.assertNotIn('bootstrap ' + GROUP, self.round(EMPTY, EMPTY, EMPTY))
        self.assertIn('bootstrap ' + GROUP, self.round(answer(executed='source:1-9'), EMPTY, EMPTY))
        request.write_text.assert_called_once_with('u1')

    def test_does_not_bootstrap_if_another_member_created_the_marker(self):
        self.actor.me = 'shop-0'
        self.answers = {'shop-1': dict(EMPTY, uuid='u0'), 'shop-2': EMPTY}
        with mock.patch.object(bootstrap_marker.Marker, 'create', return_value=dict(YOUNG, founder='u7')):
            self.actor.reconcile()
        self.assertNotIn('bootstrap', ' '.join(self.done))

    def test_restarts_the_group_with_its_existing_name(self):
        self.found = MARK
        self.assertIn('bootstrap ' + GROUP, self.round(OUT, EMPTY | {'executed': GROUP + ':1'}, EMPTY | {'executed': GROUP + ':1'}))

    def test_does_not_restart_the_group_if_the_marker_changed(self):
        self.found, self.claimed = MARK, False
        others = EMPTY | {'executed': GROUP + ':1'}
        self.assertEqual(['shop-1 is None', 'shop-1 restarts'], self.round(OUT, others, others))

    def test_does_not_join_during_a_shutdown_of_all_members(self):
        self.shutting_down = True
        self.assertEqual(['shop-1 is None'], self.round(OUT, WITHOUT_ME))

    def test_does_not_join_while_its_settings_are_on_trial(self):
        with mock.patch.object(actor.settings, 'ON_TRIAL', mock.Mock(exists=lambda: True)):
            self.assertEqual(['shop-1 is None'], self.round(OUT, WITHOUT_ME))

    def test_does_nothing_while_its_server_is_unavailable(self):
        self.assertEqual([], self.round(None, WITHOUT_ME))
        self.assertEqual([], self.round(None, WITHOUT_ME))
        self.assertEqual('cannot query the local server: no socket\n', self.printed.getvalue())

    def test_joins_a_removed_member_that_is_still_the_primary(self):
        self.found = dict(MARK, members='shop-1 shop-2')
        with mock.patch.object(group, 'declared', lambda: {'shop-1': 'shop-1.members'}):
            self.assertIn('join ' + GROUP, self.round(OUT, None, online(sees=(0, 2), role='PRIMARY')))
        self.assertIn('shop-2.members', self.actor.sessions)

    def test_records_that_a_clone_is_complete(self):
        self.assertIn('settle', self.round(online(cloning=True)))

    def test_checks_more_often_while_an_election_is_near(self):
        suspecting = online(group={'shop-0': 'UNREACHABLE', 'shop-1': 'ONLINE', 'shop-2': 'ONLINE'})
        for mine, rest in [(online(), 1), (OUT, 1), (None, 1), (suspecting, 0.1)]:
            self.answers = {'shop-0': WITHOUT_ME, 'shop-1': mine and dict(mine, cloning=False, offline=False, expel_timeout=0), 'shop-2': None}
            self.assertEqual(rest, self.actor.reconcile())

    def test_drops_connections_when_another_member_leaves(self):
        for role in ('PRIMARY', 'SECONDARY'):
            self.round(online(role=role))
            self.assertIn('forget', self.round(online(sees=(1, 2), role=role)))
            self.assertNotIn('forget', self.round(online(sees=(1, 2), role=role)))

    def test_drops_connections_once_the_group_waits_for_no_member(self):
        self.round(PRIMARY)
        waits = online(sees=(1, 2), role='PRIMARY')
        for _ in range(2):
            self.assertNotIn('forget', self.round({**waits, 'group': {**waits['group'], 'shop-2': 'RECOVERING'}}))
        self.assertIn('forget', self.round(waits))

    def test_drops_connections_once_when_it_is_the_only_remaining_member(self):
        alone = online(sees=(1,), role='PRIMARY')
        self.assertNotIn('forget', self.round(PRIMARY))
        self.error = OSError('no response within 20 s')
        with self.assertRaises(OSError):
            self.round(alone)
        self.error = None
        self.assertIn('forget', self.round(alone))
        self.assertNotIn('forget', self.round(alone))

    def test_drops_connections_before_other_members_may_join(self):
        self.round(PRIMARY)
        self.assertEqual(['forget', 'settle'], [done for done in self.round(online(sees=(1,), role='PRIMARY', expel_timeout=0)) if ' ' not in done])

    def test_stops_its_server_if_the_other_members_have_left_the_group(self):
        self.found = MARK
        self.assertEqual(['shop-1 is None', 'kill'], self.round(LEFT, OUT, OUT))

    def test_drops_no_connections_of_a_group_that_it_bootstraps(self):
        self.found = dict(YOUNG, founder='u1')
        self.round(EMPTY, EMPTY, EMPTY)
        self.assertNotIn('forget', self.round(online(0, sees=(1,), role='PRIMARY')))

    def test_adjusts_the_expel_timeout(self):
        self.assertIn('settle', self.round(online(expel_timeout=5)))
        self.assertNotIn('settle', self.round(online(expel_timeout=0)))

    def test_ends_offline_mode(self):
        self.assertIn('settle', self.round(online(offline=True)))
        self.assertNotIn('settle', self.round(online()))


class RoleLabels(ActorTest):
    def setUp(self):
        super().setUp()
        self.found = MARK

    def check(self, mine, labels, view=PRIMARY['view'], marker=MARK):
        """The periodic check, which finds these labels and this marker."""
        pods = {'shop-%d' % i: {'metadata': {'labels': {'role': label}, 'annotations': {roles.VIEW: view}}}
                for i, label in enumerate(labels)}
        self.now += role_publisher.REFRESH_SECONDS
        self.actor.marker.data = marker
        with mock.patch.object(actor.peers, 'watched_pods', return_value=pods), \
                mock.patch.object(self.actor.label.watches, 'watched', return_value=marker and {'data': marker}):
            return self.round(mine)

    def test_the_primary_publishes_again_only_after_a_change_of_a_label_or_the_marker(self):
        correct = ['replica', 'primary', 'replica']
        self.round(PRIMARY)
        self.assertEqual([], self.check(PRIMARY, correct))
        for change in ({'labels': ['replica', None, 'replica']}, {'labels': ['primary', 'primary', 'replica']},
                       {'labels': [*correct, 'replica']}, {'view': '1:1'}, {'marker': None}, {'marker': YOUNG},
                       {'marker': dict(MARK, restarts='shop-0')}):
            self.assertEqual(['shop-1 is primary'], self.check(PRIMARY, **{'labels': correct, **change}), change)

    def test_are_set_at_once_and_repaired_periodically(self):
        self.assertEqual(['shop-1 is replica'], self.round(online()))
        self.assertEqual([], self.round(online()))
        self.assertEqual([], self.check(online(), ['primary', 'replica']))
        for wrong in (None, 'primary'):
            self.assertEqual(['shop-1 is replica'], self.check(online(), ['primary', wrong]))
        self.assertEqual(['shop-1 is primary'], self.round(PRIMARY))

    def test_remain_for_a_while_if_the_server_does_not_respond(self):
        self.round(PRIMARY)
        self.now += actor.UNRESPONSIVE_SECONDS
        self.assertEqual([], self.round(None))
        self.now += 1
        self.assertEqual(['shop-1 is None'], self.round(None))

    def test_are_removed_at_once_only_if_the_server_is_gone(self):
        refused = "ERROR 2002 (HY000): Can't connect to local MySQL server through socket '/run/mysqld/mysqld.sock' (%d)"
        for self.failure, expected in [(refused % 111, ['shop-1 is None']), (refused % 2, ['shop-1 is None']), (refused % 11, []),
                                       ('ERROR 1040 (HY000): Too many connections', []), ('no response', [])]:
            self.round(PRIMARY)
            self.assertEqual(expected, self.round(None), self.failure)

    def test_are_removed_from_the_old_primary(self):
        self.holders = {'shop-0': '17:2'}
        self.assertEqual(['shop-1 is primary', 'shop-0 is None'], self.round(PRIMARY))

    def test_are_removed_from_a_replica_outside_the_group(self):
        self.holders, self.replicas = {'shop-1': PRIMARY['view']}, ['shop-0', 'shop-3']
        self.assertEqual(['shop-3 is None'], self.round(PRIMARY))

    def test_remain_on_a_primary_with_a_newer_view(self):
        self.holders = {'shop-0': '17:4'}
        self.assertEqual([], self.round(PRIMARY))

    def test_do_not_change_if_they_are_correct(self):
        self.holders = {'shop-1': PRIMARY['view']}
        self.assertEqual([], self.round(PRIMARY))

    def test_marker_records_which_members_have_been_in_the_group(self):
        self.found = YOUNG
        self.assertEqual(['shop-1 is primary', "note {'members': 'shop-0 shop-1 shop-2'}"], self.round(PRIMARY))

    def test_marker_gets_a_member_as_soon_as_it_is_online(self):
        self.found = dict(MARK, members='shop-0 shop-1')
        self.round(dict(PRIMARY, group={**PRIMARY['group'], 'shop-2': 'RECOVERING'}))
        self.assertIn("note {'members': 'shop-0 shop-1 shop-2'}", self.round(PRIMARY))

    def test_scaled_down_members_are_removed_from_the_marker_immediately(self):
        self.number = 2
        self.assertEqual(['shop-1 is primary', "note {'members': 'shop-0 shop-1'}"], self.round(online(sees=(0, 1), role='PRIMARY')))

    def test_marker_keeps_its_members_if_all_are_scaled_down(self):
        self.number = 0
        self.assertEqual(['shop-1 is primary'], self.round(online(sees=(0, 1), role='PRIMARY')))

    def test_marker_is_created_again_if_it_is_missing(self):
        self.found = None
        self.assertEqual(['shop-1 is primary', 'marker', "note {'members': 'shop-0 shop-1 shop-2'}"], self.round(PRIMARY))

    def test_are_retried_soon_if_the_api_server_is_unavailable(self):
        with mock.patch.object(roles, 'put', side_effect=OSError('away')):
            self.round(online())
        self.assertEqual([], self.round(online()))
        self.now += role_publisher.AFTER_FAILURE_SECONDS
        self.assertEqual(['shop-1 is replica'], self.round(online()))


class PauseBetweenLoops(ActorTest):
    def seconds(self, mine, *replies):
        self.round(mine)
        began = self.now
        with mock.patch.object(actor.time, 'sleep', lambda seconds: setattr(self, 'now', self.now + seconds)), \
                mock.patch.object(self.actor.session, 'line', side_effect=replies):
            self.actor.rest(1)
        return self.now - began

    def test_lasts_while_the_role_is_the_same(self):
        self.assertEqual(1, self.seconds(online(), '1', '1', '1'))

    def test_ends_when_the_server_is_promoted_demoted_or_gone(self):
        self.assertEqual(0.5, self.seconds(online(), '1', '0'))
        self.assertEqual(0.25, self.seconds(online(read_only=False), '1'))
        self.assertEqual(0.25, self.seconds(online(), OSError('the session ended')))

    def test_has_no_queries_outside_of_the_group(self):
        self.assertEqual(1, self.seconds(None))


class Readiness(ActorTest):
    def test_requires_membership_in_the_group(self):
        for mine, expected in [(PRIMARY, (True, 'ONLINE')), (online(majority=False), (False, 'ONLINE')), (OUT, (False, 'OFFLINE')),
                           (None, (False, 'no response'))]:
            self.round(mine)
            self.assertEqual(expected, self.actor.readiness())

    def test_does_not_use_an_outdated_status(self):
        self.round(PRIMARY)
        self.now += actor.STATUS_VALID_SECONDS + 1
        self.assertEqual((False, 'no response'), self.actor.readiness())


class Metrics(ActorTest):
    def setUp(self):
        super().setUp()
        self.found = MARK
        self.rows = entered(self, mock.patch.object(actor.server_metrics.Connection, 'rows', return_value=[{'mysql_group_applier_queue': 7}]))
        entered(self, mock.patch.object(actor.server_metrics.QueryThread, 'start'))
        self.actor.metrics()

    def test_are_collected_outside_of_the_reconcile_loop(self):
        self.round(online())
        self.rows.assert_not_called()
        self.actor.queries[0].collect()
        self.assertIn('\nmysql_group_applier_queue 7\n', self.actor.metrics())

    def test_failure_to_collect_them_does_not_change_readiness(self):
        self.rows.side_effect = OSError('no response')
        self.round(PRIMARY)
        self.actor.queries[0].collect()
        self.assertEqual((True, 'ONLINE'), self.actor.readiness())
        self.assertIn('\nmysql_group_primary 1\n', self.actor.metrics())
        self.assertIn('\nmysql_exporter_collector_success{collector="group"} 0\n', self.actor.metrics())
        self.assertNotIn('applier', self.actor.metrics())

    def test_report_that_the_server_does_not_respond(self):
        self.round(PRIMARY)
        self.now += actor.STATUS_VALID_SECONDS + 1
        self.round(None)
        self.assertIn('\nmysql_up 0\n', self.actor.metrics())


class SidecarStart(unittest.TestCase):
    def test_starts_its_threads_before_the_first_reconcile_loop(self):
        parts = entered(self, mock.patch.multiple(actor, **dict.fromkeys(
            ('ProbeServer', 'Maintenance', 'password_rotation', 'kube_api', 'os', 'sys'), mock.DEFAULT)))
        entered(self, mock.patch('signal.signal'))
        entered(self, mock.patch.object(actor.requirements, 'lacking', return_value=[]))
        with mock.patch.object(actor.Actor, 'reconcile', side_effect=SystemExit), self.assertRaises(SystemExit):
            actor.main()
        for thread in (parts['ProbeServer'], parts['Maintenance'], parts['password_rotation'].Rotation):
            thread.return_value.start.assert_called_once()
