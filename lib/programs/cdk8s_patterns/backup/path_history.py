"""Decides how a cluster without data starts, and whether old volumes may serve. Pure functions, for all engines.

A cluster whose backup path holds a history never serves anything older or emptier unless its props say so.
"""
import json
from typing import NamedTuple, Optional

EMPTY, RESTORE, RECOVER, WAIT = 'empty', 'restore', 'recover', 'wait'
# The description of a missing `restoreFrom`.
NO_SOURCE = 'not set'


class Contents(NamedTuple):
    """The state of a cluster's own backup path."""
    path: str
    backups: bool = False
    logs: bool = False
    # Why it can't be read, or can't be written with this passphrase.
    error: Optional[str] = None


class Start(NamedTuple):
    """EMPTY, RESTORE from `restoreFrom`, RECOVER from the own path and continue it, or WAIT."""
    how: str
    why: str = ''


def decide(config: dict, contents: Optional[Contents]) -> Start:
    """`config`: /etc/backup/config.json. `contents` is None for a cluster without `backup`."""
    if contents and contents.error:
        return Start(WAIT, unreadable(contents.path, contents.error))
    if not contents or not (contents.backups or contents.logs):
        return Start(RESTORE if config.get('restoreFrom') else EMPTY)
    if not contents.backups:
        return Start(WAIT, 'the backup path %s has archived transactions of an earlier cluster, but no full backup to '
                           'recover from: set another backup.path to start without them' % contents.path)
    if config['backup'].get('autoRecover'):
        return Start(RECOVER)
    return Start(WAIT, 'the backup path %s has the backups of an earlier cluster: if that cluster is gone, set '
                       'backup.autoRecover: true to restore its latest state, or set another backup.path to start '
                       'without them, and also restoreFrom with this path for a copy' % contents.path)


def unreadable(path: str, error: str) -> str:
    return 'the backup path %s may have newer data, and can\'t be checked: %s' % (path, error)


def behind(path: str) -> str:
    """Returns the reason to wait for volumes that lack a part of the path's history. No data is deleted for it."""
    return ('the volumes are older than the backups in %s: to restore the latest state, set backup.autoRecover: true, '
            'and delete the members\' claims and pods. To keep the volumes\' state, set another backup.path' % path)


def recovered_instead(config: dict) -> str:
    """Returns the end of the summary of a recovery from the own path."""
    return ', by backup.autoRecover' + (': restoreFrom wasn\'t used' if config.get('restoreFrom') else '')


def describe_source(source: Optional[dict]) -> str:
    """Returns the parts of `restoreFrom` that determine the restored data. Running clusters have stored this form."""
    if not source:
        return NO_SOURCE
    return json.dumps({'path': source['location']['path'],
                       **{key: source[key] for key in ('target', 'backup') if source.get(key)}})


def changed_source(recorded: Optional[str], source: Optional[dict]) -> Optional[str]:
    """Returns the message for a `restoreFrom` that differs from the `recorded` description at the bootstrap."""
    if not source or recorded in (None, describe_source(source)):
        return None
    return ('restoreFrom was %s at the bootstrap, and %s isn\'t restored over existing data: declare the previous '
            'value again, leave it out, or restore into a new cluster' % (recorded, describe_source(source)))
