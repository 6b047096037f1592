"""Serves PostgreSQL as it was at a time (copy_job.py). Arguments: the folder of its programs, and the time."""
import contextlib
import re
import signal
import subprocess
import sys
import time
from pathlib import Path
from typing import Iterator

from ...backup.past import copy_job
from .. import psql
from ..backup import recovery
from ..backup.job import listing
from ..backup.member import routes
from ..backup.repository import Repository

FOLDER = '/scratch/pgdata'
# Queries and dumps need these as on the source.
INHERITED = ('timezone', 'datestyle', 'default_text_search_config', 'max_locks_per_transaction', 'max_connections')
# The variable PSQLRC of the container.
PSQLRC = Path('/tmp/psqlrc')
# The check itself uses template1.
ACTIVITY = """
    select sum(xact_commit + xact_rollback),
      (select max(clock_timestamp()) from pg_stat_activity where state = 'active' and datname <> 'template1')
    from pg_stat_database where datname <> 'template1'"""


@contextlib.contextmanager
def serving(programs: str, at: str) -> Iterator[copy_job.Server]:
    repository = Repository('backup')
    repository.discover(repository.all_stanzas())
    # a timeout of the app would end a dump
    routes.restore(repository, programs, FOLDER, {'targetType': 'time', 'target': at}, {},
                   'delete from pg_db_role_setting')
    log = Path(FOLDER + '.log').read_text(errors='replace')
    commits = re.findall(r'last completed transaction was at log time (.+)', log)
    PSQLRC.write_text("\\set PROMPT1 '%%/ at %s%%R%%x%%# '\n" % at)
    settings = {**recovery.isolated_settings(programs, FOLDER, INHERITED), 'default_transaction_read_only': 'on'}
    server = subprocess.Popen([programs + '/postgres', '-D', FOLDER, *('--%s=%s' % one for one in settings.items())])
    try:
        while recovery.server_status(FOLDER) != 'ready':
            if server.poll() is not None:
                raise OSError('the server doesn\'t start on the restored data: see the log')
            time.sleep(0.05)
        connection = 'host=%s user=postgres dbname=template1' % recovery.SOCKET
        summary = ', with the last commit at ' + commits[-1] if commits else ''
        yield copy_job.Server(summary, lambda: psql.run(programs + '/psql', connection, ACTIVITY))
    finally:
        server.send_signal(signal.SIGQUIT)
        server.wait()


def main(programs: str, at: str) -> None:
    copy_job.run(at, lambda: listing.read(Repository('backup'), programs)['windows'], lambda: serving(programs, at))


if __name__ == '__main__':
    main(*sys.argv[1:])
