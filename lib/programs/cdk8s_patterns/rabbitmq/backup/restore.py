"""The controller's part of backups: restores a new broker before any account exists, and then releases it for backups."""
import contextlib
import os
import signal
import uuid
from typing import Iterator, Optional

from ...backup import backup_status, path_history
from ...backup.lease_keeper import LeaseKeeper
from ...backup.store.object_store import Store
from ...common import logger
from ..controller.management import Management
from ..controller.ownership import RECORD
from . import definitions

# The reconcile loop retries, and must not block for long.
STORE_TIMEOUT_SECONDS = 10


@contextlib.contextmanager
def around_provisioning(management: Management, members: int) -> Iterator[None]:
    if is_new(management):
        try:
            bootstrap(management, definitions.read_config(), members)
        except OSError as error:
            raise OSError('the restore must complete first: %s' % ' '.join(str(error).split())) from None
    try:
        yield
    finally:
        # a rejected definition must not prevent backups
        if management.get(*definitions.BROKER_ID) is None:
            management.put(definitions.BROKER_ID, {'name': definitions.BROKER_ID[1], 'value': broker_id(management)})


def is_new(management: Management) -> bool:
    """Whether no controller has ever provisioned this broker."""
    return all(management.get(*path) is None for path in (definitions.BROKER_ID, definitions.FIRST_POLICY, RECORD))


def recorded(management: Management) -> dict:
    return (management.get(*definitions.BOOTSTRAP) or {}).get('value', {})


def broker_id(management: Management) -> str:
    return recorded(management).get('id') or str(uuid.uuid4())


def changed_source(management: Management) -> Optional[str]:
    """Returns the message if `restoreFrom` has changed since it applied."""
    source = definitions.read_config().get('restoreFrom')
    if not source or management.get(*definitions.BROKER_ID) is None:
        return None
    return path_history.changed_source(recorded(management).get('restoreFrom'), source)


def store_of(facts: dict) -> Store:
    return Store(facts['location'], attempts=1, timeout=STORE_TIMEOUT_SECONDS)


def keep_lease() -> None:
    """The controller keeps the lease of the backup path, because the members don't reach the store."""
    def stop(*_: object) -> None:
        try:
            keeper.stop()
        finally:
            os._exit(0)

    keeper = LeaseKeeper(definitions.read_config,
                         lambda config: definitions.dumps_in(store_of(config['backup'])).lease_file()).start()
    signal.signal(signal.SIGTERM, stop)


def bootstrap(management: Management, config: dict, members: int) -> None:
    """Raises the reason to wait. The ID is stored first, so that an interrupted recovery still owns the path."""
    backup, source = config.get('backup'), config.get('restoreFrom')
    how, why = (definitions.dumps_in(store_of(backup)).before_bootstrap(config) if backup
                else path_history.decide(config, None))
    if how == path_history.WAIT:
        raise OSError(why)
    running = sum(node['running'] for node in management.get('nodes', {'columns': 'running'}))
    if how != path_history.EMPTY and running < members:
        raise OSError('it waits for all members, so that each gets a replica of the queues')
    record = {'id': broker_id(management), 'restoreFrom': path_history.describe_source(source)}
    management.put(definitions.BOOTSTRAP, {'name': definitions.BOOTSTRAP[1], 'value': record})
    if backup and backup.get('autoRecover'):
        store_of(backup).take_over(record['id'])
    if how == path_history.EMPTY:
        return
    recovers = how == path_history.RECOVER
    summary = restore(management, config['backup' if recovers else 'restoreFrom'], recovers)
    summary += path_history.recovered_instead(config) if recovers else ''
    logger.info(summary)
    with contextlib.suppress(OSError):  # only for an Event
        backup_status.record(config['name'], 'restore', summary=summary)


def restore(management: Management, source: dict, recovers: bool) -> str:
    store = store_of(source)
    return definitions.dumps_in(store).restore(source, recovers, lambda key: definitions.import_backup(management, store, key))
