"""A member with a real directory as its volume, and the programs of PostgreSQL as far as an upgrade uses them.

The only table is a file that is written in place, so hard links share its changes. Its rows are the bits of a number.
"""
from __future__ import annotations

import json
import os
import shutil
import sys
from pathlib import Path
from typing import Any

from cdk8s_patterns.postgresql.upgrade.upgrade_jobs import Result
from cdk8s_patterns.postgresql.upgrade.upgrade_steps import Steps
from cdk8s_patterns.postgresql.upgrade.upgrade_volume import Volume

OLD, NEW = 17, 18
TABLE, CATALOG = 'base/5/16384', 'base/5/1259'


def create(folder: Path, major: int, system: int, **catalog: Any) -> None:
    (folder / 'base/5').mkdir(parents=True)
    (folder / 'global').mkdir()
    (folder / 'PG_VERSION').write_text(str(major))
    (folder / CATALOG).write_text(json.dumps(catalog))
    (folder / 'global/pg_control').write_bytes(system.to_bytes(8, sys.byteorder))


def read(file: Path) -> dict:
    return json.loads(file.read_bytes())


def update(file: Path, **changes: Any) -> None:
    content = json.dumps({**read(file), **changes})
    # without truncation, which makes some file systems flush
    with open(file, 'r+') as opened:
        opened.write(content.ljust(file.stat().st_size))


class Member:
    def __init__(self, history: Any, name: str, folder: Path) -> None:
        self.history, self.name = history, name
        self.volume = Volume(str(folder / name / 'pgdata'))
        self.table, self.catalog = self.volume.data / TABLE, self.volume.data / CATALOG
        # of the pod
        self.has_upgrade = True
        self.annotations: dict[str, str] = {}
        # of the container: its process, the major version of its Patroni, and 'primary', 'replica' or 'private'
        self.steps: Steps | None = None
        self.patroni: int | None = None
        self.server: str | None = None
        self.control_state = ''
        self.down_until = self.cut_until = self.lags_until = self.fenced_at = 0.0
        self.job = ('', 0.0)

    def boot(self) -> Steps:
        programs: Any = self
        self.steps = Steps(self.name, OLD, NEW, self.volume, programs, programs)
        return self.steps

    def kill(self, seconds: float) -> None:
        self.steps = self.patroni = self.server = None
        self.job = ('', 0.0)
        self.down_until = max(self.down_until, self.history.world.now + seconds)

    def is_reachable(self) -> bool:
        return self.steps is not None and self.history.world.now >= self.cut_until

    def rows(self) -> int:
        return read(self.table)['rows']

    def start(self, name: str) -> None:
        """With `result`, the jobs."""
        if self.history.world.now >= self.job[1]:
            self.job = name, self.history.world.now + 3

    def result(self, name: str) -> Result | None:
        age = self.history.world.now - self.job[1]
        if self.job[0] != name or age < 0:
            return None
        return Result('a column has the type regproc' if self.history.unfit == self.name else None, age)

    def stop_old(self, state: str) -> str | None:
        self.history.point()
        if self.server == 'primary':
            self.history.patroni.write(self)  # the shutdown checkpoint
            self.history.patroni.replicate(self, 1)
        if self.server:
            self.control_state = 'shut down' if self.server == 'primary' else 'shut down in recovery'
        self.server = None
        self.history.point()
        return str(self.rows()) if self.control_state == state and self.volume.system() else None

    def stop_new(self) -> None:
        if self.server == 'private':
            self.server = None

    def is_replaying(self, checkpoint: str) -> bool:
        return self.server is not None and self.rows() != int(checkpoint)

    def archive(self) -> None:
        self.history.point(can_fail=True)
        self.history.archived = self.rows()

    def upgrade(self) -> None:
        """In the order of pg_upgrade.c."""
        volume = self.volume
        create(volume.partial, NEW, self.history.next_number(), timeline=1, inherited=self.rows())
        self.history.point(can_fail=True)
        volume.control.rename(volume.control.with_suffix('.old'))
        self.history.point(can_fail=True)
        os.link(self.table, volume.partial / TABLE)
        self.history.point(can_fail=True)

    def prove(self, replicas: list[str]) -> None:
        self.server = 'private'
        update(self.volume.new / TABLE, format=NEW)
        self.history.point(can_fail=True)
        self.history.point(can_fail=True)
        self.history.proven = self.volume.new_system()

    def enter_recovery(self) -> None:
        update(self.volume.new / TABLE, format=NEW)

    def fetch(self, host: str) -> None:
        self.history.point(can_fail=True)
        primary = self.history.reach(host)
        if primary.server != 'private':
            raise ConnectionRefusedError('connection refused')
        shutil.copyfile(primary.volume.bundle, self.volume.bundle)
