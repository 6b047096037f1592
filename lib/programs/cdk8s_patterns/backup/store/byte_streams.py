"""Conversions between files and iterators of bytes, in bounded memory."""
import collections
import io
from typing import Any, BinaryIO, Callable, Iterable, Iterator

MEBIBYTE = 1 << 20
CHUNKS_AHEAD = 4


def chunks(file: BinaryIO, size: int = MEBIBYTE) -> Iterator[bytes]:
    return iter(lambda: file.read(size), b'')


def reader(source: Iterable[bytes]) -> BinaryIO:
    """Returns a file whose `read(size)` returns fewer bytes only at the end."""
    return io.BufferedReader(RawReader(source))


def in_parallel(function: Callable[[Any], Any], items: Iterable, workers: int) -> Iterator:
    """Like `map`, in threads. It reads only as many items ahead as it has workers."""
    if workers == 1:
        yield from map(function, items)
        return
    from concurrent.futures import ThreadPoolExecutor  # sidecars don't need its memory
    with ThreadPoolExecutor(workers) as pool:
        running: collections.deque = collections.deque()
        for item in items:
            running.append(pool.submit(function, item))
            if len(running) > workers:
                yield running.popleft().result()
        while running:
            yield running.popleft().result()


def read_ahead(source: Iterable[bytes]) -> Iterator[bytes]:
    """Produces the next chunks in a thread, while the caller works on the previous chunk."""
    from concurrent.futures import ThreadPoolExecutor
    rest = filter(None, source)
    with ThreadPoolExecutor(1) as pool:
        running = collections.deque(pool.submit(next, rest, b'') for _ in range(CHUNKS_AHEAD))
        for chunk in iter(lambda: running.popleft().result(), b''):
            running.append(pool.submit(next, rest, b''))
            yield chunk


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
