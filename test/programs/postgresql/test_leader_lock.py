import contextlib
import io
import itertools
import socket
import unittest
import urllib.error
from unittest import mock

from cdk8s_patterns.postgresql.member import leader_lock, member
from postgresql.stops import ALONE, ALSO_STREAMING, LEADER, ME, REPLICA, leaving


class SwitchoverToRemainingMember(unittest.TestCase):
    def test_does_not_choose_a_member_that_is_removed(self):
        follows = {**LEADER, 'replication': [ALSO_STREAMING, {'application_name': 'orders-0', 'state': 'streaming'}]}
        pods = {'orders-1': True, 'orders-2': False, 'orders-0': False}
        seen = member.Observation('switchover', 1, follows, pods, [], {name: name for name in pods})
        with mock.patch.object(member.Member, 'observe', return_value=seen), mock.patch.object(leader_lock.peers, 'declared_members'), \
                mock.patch.object(leader_lock, 'request_failover') as request_failover, \
                mock.patch.object(leader_lock.neighbours, 'status', return_value={'xlog': {'replayed_location': 200}}), \
                mock.patch.object(leader_lock, 'checkpoint'), mock.patch.object(leader_lock, 'pooler_drain'), \
                mock.patch.object(leader_lock, 'await_service'), \
                mock.patch.object(leader_lock.kube_api, 'read'), \
                mock.patch.object(leader_lock.role_label, 'release'), mock.patch.object(leader_lock, 'stop'), \
                mock.patch.object(leader_lock, 'end_of_wal', return_value=200), \
                mock.patch.object(leader_lock.patroni_api, 'call', return_value=REPLICA), mock.patch.object(leader_lock.time, 'sleep'):
            member.Member('orders-1', 'bin', 'data', 'socket').switchover(seen, away=True)
        request_failover.assert_called_once_with('orders-0')


class OldPrimary(unittest.TestCase):
    def seconds_with(self, labelled):
        with mock.patch.object(leader_lock.kube_api, 'read'), mock.patch.object(leader_lock.time, 'sleep') as sleep, \
                mock.patch.object(leader_lock.role_label, 'holders', side_effect=labelled):
            leader_lock.await_service(ME)
        return round(sum(call.args[0] for call in sleep.call_args_list), 1)

    def test_remains_until_kube_proxy_has_followed_the_label_of_its_successor(self):
        own, successor = ([{'metadata': {'name': name}}] for name in (ME, 'orders-9'))
        self.assertEqual(1, self.seconds_with([successor]))
        self.assertEqual(1.4, self.seconds_with([own, [], own + successor]))

    def test_stops_soon_without_a_successor_or_the_api_server(self):
        self.assertEqual(4, self.seconds_with(itertools.repeat([])))
        self.assertEqual(1, self.seconds_with(OSError))


class ForceDeletedPrimary(unittest.TestCase):
    def test_stops_its_server_and_then_releases_the_lock_without_a_request_to_a_member(self):
        seen = member.Observation('switchover', 3, LEADER, {**leaving(), ME: False}, ['orders-1'], dict.fromkeys(leaving(), 'address'))
        with mock.patch.object(leader_lock.neighbours, 'status', return_value=None) as status, mock.patch.object(leader_lock, 'stop') as stop, \
                mock.patch.object(leader_lock.patroni_api, 'call') as call, mock.patch.object(leader_lock, 'withdraw_status') as withdraw, \
                mock.patch.object(leader_lock, 'release') as release:
            release.side_effect = lambda *_: withdraw.assert_called()
            withdraw.side_effect = lambda _: stop.assert_called()
            leader_lock.switchover(member.Member(ME, 'bin', 'data', 'socket'), seen, away=False)
        stop.assert_called_once_with('bin', 'data', leader_lock.FORCED_STOP_SECONDS)
        withdraw.assert_called_once_with(ME)
        release.assert_called_once_with(ME, 'data')
        call.assert_not_called()
        status.assert_not_called()

    def test_releases_only_its_own_unchanged_lock_and_only_while_its_server_is_stopped(self):
        for holder, pid in itertools.product((ME, 'orders-9', None), (None, 37)):
            lock = {'metadata': {'resourceVersion': '7', 'annotations': {'leader': holder}}}
            with self.subTest(holder=holder, pid=pid), mock.patch.object(leader_lock.kube_api, 'read', return_value='ns'), \
                    mock.patch.object(leader_lock.kube_api, 'call', return_value=lock) as call, \
                    mock.patch.object(leader_lock, 'postmaster', return_value=pid):
                leader_lock.release(ME, 'data')
                expected = [{'metadata': {'annotations': {'leader': None}, 'resourceVersion': '7'}}] if (holder, pid) == (ME, None) else []
                self.assertEqual(expected, [one[0][2] for one in call.call_args_list if one[0][0] == 'PATCH'])

    def test_removes_its_status_and_role_from_its_replacement_which_may_not_exist(self):
        with mock.patch.object(leader_lock.kube_api, 'read', return_value='ns'), \
                mock.patch.object(leader_lock.kube_api, 'call', side_effect=urllib.error.HTTPError('', 404, '', {}, None)) as call:
            leader_lock.withdraw_status(ME)
        patch = {'metadata': {'labels': {'role': None, 'cdk8s-patterns/patroni-role': None}, 'annotations': {'status': None}}}
        self.assertEqual(('PATCH', '/api/v1/namespaces/ns/pods/' + ME, patch), call.call_args[0][:3])


class RequestSwitchover(unittest.TestCase):
    def requests(self, name, *answers):
        with mock.patch.object(leader_lock.patroni_api, 'call', side_effect=answers) as call, contextlib.redirect_stdout(io.StringIO()):
            leader_lock.request_failover(name)
        return [one[0][1:3] for one in call.call_args_list]

    def test_does_not_wait_until_there_is_a_new_primary(self):
        self.assertEqual([('POST', '/failover')], self.requests('orders-1', socket.timeout()))

    def test_starts_an_election_if_patroni_rejects_the_candidate(self):
        self.assertEqual([('POST', '/failover'), ('PATCH', '/config')], self.requests('orders-1', OSError('412'), {}))

    def test_starts_an_election_without_a_candidate(self):
        self.assertEqual([('PATCH', '/config')], self.requests(None, {}))


class RespondingMembers(unittest.TestCase):
    ADDRESSES = {'orders-0': 'a', 'orders-1': 'b', 'orders-2': 'c', 'orders-3': ''}
    FOLLOWED = {**LEADER, 'replication': [{'application_name': 'orders-%d' % i, 'state': 'streaming'} for i in (9, 2, 1)]}

    def responding(self, pods, status=FOLLOWED, confirming=(), declared=None, silent=()):
        seen = member.Observation('switchover', declared, status, pods, confirming, self.ADDRESSES)
        with mock.patch.object(leader_lock.neighbours, 'status', side_effect=lambda address, _: None if address in ('', *silent) else address):
            return list(leader_lock.responding(ME, seen))

    def test_are_those_that_were_streaming_and_remain(self):
        self.assertEqual([('orders-1', 'b'), ('orders-2', 'c')], self.responding(leaving(pods=4)))
        self.assertEqual([('orders-2', 'c')], self.responding(leaving(1, pods=4)))
        self.assertEqual([('orders-1', 'b')], self.responding(leaving(pods=4), silent='c'))
        self.assertEqual([('orders-1', 'b')], self.responding(leaving(pods=4), declared=2))

    def test_exclude_members_that_were_not_streaming_or_have_no_pod(self):
        self.assertEqual([], self.responding(leaving(pods=4), ALONE, ['orders-1']))
        self.assertEqual([], self.responding(leaving(pods=1)))

    def test_include_members_that_stopped_streaming_after_the_pod_was_force_deleted(self):
        gone = {**leaving(pods=4), ME: False}
        self.assertEqual([('orders-1', 'b'), ('orders-2', 'c')], self.responding(gone, ALONE, ['orders-2', 'orders-1', 'orders-3']))


class EndOfWal(unittest.TestCase):
    def test_is_the_latest_checkpoint_location(self):
        printed = 'pg_control version number:            1300\nLatest checkpoint location:           16/B374D848\n'
        with mock.patch.object(leader_lock.subprocess, 'run', return_value=mock.Mock(stdout=printed)) as run:
            self.assertEqual(0x16B374D848, leader_lock.end_of_wal('bin', 'data'))
        self.assertEqual(['bin/pg_controldata', 'data'], run.call_args[0][0])


if __name__ == '__main__':
    unittest.main()
