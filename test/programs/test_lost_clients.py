"""The rule for a lost client, in the members' program and in the pooler's script, with seeded tables of sockets."""
import ipaddress
import os
import pathlib
import random
import socket
import struct
import subprocess
import tempfile
import unittest
from unittest import mock

from cdk8s_patterns.engine.member import lost_clients

SCRIPT = pathlib.Path(__file__).parents[2] / 'lib/replicated/pooler/programs/lost_clients.sh'
HEADER = '  sl  local_address rem_address   st tx_queue rx_queue tr tm->when retrnsmt   uid  timeout inode\n'
PORT = 5432
# The local port, the state, the unacknowledged bytes, the retransmissions and the unanswered probes.
LOST = {'retransmitting': (PORT, 1, 80, 7, 0), 'for long': (PORT, 1, 80, 14, 0), 'while full': (PORT, 1, 9999, 0, 10)}
LIVING = {
    'idle': (PORT, 1, 0, 0, 0), 'reading slowly': (PORT, 1, 9999, 0, 1), 'briefly away': (PORT, 1, 80, 6, 0),
    'with patient keepalives': (PORT, 1, 0, 0, 8), 'closed': (PORT, 4, 80, 9, 0), 'of others': (8008, 1, 80, 9, 0),
}


def line(address, port, local, state, unacknowledged, retransmissions, probes):
    digits = ''.join('%08X' % word for word, in struct.iter_unpack('=I', ipaddress.ip_address(address).packed))
    return '   0: %s:%04X %s:%04X %02X %08X:00000000 01:00000019 %08X    26 %8d 4711 1\n' % (
        digits, local, digits, port, state, unacknowledged, retransmissions, probes)


def table(seed):
    """Returns the lines, the lost clients, and the ports of all."""
    chance, lines, lost = random.Random(seed), [HEADER], []
    ports = chance.sample(range(1, 65536), 12)
    for port in ports:
        v4, v6 = str(ipaddress.IPv4Address(chance.getrandbits(32))), str(ipaddress.IPv6Address(chance.getrandbits(128)))
        address, shown = chance.choice([(v4, v4), (v6, v6), ('::ffff:' + v4, v4)])
        kind, fields = chance.choice([*LOST.items(), *LIVING.items()])
        lines.append(line(address, port, *fields))
        lost += [(shown, port)] * (kind in LOST)
    return lines, lost, ports


def killed_by_pooler(lines, ports):
    with tempfile.TemporaryDirectory() as folder:
        clients = ''.join('port|%d\nlocal_port|5432\nid|%d\n\n' % (port, port) for port in ports)
        psql = pathlib.Path(folder, 'psql')
        psql.write_text('#!/bin/sh\ncase $* in *clients*) echo "%s" ;; *) cat ;; esac\n' % clients)
        psql.chmod(0o755)
        environment = {'PATH': folder + os.pathsep + os.environ['PATH'], 'PGPORT': str(PORT)}
        return subprocess.check_output(['bash', SCRIPT, '-'], input=''.join(lines), env=environment, text=True)


class LostClients(unittest.TestCase):
    def test_a_member_finds_exactly_the_clients_that_have_left_a_reply_unacknowledged_for_long(self):
        for seed in range(200):
            lines, lost, _ = table(seed)
            self.assertEqual(list(lost_clients.parse(lines, PORT)), lost, seed)

    def test_a_pooler_disconnects_the_same_clients(self):
        for seed in range(10):
            lines, lost, ports = table(seed)
            self.assertEqual(killed_by_pooler(lines, ports), ''.join('kill_client %d;\n' % port for _, port in lost))

    def test_a_pooler_keeps_a_living_client_that_has_the_port_of_a_lost_one(self):
        lines = [line('192.0.2.1', 4000, *LOST['retransmitting']), line('192.0.2.2', 4000, *LIVING['idle'])]
        self.assertEqual(killed_by_pooler(lines, [4000]), '')

    def test_the_tables_are_read_after_a_retransmission_or_a_lost_client_without_counters_and_each_minute(self):
        for counters, found, reads in ((['1'] * 12, [], 1), (['1'] * 13, [], 2), (['1', '2', '2', '3'], [], 3),
                                       ([None] * 3, [], 3), (['1'] * 3, [('192.0.2.1', 4000)], 3)):
            find = mock.Mock(return_value=found)
            with mock.patch.multiple(lost_clients, find=find, repetitions=mock.Mock(side_effect=counters),
                                     logger=mock.Mock(), PAUSE_SECONDS=0), self.assertRaises(StopIteration):
                lost_clients.watch(PORT, mock.Mock())
            self.assertEqual(reads, find.call_count, counters)

    @unittest.skipUnless(os.path.exists(lost_clients.TABLES[0]), 'needs Linux')
    def test_a_real_client_that_does_not_read_is_in_the_table_and_is_not_lost(self):
        with socket.create_server(('127.0.0.1', 0)) as server, socket.create_connection(server.getsockname()) as client:
            with server.accept()[0] as session:
                session.setblocking(False)
                session.send(bytes(50 << 20))
                self.assertEqual(lost_clients.find(server.getsockname()[1]), [])
                with mock.patch.object(lost_clients, 'UNANSWERED', 0):
                    self.assertEqual(lost_clients.find(server.getsockname()[1]), [client.getsockname()])
