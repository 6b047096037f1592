"""Writes a path of a folder to standard output, as a tar stream. The arguments are the folder, and the path in it."""
import contextlib
import os
import stat
import sys
import tarfile
from pathlib import Path
from typing import BinaryIO, Dict

# The markers of backups, and the folder of a load.
PREFIX = '.cdk8s-patterns-'
BUFFER_BYTES = 1 << 20
TYPES = {stat.S_IFREG: tarfile.REGTYPE, stat.S_IFDIR: tarfile.DIRTYPE, stat.S_IFLNK: tarfile.SYMTYPE,
         stat.S_IFIFO: tarfile.FIFOTYPE}


def is_foreign(name: str) -> bool:
    """Whether a path in a volume is no part of the app's files."""
    return name.partition('/')[0] == 'lost+found' or name.startswith(PREFIX)


def pack(folder: str, path: str, output: BinaryIO) -> None:
    """After a failure, the stream lacks the end of an archive."""
    if not os.path.lexists(Path(folder, path)):
        raise OSError('the volume has no %s: check the path, which begins inside of the volume' % path)
    links: Dict[int, str] = {}
    for name in [path] if path else sorted(os.listdir(folder)):
        if not is_foreign(name):
            add(folder, name, links, output)
    output.write(bytes(tarfile.RECORDSIZE))


def add(folder: str, name: str, links: Dict[int, str], output: BinaryIO) -> None:
    """A file that the app deletes meanwhile is left out, and so is a socket. A TarFile would keep all its entries."""
    path = os.path.join(folder, name)
    with contextlib.suppress(FileNotFoundError), contextlib.ExitStack() as stack:
        found = os.lstat(path)
        if stat.S_IFMT(found.st_mode) not in TYPES:
            return
        entry = tarfile.TarInfo(name)
        entry.type, entry.mode = TYPES[stat.S_IFMT(found.st_mode)], stat.S_IMODE(found.st_mode)
        entry.uid, entry.gid, entry.mtime = found.st_uid, found.st_gid, int(found.st_mtime)
        if entry.issym():
            entry.linkname = os.readlink(path)
        elif entry.isreg() and found.st_nlink > 1 and found.st_ino in links:
            entry.type, entry.linkname = tarfile.LNKTYPE, links[found.st_ino]
        elif entry.isreg():
            file = stack.enter_context(open(path, 'rb', buffering=0))
            entry.size = os.fstat(file.fileno()).st_size
            if found.st_nlink > 1:
                links[found.st_ino] = name
        output.write(entry.tobuf(tarfile.GNU_FORMAT))
        if entry.size:
            copy(file, entry, output)
        for child in sorted(os.listdir(path)) if entry.isdir() else ():
            add(folder, os.path.join(name, child), links, output)


def copy(file: BinaryIO, entry: tarfile.TarInfo, output: BinaryIO) -> None:
    left = entry.size
    while left:
        chunk = file.read(min(left, BUFFER_BYTES))
        if not chunk:
            raise OSError('%s has shrunk while it was read: repeat the command' % entry.name)
        left -= output.write(chunk)
    output.write(bytes(-entry.size % tarfile.BLOCKSIZE))


if __name__ == '__main__':
    try:
        with open(sys.stdout.fileno(), 'wb', BUFFER_BYTES) as stdout:
            pack(sys.argv[1], sys.argv[2], stdout)
    except OSError as error:
        sys.exit(str(error))
