import contextlib
import http.client
import io
import json
import os
import unittest
from unittest import mock

from cdk8s_patterns.daemon import apply_status
from cdk8s_patterns.engine import hooks
from cdk8s_patterns.engine.controller import apply_progress, import_record, pods
from cdk8s_patterns.mysql.controller import decision as mysql_decision
from cdk8s_patterns.postgresql.controller import decision as postgresql_decision
from cdk8s_patterns.rabbitmq.controller import decision as rabbitmq_decision

APPLIED, DECLARED, FAILED = apply_status.APPLIED, apply_status.DECLARED, apply_status.FAILED


class Readiness(unittest.TestCase):
    def setUp(self):
        self.reports = {DECLARED: 'a'}
        self.generation = 1
        self.start('a')

    def start(self, digest):
        with mock.patch.dict(os.environ, {apply_status.DIGEST_VARIABLE: digest}):
            self.status = apply_status.ApplyStatus('ns', self.patch)

    def patch(self, method, path, body, content_type):
        self.reports = {**self.reports, **body['data']}

    def loops(self, *results, failures=()):
        """Returns whether the pod is ready after loops that find the apply done or not."""
        for is_done in results:
            self.status.observe({'metadata': {'name': 'orders', 'generation': self.generation, 'reports': self.reports}})
            if self.status.is_pending():
                self.status.record(is_done, failures)
        return self.status.is_ready

    def test_two_consecutive_loops_have_to_find_the_apply_done(self):
        self.assertFalse(self.loops(True, False, True))
        self.assertTrue(self.loops(True))
        self.assertEqual('a/1', self.reports[APPLIED])

    def test_a_later_outage_changes_nothing_even_for_a_restarted_controller(self):
        self.assertTrue(self.loops(True, True, False))
        self.start('a')
        self.assertTrue(self.loops(False))

    def test_a_controller_waits_for_a_statefulset_that_is_applied_later_or_rejected(self):
        self.start('b')
        self.assertFalse(self.loops(True, True, True))
        self.reports[DECLARED] = 'b'
        self.assertTrue(self.loops(True, True))

    def test_a_rollback_is_awaited_although_the_generation_is_the_same(self):
        self.loops(True, True)
        self.start('b')
        self.loops(False)
        self.start('a')
        self.assertFalse(self.loops(False))

    def test_waking_from_hibernation_is_awaited_although_the_digest_is_the_same(self):
        self.loops(True, True)
        self.generation = 3
        self.start('a')
        self.assertFalse(self.loops(False))

    def test_a_manual_restart_leaves_the_pod_ready_and_is_recorded_when_it_is_done(self):
        self.loops(True, True)
        self.generation = 2
        self.assertEqual((True, 'a/1'), (self.loops(False), self.reports[APPLIED]))
        self.assertEqual((True, 'a/2'), (self.loops(True, True), self.reports[APPLIED]))

    def test_a_recreated_statefulset_is_awaited(self):
        self.loops(True, True)
        self.reports = {DECLARED: 'a'}
        self.assertFalse(self.loops(False))

    def test_a_rejected_report_stops_no_loop_and_the_pod_stays_unready(self):
        self.status.call = mock.Mock(side_effect=OSError('denied'))
        with contextlib.redirect_stdout(io.StringIO()):
            self.assertFalse(self.loops(True, True))

    def test_a_failure_is_recorded_when_it_has_lasted_and_removed_when_it_ends(self):
        failure = apply_status.Failure('SettingRejected', 'correct it')
        report = {'declared': 'a', 'reason': 'SettingRejected', 'message': 'correct it'}
        for now, failures, expected in ((0, [failure], None), (19, [failure], None), (20, [failure], report), (21, [], None)):
            with mock.patch.object(apply_status.time, 'monotonic', return_value=now):
                self.loops(False, failures=failures)
            self.assertEqual(expected, json.loads(self.reports.get(FAILED) or 'null'))

    def test_the_probe_succeeds_when_the_apply_is_done(self):
        server = self.status.serve(0)
        self.addCleanup(server.server_close)
        self.addCleanup(server.shutdown)
        for expected in (503, 200):
            self.loops(True)
            with contextlib.closing(http.client.HTTPConnection('127.0.0.1', server.server_address[1])) as probe:
                probe.request('GET', '/')
                self.assertEqual(expected, probe.getresponse().status)


class Progress(unittest.TestCase):
    WANT = {'members': ['a-0'], 'digest': 'abc', 'unfit': []}

    def progress(self, pod=(), provisioned='abc', problems=(), error=None, **results):
        engine = hooks.Engine('ns')
        engine.DELETES = {'remove': '%s'}
        for hook, result in results.items():
            setattr(engine, hook, mock.Mock(return_value=result))
        state = {**pods.pod_state({'metadata': {'labels': {}}}, None), 'ready': True, **dict(pod)}
        statefulset = {'name': 'a', 'namespace': 'ns', 'annotations': {'cdk8s-patterns/confirm-data-deletion': 'true'}}
        seen = {'pods': {'a-0': state}, 'members': {'a-0': {'empty': False}}, 'leader': 'a-0', 'settled': True, 'gone': {},
                'refused': {}, 'provisioned': provisioned, 'statefulset': statefulset}
        is_done, failures = apply_progress.of_members(engine, self.WANT, seen, problems, error)
        return is_done, [failure.reason for failure in failures]

    def test_only_the_declaration_counts(self):
        done, waiting = (True, []), (False, [])
        for title, (state, expected) in {
            'nothing to do': ({}, done),
            'an overdue backup': ({'problems': [hooks.Problem('BackupOverdue', 'late')]}, done),
            'a standby, which provisions nothing': ({'provisioned': None, 'can_provision': False}, done),
            'an outdated member': ({'pod': {'outdated': True}}, waiting),
            'an unready member': ({'pod': {'ready': False}}, waiting),
            'no primary': ({'available': False}, waiting),
            'before provisioning': ({'provisioned': None}, waiting),
            'a replica that can\'t take over': ({'is_apply_done': False}, waiting),
            'a deletion that requires confirmation': ({'finish': ('remove', 'a queue')}, waiting),
            'a problem that holds rollouts': ({'problems': [hooks.Problem('Custom', 'bad', True)]}, waiting),
            'a rejected setting': ({'problems': [hooks.Problem('SettingRejected', 'bad')]}, (False, ['SettingRejected'])),
            'failed provisioning': ({'provisioned': None, 'error': 'no'}, (False, ['ProvisioningFailed'])),
            'a recovery that observes its path': ({'provisioned': None, 'error': hooks.ENDS_BY_ITSELF}, waiting),
            'failed provisioning in an outage': ({'provisioned': None, 'error': 'no', 'pod': {'ready': False}}, waiting),
        }.items():
            with self.subTest(title):
                self.assertEqual(expected, self.progress(**state))

    def test_postgresql_waits_until_each_replica_can_be_promoted(self):
        members = dict.fromkeys(('a-0', 'a-1', 'a-2'), {'state': 'streaming'})
        for mode, config, standbys, expected in (('quorum', {}, ['a-1'], False), ('quorum', {}, ['a-1', 'a-2'], True),
                                                 ('off', {}, [], True), ('quorum', {'standby_cluster': {}}, [], True)):
            want = {'members': list(members), 'config': {'synchronous_mode': mode}}
            seen = {'leader': 'a-0', 'members': members, 'config': config, 'sync': {'leader': 'a-0', 'standbys': standbys}}
            self.assertEqual(expected, postgresql_decision.Decisions('ns').is_apply_done(want, seen, None))

    def test_mysql_waits_until_removed_members_have_left_the_group(self):
        for group, expected in ((['a-0', 'a-1'], False), (['a-0'], True)):
            seen = {'leader': 'a-0', 'members': {'a-0': {'group': dict.fromkeys(group, 'ONLINE')}}, 'unchecked': {}}
            self.assertEqual(expected, mysql_decision.Decisions('ns').is_apply_done(self.WANT, seen, None))

    def test_rabbitmq_does_not_wait_for_the_consumers_of_a_removed_queue(self):
        seen = {'removals': [{'held': 'it has consumers'}]}
        for why, expected in (('it has consumers', True), ('a link waits; it has consumers', False)):
            self.assertEqual(expected, rabbitmq_decision.Decisions('ns').is_apply_done({}, seen, why))

    def test_the_phase_of_a_removed_import_does_not_count_for_the_next(self):
        done, marker = {import_record.PHASE: 'done'}, {import_record.REMOVED: 'true'}
        cleared = dict.fromkeys((*done, *marker, import_record.STATUS))
        for imported, found, patches in (([], {}, []), ([], done, [marker]), ([], {**done, **marker}, []),
                                               (['a'], done, []), (['a'], {**done, **marker}, [cleared])):
            metadata = {'name': 'a', 'namespace': 'ns', 'reports': found}
            with mock.patch.object(import_record.kube_api, 'call') as call:
                import_record.update(bool(imported), metadata)
            self.assertEqual(patches, [one.args[2]['data'] for one in call.call_args_list])
            self.assertEqual((not patches, []), apply_progress.of_import({'imported': imported}, {'statefulset': metadata}))

    def test_an_import_has_to_reach_the_declared_phase(self):
        for cut_over, phase, expected in ((False, None, False), (False, 'copying', False), (False, 'ready', True),
                                          (True, 'ready', False), (True, 'done', True), (False, 'blocked', False)):
            seen = {'statefulset': {'reports': {import_record.PHASE: phase}}}
            is_done, failures = apply_progress.of_import({'imported': ['a'], 'cutOver': cut_over}, seen)
            self.assertEqual((expected, phase == 'blocked'), (is_done, bool(failures)))


if __name__ == '__main__':
    unittest.main()
