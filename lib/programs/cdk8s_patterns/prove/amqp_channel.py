"""The framing of AMQP 0-9-1, for one channel. The official Python image has no client, and the test pod may have no access to a registry.

See https://www.rabbitmq.com/amqp-0-9-1-reference
"""
import struct
from typing import Any, Dict, Tuple

Method = Tuple[int, int]

METHOD, HEADER, BODY, FRAME_END = 1, 2, 3, b'\xce'
CONNECTION, BASIC = 10, 60
# connection.close, channel.close and basic.return, whose arguments begin with a code and a reason
ERRORS = ((10, 50), (20, 40), (60, 50))
PERSISTENT = struct.pack('>HB', 1 << 12, 2)


def short(text: str) -> bytes:
    return bytes([len(text.encode())]) + text.encode()


def sized(content: bytes) -> bytes:
    return struct.pack('>I', len(content)) + content


def table(entries: Dict[str, str]) -> bytes:
    return sized(b''.join(short(key) + b'S' + sized(value.encode()) for key, value in entries.items()))


def frame(kind: int, channel: int, payload: bytes) -> bytes:
    return struct.pack('>BH', kind, channel) + sized(payload) + FRAME_END


class Channel:
    def __init__(self, connection: Any) -> None:
        self.connection, self.buffer = connection, bytearray()

    def send(self, method: Method, arguments: bytes, body: bytes = b'') -> None:
        content = body and frame(HEADER, 1, struct.pack('>HHQ', BASIC, 0, len(body)) + PERSISTENT) + frame(BODY, 1, body)
        self.connection.sendall(frame(METHOD, 0 if method[0] == CONNECTION else 1, struct.pack('>HH', *method) + arguments) + content)

    def call(self, method: Method, arguments: bytes) -> None:
        """Sends a method, and waits for its `-ok`."""
        self.send(method, arguments)
        self.expect((method[0], method[1] + 1))

    def expect(self, method: Method) -> bytes:
        """Returns the arguments of the next method. Raises OSError if it is another one."""
        payload = self.payload()
        found, arguments = struct.unpack('>HH', payload[:4]), payload[4:]
        if found in ERRORS:
            raise OSError(arguments[3:3 + arguments[2]].decode(errors='replace'))
        if found != method:
            raise OSError('expected the AMQP method %s, got %s' % (method, found))
        return arguments

    def body(self) -> bytes:
        size, content = int.from_bytes(self.payload()[4:12], 'big'), b''
        while len(content) < size:
            content += self.payload()
        return content

    def payload(self) -> bytes:
        """Returns the content of the next frame that isn't a heartbeat."""
        while True:
            kind, _, size = struct.unpack('>BHI', self.read(7))
            content = self.read(size + len(FRAME_END))
            if kind in (METHOD, HEADER, BODY):
                return content[:size]

    def read(self, size: int) -> bytes:
        while len(self.buffer) < size:
            piece = self.connection.recv(1 << 16)
            if not piece:
                raise OSError('the broker has closed the connection')
            self.buffer += piece
        content = bytes(self.buffer[:size])
        del self.buffer[:size]
        return content
