"""`restore_command`. Arguments: 'backup' or 'restoreFrom', the name of a WAL file, its destination, 'strict' or 'standby', and the stanza if known.

PostgreSQL takes any ordinary failure for the end of the archive, and would promote with a part of the data. So in a restore, a lasting error
of the store aborts the recovery. A standby just tries again.
"""
import contextlib
import os
import sys

from . import outage, prefetch
from .repository import Repository

MISSING, ABORT = 1, 255
# The destination of a segment that is replayed next, unlike a history file, or a segment for pg_rewind.
REPLAYED = 'pg_wal/RECOVERYXLOG'


def fetch(repository: Repository, *arguments: str) -> int:
    done = repository.call('archive-get', '--pg1-path=' + os.getcwd(), *arguments)
    if done.returncode not in (0, MISSING):
        raise repository.error(done)
    return done.returncode


def main(prop: str, name: str, destination: str, mode: str, stanza: str = '') -> int:
    try:
        repository = Repository(prop, stanza)
        prefetches = mode == 'standby' and destination == REPLAYED
        if prefetches and prefetch.take(repository, name, destination):
            return 0
        if not stanza:
            repository.discover()
        if mode == 'strict':
            return outage.outlast(repository, lambda: fetch(repository, name, destination))
        if prefetches:
            with contextlib.suppress(OSError):  # the error may be that of a later segment
                return fetch(repository, *prefetch.options(repository, os.getcwd()), name, destination)
        return fetch(repository, name, destination)
    except Exception as error:  # Python's own exit code would mean MISSING
        print('can\'t fetch %s: %s' % (name, error), file=sys.stderr)
        return ABORT if mode == 'strict' else MISSING


if __name__ == '__main__':
    sys.exit(main(*sys.argv[1:]))
