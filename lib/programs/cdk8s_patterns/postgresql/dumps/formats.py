"""Turns a dump of any format into SQL, as a stream."""
import codecs
import contextlib
import gzip
import io
import subprocess
import threading
import zlib
from typing import Any, Iterator

BUFFER_BYTES = 256 * 1024
GZIP, CUSTOM = b'\x1f\x8b', b'PGDMP'


class InvalidDump(Exception):
    """Its message is for the user."""


class Unframed(io.RawIOBase):
    """The input as the command sends it: each chunk follows a line with its length, and an empty one is the last."""

    def __init__(self, stream: Any) -> None:
        self.stream, self.left, self.has_ended = stream, 0, False

    def readable(self) -> bool:
        return True

    def readinto(self, buffer: Any) -> int:
        if not self.left and not self.has_ended:
            line = self.stream.readline()
            self.left, self.has_ended = int(line) if line.endswith(b'\n') else 0, line == b'0\n'
        if self.has_ended:
            return 0
        count = self.stream.readinto1(memoryview(buffer)[:self.left])
        if not count:
            raise InvalidDump('the input has not arrived whole')
        self.left -= count
        return count


class Rejoined(io.RawIOBase):
    """A stream whose first bytes have been read."""

    def __init__(self, head: bytes, rest: Any) -> None:
        self.head, self.rest = head, rest

    def readable(self) -> bool:
        return True

    def readinto(self, buffer: Any) -> int:
        if not self.head:
            return self.rest.readinto1(buffer)
        part, self.head = self.head[:len(buffer)], self.head[len(buffer):]
        buffer[:len(part)] = part
        return len(part)


@contextlib.contextmanager
def sql_of(stream: Any) -> Iterator[io.BufferedReader]:
    """Raises InvalidDump if the container is damaged, at the latest when the block ends."""
    try:
        head = stream.read(len(CUSTOM))
        whole: Any = io.BufferedReader(Rejoined(head.removeprefix(codecs.BOM_UTF8), stream), BUFFER_BYTES)
        if head.startswith(GZIP):
            with sql_of(gzip.GzipFile(fileobj=whole)) as sql:
                yield sql
        elif head == CUSTOM:
            with restored(whole) as sql:
                yield sql
        else:
            yield whole
    except (EOFError, zlib.error, gzip.BadGzipFile) as error:
        raise InvalidDump('the compressed dump is cut short or damaged: %s' % error) from None


@contextlib.contextmanager
def restored(archive: io.BufferedReader) -> Iterator[io.BufferedReader]:
    command = ['pg_restore', '--format=custom', '--file=-']
    process: Any = subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, bufsize=BUFFER_BYTES)
    errors: list[Exception] = []

    def feed() -> None:
        try:
            with contextlib.suppress(BrokenPipeError), process.stdin:
                for block in iter(archive.read1, b''):
                    process.stdin.write(block)
            # the checksum of gzip is at the end, which pg_restore may not need
            while archive.read1():
                pass
        except Exception as error:
            errors.append(error)

    feeder = threading.Thread(target=feed, daemon=True)
    feeder.start()
    try:
        yield process.stdout
        if process.wait() != 0:
            raise InvalidDump('pg_restore could not read the dump to its end')
        feeder.join()
        if errors:
            raise errors[0]
    finally:
        process.kill()
        process.wait()
        process.stdout.close()
