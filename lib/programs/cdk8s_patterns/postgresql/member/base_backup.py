"""Patroni's method for a new replica: pg_basebackup, with timeouts of minutes.

Replication has timeouts of seconds, for fast failovers. A copy can't be resumed, so a short stall of a disk or of the
network would cost hours. It ends early if its source is no longer the primary.

Arguments: the directory of PostgreSQL's programs, and those that Patroni appends.
"""
import contextlib
import os
import re
import shutil
import signal
import subprocess
import sys
import time
from typing import Callable

from ...common import logger
from . import neighbours

STALL_SECONDS = 300
CHECK_SECONDS = 5
# As in Patroni's own method.
RETRY_SECONDS = 5
# With keepalives, `tcp_user_timeout` also limits the wait for a silent peer.
TIMEOUTS = ("keepalives_idle=10 keepalives_interval=10 tcp_user_timeout={0} "
            "options='-c wal_sender_timeout={0} -c tcp_user_timeout={0}'").format(STALL_SECONDS * 1000)
# Without a slot, a copy confirms no writes, which would be lost if it didn't finish.
OPTIONS = ['--wal-method=stream', '--no-slot', '--checkpoint=fast', '--no-password']


def has_successor(source: str) -> bool:
    try:
        return neighbours.store(source).annotations('leader').get('leader') not in (None, source)
    except OSError:
        return False


def copy(programs: str, data: str, connection: str, is_obsolete: Callable[[], bool]) -> bool:
    """Returns whether the copy is complete. Patroni removes an incomplete one."""
    command = [programs + '/pg_basebackup', '--pgdata', data, '--dbname', connection + ' ' + TIMEOUTS, *OPTIONS]
    # a process group, with the child that streams the WAL
    process = subprocess.Popen(command, start_new_session=True)
    try:
        while process.poll() is None and not is_obsolete():
            with contextlib.suppress(subprocess.TimeoutExpired):
                process.wait(CHECK_SECONDS)
    finally:
        with contextlib.suppress(ProcessLookupError):
            os.killpg(process.pid, signal.SIGKILL)
    return process.wait() == 0


def main() -> None:
    # Patroni cancels a copy by a signal to this process alone
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))
    options = dict(argument.split('=', 1) for argument in sys.argv[2:])
    connection = options['--connstring']
    source = re.findall(r'\bhost=([^. ]+)', connection)[0]
    # another member has finished the restore that this member had begun (restore.py)
    shutil.rmtree(options['--datadir'] + '.restore', ignore_errors=True)
    if not copy(sys.argv[1], options['--datadir'], connection, lambda: has_successor(source)):
        logger.warning('the copy has failed, or %s is no longer the primary' % source)
        time.sleep(RETRY_SECONDS)
        sys.exit(1)


if __name__ == '__main__':
    main()
