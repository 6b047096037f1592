import unittest
from unittest import mock

from cdk8s_patterns.engine.controller import order
from cdk8s_patterns.mysql.controller import decision, engine
from mysql.test_healing import EMPTY, ERROR, GROUP, HALF, MARK, NO_QUORUM, OTHER, OUT, PRIMARY, RECOVERING, WITHOUT_ME, answer, online
from postgresql.situations import pod

NAMES = ['shop-0', 'shop-1', 'shop-2']
DECLARED = {'name': 'shop', 'members': NAMES, 'databases': [{'name': 'shop', 'owner': 'shop', 'waits': False}], 'digest': 'abc', 'unfit': [],
            'bootstrapSettings': {'lowerCaseTableNames': False}}
ORPHANED = {'name': 'shop-founded', 'version': '7', 'made': '2026-01-02T00:00:00Z', 'finished': True}
NOT_APPLIED = 'the passwords of the system Secret aren\'t applied on %s yet: see the log of the container actor'
CLAIMS = {'data-' + name: '2026-01-03T00:00:00Z' for name in NAMES}


def seen(*answers, outdated=(), mark=MARK, names=NAMES, **changes):
    """A cluster whose members respond with `answers`, each with the UUID of its ordinal. Nothing is left to do except for `changes`."""
    members = {name: one and decision.as_member(dict(one, uuid='u%d' % i)) for i, (name, one) in enumerate(zip(names, answers))}
    pods = {name: pod(i in outdated, bool(one) and one['state'] == 'ONLINE') for i, (name, one) in enumerate(zip(names, answers))}
    pods = {name: {**one, 'role': 'primary' if name == decision.leader(members) else 'replica'} for name, one in pods.items()}
    return {'statefulset': {'name': 'shop', 'namespace': 'ns'}, 'settled': True, 'provisioned': 'abc', 'pods': pods,
            'members': members, 'leader': decision.leader(members), 'declared': NAMES, 'marker': mark, 'rejecting': [], 'orphaned_marker': None,
            'claims': {}, 'reports': {}, 'gone': {}, 'refused': {}, 'unchecked': {}, **changes}


def decide(found, want=DECLARED):
    return order.decide(engine.Engine('ns'), want, found)


HEALTHY = (PRIMARY, online(), online())


class DecideStep(unittest.TestCase):
    def test_does_nothing_if_the_cluster_is_as_declared(self):
        self.assertEqual(('done', None), decide(seen(*HEALTHY)))

    def test_names_the_replacement_of_a_crashing_member_only_while_a_group_has_the_data(self):
        for answers, is_named in (((PRIMARY, online(), None), True), ((OUT, OUT, None), False)):
            found = seen(*answers)
            found['pods']['shop-2']['stuck'] = 'CrashLoopBackOff: back-off 10s'
            self.assertEqual(is_named, 'delete pvc/data-shop-2' in str(engine.Engine('ns').problems(DECLARED, found)))

    def test_provisions_if_the_declared_databases_changed(self):
        self.assertEqual(('provision', 'abc'), decide(seen(*HEALTHY, provisioned=None)))

    def test_provisions_while_one_of_three_members_is_unavailable(self):
        self.assertEqual(('provision', 'abc'), decide(seen(PRIMARY, online(), None, provisioned=None)))

    def test_waits_with_provisioning_until_a_second_member_would_have_the_data(self):
        self.assertEqual('wait', decide(seen(online(sees=(0,), role='PRIMARY'), EMPTY, EMPTY, provisioned=None))[0])

    def test_provisions_with_a_single_member(self):
        want = dict(DECLARED, members=NAMES[:1])
        self.assertEqual(('provision', 'abc'), decide(seen(online(sees=(0,), role='PRIMARY'), declared=NAMES[:1], provisioned=None), want))

    def test_evicts_secondaries_first_and_the_primary_last(self):
        for outdated, first in (((0, 1, 2), 'shop-2'), ((0, 1), 'shop-1'), ((0,), 'shop-0')):
            self.assertEqual(('evict', first), decide(seen(*HEALTHY, outdated=outdated)))
        self.assertEqual(('evict', 'shop-1'), decide(seen(online(), online(), PRIMARY, outdated=(1, 2))))

    def test_requires_confirmation_before_a_clone_replaces_data(self):
        behind = seen(dict(WITHOUT_ME, purged=GROUP + ':1-6'), answer(upto=5), online(sees=(0, 2)))
        behind['members']['shop-2']['purged'] = GROUP + ':1-6'
        self.assertIn('is about to join', decide(behind)[1])
        behind['statefulset']['annotations'] = {'cdk8s-patterns/confirm-data-deletion': 'true'}
        self.assertIn('deleting the data of shop-1, which can\'t catch up any more and is copied from another member, requires', decide(behind)[1])

    def test_evicts_no_pod_while_a_member_is_recovering(self):
        step, why = decide(seen(PRIMARY, RECOVERING, online(), outdated=(2,)))
        self.assertEqual(('wait', 'shop-1 is catching up with the group (RECOVERING): see its log for the progress'), (step, why))

    def test_reports_what_a_member_outside_the_group_waits_for(self):
        self.assertEqual(('wait', 'shop-1 is out of the group (OFFLINE), and the group hasn\'t expelled the previous incarnation of shop-1 yet'),
                         decide(seen(PRIMARY, OUT, online())))
        self.assertEqual(('wait', 'shop-1 is out of the group (ERROR), and is about to join'),
                         decide(seen(WITHOUT_ME, ERROR, online(sees=(0, 2)))))

    def test_reports_that_other_members_have_outdated_passwords(self):
        found = seen(WITHOUT_ME, OUT, online(sees=(0, 2)), rejecting=['shop-0', 'shop-2'])
        self.assertEqual(('wait', 'shop-1 is out of the group (OFFLINE), and ' + NOT_APPLIED % 'shop-0 and shop-2'), decide(found))

    def test_reports_a_member_that_has_not_applied_a_password_change(self):
        self.assertEqual(('wait', NOT_APPLIED % 'shop-0'),
                         decide(seen(*HEALTHY, rejecting=['shop-0'])))

    def test_reports_the_manual_steps_for_a_member_with_diverged_data(self):
        step, why = decide(seen(WITHOUT_ME, answer(upto=10), online(sees=(0, 2))))
        self.assertEqual('wait', step)
        self.assertEqual('shop-1 has transactions that the group doesn\'t have: '
                         'delete its PersistentVolumeClaim and its pod, so that it clones the data of the group', why)

    def test_evicts_an_unready_pod_even_if_there_is_no_primary(self):
        self.assertEqual(('evict', 'shop-2'), decide(seen(NO_QUORUM, OUT, None, outdated=(2,))))


class NoPrimary(unittest.TestCase):
    def why(self, *answers, **changes):
        step, why = decide(seen(*answers, **changes))
        self.assertEqual('wait', step)
        return why

    def test_reports_the_reason_why_a_member_does_not_respond(self):
        found = seen(OUT, OUT, None)
        found['pods']['shop-2'] = pod(ready=False, unschedulable='0/3 nodes are available')
        self.assertEqual("there is no primary until every declared member responds: shop-2 can't be scheduled (0/3 nodes are available)",
                         decide(found)[1])

    def test_reports_members_with_outdated_passwords(self):
        self.assertEqual('there is no primary until every declared member responds: shop-1 doesn\'t respond: check its log and its node; '
                         + NOT_APPLIED % 'shop-1',
                         self.why(OUT, None, OUT, rejecting=['shop-1']))

    def test_reports_decisions_that_require_a_person(self):
        self.assertIn('manual action is required: no group, and the data of shop-2 is gone', self.why(OUT, OUT, EMPTY))
        self.assertIn('manual action is required: no member has the transactions of all others',
                      self.why(answer(upto=9, executed=GROUP + ':1-9, u0:1'), answer(upto=9, executed=GROUP + ':1-9, u1:1'), OUT))
        self.assertIn('different groups', self.why(OUT, answer(upto=9, name=OTHER), OUT))

    def test_reports_the_member_that_restarts_the_group(self):
        self.assertEqual('there is no primary yet: shop-0 is the most up-to-date member; shop-0 restarts the group', self.why(OUT, OUT, ERROR))

    def test_reports_a_member_without_a_quorum(self):
        self.assertIn('shop-0 has lost the majority', self.why(NO_QUORUM, NO_QUORUM, OUT))
        self.assertIn('shop-0 is in a group that the majority has left, and restarts its server', self.why(NO_QUORUM, OUT, OUT))

    def test_reports_the_way_out_if_only_an_incomplete_clone_is_left(self):
        self.assertIn('the clone of shop-1 is incomplete: if the claim of a removed member has it, scale up again. '
                      'To give up that data', self.why(EMPTY, HALF, EMPTY))

    def test_reports_a_primary_that_rejects_writes(self):
        self.assertIn('the primary shop-0 rejects writes', self.why(dict(PRIMARY, read_only=True), online(), online()))

    def test_has_no_leader_if_two_members_report_to_be_the_primary(self):
        self.assertIsNone(seen(PRIMARY, PRIMARY, online())['leader'])

    def test_is_not_claimed_if_the_group_may_have_a_primary(self):
        ready = {name: pod() for name in NAMES}
        for statuses, changes, expected in [
            ((None, online(primary='shop-0'), online(primary='shop-0')), {}, 'the group has the primary shop-0, which'),
            ((None, dict(RECOVERING, primary='shop-0'), EMPTY), {}, 'the group has the primary shop-0, which'),
            ((PRIMARY, PRIMARY, online()), {}, 'the primary is changing: shop-0 and shop-1'),
            ((online(), online(), online()), {}, 'the group is electing'),
            ((None, None, OUT), {'pods': ready}, "the controller can't tell"),
            ((None, None, None), {}, "the controller can't tell"),
        ]:
            self.assertRegex(self.why(*statuses, **changes), '^' + expected)


class ReportedProblems(unittest.TestCase):
    def problems(self, found, want=DECLARED):
        return [(problem.reason, problem.holds_rollout) for problem in engine.Engine('ns').problems(want, found)]

    def test_rejected_setting_holds_the_rollout_until_the_declaration_changes(self):
        reports = {'shop-2': {'SettingRejected': 'text'}}
        self.assertEqual([('SettingRejected', True)], self.problems(seen(*HEALTHY, outdated=(0, 1), reports=reports)))
        self.assertEqual([], self.problems(seen(*HEALTHY, outdated=(2,), reports=reports)))

    def test_unknown_event_does_not_hold_the_rollout(self):
        reports = {'shop-0': {'ScheduledEventNotEnabled': 'text'}}
        self.assertEqual([('ScheduledEventNotEnabled', False)], self.problems(seen(*HEALTHY, reports=reports)))

    def test_changed_bootstrap_setting_is_reported_once_and_only_for_members_with_data(self):
        want = dict(DECLARED, bootstrapSettings={'lowerCaseTableNames': True})
        self.assertEqual([('BootstrapSettingChanged', True)], self.problems(seen(*HEALTHY), want))
        self.assertEqual([], self.problems(seen(EMPTY, None, None), want))


class BootstrapAgain(unittest.TestCase):
    CONFIG_MAP = {'metadata': {'name': 'shop-founded', 'resourceVersion': '7', 'creationTimestamp': '2026-01-02T00:00:00Z'},
                  'data': dict(MARK, founder='gone')}

    def orphaned_marker(self, *answers, config_map=CONFIG_MAP):
        return decision.orphaned_marker(DECLARED, seen(*answers)['members'], config_map)

    def test_is_possible_if_no_member_has_data_of_the_bootstrapped_group(self):
        self.assertEqual(ORPHANED, self.orphaned_marker(EMPTY, EMPTY, EMPTY))

    def test_is_impossible_if_a_member_has_data_or_does_not_respond(self):
        for answers in ((EMPTY, OUT, EMPTY), (EMPTY, HALF, EMPTY), (EMPTY, EMPTY, None), (EMPTY, RECOVERING, EMPTY)):
            self.assertIsNone(self.orphaned_marker(*answers))

    def test_is_unnecessary_without_a_marker_or_if_the_founder_still_has_its_data(self):
        self.assertIsNone(self.orphaned_marker(EMPTY, EMPTY, EMPTY, config_map=None))
        self.assertIsNone(self.orphaned_marker(EMPTY, EMPTY, EMPTY, config_map=dict(self.CONFIG_MAP, data=MARK)))

    def test_requires_that_all_claims_are_newer_than_the_marker(self):
        found = seen(EMPTY, EMPTY, EMPTY, mark=dict(MARK, founder='gone'), orphaned_marker=ORPHANED, claims=CLAIMS)
        self.assertEqual(('bootstrap', '7'), decide(found))
        found['claims'] = dict(CLAIMS, **{'data-shop-1': '2026-01-01T00:00:00Z'})
        self.assertIn('data-shop-1 existed at the bootstrap', decide(found)[1])
        found['claims'] = dict(CLAIMS, **{'data-shop-3': '2026-01-03T00:00:00Z'})
        self.assertIn('claims of removed members may have (data-shop-3)', decide(found)[1])


class ObserveCluster(unittest.TestCase):
    HOSTS = ['shop-%d.members.ns.svc' % i for i in range(3)]
    CONFIG_MAP = dict(BootstrapAgain.CONFIG_MAP)

    def setUp(self):
        self.answers = dict(zip(self.HOSTS, (dict(PRIMARY, uuid='u0'), dict(online(), uuid='u1'), None)))
        self.engine = engine.Engine('ns')
        self.want = dict(DECLARED, hosts=self.HOSTS, claims=[])
        self.config_map, self.databases, self.sessions = None, '["mysql", "shop"]', []
        for where, name, what in ((engine.group, 'session_status', self.answer), (engine.Marker, 'object', lambda _: self.config_map),
                                  (engine.sql, 'Session', self.start), (engine, 'claimed', lambda *_: CLAIMS),
                                  (engine.reports, 'read', lambda *_: {}), (engine.Engine, 'check_passwords', lambda _: None)):
            patcher = mock.patch.object(where, name, what)
            patcher.start()
            self.addCleanup(patcher.stop)

    def start(self, command, user):
        host = next(word for word in command() if word.startswith('--host=')).partition('=')[2]
        self.sessions.append(host)
        return mock.Mock(host=host, line=lambda text, timeout: self.databases)

    def answer(self, session, timeout):
        if self.answers[session.host] is None:
            raise OSError('no response')
        return self.answers[session.host]

    def see(self, *more):
        return self.engine.observe(self.want, {name: {'uid': name} for name in (*NAMES, *more)})

    def test_queries_all_members_including_removed_ones(self):
        self.answers['shop-3.members.ns.svc'] = dict(online(), uuid='u3')
        found = self.see('shop-3')
        self.assertEqual(('shop-0', ['shop-0', 'shop-1', 'shop-3']), (found['leader'], sorted(name for name, one in found['members'].items() if one)))

    def test_reuses_its_sessions(self):
        self.see()
        self.see()
        self.assertEqual(sorted(self.HOSTS), sorted(set(self.sessions)))
        self.assertEqual(3, len(self.engine.sessions))

    def test_provisions_again_if_a_database_is_missing(self):
        self.engine.provisioned = 'abc'
        self.see()
        self.assertEqual('abc', self.engine.provisioned)
        self.databases = '["mysql"]'
        self.see()
        self.assertIsNone(self.engine.provisioned)

    def test_continues_if_the_primary_does_not_return_its_databases(self):
        self.engine.provisioned, self.databases = 'abc', ''
        self.assertEqual('shop-0', self.see()['leader'])
        self.assertEqual('abc', self.engine.provisioned)

    def test_reports_a_bootstrap_marker_without_data_at_the_second_check(self):
        self.config_map = self.CONFIG_MAP
        self.answers = {host: dict(EMPTY, uuid=host) for host in self.HOSTS}
        self.assertEqual([None, ORPHANED], [self.see()['orphaned_marker'] for _ in range(2)])
        self.answers[self.HOSTS[1]] = None
        self.assertIsNone(self.see()['orphaned_marker'])

    def test_deletes_the_marker_only_if_it_is_unchanged(self):
        self.see()
        with mock.patch.object(engine, 'remove') as remove:
            self.engine.act('bootstrap', '7')
        remove.assert_called_once_with('/api/v1/namespaces/ns/configmaps/shop-founded', '7')

    def test_provisions_databases_that_do_not_wait_for_their_secrets(self):
        self.see()
        with mock.patch.object(engine.provisioning, 'provision') as provision:
            self.engine.provision(dict(self.want, databases=[{'name': 'a', 'waits': True}, {'name': 'b', 'waits': False}]))
        self.assertEqual([{'name': 'b', 'waits': False, 'users': []}], provision.call_args[0][1])


if __name__ == '__main__':
    unittest.main()
