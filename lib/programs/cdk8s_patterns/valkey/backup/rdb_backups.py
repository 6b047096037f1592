"""Backups as compressed RDB files: their keys in the store, and their installation as a server's data."""
import gzip
import os
import shutil
import zlib
from typing import Iterable, Iterator

from ...backup import restore_progress
from ...backup.store.byte_streams import MEBIBYTE, reader
from ...backup.store.dumps import Dumps
from ...backup.store.encryption import Unreadable
from ...backup.store.object_store import Store

CONFIG = '/etc/backup/config.json'
MAGIC = (b'VALKEY', b'REDIS')
# With `appendonly yes` the server ignores dump.rdb, so a backup becomes the base file of the append-only file.
BASE, MANIFEST = 'appendonly.aof.1.base.rdb', 'appendonly.aof.manifest'
# Pages that aren't written yet count towards the memory limit of the container.
SYNC_BYTES = 16 * MEBIBYTE


def dumps_in(store: Store) -> Dumps:
    return Dumps(store, 'rdb/', '.rdb.gz')


def download(store: Store, key: str) -> Iterator[bytes]:
    """Yields the RDB file. It is intact only if this ends without an error."""
    try:
        with gzip.GzipFile(fileobj=reader(store.download(key))) as file:
            start = file.read(len(MAGIC[0]))
            if not start.startswith(MAGIC):
                raise EOFError
            yield start
            yield from iter(lambda: file.read(MEBIBYTE), b'')
    except (gzip.BadGzipFile, EOFError, zlib.error):
        raise Unreadable('the backup %s is damaged' % key) from None


def install(store: Store, key: str, folder: str) -> str:
    """Makes a backup the data in the `dir` of a stopped server, completely or not at all. Returns a summary."""
    target = os.path.join(folder, 'appendonlydir')
    partial = target + '.partial'
    shutil.rmtree(partial, ignore_errors=True)
    os.makedirs(partial)
    restore_progress.step(lambda: restore_progress.download(key, *store.downloaded))
    size = write(os.path.join(partial, BASE), download(store, key))
    write(os.path.join(partial, MANIFEST), [b'file %s seq 1 type b\n' % BASE.encode()])
    sync(partial)
    if os.path.exists(target):  # of an interrupted bootstrap, or of a replica that has never been in sync
        shutil.rmtree(target + '.replaced', ignore_errors=True)
        os.rename(target, target + '.replaced')
    os.rename(partial, target)
    sync(folder)
    return 'restored %d bytes from %s' % (size, key)


def write(path: str, content: Iterable[bytes]) -> int:
    with open(path, 'wb') as file:
        size = 0
        for chunk in content:
            size += file.write(chunk)
            if size % SYNC_BYTES < len(chunk):
                os.fsync(file.fileno())
        file.flush()
        os.fsync(file.fileno())
        return size


def sync(folder: str) -> None:
    descriptor = os.open(folder, os.O_RDONLY)
    try:
        os.fsync(descriptor)
    finally:
        os.close(descriptor)
