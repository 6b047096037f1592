"""`restore_command`. Arguments: 'backup' or 'restoreFrom', the name of a WAL file, its destination, 'strict' or 'standby', and the stanza if known.

PostgreSQL takes any ordinary failure for the end of the archive, and would promote with a part of the data. So in a restore, a lasting error
of the store aborts the recovery. A standby just tries again.
"""
import os
import sys

from ...common.retries import retry
from .repository import Repository

MISSING, ABORT = 1, 255
# A restore waits at least five minutes for the store, because it would otherwise start from the beginning.
ATTEMPTS, PAUSE_SECONDS = 32, 10


def main(prop: str, name: str, destination: str, mode: str, stanza: str = '') -> int:
    try:
        repository = Repository(prop, stanza) if stanza else Repository(prop).discover()
        command = ('archive-get', '--pg1-path=' + os.getcwd(), name, destination)
        done = repository.call(*command)
        if done.returncode not in (0, MISSING) and mode == 'strict':
            retry(repository.all_stanzas, attempts=ATTEMPTS, seconds=PAUSE_SECONDS)
            done = repository.call(*command)
        if done.returncode not in (0, MISSING):
            raise repository.error(done)
        return done.returncode
    except Exception as error:  # Python's own exit code would mean MISSING
        print('can\'t fetch %s: %s' % (name, error), file=sys.stderr)
        return ABORT if mode == 'strict' else MISSING


if __name__ == '__main__':
    sys.exit(main(*sys.argv[1:]))
