"""Streams as one gzip member with one checksum, compressed on several cores. https://www.rfc-editor.org/rfc/rfc1952"""
import struct
import zlib
from typing import Iterable, Iterator, Tuple

from .byte_streams import MEBIBYTE, chunks, in_parallel, reader

# Deflate, without a name or a time.
HEADER = bytes([0x1f, 0x8b, 8, 0, 0, 0, 0, 0, 4, 255])
EMPTY_LAST_BLOCK = bytes([3, 0])
# Makes zlib read the header, and verify the checksum.
GZIP_FORMAT = 16 + zlib.MAX_WBITS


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


def decompress(source: Iterable[bytes]) -> Iterator[bytes]:
    """Raises zlib.error or EOFError for damage. The module gzip works in steps that are too small to run beside other threads."""
    member = zlib.decompressobj(GZIP_FORMAT)
    for rest in chunks(reader(source)):
        while rest:
            if member.eof:
                member = zlib.decompressobj(GZIP_FORMAT)
            yield member.decompress(rest, 4 * MEBIBYTE)
            rest = member.unused_data if member.eof else member.unconsumed_tail
    if not member.eof:
        raise EOFError('the compressed data is incomplete')
