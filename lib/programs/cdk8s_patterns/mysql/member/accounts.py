"""The system users. Each member sets them on its own server and bypasses the binary log, so that an empty member has no transactions.

They can't be created during `--initialize`, when the privileges of plugins don't exist yet.
"""
from typing import Callable, Iterable

from ...common import logger
from .. import group, sql
from ..sql import quoted

# The grants of each user that logs in through the network.
USERS = {
    'actor': ('CLONE_ADMIN, GROUP_REPLICATION_ADMIN, REPLICATION_SLAVE_ADMIN, SYSTEM_VARIABLES_ADMIN, CONNECTION_ADMIN, REPLICATION CLIENT, '
              'SHOW DATABASES ON *.*', 'SELECT ON performance_schema.*'),
    'replication': ('REPLICATION SLAVE, GROUP_REPLICATION_STREAM, CONNECTION_ADMIN, BACKUP_ADMIN ON *.*',),
    # creates databases and users, and needs every privilege that it grants
    'provisioner': ('ALTER, ALTER ROUTINE, CREATE, CREATE ROUTINE, CREATE TEMPORARY TABLES, CREATE USER, CREATE VIEW, DELETE, DROP, EVENT, '
                    'EXECUTE, INDEX, INSERT, LOCK TABLES, REFERENCES, REPLICATION CLIENT, REPLICATION SLAVE, SELECT, SHOW VIEW, TRIGGER, UPDATE, '
                    'GRANT OPTION ON *.*',),
}
# The account for each key of the system Secret, and the key for each environment variable.
ACCOUNTS = {'superuser': "'root'@'localhost'", **{user: "'%s'@'%%'" % user for user in USERS}}
VARIABLES = {key.upper() + '_PASSWORD': key for key in ACCOUNTS}
# Parameters that limit the users of apps must not lock out the system users.
EXEMPTIONS = ('WITH MAX_USER_CONNECTIONS 100000 PASSWORD EXPIRE NEVER PASSWORD HISTORY 0 PASSWORD REUSE INTERVAL 0 DAY '
              'PASSWORD REQUIRE CURRENT OPTIONAL')
CHANGE_SECONDS = 20
READ_ONLY = 'select @@global.super_read_only'
STORED = 'select json_arrayagg(hex(authentication_string)) from mysql.user where user in (%s)' % ', '.join(map(quoted, [sql.ROOT, *USERS]))
# The error for a server that isn't running.
NO_SOCKET = 'ERROR 2002'


def statements(passwords: dict[str, str], additional: Iterable[str] = ()) -> str:
    """Returns the init file, which leaves the server read-only until it is in a group. The server skips the rest of the file after an error."""
    lines = ['SET sql_log_bin = 0', 'SET GLOBAL read_only = ON', 'SET sql_big_selects = ON']
    for user, grants in USERS.items():
        lines.append('CREATE USER IF NOT EXISTS %s IDENTIFIED BY %s REQUIRE SSL' % (ACCOUNTS[user], quoted(passwords[user])))
        lines += ['GRANT %s TO %s' % (grant, ACCOUNTS[user]) for grant in grants]
    for key, account in ACCOUNTS.items():
        lines += ['ALTER USER %s %s' % (account, EXEMPTIONS), 'ALTER USER %s IDENTIFIED BY %s' % (account, quoted(passwords[key]))]
    return ''.join(line + ';\n' for line in [*lines, *additional, 'SET GLOBAL super_read_only = ON'])


def change_passwords(old: dict[str, str], new: dict[str, str]) -> None:
    """Applies new passwords, by environment variable, to the running server (password_rotation.py). Open connections aren't affected."""
    def as_root(text: str) -> str:
        try:
            return sql.run(text, timeout=CHANGE_SECONDS, user=sql.ROOT, passwords=old)
        except OSError as error:
            if sql.DENIED not in str(error):
                raise OSError(sql.redacted(str(error), new)) from None
        return sql.run(text, timeout=CHANGE_SECONDS, user=sql.ROOT, passwords=new)

    set_passwords(as_root, new)


def set_passwords(as_root: Callable[[str], str], new: dict[str, str]) -> None:
    # first, because a member that is recovering rejects it
    read_only = as_root(group.set_credentials(new['REPLICATION_PASSWORD']) + READ_ONLY) == '1'
    alter = 'set sql_log_bin = 0; alter user %s;' % ', '.join(
        '%s identified by %s' % (ACCOUNTS[key], quoted(new[variable])) for variable, key in VARIABLES.items())
    if not read_only:
        as_root(alter)
        return
    # read_only stays on and keeps clients from writing, unless the member is elected meanwhile: then it has to stay writable
    restore = 'set global super_read_only = @@global.read_only'
    try:
        as_root('set global super_read_only = off;' + alter + restore)
    except OSError:
        as_root(restore)
        raise


class Repair:
    """Sets passwords that were changed by SQL. Its session stays open, because the password of root may be one of them."""

    def __init__(self) -> None:
        self.root = sql.Session(lambda: sql.command(user=sql.ROOT), sql.ROOT)
        self.verified: object = None

    def __call__(self, passwords: dict[str, str]) -> None:
        try:
            found = passwords, self.root.line(STORED)
        except OSError as error:
            if NO_SOCKET in str(error):
                return
            raise
        if found == self.verified:
            return
        if any(is_denied(user, passwords) for user in (sql.ROOT, *USERS)):
            set_passwords(self.as_root, passwords)
            logger.info('set the passwords of the system users again')
        else:
            self.verified = found

    def as_root(self, text: str) -> str:
        """A session needs one row as the result."""
        try:
            return self.root.line(text if text.endswith(READ_ONLY) else '%s; %s' % (text.rstrip(';'), READ_ONLY), CHANGE_SECONDS)
        except OSError as error:
            raise OSError(sql.redacted(str(error))) from None


def is_denied(user: str, passwords: dict[str, str]) -> bool:
    try:
        sql.run('select 1', timeout=CHANGE_SECONDS, user=user, passwords=passwords)
    except OSError as error:
        if sql.DENIED in str(error):
            return True
        raise
    return False
