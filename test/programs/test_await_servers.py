import contextlib
import socket
import unittest
from unittest import mock

from cdk8s_patterns.jobs import await_servers
from programs import Messages

UNFINISHED = 'its controller hasn\'t finished the apply'


def statefulset(**reports):
    return {'metadata': {'reports': reports}}


class AwaitServers(unittest.TestCase):
    def setUp(self):
        self.socket = socket.socket()
        self.addCleanup(self.socket.close)
        self.socket.bind(('127.0.0.1', 0))
        self.server = {'host': '127.0.0.1', 'port': self.socket.getsockname()[1]}

    def wait(self, server, read, pause):
        with contextlib.redirect_stdout(Messages()) as printed:
            await_servers.wait([server], read, pause)
        return [line.split(': ', 1)[1] for line in printed.getvalue().splitlines()]

    def test_an_apply_is_finished_when_the_controller_has_confirmed_its_declaration(self):
        for reports, reason in [
            ({}, None),
            ({'declared': 'd1', 'applied': 'd1/4'}, None),
            ({'declared': 'd1', 'applied': 'd1/4', 'why': 'a replica is missing'}, None),
            ({'declared': 'd1'}, UNFINISHED),
            ({'declared': 'd1', 'applied': 'd12/4'}, UNFINISHED),
            ({'declared': 'd2', 'applied': 'd1/4', 'why': 'a member restores'}, 'a member restores'),
        ]:
            with self.subTest(reports):
                self.assertEqual(reason, await_servers.unfinished_apply(statefulset(**reports)))

    def test_it_waits_until_the_port_accepts_connections(self):
        [reason] = self.wait(self.server, mock.Mock(), lambda _: self.socket.listen())
        self.assertIn('refused', reason)

    def test_an_open_port_is_not_enough_before_the_users_exist(self):
        self.socket.listen()
        starting, done = statefulset(declared='d1'), statefulset(declared='d1', applied='d1/1')
        read, pause = mock.Mock(side_effect=[OSError('not found'), starting, starting, done]), mock.Mock()
        self.assertEqual(['not found', UNFINISHED], self.wait({**self.server, 'statefulSet': 'orders'}, read, pause))
        self.assertEqual(3, pause.call_count)

    def test_a_server_that_has_answered_gets_no_further_connection(self):
        later = {**self.server, 'port': 1}
        answers = [mock.Mock(), OSError(), OSError(), mock.Mock()]
        with mock.patch('socket.create_connection', side_effect=answers) as connect:
            with contextlib.redirect_stdout(Messages()):
                await_servers.wait([self.server, later], mock.Mock(), mock.Mock())
        self.assertEqual([self.server['port'], 1, 1, 1], [call.args[0][1] for call in connect.call_args_list])
