"""Patroni's bootstrap method for `restoreFrom`. Arguments: the directory of PostgreSQL's programs, and 'primary' or 'standby'.

The data directory gets its name only when the restore is complete, so an interrupted restore never starts as a database.
"""
import datetime
import os
import secrets
import subprocess
import sys
from pathlib import Path

import recovery
from repository import DATA, RESTORE_ID, Repository, config, is_flagged

SCRATCH = DATA + '.restore'
PARAMETERS = {'time': 'recovery_target_time', 'transaction': 'recovery_target_xid', 'restore-point': 'recovery_target_name'}


def candidates(backups: list[dict], source: dict) -> list[str]:
    """Returns the backups to try. Only a replay shows whether a transaction or a restore point comes after a backup.

    Backups with invalid page checksums come last, because an older backup and the WAL give the same data without them.
    """
    if source['targetType'] == 'time':
        target = datetime.datetime.fromisoformat(source['target'][:19] + '+00:00').timestamp()
        backups = [backup for backup in backups if backup['timestamp']['stop'] < target]
    intact = [backup['label'] for backup in reversed(backups) if not is_flagged(backup)]
    flagged = [backup['label'] for backup in reversed(backups) if is_flagged(backup)]
    if source['targetType'] in ('latest', 'time'):
        return intact[:1] + [backup['label'] for backup in backups[-1:] if is_flagged(backup)]
    return intact + flagged


def restore_files(repository: Repository, backup: dict, *options: str) -> None:
    print('restoring the backup %s' % backup['label'], flush=True)
    if is_flagged(backup):
        print('WARNING: the backup %s has pages with invalid checksums, and no intact backup reaches the target: '
              'check the restored data with pg_amcheck' % backup['label'], flush=True)
    recovery.restore_files(repository, SCRATCH, backup, *options)


def recover(repository: Repository, programs: str, source: dict) -> None:
    kind, value = source['targetType'], source.get('target')
    target = {} if kind == 'latest' else {PARAMETERS[kind]: value.replace('T', ' ').replace('Z', '+00') if kind == 'time' else value}
    failure = OSError('no backup was complete before %s: choose a later restoreFrom.target' % value)
    backups = {backup['label']: backup for backup in repository.info()['backup']}
    temporary = None
    for label in candidates(list(backups.values()), source):
        if temporary and is_flagged(backups[label]):
            raise temporary  # an outage of the store is no reason to restore damaged pages
        restore_files(repository, backups[label])
        try:
            with recovery.recovered(repository, programs, SCRATCH, target):
                return
        except recovery.Unreachable as error:
            failure = error
        except OSError as error:
            failure = temporary = error
    raise failure


def restore_standby(repository: Repository) -> None:
    backups = {backup['label']: backup for backup in repository.info()['backup']}
    label = candidates(list(backups.values()), {'targetType': 'latest'})[0]
    restore_files(repository, backups[label], '--type=standby')


def main(programs: str, role: str) -> None:
    try:
        repository = Repository('restoreFrom').discover()
        if role == 'standby':
            restore_standby(repository)
        else:
            recover(repository, programs, config()['restoreFrom'])
        # Patroni would take the source's settings for those of this cluster
        Path(SCRATCH, 'patroni.dynamic.json').unlink(missing_ok=True)
        with open(os.path.join(SCRATCH, RESTORE_ID), 'wb', buffering=0) as file:
            file.write(secrets.token_hex(16).encode())
            os.fsync(file.fileno())
        os.rename(SCRATCH, DATA)  # fails unless DATA is missing or empty
    except (OSError, subprocess.SubprocessError) as error:
        # Patroni exits after a failed bootstrap, and the controller reports the termination message
        Path('/dev/termination-log').write_text('restoreFrom: %s' % error)
        sys.exit('restoreFrom: %s' % error)


if __name__ == '__main__':
    main(*sys.argv[1:])
