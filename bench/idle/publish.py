"""Publishes a persistent message a second to a quorum queue, on one connection, and prints each confirmation."""
import os
import socket
import struct
import time
import urllib.parse

METHOD, HEADER, BODY = 1, 2, 3
uri = urllib.parse.urlsplit(os.environ['URI'])
stream = socket.create_connection((uri.hostname, uri.port or 5672)).makefile('rwb')


def short(text: str) -> bytes:
    return bytes([len(text)]) + text.encode()


def long(content: bytes) -> bytes:
    return struct.pack('>I', len(content)) + content


def frame(kind: int, channel: int, payload: bytes) -> None:
    stream.write(struct.pack('>BH', kind, channel) + long(payload) + b'\xce')


def send(channel: int, method: tuple, arguments: bytes) -> None:
    frame(METHOD, channel, struct.pack('>HH', *method) + arguments)


def expect(method: tuple) -> None:
    stream.flush()
    payload = stream.read(struct.unpack('>BHI', stream.read(7))[2] + 1)
    if struct.unpack('>HH', payload[:4]) != method:
        raise OSError('the broker has answered %r' % payload)


START, START_OK, TUNE, TUNE_OK, OPEN, OPEN_OK = ((10, number) for number in (10, 11, 30, 31, 40, 41))
CHANNEL, CHANNEL_OK, DECLARE, DECLARE_OK = (20, 10), (20, 11), (50, 10), (50, 11)
CONFIRM, CONFIRM_OK, PUBLISH, ACK = (85, 10), (85, 11), (60, 40), (60, 80)

stream.write(b'AMQP\0\0\x09\x01')
expect(START)
login = '\0%s\0%s' % (uri.username, os.environ['PASSWORD'])
send(0, START_OK, long(b'') + short('PLAIN') + long(login.encode()) + short('en_US'))
expect(TUNE)
send(0, TUNE_OK, struct.pack('>HIH', 1, 131072, 0))
send(0, OPEN, short(urllib.parse.unquote(uri.path[1:]) or '/') + b'\0\0')
expect(OPEN_OK)
send(1, CHANNEL, b'\0')
expect(CHANNEL_OK)
send(1, DECLARE, b'\0\0' + short('ticks') + b'\x02' + long(short('x-queue-type') + b'S' + long(b'quorum')))
expect(DECLARE_OK)
send(1, CONFIRM, b'\0')
expect(CONFIRM_OK)
while True:
    send(1, PUBLISH, b'\0\0' + short('') + short('ticks') + b'\0')
    frame(HEADER, 1, struct.pack('>HHQHB', 60, 0, 4, 0x1000, 2))
    frame(BODY, 1, b'tick')
    expect(ACK)
    print(1, flush=True)
    time.sleep(1)
