"""Entry point of the backup Job (`jobs.py backup`, which takes `list`) and of the drill (`jobs.py drill`)."""
import gzip
import json
import sys
import time
from typing import List, Tuple

from ...backup.job import backup_job, retention
from ...backup.store import backup_listing
from ...backup.store.object_store import Store
from ...common.retries import retry
from ..controller.management import Management
from . import definitions

# Two minutes: for a starting server, or until the members have applied a rotated password.
ATTEMPTS, PAUSE_SECONDS = 24, 5


def back_up(config: dict) -> str:
    broker_id, exported = retry(lambda: export(config['hosts']), attempts=ATTEMPTS, seconds=PAUSE_SECONDS)
    settings = config['backup']
    store = Store(settings['location'])
    dumps = definitions.dumps_in(store)
    key = dumps.key_at(time.time())
    dumps.claim(broker_id, config)
    size = store.upload(key, [gzip.compress(json.dumps(exported).encode())])
    # older backups are deleted only if this one can be read
    definitions.load(store, key)
    store.check_owner()
    for expired in retention.expired(dumps.times(), settings.get('retentionDays'), settings['retentionCount']):
        store.delete(expired)
    return '%d definitions in %s (%d bytes)' % (len(definitions.names(exported)), key, size)


def export(hosts: List[str]) -> Tuple[str, dict]:
    """Returns the broker's ID and definitions from the first member that is part of a majority. Other members can have stale definitions."""
    errors = []
    for host in hosts:
        management = Management(host)
        try:
            nodes, broker_id = management.get('nodes', {'columns': 'running'}), management.get(*definitions.BROKER_ID)
            if broker_id is not None and 2 * sum(node['running'] for node in nodes) > len(nodes):
                return broker_id['value'], management.export()
            errors.append('no majority' if broker_id else 'not provisioned yet')
        except OSError as error:
            errors.append(str(error))
    raise OSError('no member can export the definitions: ' + '; '.join(dict.fromkeys(errors)))


def drill(config: dict) -> str:
    """Imports the newest backup into the empty server in this pod. It has to be recent, and of this broker."""
    store, scratch = Store(config['backup']['location']), Management('127.0.0.1')
    dumps = definitions.dumps_in(store)
    key = dumps.recent(config['maximumAgeSeconds'])
    broker_id, _ = retry(lambda: export(config['hosts']), attempts=ATTEMPTS, seconds=PAUSE_SECONDS)
    dumps.claim(broker_id, config)
    retry(lambda: scratch.get('health', 'checks', 'is-in-service'), attempts=ATTEMPTS, seconds=PAUSE_SECONDS)
    return definitions.import_backup(scratch, store, key)


def inventory(store: Store) -> dict:
    return definitions.dumps_in(store).inventory(lambda key: definitions.load(store, key))


def main(task: str, *arguments: str) -> None:
    if arguments[:1] == ('list',):
        backup_listing.run(list(arguments[1:]), inventory)
    work = {'backup': back_up, 'drill': drill}[task]
    backup_job.run(definitions.read_config()['name'], task, lambda: work(definitions.read_config()))


if __name__ == '__main__':
    main(*sys.argv[1:])
