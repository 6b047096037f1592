"""Backups of definitions: their keys in the store, and their import into an empty broker."""
import gzip
import json
import zlib
from typing import Set
from urllib.parse import urlsplit

from ...backup.store.dumps import Dumps
from ...backup.store.encryption import Unreadable
from ...backup.store.object_store import Store
from ..controller.management import USER, Management
from ..controller.ownership import RECORD

CONFIG = '/etc/backup/config.json'
# Identifies the bootstrap of a broker. The controller sets it when the broker is restored and provisioned.
BROKER_ID = ('global-parameters', 'cdk8s-patterns-broker-id')
# Set before the restore: the `id` that the broker gets, and `restoreFrom` as it was declared then.
BOOTSTRAP = ('global-parameters', 'cdk8s-patterns-bootstrap')
# The controller creates this policy in every broker. It isn't imported, so that its absence marks a new broker until the import is complete.
FIRST_POLICY = ('policies', '/', 'deliveries-without-limit')
# Global parameters that describe the source broker itself.
OWN_PARAMETERS = {'cluster_name', 'internal_cluster_id', 'orders', RECORD[1], BROKER_ID[1], BOOTSTRAP[1]}
# The fields that identify a definition of each kind.
IDENTITY = {
    'users': 'name', 'vhosts': 'name', 'permissions': 'vhost user', 'topic_permissions': 'vhost user exchange', 'global_parameters': 'name',
    'parameters': 'vhost component name', 'policies': 'vhost name', 'exchanges': 'vhost name', 'queues': 'vhost name',
    'bindings': 'vhost source destination_type destination routing_key',
}


def read_config() -> dict:
    with open(CONFIG) as file:
        return json.load(file)


def dumps_in(store: Store) -> Dumps:
    return Dumps(store, 'definitions/', '.json.gz')


def load(store: Store, key: str) -> dict:
    try:
        return json.loads(gzip.decompress(b''.join(store.download(key))))
    except (gzip.BadGzipFile, EOFError, zlib.error, ValueError):
        raise Unreadable('the backup %s is damaged' % key) from None


def import_backup(management: Management, store: Store, key: str) -> str:
    """Imports a backup, and returns a summary. The server skips some rejected definitions silently, so the result is compared."""
    exported = load(store, key)
    expected = restorable(exported)
    management.post(('definitions',), expected)
    missing = sorted(names(expected) - names(management.export()))
    if missing:
        raise OSError('%d definitions of %s are missing after the import, such as %s' % (len(missing), key, missing[0]))
    # last, because a broker with this record is no longer new
    for parameter in exported['global_parameters']:
        if parameter['name'] == RECORD[1]:
            management.put(RECORD, parameter)
    skipped = ['%(component)s %(name)s in %(vhost)s' % parameter for parameter in exported['parameters'] if is_remote_link(parameter)]
    return 'restored %d definitions from %s%s' % (len(names(expected)), key, ''.join(', without the remote ' + link for link in skipped))


def restorable(exported: dict) -> dict:
    """Leaves out the source's identity, queues that belong to running clients, and links that would take messages from other brokers."""
    queues = {(queue['vhost'], queue['name']) for queue in exported['queues'] if queue['durable'] and not queue['name'].startswith('amq.')}
    exchanges = {(exchange['vhost'], exchange['name']) for exchange in exported['exchanges']}

    def exists(virtual_host: str, kind: str, name: str) -> bool:
        return (virtual_host, name) in queues if kind == 'queue' else name.startswith('amq.') or (virtual_host, name) in exchanges
    keep = {
        'users': lambda user: user['name'] != USER,
        'global_parameters': lambda parameter: parameter['name'] not in OWN_PARAMETERS,
        'parameters': lambda parameter: not is_remote_link(parameter),
        'policies': lambda policy: (policy['vhost'], policy['name']) != FIRST_POLICY[1:],
        'queues': lambda queue: (queue['vhost'], queue['name']) in queues,
        'bindings': lambda binding: (exists(binding['vhost'], 'exchange', binding['source'])
                                     and exists(binding['vhost'], binding['destination_type'], binding['destination'])),
    }
    return {**exported, **{kind: list(filter(is_kept, exported[kind])) for kind, is_kept in keep.items()}}


def is_remote_link(parameter: dict) -> bool:
    if parameter['component'] not in ('shovel', 'federation-upstream'):
        return False
    values = [parameter['value'].get(field, []) for field in ('uri', 'src-uri', 'dest-uri')]
    return any(urlsplit(uri).hostname for value in values for uri in ([value] if isinstance(value, str) else value))


def names(exported: dict) -> Set[str]:
    return {'%s %s' % (kind, json.dumps([item[field] for field in fields.split()])) for kind, fields in IDENTITY.items() for item in exported[kind]}
