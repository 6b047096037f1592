import contextlib
import io
import os
import subprocess
import unittest
import urllib.error
from unittest import mock

from cdk8s_patterns.engine import hooks, scale_down
from cdk8s_patterns.engine.member import peers, switchover
from cdk8s_patterns.postgresql.member import leader_lock, member, neighbours
from postgresql.stops import ALONE, LEADER, ME, NO_OTHER_PRIMARY, NO_PRIMARY, RECORDED, REPLICA, STOPPING, leaving, primary

WAKE = ('PATCH', '/config', {'hand_over': None})
FORCE_DELETED = (LEADER, {**leaving(), ME: False}, NO_OTHER_PRIMARY)


class SwitchoverProgram(unittest.TestCase):
    def run_with(self, *looks, own=(REPLICA,), failure=None, heir='orders-1', answering=(('orders-1', REPLICA),), away=False):
        """The steps, in order, for these observations and these responses of its own Patroni after the stop; and the output."""
        done = []
        own = list(own)
        looks = [look if isinstance(look, Exception)
                 else ((look if isinstance(look, tuple) else (look, leaving(), NO_OTHER_PRIMARY)) + (RECORDED, []), {}) for look in looks]

        def call(_, method, path, *body):
            if method == 'GET':
                return own.pop(0)
            done.append((method, path) + body[:1])
        with mock.patch.dict(os.environ, HOSTNAME=ME), mock.patch.object(switchover.sys, 'argv', ['switchover.py', 'bin', 'data', 'socket', '480']), \
                mock.patch.object(peers, 'declared_members', return_value=None), mock.patch.object(member.Member, 'await_start'), \
                mock.patch.object(neighbours, 'observe', side_effect=looks) as see, \
                mock.patch.object(leader_lock, 'switchover_candidate', return_value=heir), \
                mock.patch.object(leader_lock, 'responding', side_effect=lambda *_: iter(answering)), \
                mock.patch.object(leader_lock.patroni_api, 'call', side_effect=call), \
                mock.patch.object(leader_lock, 'checkpoint', side_effect=failure or (lambda *_: done.append('checkpoint'))), \
                mock.patch.object(leader_lock, 'stop', side_effect=lambda *_: done.append('stop')), \
                mock.patch.multiple(leader_lock, withdraw_status=lambda *_: done.append('withdraw'), release=lambda *_: done.append('release')), \
                mock.patch.object(leader_lock.pooler_drain, 'drain', side_effect=lambda *_: done.append('drain')), \
                mock.patch.object(leader_lock.kube_api, 'read', return_value='ns'), \
                mock.patch.object(leader_lock.role_label, 'release', side_effect=lambda *_: done.append('unlabel')), \
                mock.patch.object(leader_lock, 'await_service', side_effect=lambda _: done.append('service')), \
                mock.patch.object(leader_lock, 'end_of_wal', return_value=200), \
                mock.patch.object(switchover.time, 'sleep'), contextlib.redirect_stdout(io.StringIO()) as printed:
            if away:
                removed = member.Member(ME, 'bin', 'data', 'socket')
                removed.switchover(removed.observe(None, False), away=True)
            else:
                switchover.run_with_arguments(member.Member)
        self.assertEqual(len(looks), see.call_count)
        return done, printed.getvalue()

    def test_the_hook_stops_the_server_and_starts_an_election(self):
        done, _ = self.run_with(LEADER, LEADER, own=(LEADER, NO_PRIMARY, REPLICA))
        self.assertEqual(['checkpoint', WAKE, 'drain', 'stop', WAKE, 'service'], done)

    def test_the_hook_of_a_force_deleted_pod_releases_the_lock_after_the_stop(self):
        for pods in ({**leaving(), ME: False}, {name: gone for name, gone in leaving().items() if name != ME}):
            with self.subTest(pods):
                self.assertEqual(['stop', 'withdraw', 'release'], self.run_with((LEADER, pods, NO_OTHER_PRIMARY))[0])

    def test_the_hook_of_a_removed_member_names_the_most_up_to_date_member(self):
        self.assertEqual(['stop', ('POST', '/failover', {'candidate': 'orders-1'}), 'service'], self.run_with(FORCE_DELETED, away=True)[0])

    def test_the_hook_of_a_removed_member_does_nothing_if_no_member_responds(self):
        self.assertEqual([], self.run_with(FORCE_DELETED, answering=(), away=True)[0])

    def test_the_hook_of_a_removed_member_starts_an_election_if_no_member_has_all_wal(self):
        self.assertEqual(['stop', WAKE, 'service'], self.run_with(FORCE_DELETED, heir=None, away=True)[0])

    def test_the_hook_does_nothing_without_a_replica(self):
        self.assertEqual([], self.run_with(ALONE)[0])

    def test_the_hook_does_nothing_if_all_other_pods_are_deleted_during_the_checkpoint(self):
        done, _ = self.run_with(LEADER, (LEADER, leaving(1, 2), NO_OTHER_PRIMARY))
        self.assertEqual(['checkpoint', WAKE], done)

    def test_the_hook_stops_waiting_if_all_other_pods_are_deleted_during_the_stop(self):
        done, _ = self.run_with(LEADER, LEADER, (LEADER, leaving(1, 2), NO_OTHER_PRIMARY), own=leader_lock.CHECKS_PER_SECOND * [NO_PRIMARY])
        self.assertEqual(['checkpoint', WAKE, 'drain', 'stop', WAKE], done)

    def test_replica_waits_while_a_terminating_primary_is_still_running(self):
        working, stopping = ((REPLICA, leaving(1, 2), primary(status)) for status in (LEADER, STOPPING))
        self.assertEqual([], self.run_with(working, working, stopping)[0])

    def test_replica_waits_only_for_a_limited_time(self):
        with mock.patch.object(switchover, 'LINGER_SECONDS', -1):
            self.run_with((REPLICA, leaving(1, 2), primary(LEADER)))

    def test_the_hook_lets_the_pod_stop_if_the_switchover_fails(self):
        for error in (OSError('no psql'), subprocess.CalledProcessError(1, 'pg_ctl'), subprocess.TimeoutExpired('psql', 60)):
            with self.subTest(repr(error)):
                _, printed = self.run_with(LEADER, failure=error)
                self.assertIn('switchover failed', printed)

    def test_the_hook_lets_the_pod_stop_if_the_other_members_cannot_be_observed(self):
        self.assertIn('switchover failed', self.run_with(*[OSError('the API server is unavailable')] * switchover.ATTEMPTS)[1])

    def test_the_hook_switches_over_although_one_request_fails(self):
        self.assertIn('stop', self.run_with(OSError('connection reset'), LEADER, LEADER)[0])


class AwaitPatroni(unittest.TestCase):
    def attempts(self, answers):
        with mock.patch.object(neighbours, 'status', side_effect=answers) as query, mock.patch.object(member.time, 'sleep'):
            member.Member(ME, 'bin', 'data', 'socket').await_start()
        return query.call_count

    def test_the_start_check_ends_as_soon_as_patroni_responds(self):
        self.assertEqual(1, self.attempts([REPLICA]))

    def test_the_start_check_waits_for_patroni_to_start_because_it_would_miss_the_signal(self):
        self.assertEqual(3, self.attempts([None, None, REPLICA]))

    def test_the_start_check_waits_only_for_a_limited_time(self):
        self.assertEqual(member.START_SECONDS, self.attempts([None] * 100))


class StopRemovedMember(unittest.TestCase):
    """A member that was removed by a scale down, and the steps that it decides one after the other."""

    def leave(self, *looks):
        done = []
        looks = [look if isinstance(look, Exception) else member.Observation(look, 1, None, None, [], None) for look in looks]
        with mock.patch.dict(os.environ, HOSTNAME='orders-2'), mock.patch.object(switchover.sys, 'argv', ['switchover.py', 'a', 'b', 'c', '480']), \
                mock.patch.object(peers, 'declared_members', return_value=1), mock.patch.object(member.Member, 'await_start'), \
                mock.patch.object(member.Member, 'observe', side_effect=looks) as look, \
                mock.patch.object(member.Member, 'switchover', side_effect=lambda *_, away: done.append(scale_down.SWITCHOVER)), \
                mock.patch.object(switchover, 'stop_in_order', side_effect=lambda *_: done.append('stop in turn')), \
                mock.patch.object(switchover.time, 'sleep'), contextlib.redirect_stdout(io.StringIO()):
            switchover.run_with_arguments(member.Member)
        self.assertEqual(len(looks), look.call_count)
        return done

    def test_a_removed_member_waits_until_it_may_stop(self):
        self.assertEqual(['stop in turn'], self.leave('hold', 'hold', None))

    def test_a_removed_member_waits_after_a_switchover_too(self):
        self.assertEqual([scale_down.SWITCHOVER, 'stop in turn'], self.leave('hold', scale_down.SWITCHOVER, 'hold', None))

    def test_a_removed_member_switches_over_again_if_it_was_elected_again(self):
        self.assertEqual([scale_down.SWITCHOVER, scale_down.SWITCHOVER, 'stop in turn'],
                         self.leave(scale_down.SWITCHOVER, scale_down.SWITCHOVER, None))

    def test_a_removed_member_waits_while_it_cannot_observe_the_cluster(self):
        self.assertEqual(['stop in turn'], self.leave('hold', OSError('the API server is unavailable'), None))

    def test_a_removed_member_stops_if_the_api_server_no_longer_knows_its_pod(self):
        unknown = urllib.error.HTTPError('', 401, 'Unauthorized', None, None)
        self.assertEqual(['stop in turn'], self.leave('hold', *[unknown] * 3))

    def test_a_removed_member_waits_after_single_authentication_errors_and_after_other_errors(self):
        errors = [urllib.error.HTTPError('', code, '', None, None) for code in (401, 401, 503, 401)]
        self.assertEqual(['stop in turn'], self.leave(*errors, 'hold', *errors[:2], None))

    def test_a_removed_member_waits_only_for_a_limited_time(self):
        with mock.patch.object(switchover.time, 'monotonic', side_effect=[0, 1, 481]):
            self.assertEqual(['stop in turn'], self.leave('hold'))


@mock.patch.object(peers, 'unfinished_scale_down', lambda name: None)
class DeclaredMemberRequests(unittest.TestCase):
    """How often the number of declared members is requested, with a member that follows the given steps."""

    def requests(self, *steps, declared=(3,)):
        """The arguments of each check, and the number of requests to the API server."""
        arguments, steps = [], list(steps)

        class Member(hooks.Member):
            def observe(self, declared, away):
                arguments.append((declared, away))
                return hooks.Observation(steps.pop(0))
        with mock.patch.dict(os.environ, HOSTNAME='orders-2'), mock.patch.object(switchover.sys, 'argv', ['switchover.py', '480']), \
                mock.patch.object(peers, 'declared_members', side_effect=declared) as requests, mock.patch.object(member, 'Member', Member), \
                mock.patch.object(switchover.time, 'sleep'):
            switchover.run_with_arguments(member.Member)
        self.assertEqual([], steps)
        return arguments, requests.call_count

    def test_the_statefulset_request_is_not_repeated_however_long_a_member_waits(self):
        self.assertEqual(([(3, False)] * 4, 1), self.requests('linger', 'linger', 'linger', None))

    def test_the_statefulset_request_is_sent_at_each_check_of_a_removed_member_because_it_may_be_declared_again(self):
        self.assertEqual(([(1, True), (3, True), (3, False)], 4), self.requests('hold', None, None, declared=[1, 1, 3, 3]))


if __name__ == '__main__':
    unittest.main()
