"""Gives Patroni the `sslmode` of its connections to other members, and reloads it for a new mode or certificate."""
import contextlib
import os
import signal

from ...common import authority
from ...engine.member.renewal import Renewal
from .. import patroni_api
from . import runtime_config


def write() -> None:
    roles = dict.fromkeys(('superuser', 'replication', 'rewind'), authority.libpq_parameters())
    runtime_config.write('4-verification.yml', runtime_config.to_yaml({'postgresql': {'authentication': roles}}))


class Verification:
    def __init__(self) -> None:
        self.renewals = [Renewal(authority.MOUNTED), Renewal(patroni_api.CERTIFICATES)]
        write()

    def poll(self) -> None:
        for renewal in self.renewals:
            with contextlib.suppress(OSError):
                renewal.on_change(reload)


def reload() -> None:
    # raises until Patroni has started, which SIGHUP would kill before
    patroni_api.call('localhost', 'GET', '/liveness', None, 1)
    write()
    os.kill(os.getpid(), signal.SIGHUP)  # supervise.py forwards it
