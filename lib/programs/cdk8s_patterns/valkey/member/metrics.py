"""The metrics of a member in the text format of Prometheus, from the fields of INFO."""
from typing import Iterator, Mapping, Union

from .. import resp
from . import server

# The name without `valkey_`, the field of INFO, and the description. Counters end with `_total`.
FIELDS = (
    ('connected_clients', 'connected_clients', 'Open connections of clients.'),
    ('blocked_clients', 'blocked_clients', 'Clients that wait in a blocking command.'),
    ('max_clients', 'maxclients', 'Maximum number of connections.'),
    ('memory_used_bytes', 'used_memory', 'Allocated memory.'),
    ('memory_rss_bytes', 'used_memory_rss', 'Resident memory of the server.'),
    ('memory_max_bytes', 'maxmemory', 'The limit at which the server evicts keys or rejects writes.'),
    ('commands_total', 'total_commands_processed', 'Processed commands.'),
    ('connections_total', 'total_connections_received', 'Accepted connections.'),
    ('rejected_connections_total', 'rejected_connections', 'Connections rejected because of maxclients.'),
    ('keyspace_hits_total', 'keyspace_hits', 'Lookups that found their key.'),
    ('keyspace_misses_total', 'keyspace_misses', 'Lookups that found no key.'),
    ('evicted_keys_total', 'evicted_keys', 'Keys evicted because of maxmemory.'),
    ('expired_keys_total', 'expired_keys', 'Keys that have expired.'),
    ('net_input_bytes_total', 'total_net_input_bytes', 'Received bytes.'),
    ('net_output_bytes_total', 'total_net_output_bytes', 'Sent bytes.'),
    ('full_syncs_total', 'sync_full', 'Full copies sent to replicas and backups.'),
    ('aof_size_bytes', 'aof_current_size', 'Size of the append-only file.'),
    ('uptime_seconds', 'uptime_in_seconds', 'Seconds since the server was started.'),
)

# The name, the description, and the value for each set of labels.
Metric = tuple[str, str, Mapping[str, Union[int, str]]]


def text(info: dict[str, str], sentinel: dict[str, str], has_quorum: bool, confirmations: int = 1) -> str:
    """`info` and `sentinel` are empty for a process that doesn't respond."""
    lines = []
    found = [*of_member(info, sentinel, has_quorum), *(of_server(info, confirmations) if info else [])]
    for name, description, values in found:
        kind = 'counter' if name.endswith('_total') else 'gauge'
        lines += ['# HELP valkey_%s %s' % (name, description), '# TYPE valkey_%s %s' % (name, kind)]
        lines += ['valkey_%s%s %d' % (name, labels, int(value)) for labels, value in values.items()]
    return '\n'.join([*lines, ''])


def of_member(info: dict[str, str], sentinel: dict[str, str], has_quorum: bool) -> Iterator[Metric]:
    yield 'up', 'Whether the server responds.', {'': bool(info)}
    yield 'primary', 'Whether the member is the primary.', {'': info.get('role') == 'master'}
    yield 'sentinel_up', 'Whether Sentinel responds.', {'': bool(sentinel)}
    yield 'sentinel_quorum', 'Whether Sentinel reaches enough Sentinels for a failover.', {'': has_quorum}
    yield 'sentinel_tilt', 'Whether Sentinel is suspended after a stall.', {'': sentinel.get('sentinel_tilt', 0)}


def of_server(info: dict[str, str], confirmations: int) -> Iterator[Metric]:
    def labelled(prefix: str, label: str, key: str) -> dict[str, str]:
        return {'{%s="%s"}' % (label, name[len(prefix):]): resp.attributes(value)[key] for name, value in info.items()
                if name.startswith(prefix) and name[len(prefix):].isalnum() and key in resp.attributes(value)}

    yield from ((name, description, {'': info[field]}) for name, field, description in FIELDS if field in info)
    yield 'keys', 'Keys in a database.', labelled('db', 'db', 'keys')
    yield 'keys_expiring', 'Keys with a TTL.', labelled('db', 'db', 'expires')
    yield 'errors_total', 'Error replies, by their first word.', labelled('errorstat_', 'error', 'count')
    yield 'aof_write_ok', 'Whether the last write to the AOF succeeded.', {'': info['aof_last_write_status'] == 'ok'}
    yield 'aof_rewrite_ok', 'Whether the last AOF rewrite succeeded.', {'': info['aof_last_bgrewrite_status'] == 'ok'}
    if info.get('tls_server_cert_serial', 'none') != 'none':
        yield 'certificate_expiry_seconds', 'Seconds until the certificate expires.', {
            '': info['tls_server_cert_expires_in_seconds']}
    if info['role'] != 'master':
        yield 'replica_link_up', 'Whether the replica is in sync.', {'': info['master_link_status'] == 'up'}
        return
    replicas, offset = server.replicas(info), int(info['master_repl_offset'])
    yield 'writable', 'Whether it has the replicas that writes need.', {'': server.is_writable(info, confirmations)}
    yield 'connected_replicas', 'Replicas that are in sync.', {'': len(replicas)}
    yield 'replica_lag_seconds', 'Longest time since a replica has acknowledged.', {
        '': max((int(one['lag']) for one in replicas), default=0)}
    yield 'replica_lag_bytes', 'Most bytes that a replica has not acknowledged.', {
        '': max((offset - int(one['offset']) for one in replicas), default=0)}
