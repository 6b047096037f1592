import contextlib
import io
import socket
import struct
import threading
import unittest
import unittest.mock

from cdk8s_patterns.postgresql.controller import damage


def libpq_is_installed():
    try:
        return bool(damage.load('psql'))
    except OSError:
        return False


def error_response(code, message):
    """The response of a server that rejects a connection. @see https://www.postgresql.org/docs/current/protocol-error-fields.html"""
    fields = b''.join(name + value.encode() + b'\0' for name, value in ((b'S', 'FATAL'), (b'V', 'FATAL'), (b'C', code), (b'M', message))) + b'\0'
    return b'E' + struct.pack('!I', len(fields) + 4) + fields


class Server:
    """Rejects connections with an error, without TLS."""

    def __init__(self, answer):
        self.answer, self.listener = answer, socket.create_server(('127.0.0.1', 0))
        threading.Thread(target=self.serve, daemon=True).start()

    def serve(self):
        with contextlib.suppress(OSError):
            while True:
                client, _ = self.listener.accept()
                with client:
                    while struct.unpack('!II', client.recv(8))[0] == 8:  # the client requests TLS or GSSAPI encryption
                        client.sendall(b'N')
                    client.recv(1 << 10)
                    client.sendall(self.answer)


@unittest.skipUnless(libpq_is_installed(), 'libpq is missing')
class DamagedFiles(unittest.TestCase):
    def damage(self, answer):
        server = Server(answer)
        self.addCleanup(server.listener.close)
        return damage.damage('psql', host='127.0.0.1', port=server.listener.getsockname()[1], user='postgres', password='a\'b\\c')

    def test_are_detected_by_sqlstate_and_not_by_the_error_message(self):
        texts = ('invalid page in block 3 of relation global/1260', '5 invalid pages among blocks 3..9 of relation global/1260',
                 'database "postgres" does not exist', 'eine Meldung in einer anderen Sprache: XX001')
        for code, error in (('58P01', 'a file is missing (SQLSTATE 58P01)'), ('XX001', 'data is corrupted (SQLSTATE XX001)'),
                            ('XX002', 'an index is corrupted (SQLSTATE XX002)'), ('XX000', None), ('53300', None), ('28P01', None), ('57P03', None),
                            ('3D000', None)):
            for text in texts:
                with self.subTest(code + ' ' + text):
                    self.assertEqual(error, self.damage(error_response(code, text)))

    def test_are_not_reported_if_the_server_does_not_respond(self):
        with socket.create_server(('127.0.0.1', 0)) as listener:
            port = listener.getsockname()[1]
        self.assertIsNone(damage.damage('psql', host='127.0.0.1', port=port, user='postgres'))
        self.assertIsNone(self.damage(b''))


class LoadLibpq(unittest.TestCase):
    def test_reports_no_damage_without_libpq(self):
        with unittest.mock.patch.object(damage.ctypes, 'CDLL', side_effect=OSError('libpq.so.5: no such file')), \
                contextlib.redirect_stdout(io.StringIO()) as printed:
            self.assertIsNone(damage.damage('psql', host='orders-0'))
        self.assertIn('libpq.so.5', printed.getvalue())


if __name__ == '__main__':
    unittest.main()
