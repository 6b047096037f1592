"""The agent's part of backups. Each function raises OSError with the reason why the member must not serve yet."""
import contextlib
import json
import os
import time

from ...backup import backup_status, path_history, progress_report
from ...backup.lease_keeper import LeaseKeeper
from ...backup.store.object_store import Store
from ...common import kube_api, logger
from . import rdb_backups

# The agent retries, and must not block for long.
STORE_TIMEOUT_SECONDS = 10
# A backup must be this much newer than a volume: clocks differ, and a member records its time once a second.
MARGIN_SECONDS = 60


def read_config() -> dict:
    with open(rdb_backups.CONFIG) as file:
        return json.load(file)


def quick_store(facts: dict) -> Store:
    return Store(facts['location'], attempts=1, timeout=STORE_TIMEOUT_SECONDS)


def lease_keeper() -> LeaseKeeper:
    return LeaseKeeper(read_config, lambda config: rdb_backups.dumps_in(quick_store(config['backup'])).lease_file())


def before_bootstrap(folder: str, origin: str) -> None:
    """For the first primary, if no member has data. `origin` is the ID with which its backups claim their path."""
    config = read_config()
    backup = config.get('backup')
    how, why = (rdb_backups.dumps_in(quick_store(backup)).before_bootstrap(config) if backup
                else path_history.decide(config, None))
    if how == path_history.WAIT:
        raise OSError(why)
    if backup and backup.get('autoRecover'):
        quick_store(backup).take_over(origin)
    if how == path_history.EMPTY:
        return
    recovers = how == path_history.RECOVER
    facts = config['backup' if recovers else 'restoreFrom']
    store = Store(facts['location'])
    with progress_report.published():
        summary = rdb_backups.dumps_in(store).restore(facts, recovers, lambda key: rdb_backups.install(store, key, folder))
    summary += path_history.recovered_instead(config) if recovers else ''
    logger.info(summary)
    with contextlib.suppress(OSError):  # only for an Event
        backup_status.record(config['name'], 'restore', summary=summary)


def source() -> str:
    return path_history.describe_source(read_config().get('restoreFrom'))


def check_volume(current_at: float) -> None:
    """For a member that would become the primary after a full stop, with data that was current at this time."""
    config = read_config()
    if not config.get('backup') or time.time() < current_at + MARGIN_SECONDS:
        return
    store = quick_store(config['backup'])
    try:
        newest = max(rdb_backups.dumps_in(store).times().values(), default=0)
    except OSError as error:
        if has_original_claim(config['name']):
            return
        raise OSError(path_history.unreadable(store.name, str(error))) from None
    if newest > current_at + MARGIN_SECONDS:
        raise OSError(path_history.behind(store.name))


def has_original_claim(cluster: str) -> bool:
    """Whether the cluster has been ready with this member's claim. A claim that was restored from a snapshot is newer."""
    name = 'data-' + os.environ['HOSTNAME']
    recorded = (backup_status.read(cluster).get('claims') or {}).get(name)
    claim = kube_api.call('GET', '/api/v1/namespaces/%s/persistentvolumeclaims/%s' % (kube_api.read('namespace'), name))
    return recorded == claim['metadata']['creationTimestamp']
