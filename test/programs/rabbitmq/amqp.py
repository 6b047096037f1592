"""Enough of AMQP 0-9-1 to leave a message or a transaction unfinished, which client libraries don't."""
import socket
import struct

from local_servers import TIMEOUT_SECONDS

METHOD, HEADER, BODY = 1, 2, 3
FRAME_BYTES = 2**16
BASIC, TRANSACTION = 60, 90


def short(text: str) -> bytes:
    return bytes([len(text)]) + text.encode()


class Publisher:
    def __init__(self, address: tuple[str, int], user: str, password: str) -> None:
        self.socket = socket.create_connection(address, TIMEOUT_SECONDS)
        self.stream = self.socket.makefile('rb')
        self.socket.sendall(b'AMQP\0\0\x09\x01')
        self.receive()
        login = ('\0%s\0%s' % (user, password)).encode()
        # start-ok, tune-ok without heartbeats, open, and channel.open
        self.call(0, 10, 11, bytes(4) + short('PLAIN') + struct.pack('>I', len(login)) + login + short('en_US'))
        self.send(METHOD, 0, struct.pack('>HHHIH', 10, 31, 1, 2 * FRAME_BYTES, 0))
        self.call(0, 10, 40, short('/') + bytes(2))
        self.call(1, 20, 10, short(''))

    def close(self) -> None:
        self.stream.close()
        self.socket.close()

    def send(self, kind: int, channel: int, payload: bytes) -> None:
        self.socket.sendall(struct.pack('>BHI', kind, channel, len(payload)) + payload + b'\xce')

    def receive(self) -> bytes:
        _, _, size = struct.unpack('>BHI', self.stream.read(7))
        return self.stream.read(size + 1)[:-1]

    def call(self, channel: int, class_id: int, method_id: int, arguments: bytes = b'') -> bytes:
        self.send(METHOD, channel, struct.pack('>HH', class_id, method_id) + arguments)
        return self.receive()

    def begin(self) -> None:
        self.call(1, TRANSACTION, 10)

    def commit(self) -> bool:
        return self.call(1, TRANSACTION, 20) == struct.pack('>HH', TRANSACTION, 21)

    def announce(self, queue: str, frames: int) -> None:
        self.send(METHOD, 1, struct.pack('>HHH', BASIC, 40, 0) + short('') + short(queue) + bytes(1))
        self.send(HEADER, 1, struct.pack('>HHQH', BASIC, 0, frames * FRAME_BYTES, 0))

    def send_body(self, frames: int) -> None:
        for _ in range(frames):
            self.send(BODY, 1, bytes(FRAME_BYTES))

    def publish(self, queue: str, frames: int) -> None:
        self.announce(queue, frames)
        self.send_body(frames)
