"""Finds the transactions in a binary log file, which may still be growing. Not every image has mysqlbinlog.

A transaction has no reliable last event, but its GTID event has its length.

@see https://dev.mysql.com/doc/dev/mysql-server/latest/page_protocol_replication_binlog_event.html
"""
import io
import struct
import uuid
import zlib
from typing import BinaryIO, Iterator, NamedTuple

MAGIC = b'\xfebin'
# The type and the length of an event.
EVENT = struct.Struct('<4xB4xI6x')
FLAGS_AT, IN_USE = 17, 1
GTID, TAGGED_GTID = 33, 42
# In the immediate commit time: the original commit time follows.
HAS_ORIGINAL = 1 << 55


class Transaction(NamedTuple):
    gtid: str
    # When the primary committed it, in microseconds since the epoch.
    time: int
    start: int
    end: int


def read_header(file: BinaryIO) -> tuple[bytes, str]:
    """Returns the start of a file, as if it were closed, and the GTID set of the files before it."""
    file.seek(0)
    if file.read(len(MAGIC)) != MAGIC:
        raise ValueError('not a binary log')
    description, previous = bytearray(read_event(file)), read_event(file)
    if not previous:
        raise ValueError('the header of a binary log is incomplete')
    description[FLAGS_AT] &= ~IN_USE
    description[-4:] = zlib.crc32(description[:-4]).to_bytes(4, 'little')
    return MAGIC + description + previous, parse_gtid_set(io.BytesIO(previous[EVENT.size:]))


def transactions(file: BinaryIO, position: int) -> Iterator[Transaction]:
    """Yields the complete transactions from a position between two transactions."""
    size = file.seek(0, io.SEEK_END)
    while True:
        file.seek(position)
        event = read_event(file)
        if not event:
            return
        kind, length = EVENT.unpack_from(event)
        if kind in (GTID, TAGGED_GTID):
            gtid, time, length = (parse_gtid if kind == GTID else parse_tagged_gtid)(io.BytesIO(event[EVENT.size:]))
            if length < len(event):
                raise ValueError('a binary log has a damaged transaction at %d' % position)
            if position + length > size:
                return
            yield Transaction(gtid, time, position, position + length)
        position += length


def read_event(file: BinaryIO) -> bytes:
    """Returns nothing for an incomplete event, as at the end of a crashed server's file."""
    header = file.read(EVENT.size)
    length = EVENT.unpack(header)[1] if len(header) == EVENT.size else 0
    event = header + file.read(max(length - EVENT.size, 0))
    return event if len(event) == length else b''


def parse_gtid(body: BinaryIO) -> tuple[str, int, int]:
    body.read(1)  # flags
    gtid = '%s:%d' % (uuid.UUID(bytes=body.read(16)), integer(body, 8))
    body.read(17)  # the logical clock
    time = integer(body, 7)
    if time & HAS_ORIGINAL:
        time = integer(body, 7)
    first = integer(body, 1)
    return gtid, time, first if first < 251 else integer(body, {252: 2, 253: 3}.get(first, 8))


def parse_tagged_gtid(body: BinaryIO) -> tuple[str, int, int]:
    """After three numbers about the format come numbered fields: 1 the UUID, 2 the signed number, 3 the tag, 6 and 7 the times, 8 the length."""
    for _ in range(3):
        varint(body)
    fields: dict = {}
    for _ in range(9):
        field = varint(body)
        fields[field] = bytes(varint(body) for _ in range(16)) if field == 1 else tag(body) if field == 3 else varint(body)
    return '%s%s:%d' % (uuid.UUID(bytes=fields[1]), fields[3], fields[2] >> 1), fields.get(7, fields[6]), fields[8]


def parse_gtid_set(body: BinaryIO) -> str:
    count = integer(body, 8)
    tagged = count >> 56
    parts = []
    for _ in range(count >> 8 & (1 << 48) - 1 if tagged else count):
        source = str(uuid.UUID(bytes=body.read(16))) + (tag(body) if tagged else '')
        parts += ['%s:%d-%d' % (source, integer(body, 8), integer(body, 8) - 1) for _ in range(integer(body, 8))]
    return ','.join(parts)


def integer(body: BinaryIO, size: int) -> int:
    content = body.read(size)
    if len(content) < size:
        raise ValueError('a binary log has a damaged event')
    return int.from_bytes(content, 'little')


def varint(body: BinaryIO) -> int:
    """The number of trailing one bits in the first byte is the number of further bytes."""
    first = integer(body, 1)
    size = (first ^ first + 1).bit_length()
    return integer(body, 8) if size > 8 else (first | integer(body, size - 1) << 8) >> size


def tag(body: BinaryIO) -> str:
    name = body.read(varint(body)).decode()
    return name and ':' + name
