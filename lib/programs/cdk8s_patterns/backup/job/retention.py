"""Decides which backups have expired."""
import time
from typing import Dict, List, Optional

DAY_SECONDS = 86400


def expired(backups: Dict[str, float], days: Optional[float] = None, count: Optional[int] = None, now: Optional[float] = None) -> List[str]:
    """Returns the backups that neither rule keeps, the oldest first. `backups` has the completion time of each complete backup.

    `days` also keeps the last backup before that period, which a recovery to the start of the period needs. Without rules nothing expires.
    """
    if days is None and count is None:
        return []
    names = sorted(backups, key=lambda name: (backups[name], name))
    keep = count or 1
    if days is not None:
        start = (time.time() if now is None else now) - days * DAY_SECONDS
        keep = max(keep, 1 + sum(backups[name] > start for name in names))
    return names[:-keep]
