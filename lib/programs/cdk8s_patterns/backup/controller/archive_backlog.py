"""Judges the transaction log that members keep until it is archived.

The backlog of a member has its `bytes`, the `seconds` for which the oldest file has waited, the last `error`, and the `available` bytes of its
volume. The last two may be None.
"""
from typing import Dict, Iterator, Optional

from ...engine.hooks import Problem

Backlogs = Dict[str, dict]

# A replica uploads after the primary, and a new cluster's replicas fail until the primary has created the archive.
STALLED_SECONDS = 120
# At a steady rate of writes, the volume then lasts three times as long as the backlog took to grow. The alert has the same value.
FILL_RATIO = 0.25


def fill_ratio(backlog: dict) -> float:
    """Returns the share that the backlog has taken of the space to which it can grow."""
    return backlog['bytes'] / (backlog['bytes'] + backlog['available']) if backlog['bytes'] and backlog['available'] is not None else 0


def failure(backlogs: Backlogs) -> Optional[str]:
    return next(('on %s: %s' % (name, backlog['error'] or 'files have waited for minutes: check its log')
                 for name, backlog in sorted(backlogs.items()) if backlog['seconds'] > STALLED_SECONDS), None)


def problems(backlogs: Backlogs) -> Iterator[Problem]:
    names = ', '.join(name for name, backlog in sorted(backlogs.items()) if fill_ratio(backlog) >= FILL_RATIO)
    if names:
        yield Problem('ArchiveFillsVolume', 'the log that isn\'t archived has taken over a quarter of the free space of %s, and a full volume '
                      'stops the server: repair the archiving, or expand the volumes' % names)


def metrics(backlogs: Backlogs) -> Dict[str, float]:
    """Returns the highest values of all members."""
    if not backlogs:
        return {}
    return {'archive_backlog_bytes': max(backlog['bytes'] for backlog in backlogs.values()),
            'archive_backlog_fill_ratio': max(map(fill_ratio, backlogs.values()))}
