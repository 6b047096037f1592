import io
import os
import random
import socket
import tempfile
import threading
import unittest

from cdk8s_patterns.valkey import resp

SEED = int(os.environ.get('SEED', 1))


def reply(rng, depth=0):
    """Returns a value and its encoding."""
    kind = rng.choice('+:$$n*' if depth < 3 else '+:$n')
    if kind == '*':
        items = [reply(rng, depth + 1) for _ in range(rng.randrange(4))]
        return [value for value, _ in items], b'*%d\r\n' % len(items) + b''.join(data for _, data in items)
    if kind == '$':
        data = bytes(rng.choice(b'\r\n\0$*-1a\xff\xc3\xa9') for _ in range(rng.randrange(9)))
        return data.decode(errors='surrogateescape'), b'$%d\r\n%s\r\n' % (len(data), data)
    number = rng.randrange(-2**63, 2**63)
    null = rng.choice([b'$-1\r\n', b'*-1\r\n'])
    return {'+': ('OK', b'+OK\r\n'), ':': (number, b':%d\r\n' % number), 'n': (None, null)}[kind]


class Parser(unittest.TestCase):
    def setUp(self):
        self.rng = random.Random(SEED)
        self.replies = [reply(self.rng) for _ in range(500)]

    def test_reads_each_reply_and_nothing_of_the_next(self):
        stream = io.BytesIO(b''.join(data for _, data in self.replies))
        self.assertEqual([value for value, _ in self.replies], [resp.read(stream) for _ in self.replies])

    def test_takes_no_part_of_a_reply_for_a_whole(self):
        for _, data in self.replies:
            self.assertRaises(ConnectionError, resp.read, io.BytesIO(data[:self.rng.randrange(len(data))]))

    def test_raises_only_os_errors_for_damaged_replies(self):
        for _, data in self.replies * 4:
            at, byte = self.rng.randrange(len(data)), self.rng.choice(b'\r\n-+*$:9_ \xff')
            try:
                resp.read(io.BytesIO(data[:at] + bytes([byte]) + data[at + self.rng.randrange(2):]))
            except OSError:
                pass

    def test_refuses_replies_that_would_exhaust_the_memory_or_the_stack(self):
        for data in (b'$99999999\r\n', b'$-2\r\n', b'*1\r\n' * 2000, b'+' + b'a' * 2**17 + b'\r\n', b'\r\n', b'x\r\n'):
            self.assertRaisesRegex(OSError, 'invalid', resp.read, io.BytesIO(data))

    def test_reads_the_words_of_an_encoded_command(self):
        words = [value for value, _ in self.replies if isinstance(value, str)]
        self.assertEqual(words, resp.read(io.BytesIO(resp.encode(words))))

    def test_reads_the_fields_of_info(self):
        info = resp.info('# Replication\r\nmaster_host:fd00::1\r\n\r\nslave0:ip=fd00::2,lag=0\r\n')
        self.assertEqual('fd00::1', info['master_host'])
        self.assertEqual({'ip': 'fd00::2', 'lag': '0'}, resp.attributes(info['slave0']))


class Client(unittest.TestCase):
    def connect(self, *connections):
        """The server sends the replies of each connection, and then closes it."""
        folder, listener, self.commands = tempfile.TemporaryDirectory(), socket.socket(socket.AF_UNIX), []
        listener.bind(folder.name + '/s')
        listener.listen()

        def serve():
            for replies in connections:
                with listener.accept()[0] as connection, connection.makefile('rb') as stream:
                    for one in replies:
                        self.commands.append(resp.read(stream)[0])
                        connection.sendall(one + b'\r\n')

        threading.Thread(target=serve, daemon=True).start()
        client = resp.Client(folder.name + '/s', 'agent', 'secret', timeout=30)
        for cleanup in (folder.cleanup, listener.close, client.close):
            self.addCleanup(cleanup)
        return client

    def test_keeps_its_connection_after_an_error_reply(self):
        client = self.connect([b'+OK', b'-ERR no', b'+PONG'])
        self.assertRaisesRegex(resp.Error, '^ERR no$', client.call, 'GET')
        self.assertEqual(('PONG', ['AUTH', 'GET', 'PING']), (client.call('PING'), self.commands))

    def test_logs_in_again_when_it_was_disconnected_or_rejected(self):
        client = self.connect([b'-WRONGPASS'], [b'+OK', b':1'], [b'+OK', b':2'])
        self.assertRaisesRegex(resp.Error, 'WRONGPASS', client.call, 'PING')
        self.assertEqual([1, 2], [client.call('PING'), client.call('PING')])
