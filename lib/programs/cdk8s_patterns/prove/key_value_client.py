"""Appends the numbers to one string, like a plain client of Valkey: it doesn't wait for a replica."""
import socket

from .queue_client import unverified


class KeyValueClient:
    def __init__(self, settings: dict, timeout: float) -> None:
        self.key = settings['ledger']
        self.socket = socket.create_connection((settings['host'], settings['port']), timeout)
        if settings['tls']:
            self.socket = unverified(self.socket)
        self.stream = self.socket.makefile('rb')
        try:
            self.call('AUTH', settings['user'], settings['password'])
        except OSError:
            self.close()
            raise

    def create(self) -> None:
        """The first write creates the key."""

    def write(self, number: int) -> None:
        self.call('APPEND', self.key, '%d ' % number)

    def read(self) -> dict:
        self.call('APPEND', self.key, '')  # fails on a replica
        return {'numbers': [int(word) for word in self.call('GET', self.key).split()]}

    def call(self, *words: str) -> bytes:
        parts = [b'$%d\r\n%s\r\n' % (len(word.encode()), word.encode()) for word in words]
        self.socket.sendall(b'*%d\r\n%s' % (len(parts), b''.join(parts)))
        line = self.stream.readline()
        if line[:1] not in (b'+', b':', b'$') or not line.endswith(b'\r\n'):
            raise OSError(line.decode(errors='replace').strip('-\r\n') or 'the server has closed the connection')
        if not line.startswith(b'$'):
            return line
        content = self.stream.read(int(line[1:]) + 2)
        if not content.endswith(b'\r\n'):
            raise OSError('the reply is incomplete')
        return content

    def close(self) -> None:
        self.stream.close()
        self.socket.close()
