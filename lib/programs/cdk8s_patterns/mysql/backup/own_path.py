"""Checks the cluster's own backup path before a member bootstraps or restarts the group (path_history.py)."""
from typing import Optional

from ...backup import path_history
from ...backup.path_history import Contents, Start
from ...backup.path_lease import Lease
from ...backup.store.object_store import Store
from .. import gtids
from ..bootstrap_marker import SOURCE, Marker, MarkerData
from .repository import BACKUPS, SEGMENTS, Repository, identity, read_config

# The caller retries. An unavailable store delays the restart of a group by no more than this.
TIMEOUT_SECONDS = 4


def store_of(config: dict) -> Store:
    return Store(config['backup']['location'], attempts=1, timeout=TIMEOUT_SECONDS)


def before_bootstrap(config: Optional[dict] = None) -> Start:
    config = config or read_config()
    if not config.get('backup'):
        return path_history.decide(config, None)
    repository = Repository(store_of(config))
    return Lease(config, repository.lease_file()).before_bootstrap(path_history.decide(config, contents(repository)))


def contents(repository: Repository) -> Contents:
    store = repository.store
    try:
        backups = bool(repository.names(BACKUPS))
        logs = not backups and bool(repository.names(SEGMENTS))
        return Contents(store.name, backups, logs, store.key_problem(repository.samples))
    except OSError as error:
        return Contents(store.name, error=str(error))


def begin_history(marker: Marker, config: Optional[dict] = None) -> None:
    """Records the declared `restoreFrom`. With `autoRecover`, takes over the path, so its owner stops writing."""
    config = config or read_config()
    if config.get('backup', {}).get('autoRecover'):
        store_of(config).take_over(identity(marker.data or {}))
    marker.change({SOURCE: path_history.describe_source(config.get('restoreFrom'))})


def before_restart(marker: Optional[MarkerData], executed: str, is_copy: bool) -> Optional[str]:
    """Returns why the group must not restart with these transactions, or None.

    With the original marker, the volumes are almost always the latest, so the group doesn't wait for an unavailable store.
    """
    config = read_config()
    if not config.get('backup') or 'accept-loss-of' in (marker or {}):
        return None
    marker = None if is_copy else marker
    store = store_of(config)
    try:
        repository = Repository(store)
        backed_up, archived = repository.ends()
        if gtids.contains(executed, archived if marker else gtids.union(backed_up, archived, repository.undescribed_end())):
            return None
        is_binding = not marker or is_own_history(marker, store.owner(), archived)
        return path_history.behind(store.name) if is_binding else None
    except OSError as error:
        return None if marker else path_history.unreadable(store.name, str(error))


def is_own_history(marker: MarkerData, owner: Optional[str], archived: str) -> bool:
    """Whether the path is this group's, or that of its successor. An accepted loss has given up the older history."""
    return owner == identity(marker) or 'history' not in marker and (marker['name'], '') in gtids.parse(archived)
