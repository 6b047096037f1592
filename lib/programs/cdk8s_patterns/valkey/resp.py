"""A client for the protocol of Valkey and Sentinel, in version 2. https://valkey.io/topics/protocol/"""
import re
import socket
import ssl
import threading
from typing import Any, BinaryIO, Iterable, Optional, Union

# Far above any reply to the commands of these programs, and below the memory limit of the agent.
MAX_LINE_BYTES, MAX_STRING_BYTES, MAX_DEPTH = 2**16, 2**24, 16
INTEGER = re.compile(rb'-?[0-9]{1,19}')

Word = Union[str, int]


class Error(OSError):
    """An error reply. The connection remains usable."""


class Client:
    """Connects when it is first used, and again after a failure. Threads can share it."""

    def __init__(self, address: Union[str, tuple[str, int]], user: str, password: str, timeout: float = 1,
                 tls: Optional[ssl.SSLContext] = None) -> None:
        """`address`: the path of a socket, or a host and a port."""
        self.address, self.user, self.password, self.timeout, self.tls = address, user, password, timeout, tls
        self.socket: Optional[socket.socket] = None
        self.stream: Any = None
        self.lock = threading.Lock()

    def call(self, *words: Word) -> Any:
        """Returns the reply. A command is sent again if the server has closed the connection, as Sentinel makes it."""
        with self.lock:
            was_open = self.socket is not None
            try:
                return self.exchange(words)
            except ConnectionError:
                if not was_open:
                    raise
            return self.exchange(words)

    def exchange(self, words: Iterable[Word]) -> Any:
        try:
            self.send(*words)
            return read(self.stream)
        except Error:
            raise
        except OSError:
            self.close()
            raise

    def send(self, *words: Word) -> None:
        """Sends a command, whose reply the caller reads from `stream`."""
        (self.socket or self.connect()).sendall(encode(words))

    def connect(self) -> socket.socket:
        try:
            if isinstance(self.address, str):
                self.socket = socket.socket(socket.AF_UNIX)
                self.socket.settimeout(self.timeout)
                self.socket.connect(self.address)
            else:
                self.socket = socket.create_connection(self.address, self.timeout)
                if self.tls:
                    self.socket = self.tls.wrap_socket(self.socket, server_hostname=self.address[0])
            self.stream = self.socket.makefile('rb')
            self.socket.sendall(encode(['AUTH', self.user, self.password]))
            read(self.stream)
            return self.socket
        except OSError:
            self.close()
            raise

    def close(self) -> None:
        for one in filter(None, (self.stream, self.socket)):
            one.close()
        self.socket = self.stream = None


def encode(words: Iterable[Word]) -> bytes:
    parts = [str(word).encode(errors='surrogateescape') for word in words]
    return b'*%d\r\n' % len(parts) + b''.join(b'$%d\r\n%s\r\n' % (len(part), part) for part in parts)


def read(stream: BinaryIO) -> Any:
    """Returns the next reply: a string, an integer, a list or None. Raises only OSError."""
    reply = read_value(stream, 0)
    if isinstance(reply, Error):
        raise reply
    return reply


def read_value(stream: BinaryIO, depth: int) -> Any:
    line = stream.readline(MAX_LINE_BYTES)
    if len(line) < MAX_LINE_BYTES and not line.endswith(b'\n'):
        raise ConnectionError('the server has closed the connection')
    kind, rest = line[:1], line[1:-2]
    if line.endswith(b'\r\n') and kind in b'+-':
        text = rest.decode(errors='surrogateescape')
        return text if kind == b'+' else Error(text)
    if not line.endswith(b'\r\n') or kind not in b':$*' or not INTEGER.fullmatch(rest) or depth > MAX_DEPTH:
        raise OSError('invalid reply: %r' % line[:40])
    number = int(rest)
    if kind == b':':
        return number
    if number == -1:
        return None
    if not 0 <= number <= MAX_STRING_BYTES:
        raise OSError('invalid length of a reply: %d' % number)
    if kind == b'*':
        return [read_value(stream, depth + 1) for _ in range(number)]
    content = stream.read(number + 2)
    if content[number:] != b'\r\n':
        raise ConnectionError('the reply is incomplete')
    return content[:number].decode(errors='surrogateescape')


def info(text: str) -> dict[str, str]:
    """Returns the fields of a reply to INFO."""
    return dict(line.split(':', 1) for line in text.split('\r\n') if ':' in line and line[0] != '#')


def attributes(field: str) -> dict[str, str]:
    """Returns the parts of a field such as `keys=3,expires=0`."""
    return dict(part.split('=', 1) for part in field.split(',') if '=' in part)


def pairs(reply: list) -> dict:
    return dict(zip(reply[::2], reply[1::2]))
