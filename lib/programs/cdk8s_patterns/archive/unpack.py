"""Adds the files of a tar stream on standard input to a folder. The arguments are the folder, and `replace` or ''.

The folder changes only when the whole input has arrived, and no file is deleted.
"""
import contextlib
import fcntl
import filecmp
import gzip
import io
import os
import stat
import sys
import tarfile
import zlib
from typing import Dict, Iterator, List, Set, Tuple

from .pack import BUFFER_BYTES, PREFIX, is_foreign

STAGE = PREFIX + 'load'
GZIP = b'\x1f\x8b'
NAMED_FILES = 5
# Larger reads of the stream would be copied for each small file.
STREAM_BYTES = 64 << 10


class Entry(tarfile.TarInfo):
    @classmethod
    def fromtarfile(cls, archive: tarfile.TarFile) -> 'Entry':
        """tarfile takes a missing or damaged header for the end of the archive."""
        try:
            return super().fromtarfile(archive)
        except tarfile.EOFHeaderError:  # type: ignore
            raise
        except tarfile.HeaderError as error:
            raise tarfile.ReadError(str(error)) from None


def unpack(folder: str, source: 'io.BufferedReader[io.FileIO]', replaces: bool) -> str:
    with staging(folder) as stage:
        try:
            folders, count = extract(source, stage)
        except (tarfile.TarError, EOFError, zlib.error, gzip.BadGzipFile) as error:
            raise OSError('the input is no whole tar archive (%s), so nothing was changed: use the output of dump or '
                          'tar -c, with or without gzip' % error) from None
        moves = list(differences(stage, folder))
        replaced = [name for name, exists in moves if exists]
        if replaced and not replaces:
            raise OSError('%d files exist with other content, so nothing was changed: to overwrite them, add '
                          '--replace. The first are %s' % (len(replaced), ', '.join(replaced[:NAMED_FILES])))
        added = [name for name in folders if not os.path.lexists(os.path.join(folder, name))]
        os.sync()
        for name, _ in moves:
            os.replace(os.path.join(stage, name), os.path.join(folder, name))
        # a folder without write permission couldn't have been moved
        for name in sorted(added, reverse=True):
            set_attributes(os.path.join(folder, name), folders[name])
        os.sync()
    return 'Loaded %d files, of which %d have replaced another.' % (count, len(replaced))


@contextlib.contextmanager
def staging(folder: str) -> Iterator[str]:
    """On the same volume, so that files are moved. It takes over what a killed load has left."""
    stage = os.path.join(folder, STAGE)
    os.makedirs(stage, exist_ok=True)
    lock = os.open(stage, os.O_RDONLY)
    try:
        fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
    except BlockingIOError:
        raise OSError('another load into this volume is running: wait for its end') from None
    try:
        clear(stage)
        yield stage
    finally:
        clear(stage)
        os.rmdir(stage)
        os.close(lock)


def clear(folder: str) -> None:
    for entry in os.scandir(folder):
        if entry.is_dir(follow_symlinks=False):
            clear(entry.path)
            os.rmdir(entry)
        else:
            os.unlink(entry)


def extract(source: 'io.BufferedReader[io.FileIO]', stage: str) -> Tuple[Dict[str, tarfile.TarInfo], int]:
    """Returns the folders, whose attributes aren't set yet, and the number of the other entries."""
    stream = gzip.GzipFile(fileobj=source) if source.peek(len(GZIP)).startswith(GZIP) else source
    folders, count = {}, 0
    created: Set[str] = {''}
    with tarfile.open(fileobj=stream, mode='r|', bufsize=STREAM_BYTES, tarinfo=Entry) as archive:
        while entry := archive.next():
            archive.members.clear()  # type: ignore
            name = name_of(entry.name)
            if name == '' or is_foreign(name):
                continue
            create_folder(stage, name if entry.isdir() else os.path.dirname(name), created)
            if entry.isdir():
                folders[name] = entry
            else:
                write(archive, entry, stage, name, created)
                count += 1
    # gzip has its checksum at the end
    while stream is not source and stream.read(BUFFER_BYTES):
        pass
    return folders, count


def name_of(given: str) -> str:
    parts = [part for part in given.split('/') if part not in ('', '.')]
    if '..' in parts or given.startswith('/'):
        raise OSError('the input has the path %s, which leads out of the volume: create it with tar -C FOLDER -c .'
                      % given)
    return '/'.join(parts)


def create_folder(stage: str, name: str, created: Set[str]) -> None:
    """Fails at a link, through which later entries would be written elsewhere."""
    if name not in created:
        create_folder(stage, os.path.dirname(name), created)
        os.mkdir(os.path.join(stage, name))
        created.add(name)


def write(archive: tarfile.TarFile, entry: tarfile.TarInfo, stage: str, name: str, created: Set[str]) -> None:
    path = os.path.join(stage, name)
    # tar -r appends a later version
    with contextlib.suppress(FileNotFoundError):
        os.unlink(path)
    if entry.islnk():
        create_folder(stage, os.path.dirname(name_of(entry.linkname)), created)
        os.link(os.path.join(stage, name_of(entry.linkname)), path, follow_symlinks=False)
        return
    if entry.issym():
        os.symlink(entry.linkname, path)
    elif entry.isfifo():
        os.mkfifo(path)
    elif entry.isreg():
        archive.makefile(entry, path)
    else:
        raise OSError('the input has the device %s, which a pod can\'t create: leave it out' % entry.name)
    set_attributes(path, entry)


def set_attributes(path: str, entry: tarfile.TarInfo) -> None:
    """In a restricted pod, all files belong to the app's user."""
    if os.getuid() == 0:
        os.chown(path, entry.uid, entry.gid, follow_symlinks=False)
    if not entry.issym():
        os.chmod(path, entry.mode)
    os.utime(path, (entry.mtime, entry.mtime), follow_symlinks=False)


def differences(stage: str, folder: str, parent: str = '') -> Iterator[Tuple[str, bool]]:
    """Yields the paths to move, each with whether it exists."""
    for child in sorted(os.listdir(os.path.join(stage, parent))):
        name = os.path.join(parent, child)
        paths = [os.path.join(root, name) for root in (stage, folder)]
        if not os.path.lexists(paths[1]):
            if not os.access(os.path.dirname(paths[1]), os.W_OK):
                raise OSError('the folder of %s isn\'t writable, so nothing was changed: change its mode' % name)
            yield name, False
            continue
        kinds = [stat.S_IFMT(os.lstat(path).st_mode) for path in paths]
        if kinds == [stat.S_IFDIR] * 2:
            yield from differences(stage, folder, name)
        elif stat.S_IFDIR in kinds:
            raise OSError('%s is a folder in only one of the input and the volume, so nothing was changed: '
                          'rename it in the volume' % name)
        elif kinds[0] != kinds[1] or not is_same(kinds[0], paths):
            yield name, True


def is_same(kind: int, paths: List[str]) -> bool:
    if kind == stat.S_IFLNK:
        return os.readlink(paths[0]) == os.readlink(paths[1])
    return kind != stat.S_IFREG or filecmp.cmp(paths[0], paths[1], shallow=False)


if __name__ == '__main__':
    try:
        source = io.BufferedReader(io.FileIO(sys.stdin.fileno()), BUFFER_BYTES)
        print(unpack(sys.argv[1], source, bool(sys.argv[2])), file=sys.stderr)
    except OSError as error:
        sys.exit(str(error))
