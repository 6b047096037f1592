"""The programs that a member needs in its image (image_check.py)."""
import os
import re
import subprocess

from ..engine.image_check import missing

SERVER_PROGRAMS = ('initdb', 'pg_basebackup', 'pg_controldata', 'pg_ctl', 'pg_isready', 'pg_rewind', 'postgres', 'psql')
# An older Patroni doesn't know quorum commit, and would replicate asynchronously.
PATRONI_MAJOR = 4


def lacking(folder: str, uses_backups: bool) -> list[str]:
    """Returns what the image lacks. `folder` should have the programs of PostgreSQL."""
    absent = missing(os.path.join(folder, program) for program in SERVER_PROGRAMS)
    if len(absent) == len(SERVER_PROGRAMS):
        absent = ['PostgreSQL in %s (`programs` of the image)' % folder]
    return [*absent, *(missing(['patroni']) or unusable_patroni()), *missing(['pgbackrest'] if uses_backups else [])]


def unusable_patroni() -> list[str]:
    """Patroni prints its version only if it has a driver for PostgreSQL."""
    try:
        done = subprocess.run(['patroni', '--version'], capture_output=True, encoding='utf-8', errors='replace')
        output = done.stdout + done.stderr
    except OSError as error:  # its interpreter is missing
        output = str(error)
    version = re.search(r'^patroni (\d+)\.', output, re.MULTILINE)
    if version and int(version.group(1)) >= PATRONI_MAJOR:
        return []
    last_line = output.strip().rpartition('\n')[2]
    return ['a working Patroni %d or newer (%s)' % (PATRONI_MAJOR, last_line)] if last_line else []
