"""Compresses a stream on several cores, into one gzip member with one checksum. https://www.rfc-editor.org/rfc/rfc1952"""
import struct
import zlib
from typing import Iterable, Iterator, Tuple

from .byte_streams import chunks, in_parallel, reader

# Deflate, without a name or a time.
HEADER = bytes([0x1f, 0x8b, 8, 0, 0, 0, 0, 0, 4, 255])
EMPTY_LAST_BLOCK = bytes([3, 0])


def compress(source: Iterable[bytes], workers: int = 1) -> Iterator[bytes]:
    checksum = size = 0
    yield HEADER
    for chunk, blocks in in_parallel(deflate, chunks(reader(source)), workers):
        checksum = zlib.crc32(chunk, checksum)
        size += len(chunk)
        yield blocks
    yield EMPTY_LAST_BLOCK + struct.pack('<II', checksum, size % 2**32)


def deflate(chunk: bytes) -> Tuple[bytes, bytes]:
    """Returns the chunk, and blocks that others can follow."""
    compressor = zlib.compressobj(zlib.Z_BEST_SPEED, wbits=-zlib.MAX_WBITS)
    return chunk, compressor.compress(chunk) + compressor.flush(zlib.Z_SYNC_FLUSH)
