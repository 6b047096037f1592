import io
import json
import random
import struct
import unittest
from typing import Any
from unittest import mock

from cdk8s_patterns.prove import amqp_channel as amqp
from cdk8s_patterns.prove import key_value_client, load, queue_client, sql_client


def channel_of(content: bytes, chunk: int = 99) -> Any:
    stream = io.BytesIO(content)
    return amqp.Channel(mock.Mock(recv=lambda _: stream.read(chunk)))


class Amqp(unittest.TestCase):
    def test_messages_survive_any_segmentation_and_are_never_truncated(self) -> None:
        rng = random.Random(1)

        def receive(content: bytes) -> tuple:
            channel = channel_of(content, rng.randint(1, 40))
            return channel.expect(queue_client.DELIVER), channel.body()

        for _ in range(200):
            message, sent = (rng.randbytes(rng.randrange(30)), rng.randbytes(rng.randint(1, 300))), bytearray(amqp.frame(8, 0, b''))
            amqp.Channel(mock.Mock(sendall=sent.extend)).send(queue_client.DELIVER, *message)
            self.assertEqual(message, receive(sent))
            self.assertRaisesRegex(OSError, 'closed', receive, sent[:rng.randrange(len(sent))])

    def test_a_nack_or_a_return_is_no_confirm(self) -> None:
        for method, error in (((60, 120), 'expected'), ((60, 50), '^NO_ROUTE$')):
            channel = channel_of(amqp.frame(1, 1, struct.pack('>HHH', *method, 312) + amqp.short('NO_ROUTE') + amqp.short('queue')))
            self.assertRaisesRegex(OSError, error, channel.expect, queue_client.ACK)

    def test_the_order_counts_for_each_publisher_without_redeliveries(self) -> None:
        self.assertEqual({'numbers': [1, 2, 3, 4], 'duplicates': 1, 'outOfOrder': 1},
                         queue_client.summarise(['a 2 0', 'b 1 0', 'a 4 0', 'a 3 0', 'a 2 1', 'b 1 0']))


class KeyValue(unittest.TestCase):
    def client(self, replies: bytes) -> Any:
        with mock.patch('socket.create_connection',
            return_value=mock.Mock(makefile=lambda _: io.BytesIO(b'+OK\r\n' + replies))):
            return key_value_client.KeyValueClient({'ledger': 'k', 'host': '', 'port': 0, 'tls': False, 'user': 'u',
                'password': 'p'}, 1)

    def test_an_error_is_no_acknowledgement(self) -> None:
        self.assertRaisesRegex(OSError, '^NOREPLICAS', self.client(b'-NOREPLICAS Not enough\r\n').write, 1)

    def test_a_read_is_never_truncated(self) -> None:
        replies = b':7\r\n$7\r\n0 1 12 \r\n'
        self.assertEqual({'numbers': [0, 1, 12]}, self.client(replies).read())
        for length in range(len(replies)):
            self.assertRaises(OSError, self.client(replies[:length]).read)


class Writes(unittest.TestCase):
    def test_only_a_clean_commit_is_acknowledged(self) -> None:
        for reaction, result in ((':', 'acked'), ('echo WARNING >&2', 'failed'), ('exit 1', 'failed'), ('read _; read _', 'failed')):
            script = 'while read line; do case $line in insert*) %s ;; *"end of"*) echo end of result ;; esac; done' % reaction
            with self.subTest(reaction), mock.patch.object(sql_client, 'command_of', return_value=(['sh', '-c', script], {})):
                log = io.StringIO()
                writer = load.Writer(lambda: sql_client.SqlClient({'ledger': 'rows', 'product': 'mysql'}, timeout=2), 'rows', load.Events(log))
                if writer.attempt():
                    writer.client.close()
                self.assertEqual(['sent', result], [json.loads(line)[1] for line in log.getvalue().splitlines()])
