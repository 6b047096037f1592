"""Packs and unpacks the data directory of a stopped server as a tar stream. Not every image has tar."""
import os
import shutil
import tarfile
from pathlib import Path
from typing import BinaryIO, Iterator

from ...backup.store.byte_streams import MEBIBYTE, chunks

# The identity of a server, and files that it creates again.
SKIPPED = ('auto.cnf', '*.pem', '#innodb_temp', '#clone', 'relay.*', 'relay-*')
END = bytes(2 * tarfile.BLOCKSIZE)


def entries(data: Path) -> Iterator[tarfile.TarInfo]:
    for path in sorted(data.rglob('*')):
        name = path.relative_to(data)
        if any(map(Path(name.parts[0]).match, SKIPPED)) and name.suffix != '.ibd':
            continue
        entry = tarfile.TarInfo(str(name))
        entry.type, entry.mode, entry.size = (tarfile.DIRTYPE, 0o750, 0) if path.is_dir() else (tarfile.REGTYPE, 0o640, path.stat().st_size)
        yield entry


def pack(data: Path) -> Iterator[bytes]:
    for entry in entries(data):
        yield entry.tobuf()
        if entry.isfile():
            with open(data / entry.name, 'rb') as file:
                yield from chunks(file)
            yield bytes(-entry.size % tarfile.BLOCKSIZE)
    yield END


def packed_size(data: Path) -> int:
    """Returns the length of the stream that `pack` yields."""
    return len(END) + sum(len(entry.tobuf()) + entry.size + -entry.size % tarfile.BLOCKSIZE for entry in entries(data))


def unpack(source: BinaryIO, data: Path) -> None:
    data.mkdir()
    with tarfile.open(fileobj=source, mode='r|', bufsize=MEBIBYTE) as archive:
        for entry in archive:
            path = (data / entry.name).resolve()
            if data.resolve() not in path.parents or not (entry.isdir() or entry.isfile()):
                raise OSError('the backup has an entry that isn\'t part of a data directory: %r' % entry.name)
            (path if entry.isdir() else path.parent).mkdir(parents=True, exist_ok=True)
            content = archive.extractfile(entry)
            if content is not None:
                with open(path, 'wb') as file:
                    shutil.copyfileobj(content, file, MEBIBYTE)
                    file.flush()
                    os.fsync(file.fileno())
    source.read()  # gzip verifies its checksum at the end
