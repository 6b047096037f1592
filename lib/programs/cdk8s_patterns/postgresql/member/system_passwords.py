"""Applies the passwords of the system Secret to the server and to Patroni.

The primary sets them when the Secret changes, when the server has others, and after each promotion: a database that has imported a dump, or
whose volumes were kept without its Secret, would otherwise reject its replicas and the controller. It uses the socket, which needs
no password. It doesn't wait for a standby, which may need the new password before it can confirm anything. Open connections, including
replication, aren't affected.
"""
import os
import signal

from ...common import logger
from ...common.retries import retry
from ...engine.member import password_rotation
from .. import password_hash, patroni_api, psql
from . import runtime_config

ROLES = {'PATRONI_SUPERUSER_PASSWORD': 'postgres', 'PATRONI_REPLICATION_PASSWORD': 'replicator', 'PATRONI_REWIND_PASSWORD': 'rewinder'}
VARIABLES = {'PATRONI_%s_PASSWORD' % user.upper(): user + '-password' for user in ('superuser', 'replication', 'rewind', 'restapi')}
SOCKET = '/run/postgresql'
# One each second: a server is read-only until its promotion is complete.
ATTEMPTS = 60
# A server that hangs must not block process 1.
CONNECT_SECONDS = 5
STORED = "select json_object_agg(rolname, rolpassword order by rolname) from pg_authid where rolname in ('%s')" % "', '".join(ROLES.values())


def set_roles(sql: psql.Sql, passwords: dict[str, str]) -> None:
    for variable, role in ROLES.items():
        if password_hash.set_password(sql, role, passwords[variable]):
            logger.info('changed the password of %s' % role)


def after_promotion(sql: psql.Sql) -> None:
    def attempt() -> None:
        password_rotation.load(VARIABLES)
        set_roles(sql, dict(os.environ))
    retry(attempt, attempts=ATTEMPTS)


def rotate(sql: psql.Sql, passwords: dict[str, str]) -> None:
    """Changes the roles first: a member that used a password before the primary knows it couldn't reconnect. Runs in process 1."""
    # raises until Patroni has started, which SIGHUP would kill before
    status = patroni_api.call('localhost', 'GET', '/patroni', None, 1)
    # fails, and is retried, while the server of a primary restarts
    if status['role'] in ('primary', 'promoted'):
        set_roles(sql, passwords)
    runtime_config.write_passwords(passwords)
    os.kill(os.getpid(), signal.SIGHUP)  # supervise.py forwards it


class Repair:
    """Sets passwords that were changed by SQL. Runs in process 1."""

    def __init__(self, sql: psql.Sql) -> None:
        self.sql = sql
        self.verified: object = None

    def __call__(self, passwords: dict[str, str]) -> None:
        try:
            status = patroni_api.call('localhost', 'GET', '/patroni', None, 1)
        except OSError:
            return
        if status['role'] != 'primary' or status['state'] != 'running':
            return
        found = passwords, self.sql(STORED)
        if found != self.verified:
            set_roles(self.sql, passwords)
            self.verified = found


def local_sql(program: str, socket: str = SOCKET) -> psql.Sql:
    connection = 'host=%s user=postgres dbname=postgres connect_timeout=%d' % (socket, CONNECT_SECONDS)
    return lambda text, variables=None: psql.run(program, connection, 'set synchronous_commit = local;\n' + text, variables)
