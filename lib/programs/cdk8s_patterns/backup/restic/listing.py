"""The argument `list`: prints what the repositories of a path hold, in the form of backup_listing.py."""
import json
from typing import List

from ...daemon.status_report import timestamp
from .history import ID_LENGTH
from .repository import Repository


def print_listing(config: dict) -> None:
    location, names = config['backup']['location'], [name for group in config['groups'] for name in group]
    backups: List[dict] = []
    problems, firsts, lasts = [], [], []
    for name in names:
        repository = Repository(location, name)
        try:
            snapshots = repository.snapshots()
            if not snapshots:
                raise OSError('the path %s has no backup' % repository.path)
        except OSError as error:
            problems.append(str(error))
            continue
        backups += [{'name': ('' if len(names) == 1 else name + ' ') + snapshot.id[:ID_LENGTH],
                     'finished': timestamp(snapshot.at), 'bytes': snapshot.bytes} for snapshot in snapshots]
        firsts.append(snapshots[0].at)
        lasts.append(snapshots[-1].at)
    windows = [] if problems else [{'from': timestamp(max(firsts)), 'to': timestamp(max(lasts))}]
    print(json.dumps({'path': location['path'], 'backups': backups, 'windows': windows, 'problems': problems}))
