"""Publishes to a quorum queue with confirms. Messages are consumed only for a verification, so the broker has to keep them during a fault."""
import socket
import ssl
import struct
import uuid
from typing import Dict, Iterable, Set

from .amqp_channel import Channel, short, sized, table

START, START_OK, TUNE, TUNE_OK, OPEN = (10, 10), (10, 11), (10, 30), (10, 31), (10, 40)
OPEN_CHANNEL, DECLARE, CONFIRMS = (20, 10), (50, 10), (85, 10)
QOS, CONSUME, PUBLISH, DELIVER, ACK = (60, 10), (60, 20), (60, 40), (60, 60), (60, 80)
RESERVED, NO_FLAGS, MANDATORY, DURABLE, NO_HEARTBEAT = b'\0\0', b'\0', b'\1', b'\2', b'\0\0'
PREFETCH = 500
CONSUMER = short('prove')
# All messages that were read, one on each line: the publisher, the number, and whether it was a redelivery.
CONSUMED = '/tmp/consumed'


class QueueClient:
    def __init__(self, settings: dict, timeout: float) -> None:
        self.queue, self.name = settings['ledger'], uuid.uuid4().hex[:12]
        self.socket = socket.create_connection((settings['host'], settings['port']), timeout)
        self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        if settings['protocol'] == 'amqps':
            self.socket = unverified(self.socket)
        self.channel = channel = Channel(self.socket)
        self.socket.sendall(b'AMQP\0\0\x09\x01')
        channel.expect(START)
        channel.send(START_OK, table({}) + short('PLAIN') + sized(('\0%(user)s\0%(password)s' % settings).encode()) + short('en_US'))
        channel.send(TUNE_OK, channel.expect(TUNE)[:6] + NO_HEARTBEAT)
        channel.call(OPEN, short(settings['ledger']) + RESERVED)
        channel.call(OPEN_CHANNEL, short(''))
        channel.call(CONFIRMS, NO_FLAGS)

    def create(self) -> None:
        self.channel.call(DECLARE, RESERVED + short(self.queue) + DURABLE + table({'x-queue-type': 'quorum'}))

    def write(self, number: int) -> None:
        try:
            self.publish('%s %d' % (self.name, number))
        except OSError as error:
            if str(error) == 'NO_ROUTE':
                raise OSError('there is no queue ' + self.queue) from None
            raise

    def publish(self, text: str) -> None:
        self.channel.send(PUBLISH, RESERVED + short('') + short(self.queue) + MANDATORY, text.encode())
        self.channel.expect(ACK)

    def read(self) -> dict:
        """Consumes the queue up to a marker, and returns the result of all reads."""
        self.publish(self.name)
        self.channel.call(QOS, struct.pack('>IH', 0, PREFETCH) + NO_FLAGS)
        self.channel.call(CONSUME, RESERVED + short(self.queue) + CONSUMER + NO_FLAGS + table({}))
        with open(CONSUMED, 'a+', buffering=1) as consumed:
            text = ''
            while text != self.name:
                tag, redelivered = struct.unpack_from('>8sB', self.channel.expect(DELIVER), len(CONSUMER))
                text = self.channel.body().decode()
                if ' ' in text:
                    print(text, redelivered, file=consumed)
                self.channel.send(ACK, tag + NO_FLAGS)
            consumed.seek(0)
            return summarise(consumed)

    def close(self) -> None:
        self.socket.close()


def unverified(plain: socket.socket) -> socket.socket:
    """Starts TLS. The certificate may be for the names of the original, and the password exists only for this test."""
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
    return context.wrap_socket(plain)


def summarise(lines: Iterable[str]) -> dict:
    """Counts duplicates, and messages after a later one of the same publisher. A redelivery after an earlier read is neither."""
    numbers: Set[int] = set()
    last: Dict[str, int] = {}
    duplicates = out_of_order = 0
    for publisher, text, redelivered in map(str.split, lines):
        number = int(text)
        if redelivered == '0':
            duplicates += number in numbers
            out_of_order += number not in numbers and number < last.get(publisher, 0)
            last[publisher] = max(number, last.get(publisher, 0))
        numbers.add(number)
    return {'numbers': sorted(numbers), 'duplicates': duplicates, 'outOfOrder': out_of_order}
