"""Turns a dump of any format into SQL, as a stream."""
import contextlib
import gzip
import io
import subprocess
import threading
import zlib
from typing import Any, Iterator

BUFFER_BYTES = 256 * 1024
# Enough for the first header of a tar file.
HEAD_BYTES = 512
GZIP = b'\x1f\x8b'
OTHER_COMPRESSIONS = {b'\x28\xb5\x2f\xfd': 'zstd', b'\xfd7zXZ': 'xz', b'BZh': 'bzip2', b'\x04\x22\x4d\x18': 'lz4'}


class InvalidDump(Exception):
    """Its message is for the user."""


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
        head = stream.read(HEAD_BYTES)
        whole: Any = io.BufferedReader(Rejoined(head, stream), BUFFER_BYTES)
        for magic, program in OTHER_COMPRESSIONS.items():
            if head.startswith(magic):
                raise InvalidDump('the dump is compressed with %s: pipe it through %s -dc' % (program, program))
        if head.startswith(GZIP):
            with sql_of(gzip.GzipFile(fileobj=whole)) as sql:
                yield sql
        elif head[257:262] == b'ustar':
            # pg_restore can loop indefinitely on one that is cut short
            raise InvalidDump('the dump has the tar format: convert it with pg_restore --file=- FILE')
        elif head.startswith(b'PGDMP'):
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
