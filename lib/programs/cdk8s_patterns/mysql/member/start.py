"""Process 1 of a member: initializes the data directory once, and runs the server as its child (supervise.py).

The directory is initialized under another name and then renamed, so that an interruption leaves nothing that looks like data.

After a clone, the server exits with code 16 to request a restart. It does so only if MYSQLD_PARENT_PID is set.
"""
import os
import shutil
import subprocess
import sys
from pathlib import Path
from typing import Optional

from ...common import logger
from ...engine.member import password_rotation, signals, supervise, volume_lock
from .. import group, sql
from . import accounts, classic_hashing, restore_request, settings, shutdown, time_zones
from .disk_space import DiskWatch

DATA = '/data/mysql'
INITIALIZING = '/data/making'
# The server's tmpdir (config.ts).
TEMPORARY = '/data/tmp'
LOCK = '/data/lock'
VOLUME = '/data'
STATEMENTS = '/run/mysqld/accounts.sql'
PID = '/run/mysqld/mysqld.pid'
SOCKET = '/run/mysqld/mysqld.sock'
PORT = 3306
RESTART = 16
# The server looks up default_time_zone before the init file loads the time zones. So the init file sets it.
NO_TIME_ZONE = '--default-time-zone=SYSTEM'
# Time for the server to flush its buffer pool, and for its process to exit afterwards.
STOP_SECONDS, IDLE_SECONDS = 110, 30


def initialize() -> None:
    if os.path.isdir(DATA):
        return
    shutil.rmtree(INITIALIZING, ignore_errors=True)
    subprocess.run(['mysqld', '--defaults-file=%s' % settings.DECLARED, '--datadir=' + INITIALIZING, '--initialize-insecure', NO_TIME_ZONE],
                   check=True)
    os.rename(INITIALIZING, DATA)


def remove_stale_files() -> None:
    """Removes the files of a killed server. Its PID may be reused by a thread of the next server, which would then refuse to start. This is safe
    because only this process starts servers, and it has locked the volume."""
    for file in (SOCKET + '.lock', SOCKET, PID, shutdown.RESTART_REQUESTED):
        if os.path.exists(file):
            os.unlink(file)


def write_statements(config: Path) -> None:
    passwords = {key: os.environ[variable] for variable, key in accounts.VARIABLES.items()}
    zone = settings.options(config).get('default_time_zone')
    additional = [*classic_hashing.STATEMENTS, *time_zones.statements(time_zones.read()),
                  *(['SET GLOBAL time_zone = ' + sql.quoted(zone)] if zone else [])]
    with open(STATEMENTS, 'w', encoding='utf-8', opener=lambda path, flags: os.open(path, flags, 0o600)) as file:
        file.write(accounts.statements(passwords, additional))


def command(name: str, config: Path) -> list[str]:
    host = '%s.%s' % (name, os.environ['DOMAIN'])
    return ['mysqld', '--defaults-file=%s' % config, '--datadir=' + DATA, '--init-file=' + STATEMENTS, NO_TIME_ZONE,
            '--server-id=%d' % (int(name.rsplit('-', 1)[1]) + 1), '--report-host=' + host, '--report-port=%d' % PORT,
            '--loose-group-replication-local-address=%s:%d' % (host, PORT), *settings.memory_limits(config)]


def main() -> None:
    signals.catch()
    name = os.environ['HOSTNAME']
    volume_lock.hold(LOCK)
    password_rotation.reset(accounts.VARIABLES, VOLUME, group.MAX_PASSWORD_BYTES)
    shutdown.remove_record(name, DATA)
    code, disk, config = RESTART, DiskWatch(name, VOLUME), settings.Settings()
    records: list[Optional[shutdown.Record]] = []
    shutil.rmtree(TEMPORARY, ignore_errors=True)
    disk.wait()
    os.makedirs(TEMPORARY, exist_ok=True)
    config.begin(TEMPORARY)
    initialize()
    if restore_request.is_pending(DATA):
        from ..backup import backup_restore  # only a cluster with backup or restoreFrom has it
        backup_restore.restore(Path(DATA))
    os.environ['MYSQLD_PARENT_PID'] = str(os.getpid())

    def should_restart() -> bool:
        if restore_request.is_pending(DATA):
            logger.info('restarting the container to restore a backup')
            sys.exit(0)
        password_rotation.load(accounts.VARIABLES)
        return shutdown.restart_requested() or disk.should_kill() or config.check()

    # records has an entry after SIGTERM
    while code in (RESTART, supervise.ENDED) or not records and config.falls_back(code):
        remove_stale_files()
        disk.wait()
        settings.reset_persisted(DATA)
        password_rotation.load(accounts.VARIABLES)
        write_statements(config.file)
        code = supervise.supervise(command(name, config.file), lambda: os.path.exists(PID), STOP_SECONDS, IDLE_SECONDS,
                                   before_stop=lambda: records.append(shutdown.prepare_record()), ends=should_restart)
    if code == 0 and records and records[0]:
        shutdown.write_record(name, *records[0])
    sys.exit(code)


if __name__ == '__main__':
    main()
