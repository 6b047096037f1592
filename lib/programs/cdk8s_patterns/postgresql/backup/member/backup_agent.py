"""Runs the pgBackRest server from which backup Jobs read this member's files, writes the drill's heartbeat, and reports the free space."""
import os
import shutil
import subprocess
import time
from pathlib import Path
from typing import Optional

from ....common.log_once import LogOnce
from ...psql import Sql
from .. import backup_certificate
from ..recovery import server_status
from ..repository import DATA, config

# The controller reads the free space of the volume from this file.
AVAILABLE = Path('/tmp/available-bytes')
SPACE_SECONDS = 10
HEARTBEAT_SECONDS = 60
# It is also the commit that a recovery to a time needs after its target, in an idle database.
HEARTBEAT = """
    create schema if not exists cdk8s_patterns;
    create table if not exists cdk8s_patterns.heartbeat (id int primary key, at timestamptz);
    insert into cdk8s_patterns.heartbeat values (1, now()) on conflict (id) do update set at = now()"""


class BackupAgent:
    def __init__(self, sql: Sql) -> None:
        self.sql, self.log = sql, LogOnce('WARNING')
        self.server: Optional[subprocess.Popen] = None
        self.password: Optional[str] = None
        self.next_heartbeat = self.next_space = 0.0

    def poll(self) -> None:
        """A failure must not stop the member."""
        for task in (self.serve, self.write_space, self.write_heartbeat):
            try:
                task()
            except OSError as error:
                self.log('backups: %s' % error, task.__name__)

    def serve(self) -> None:
        password = os.environ['PATRONI_SUPERUSER_PASSWORD']
        if password != self.password:
            backup_certificate.write(password, config()['hosts'][0])
            self.password = password
            if self.server:
                self.server.terminate()
        if self.server is None or self.server.poll() is not None:
            self.server = subprocess.Popen([
                'pgbackrest', 'server', '--config=/dev/null', '--log-level-file=off', '--tls-server-address=' + os.environ['POD_IP'],
                '--tls-server-port=%d' % backup_certificate.PORT, '--tls-server-auth=%s=*' % backup_certificate.NAME,
                *('--tls-server-%s-file=%s' % (kind, backup_certificate.FILE) for kind in ('ca', 'cert', 'key'))])

    def write_space(self) -> None:
        if time.monotonic() >= self.next_space:
            self.next_space = time.monotonic() + SPACE_SECONDS
            new = AVAILABLE.with_suffix('.new')
            new.write_text(str(shutil.disk_usage(os.path.dirname(DATA)).free))
            new.replace(AVAILABLE)

    def write_heartbeat(self) -> None:
        if time.monotonic() >= self.next_heartbeat and server_status(DATA) == 'ready' and not os.path.exists(DATA + '/standby.signal'):
            self.next_heartbeat = time.monotonic() + HEARTBEAT_SECONDS
            self.sql(HEARTBEAT)
