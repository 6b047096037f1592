"""Patroni's bootstrap method for a cluster with `backup` or `restoreFrom` (path_history.py has the decision).

It retries until it succeeds, with the current configuration: after a failure, Patroni would exit, and wait for the
kubelet's back-off. The data directory gets its name only when it is complete, so an interrupted restore never starts as
a database.

Arguments: the directory of PostgreSQL's programs, and 'primary' or 'standby'.
"""
import contextlib
import json
import os
import secrets
import shutil
import subprocess
import sys
import time
from pathlib import Path
from typing import Optional

from ....backup import backup_status, path_history, progress_report
from ....backup.path_lease import Lease
from ....common import logger
from ....common.retries import retry
from ...member.control_file import system_identifier
from ...member.member_report import RETRY_SECONDS, report, withdraw
from ..repository import CONFIG, DATA, RESTORE_ID, Repository, config, stanza_of
from ..repository_lease import RepositoryLease
from . import routes
from .marker import is_bootstrapped
from .restore_watch import AWAIT_PROVISIONING, SOURCE, STANDBY

SCRATCH = DATA + '.restore'
# A failed attempt is followed by a pause as long as itself, up to this, so that a large backup isn't read all the time.
MAX_PAUSE_SECONDS = 300
# Keeps the first WAL of the new timeline until the member archives it. The path would have a hole otherwise.
KEEP_WAL = {'archive_mode': 'on', 'archive_command': ''}


class Waiting(OSError):
    """The cluster must not start with what it could get."""


def own_path() -> tuple[Repository, path_history.Contents]:
    repository = Repository('backup')
    path = repository.location['path']
    try:
        stanzas = repository.all_stanzas()
        has_backups = bool(stanzas and repository.discover(stanzas).describe()['backup'])
        return repository, path_history.Contents(path, backups=has_backups, logs=bool(stanzas))
    except OSError as error:
        return repository, path_history.Contents(path, error=str(error))


def initialize(programs: str) -> None:
    options = json.loads(Path(__file__).with_name('parameters.json').read_bytes())['initdb']
    done = subprocess.run([programs + '/initdb', '--auth=trust', '-U', 'postgres', '-D', SCRATCH, *options],
                          capture_output=True, encoding='utf-8', errors='replace')
    if done.returncode != 0:
        raise Waiting(' '.join(done.stderr.split()))


def restore(programs: str, source: dict) -> str:
    repository = Repository('restoreFrom')
    repository.discover(repository.all_stanzas())
    label = routes.restore(repository, programs, SCRATCH, source, {}, AWAIT_PROVISIONING)
    write(RESTORE_ID, secrets.token_hex(16))
    return 'restored %s from %s' % (label, repository.location['path'])


def recover(programs: str, repository: Repository) -> str:
    """The cluster keeps the stanza, and continues it on a new timeline."""
    label = routes.restore(repository, programs, SCRATCH, {'targetType': 'latest'}, KEEP_WAL, AWAIT_PROVISIONING)
    if stanza_of(SCRATCH, system_identifier(SCRATCH)) != repository.stanza:
        write(RESTORE_ID, repository.stanza)
    return 'restored %s and all WAL from %s' % (label, repository.location['path'])


def write(name: str, content: str) -> None:
    with open(os.path.join(SCRATCH, name), 'wb', buffering=0) as file:
        file.write(content.encode())
        os.fsync(file.fileno())


def create(programs: str, facts: dict) -> Optional[str]:
    """Creates the data directory under its temporary name. Returns the summary of a restore."""
    repository, contents = own_path() if 'backup' in facts else (None, None)
    start, source = path_history.decide(facts, contents), facts.get('restoreFrom')
    if start.how == path_history.RECOVER:
        start = Lease(facts, RepositoryLease()).before_bootstrap(start)
    if start.how == path_history.WAIT:
        raise Waiting(start.why)
    if start.how == path_history.EMPTY:
        shutil.rmtree(SCRATCH, ignore_errors=True)
        initialize(programs)
        return None
    withdraw('BootstrapWaiting')
    if repository and start.how == path_history.RECOVER:
        summary = recover(programs, repository) + path_history.recovered_instead(facts)
    else:
        summary = restore(programs, facts['restoreFrom'])
    # Patroni would take the source's settings for those of this cluster
    Path(SCRATCH, 'patroni.dynamic.json').unlink(missing_ok=True)
    write(SOURCE, STANDBY if source and source.get('standby') else path_history.describe_source(source))
    return summary


def inputs() -> list[bytes]:
    """Returns the content of the configuration and of the Secrets."""
    with contextlib.suppress(OSError):  # the kubelet is replacing them
        return [file.read_bytes() for file in sorted((CONFIG.parent / '..data').resolve().rglob('*')) if file.is_file()]
    return []


def pause(seconds: float, before: list[bytes], reason: str, message: str) -> None:
    until = time.monotonic() + min(seconds, MAX_PAUSE_SECONDS)
    while True:
        report(reason, message)
        time.sleep(RETRY_SECONDS)
        if inputs() != before:
            withdraw('RestoreFailed')
            return
        if time.monotonic() >= until:
            return


def bootstrap(programs: str, role: str) -> Optional[str]:
    # a standby cluster also creates a member this way while it has no leader
    is_first = role == 'primary' or not retry(is_bootstrapped)
    while True:
        began, before, facts = time.monotonic(), inputs(), config()
        if is_first and bool(facts.get('restoreFrom', {}).get('standby')) != (role == 'standby'):
            sys.exit('restoreFrom.standby has changed: Patroni has to start again')
        try:
            with progress_report.published():
                summary = create(programs, facts if is_first else {'restoreFrom': facts['restoreFrom']})
            failure = None
        except Waiting as error:
            failure = 'BootstrapWaiting', str(error)
        except (OSError, ValueError, subprocess.SubprocessError) as error:
            failure = 'RestoreFailed', 'the restore failed, and is retried: %s' % error
        if is_first and retry(is_bootstrapped):
            sys.exit('a member with data has started meanwhile: this member will copy it')
        if failure is None:
            return summary
        if not is_first:
            sys.exit(failure[1])
        pause(time.monotonic() - began if failure[0] == 'RestoreFailed' else 0, before, *failure)


def main(programs: str, role: str) -> None:
    try:
        summary = bootstrap(programs, role)
        os.rename(SCRATCH, DATA)  # fails unless DATA is missing or empty
    finally:
        shutil.rmtree(SCRATCH, ignore_errors=True)
    if summary:
        logger.info(summary)
        if 'backup' in config():
            with contextlib.suppress(OSError):
                retry(lambda: backup_status.record(config()['name'], 'restore', summary=summary), attempts=3)


if __name__ == '__main__':
    main(*sys.argv[1:])
