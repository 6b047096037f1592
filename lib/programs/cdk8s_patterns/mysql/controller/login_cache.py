"""Keeps the users of `withoutTls` in the cache of caching_sha2_password, by logging in as them with TLS.

A user that isn't cached needs TLS or the server's RSA key, which mysql2, Connector/J and libmysqlclient request only
with a setting. Each server has its own cache, which a restart, a new password and FLUSH PRIVILEGES empty.
"""
import contextlib
import time

from ...engine.controller.declaration import logins
from .. import sql
from .mysql_state import Want

# No query shows the cache, so the logins are repeated.
PERIOD_SECONDS = 10


class LoginCache:
    def __init__(self) -> None:
        self.due = 0.0

    def fill(self, want: Want, hosts: list[str]) -> None:
        if 'withoutTls' not in want or time.monotonic() < self.due:
            return
        for user, login in logins(want):
            password = login['password']
            if user in want['withoutTls'] and password is not None:
                for host in hosts:
                    with contextlib.suppress(OSError):  # the member may not have the user yet
                        sql.run('select 1', host, user=user, passwords={user.upper() + '_PASSWORD': password})
        self.due = time.monotonic() + PERIOD_SECONDS
