"""Conversions between files and iterators of bytes, in bounded memory."""
import io
from typing import Any, BinaryIO, Iterable, Iterator

MEBIBYTE = 1 << 20


def chunks(file: BinaryIO, size: int = MEBIBYTE) -> Iterator[bytes]:
    return iter(lambda: file.read(size), b'')


def reader(source: Iterable[bytes]) -> BinaryIO:
    """Returns a file whose `read(size)` returns fewer bytes only at the end."""
    return io.BufferedReader(RawReader(source))


class RawReader(io.RawIOBase):
    def __init__(self, source: Iterable[bytes]) -> None:
        self.source, self.rest = filter(None, source), memoryview(b'')

    def readable(self) -> bool:
        return True

    def readinto(self, buffer: Any) -> int:
        rest = self.rest or memoryview(next(self.source, b''))
        size = min(len(buffer), len(rest))
        buffer[:size], self.rest = rest[:size], rest[size:]
        return size
