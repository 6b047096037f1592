"""`restore_command`. Arguments: 'backup' or 'restoreFrom', the name of a WAL file, its destination, and 'strict' or 'standby'.

PostgreSQL takes any ordinary failure for the end of the archive, and would promote with a part of the data. So in a restore, an error of the
store aborts the recovery. A standby just tries again.
"""
import os
import sys

from .repository import Repository

MISSING, ABORT = 1, 255


def main(prop: str, name: str, destination: str, mode: str) -> int:
    try:
        repository = Repository(prop).discover()
        done = repository.call('archive-get', '--pg1-path=' + os.getcwd(), name, destination)
        if done.returncode not in (0, MISSING):
            raise repository.error(done)
        return done.returncode
    except Exception as error:  # Python's own exit code would mean MISSING
        print('can\'t fetch %s: %s' % (name, error), file=sys.stderr)
        return ABORT if mode == 'strict' else MISSING


if __name__ == '__main__':
    sys.exit(main(*sys.argv[1:]))
