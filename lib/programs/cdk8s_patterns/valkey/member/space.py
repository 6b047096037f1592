"""The free space of the volume, and the files that take it needlessly."""
import glob
import shutil

from . import files

# Of a rewrite, and of a full sync. Their names have a process ID, so each killed server leaves others.
UNFINISHED = ('temp-*.aof', 'temp-*.rdb')


def free_bytes() -> int:
    return shutil.disk_usage(files.VOLUME).free


def remove_unfinished() -> None:
    """Only while no server runs. No server reads these files at its start."""
    for pattern in UNFINISHED:
        for path in glob.glob('%s/%s' % (files.DATA, pattern)):
            files.remove(path)
