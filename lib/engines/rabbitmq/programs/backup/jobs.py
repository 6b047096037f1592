"""Entry point of the backup Job (`jobs.py backup`, which takes `list`) and of the drill (`jobs.py drill`)."""
import gzip
import json
import sys
import time
from typing import List, Tuple

import backup_job
import backup_listing
import definitions
import retention
from encryption import Unreadable
from management import Management
from object_store import Store
from retries import retry

# Two minutes: for a starting server, or until the members have applied a rotated password.
ATTEMPTS, PAUSE_SECONDS = 24, 5


def back_up(config: dict) -> str:
    broker_id, exported = retry(lambda: export(config['hosts']), attempts=ATTEMPTS, seconds=PAUSE_SECONDS)
    settings, key = config['backup'], time.strftime(definitions.KEY_FORMAT, time.gmtime())
    store = Store(settings['location'])
    store.claim(broker_id, lambda: definitions.samples(store))
    size = store.upload(key, [gzip.compress(json.dumps(exported).encode())])
    # older backups are deleted only if this one can be read
    definitions.load(store, key)
    for expired in retention.expired(definitions.list_backups(store), settings.get('retentionDays'), settings['retentionCount']):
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
    key = definitions.newest(store)
    age = time.time() - definitions.list_backups(store)[key]
    if age > config['maximumAgeSeconds']:
        raise OSError('the newest backup %s is %d hours old, more than its schedule allows: check the CronJob of the backups' % (key, age // 3600))
    broker_id, _ = retry(lambda: export(config['hosts']), attempts=ATTEMPTS, seconds=PAUSE_SECONDS)
    store.claim(broker_id, lambda: definitions.samples(store))
    retry(lambda: scratch.get('health', 'checks', 'is-in-service'), attempts=ATTEMPTS, seconds=PAUSE_SECONDS)
    return definitions.import_backup(scratch, store, key)


def inventory(store: Store) -> dict:
    """A time restores the last backup before it, so each readable backup has a window up to the next backup."""
    times, sizes = definitions.list_backups(store), store.sizes('definitions/')
    keys = sorted(times)
    backups: List[dict] = []
    windows: List[dict] = []
    for key, end in zip(keys, [*(times[key] - 1 for key in keys[1:]), *(times[key] for key in keys[-1:])]):
        backup = {'name': definitions.name_of(key), 'finished': backup_listing.timestamp(times[key]),
                  'bytes': sizes.get(key, 0)}
        try:
            definitions.load(store, key)
            continued = windows.pop() if backups and 'problem' not in backups[-1] else {'from': backup['finished']}
            windows.append({**continued, 'to': backup_listing.timestamp(end)})
        except Unreadable as error:
            backup['problem'] = str(error)
        backups.append(backup)
    problem = store.key_problem(lambda: definitions.samples(store))
    return {'backups': backups, 'windows': windows, 'problems': [problem] if problem else []}


def main(task: str, *arguments: str) -> None:
    if arguments[:1] == ('list',):
        backup_listing.run(list(arguments[1:]), inventory)
    work = {'backup': back_up, 'drill': drill}[task]
    backup_job.run(definitions.read_config()['name'], task, lambda: work(definitions.read_config()))


if __name__ == '__main__':
    main(*sys.argv[1:])
