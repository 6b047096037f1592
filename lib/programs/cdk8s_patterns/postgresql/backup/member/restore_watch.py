"""Tasks of process 1: readiness after a restore, the report of a changed `restoreFrom`, and the seal of the marker."""
import contextlib
import os
import signal
import time
from pathlib import Path
from typing import Optional

from ....backup import path_history
from ...member import runtime_config
from ...member.member_report import report
from ...psql import Sql
from ..repository import DATA, RESTORE_ID, config
from . import marker

# A file in the data directory, with `restoreFrom` as it was at the bootstrap.
SOURCE = 'restore-source'
# Its content in a standby cluster, which follows a changed path.
STANDBY = 'standby'
CHECK_SECONDS = 10
# Patroni creates a deleted marker again, without the seal.
SEAL_SECONDS = 600
# A restored database has the passwords of its source, until the controller provisions it and removes this setting.
AWAIT_PROVISIONING = 'alter role postgres set cdk8s_patterns.restored = \'on\''
AWAITS_PROVISIONING = """
    select exists (select from pg_db_role_setting where 'cdk8s_patterns.restored=on' = any (setconfig))"""


def changed_source(source: Optional[dict], recorded: Optional[str], was_restored: bool) -> Optional[str]:
    """Returns the problem, or None. The objects in the format of 15708ba don't record their source."""
    actual = recorded or (None if was_restored else path_history.NO_SOURCE)
    # the controller reports a cluster that can't become a standby
    return None if actual == STANDBY or (source or {}).get('standby') else path_history.changed_source(actual, source)


class RestoreWatch:
    def __init__(self, sql: Sql) -> None:
        """Call it before Patroni starts."""
        self.sql, self.next_check, self.next_seal = sql, 0.0, 0.0
        self.reported: Optional[str] = 'unknown'
        self.is_provisioned = has_data()
        self.write_tag()

    def write_tag(self) -> None:
        """The readiness probe requires the tag (backup.ts)."""
        runtime_config.write('4-readiness.yml', runtime_config.to_yaml({'tags': {'provisioned': self.is_provisioned}}))

    def poll(self) -> None:
        with contextlib.suppress(OSError):  # the server doesn't run yet
            if time.monotonic() >= self.next_check and has_data():
                self.next_check = time.monotonic() + CHECK_SECONDS
                self.check_source()
                if time.monotonic() >= self.next_seal and 'backup' in config() and marker.seal():
                    self.next_seal = time.monotonic() + SEAL_SECONDS
            if not self.is_provisioned and has_data():
                self.check_provisioning()

    def check_source(self) -> None:
        file = Path(DATA, SOURCE)
        problem = changed_source(
            config().get('restoreFrom'), file.read_text() if file.exists() else None, Path(DATA, RESTORE_ID).exists())
        if problem != self.reported and report(problem and 'RestoreSourceChanged', problem or ''):
            self.reported = problem

    def check_provisioning(self) -> None:
        is_waiting = self.sql(AWAITS_PROVISIONING).strip() == 't'
        if not is_waiting or config().get('restoreFrom', {}).get('standby'):
            self.is_provisioned = True
            self.write_tag()
            os.kill(os.getpid(), signal.SIGHUP)  # supervise.py forwards it


def has_data() -> bool:
    """Patroni writes this file after a bootstrap. A base backup writes pg_control last."""
    return all(Path(DATA, name).exists() for name in ('patroni.dynamic.json', 'global/pg_control'))
