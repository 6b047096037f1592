"""The program of the pods that back up the declared Secrets, with the arguments of volume_job.py.

A snapshot has a folder for each Secret, with a file for each key. The pod mounts them, so it needs no permission for
Secrets. One that is missing keeps its content of the previous backup, whose restore also tests that backup.
"""
import base64
import contextlib
import json
import os
import shutil
import sys
import tempfile
import time
from pathlib import Path
from typing import Dict, Optional

from ...daemon import main_loop
from ...daemon.status_report import timestamp
from .. import backup_status
from ..job import backup_job
from ..path_lease import Lease
from . import history, reading, settings
from .repository import MISSING, Repository, ResticError, Snapshot
from .restic_lease import ResticLease

MOUNTS, REPOSITORY = '/secrets', 'secrets'
# In memory.
WORK = '/dev/shm'
POLL_SECONDS = 2

Values = Dict[str, Dict[str, bytes]]


def values_in(folder: str) -> Values:
    """The kubelet's own entries begin with two dots, which no key may."""
    found = {secret.name: {key.name: key.read_bytes() for key in secret.iterdir() if not key.name.startswith('..')}
             for secret in Path(folder).iterdir()}
    return {name: keys for name, keys in found.items() if keys}


def restored(repository: Repository, snapshot: Optional[Snapshot]) -> Values:
    with tempfile.TemporaryDirectory(dir=WORK) as folder:
        if snapshot:
            repository.run('restore', snapshot.id, '--quiet', '--target', folder, *history.RESTORE)
        return values_in(folder)


def back_up(config: dict) -> str:
    repository, lease = Repository(config['backup']['location'], REPOSITORY), Lease(config, ResticLease(config))
    lease.wait(may_force=True)
    snapshots = repository.snapshots()
    previous = restored(repository, snapshots[-1] if snapshots else None)
    values = {**{name: previous[name] for name in os.listdir(MOUNTS) if name in previous}, **values_in(MOUNTS)}
    if not values:
        return 'none of the declared Secrets exists yet'
    folder = Path(WORK, REPOSITORY)
    shutil.rmtree(folder, ignore_errors=True)
    for name, keys in values.items():
        (folder / name).mkdir(0o700, parents=True)
        for key, value in keys.items():
            (folder / name / key).write_bytes(value)
    snapshot = history.back_up(repository, config['name'], str(folder))
    history.expire(repository, [*snapshots, snapshot], lease)
    return '%s in %s' % (', '.join(sorted(values)), history.describe(snapshot))


def dump(config: dict, at: str) -> None:
    """Prints the time of a backup and the `data` of its Secrets, or nothing of these for a path without backups."""
    repository = Repository(config['backup']['location'], REPOSITORY)
    if not has_repository(repository) or not repository.snapshots():
        print('{}')
        return
    snapshot = history.as_of(repository, at)
    data = {name: {key: base64.b64encode(value).decode() for key, value in keys.items()}
            for name, keys in restored(repository, snapshot).items()}
    print(json.dumps({'at': timestamp(snapshot.at), 'secrets': data}))


def has_repository(repository: Repository) -> bool:
    try:
        repository.snapshots()
        return True
    except ResticError as error:
        if error.code != MISSING:
            raise
        return False


def run_backup(config: dict) -> None:
    backup_job.run(config['name'], 'backup', lambda: back_up(config))


def on_demand() -> None:
    main_loop.exit_on_sigterm()
    while True:
        config = settings.read()
        with contextlib.suppress(OSError):
            if settings.needs_first_backup(config, backup_status.read(config['name']), 0):
                run_backup(config)
        time.sleep(POLL_SECONDS)


if __name__ == '__main__':
    action, *arguments = sys.argv[1:] or ['backup']
    if action == 'first':
        on_demand()
    if action != 'backup':
        reading.run(action, arguments, dump)
    run_backup(settings.read())
