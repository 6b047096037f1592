"""Runs the programs of both major versions. A failure is an OSError with the program's own message."""
import base64
import contextlib
import functools
import json
import os
import re
import shlex
import signal
import subprocess
import sys
import tempfile
import time
from pathlib import Path
from typing import Callable, Optional

from ...common import logger
from .. import psql
from ..member import pooler_drain
from ..member.pid_file import postmaster
from ..member.system_passwords import SOCKET, local_sql
from . import upgrade_statistics
from .catalog_bundle import CHUNK_BYTES
from .upgrade_volume import Volume, carry_settings

POLL_SECONDS = 0.05
# For pg_ctl. A revert cancels a command that hangs.
DAY_SECONDS = '86400'
MAX_MESSAGE_LENGTH = 600
# pgBackRest tries an unreachable store for minutes, while clients wait.
ARCHIVE_SECONDS = 60
# For servers without clients. Background workers, such as those of pg_cron, would write what a return loses.
PRIVATE = {
    'archive_command': '', 'synchronous_standby_names': '', 'max_worker_processes': '0', 'autovacuum': 'off',
    'statement_timeout': '0', 'idle_session_timeout': '0', 'default_transaction_read_only': 'off',
}
PRIVATE_NEW = {**PRIVATE, 'archive_mode': 'off', 'transaction_timeout': '0', 'event_triggers': 'off'}
# From this version, initdb turns checksums on.
POSTGRESQL_18 = 18
# For all clients, those of pg_upgrade too: the defaults of a database take precedence over those of a server.
CLIENT_OPTIONS = psql.OPTIONS + ' -c lock_timeout=0 -c idle_session_timeout=0 -c idle_in_transaction_session_timeout=0'
DATABASES = 'select json_agg(datname order by datname) from pg_database where datallowconn and datconnlimit <> -2'
# With Patroni's name. It retains the WAL from the bundle's checkpoint on.
CREATE_SLOT = """
    select pg_create_physical_replication_slot(:'slot', true) where not exists (select from pg_replication_slots where slot_name = :'slot')"""


def options(settings: dict[str, str]) -> str:
    return ' '.join('-c %s=%s' % (name, shlex.quote(value)) for name, value in settings.items())


def connection(host: str, database: str = 'postgres') -> str:
    return "host=%s user=postgres dbname='%s'" % (host, re.sub(r"(['\\])", r'\\\1', database))


def summary(text: str) -> str:
    """Returns the errors of a log, or else its lines without those of the steps that have succeeded."""
    errors = re.findall(r'(?:ERROR|FATAL|PANIC):  .*|(?<=LOG:  ).*parameter.*', text)
    errors += ['in ' + line for line in re.findall(r'(?ms)^Command was:.*?\b((?:CREATE|ALTER) [^\n]*)', text)]
    failed = re.split(r'(?m) ok$', text)[-1]
    return ' '.join(('; '.join(dict.fromkeys(errors)) or failed).split())[:MAX_MESSAGE_LENGTH]


class Servers:
    def __init__(self, volume: Volume, old: str, new: str, major: int, socket: str = SOCKET) -> None:
        """`old` and `new` are the directories of the programs, and `major` is the new version."""
        self.volume, self.old, self.new, self.major = volume, old, new, major
        self.socket = socket
        # called while a command runs, which it cancels by an exception
        self.pause: Callable[[float], None] = time.sleep

    def run(self, *command: object, cancellable: bool = True, **variables: str) -> str:
        with tempfile.TemporaryFile('w+', errors='replace') as output:
            process = subprocess.Popen(list(map(str, command)), stdout=output, stderr=output, start_new_session=True,
                                       cwd=tempfile.gettempdir(), env={**os.environ, 'LC_ALL': 'C', 'PGOPTIONS': CLIENT_OPTIONS, **variables})
            try:
                while cancellable and process.poll() is None:
                    self.pause(POLL_SECONDS)
                process.wait()
            finally:
                if process.poll() is None:
                    os.killpg(process.pid, signal.SIGKILL)
                    process.wait()
            output.seek(0)
            if process.returncode != 0:
                raise OSError('%s has failed: %s' % (os.path.basename(str(command[0])), summary(output.read())))
            return output.read()

    def query(self, host: str, text: str, variables: Optional[dict[str, str]] = None, database: str = 'postgres') -> str:
        return psql.run(self.new + '/psql', connection(host, database), text, variables).strip()

    def old_major(self) -> int:
        return int(re.findall(r'\(PostgreSQL\) (\d+)', self.run(self.old + '/pg_ctl', '--version', cancellable=False))[0])

    def control(self) -> dict[str, str]:
        return dict(re.findall(r'(?m)^(.+?): +(.*)$', self.run(self.old + '/pg_controldata', self.volume.data, cancellable=False)))

    def start(self, folder: Path, settings: dict[str, str], flags: str = '') -> None:
        log = folder.parent / 'server.log'
        log.write_text('')
        arguments = '%s %s' % (flags, options({**PRIVATE_NEW, **settings}))
        try:
            self.run(self.new + '/pg_ctl', 'start', '-D', folder, '-t', DAY_SECONDS, '-l', log, '-o', arguments)
        except OSError as error:
            raise OSError('PostgreSQL %d doesn\'t start: %s' % (self.major, summary(log.read_text(errors='replace')) or error)) from None

    def stop(self, folder: Path) -> None:
        """A fast shutdown."""
        pid = running_server(folder)
        if pid:
            os.kill(pid, signal.SIGINT)
        while running_server(folder):
            time.sleep(POLL_SECONDS)

    def stop_old(self, state: str) -> Optional[str]:
        """Returns the position of the last checkpoint, if the control file has this state afterwards."""
        if running_server(self.volume.data) and state == 'shut down':
            pooler_drain.drain(local_sql(self.new + '/psql', self.socket))
        self.stop(self.volume.data)
        control = self.control() if self.volume.system() else {}
        return control['Latest checkpoint location'] if control.get('Database cluster state') == state else None

    def stop_new(self) -> None:
        self.stop(self.volume.new)

    def is_replaying(self, checkpoint: str) -> bool:
        if not running_server(self.volume.data):
            return False
        return self.query(self.socket, "select pg_last_wal_replay_lsn() <= :'position'", {'POSITION': checkpoint}) == 't'

    def archive(self) -> None:
        """A shutdown doesn't wait for the archive, and the new version can't add to that of the old one."""
        if os.environ.get('BACKUP_AGENT'):
            try:
                self.run('timeout', ARCHIVE_SECONDS, *self.job('archive'))
            except OSError as error:
                raise OSError('the last WAL wasn\'t archived: ' + (str(error).partition(': ')[2] or 'the store is too slow')) from None

    def job(self, name: str) -> list[str]:
        """Returns a command of upgrade_jobs.py."""
        program = os.path.join(os.path.dirname(sys.argv[0]), 'upgrade_jobs.py')
        return [sys.executable, '-S', program, name, str(self.volume.data), self.old, self.new, str(self.major)]

    def create(self, folder: Path) -> None:
        """Creates an empty cluster with the settings of the old one. pg_upgrade takes over the encoding and the locale."""
        control = self.control()
        arguments = ['--wal-segsize=%d' % (int(control['Bytes per WAL segment']) >> 20)]
        if control['Data page checksum version'] != '0':
            arguments.append('--data-checksums')
        elif self.major >= POSTGRESQL_18:
            arguments.append('--no-data-checksums')
        self.run(self.new + '/initdb', '--no-sync', '-U', 'postgres', '-E', 'UTF8', '--locale=C', '--set=huge_pages=off', *arguments, folder)
        carry_settings(self.volume.data, folder)
        (folder / 'standby.signal').unlink(missing_ok=True)

    def pg_upgrade(self, folder: Path, settings: dict[str, str], *arguments: str) -> None:
        try:
            self.run(self.new + '/pg_upgrade', '--link', '--no-sync', '-U', 'postgres', '-b', self.old, '-B', self.new,
                     '-d', self.volume.data, '-D', folder, '-o', options(PRIVATE), '-O', options({**PRIVATE_NEW, **settings}), *arguments)
        except OSError as error:
            raise OSError('%s %s' % (re.sub(r'\S*pg_upgrade_output.d/\S*| Failure, exiting', '', str(error)), details(folder))) from None
        finally:
            self.stop(folder)

    def upgrade(self) -> None:
        self.create(self.volume.partial)
        try:
            # Volume.complete() syncs the result, and an interrupted run is never continued
            self.pg_upgrade(self.volume.partial, {'fsync': 'off'})
        finally:
            self.stop(self.volume.data)

    def prove(self, replicas: list[str]) -> None:
        """Starts the new server for the superuser alone, and gives each table statistics."""
        declared = (self.volume.new / 'pg_hba.conf').read_text()
        rules = self.volume.work / 'pg_hba.conf'
        rules.write_text(re.sub(r'(?m)^(host\w*\s+\S+\s+)\S+', r'\1postgres', declared))
        # in a new container, another process may have the recorded number
        for lock in [self.volume.new / 'postmaster.pid', *Path(self.socket).glob('.s.PGSQL.*.lock')]:
            lock.unlink(missing_ok=True)
        self.start(self.volume.new, {'hba_file': str(rules), 'ident_file': str(self.volume.new / 'pg_ident.conf')})
        for name in replicas:
            self.query(self.socket, CREATE_SLOT, {'SLOT': name.replace('-', '_')})
        self.analyze(upgrade_statistics.MISSING)

    def enter_recovery(self) -> None:
        """Starts and stops a new replica. With the bundle's control file, Patroni would take it for an old primary, and run pg_rewind."""
        if not (self.volume.new / 'standby.signal').exists():
            return
        settings = options({**PRIVATE_NEW, 'listen_addresses': '', 'primary_conninfo': ''})
        try:
            self.run(self.new + '/pg_ctl', 'start', '-D', self.volume.new, '-o', settings, cancellable=False)
        except OSError as error:
            # pg_rewind finds nothing to do
            logger.warning('the new replica doesn\'t start before Patroni: %s' % error)
        self.stop_new()

    def databases(self) -> list[str]:
        return json.loads(self.query(self.socket, DATABASES))

    def analyze(self, which: str = upgrade_statistics.ALL) -> list[str]:
        """Returns the tables that can't be analysed, each with its error."""
        failed: list[str] = []
        for database in self.databases():
            client = functools.partial(self.run, self.new + '/psql', '-XAtq', '--dbname', connection(self.socket, database),
                                       PGOPTIONS=CLIENT_OPTIONS + ' -c transaction_timeout=0 -c event_triggers=off -c exit_on_error=off')
            failed += upgrade_statistics.analyze(client, which)
        for table in failed:
            logger.warning('ANALYZE has failed for ' + table)
        return failed

    def fetch(self, host: str) -> None:
        """Copies the bundle through the new server, which has the members' authentication, TLS and NetworkPolicy."""
        with open(self.volume.bundle, 'wb') as file:
            while True:
                text = "select encode(pg_read_binary_file('../%s', %d, %d), 'base64')" % (self.volume.bundle.name, file.tell(), CHUNK_BYTES)
                if file.write(base64.b64decode(self.query(host, text))) < CHUNK_BYTES:
                    return


def running_server(folder: Path) -> Optional[int]:
    """Returns the postmaster of a directory. After a restart of the container, the recorded number may be that of any process."""
    pid = postmaster(str(folder))
    with contextlib.suppress(OSError):
        if pid and folder.samefile('/proc/%d/cwd' % pid):
            return pid
    return None


def details(folder: Path) -> str:
    """Returns the objects that pg_upgrade has listed, or else the errors in its logs."""
    listed = [file.read_text(errors='replace') for file in folder.glob('pg_upgrade_output.d/*/*.txt')]
    logs = [file.read_text(errors='replace') for file in folder.glob('pg_upgrade_output.d/*/log/*.log')]
    return summary('\n'.join(listed or [log for log in logs if re.search('(ERROR|FATAL|PANIC):  ', log)]))
