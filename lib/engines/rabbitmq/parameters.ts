import { isReleaseAtLeast } from '..';
import type { Settings } from './tuning';
import type { RabbitmqVersion } from './version';

/** Valid values: an integer in a range, a keyword, a size, the name of a definition, or the path of a URL. */
export type Kind = Range | 'size' | 'name' | 'path';

interface Range {
  readonly min?: number;
  readonly max?: number;
  readonly words?: string[];
}

const LEVEL: Kind = { words: ['debug', 'info', 'notice', 'warning', 'error', 'critical', 'alert', 'emergency', 'none'] };
export const BOOLEAN: Kind = { words: ['true', 'false'] };
const FLAG: Kind = { words: ['on', 'off'] };
/** Bytes for each connection. */
const SOCKET_BUFFER: Kind = { min: 1024, max: 2 ** 24 };
const POSITIVE: Kind = { min: 1 };
const COUNT: Kind = { min: 0, words: ['infinity'] };
/** The server doesn't start with 0. */
const LIMIT: Kind = { min: 1, words: ['infinity'] };
/** The size of AMQP's numeric fields, and the longest timeout of Erlang in milliseconds. */
export const UINT32 = 2 ** 32 - 1;
/** The server starts this many processes at boot, and the Erlang VM allows about a million in total. */
const PROCESSES: Kind = { min: 1, max: 65_535 };
/** The server's maximum in bytes, 512 MiB. @see https://www.rabbitmq.com/docs/configure#config-items */
export const MAX_MESSAGE_SIZE = 536_870_912;

/**
 * Parameters that users can set.
 *
 * @see https://www.rabbitmq.com/docs/configure#config-items
 * @see https://github.com/rabbitmq/rabbitmq-server/blob/main/deps/rabbit/priv/schema/rabbit.schema
 */
export const KNOWN: { readonly [name: string]: Kind } = {
  'vm_memory_high_watermark.absolute': 'size',
  'disk_free_limit.absolute': 'size',
  'raft.wal_max_size_bytes': { min: 2 ** 20 },
  'raft.wal_max_entries': POSITIVE,
  'raft.segment_max_entries': { min: 1, max: 65_535 },
  'quorum_queue.wal_max_size_bytes': { min: 2 ** 20 },
  'quorum_queue.wal_max_entries': POSITIVE,
  'quorum_queue.segment_max_entries': { min: 1, max: 65_535 },
  'heartbeat': { min: 0, max: 65_535 },
  'consumer_timeout': POSITIVE,
  'consumer_disconnected_timeout': POSITIVE,
  'channel_max': { min: 0, max: 65_535 },
  'connection_max': COUNT,
  'channel_max_per_node': LIMIT,
  'consumer_max_per_channel': LIMIT,
  'session_max_per_connection': { min: 1, max: 65_535 },
  'link_max_per_session': { min: 1, max: UINT32 },
  'vhost_max': COUNT,
  'cluster_queue_limit': LIMIT,
  'cluster_exchange_limit': COUNT,
  'max_message_size': { min: 1, max: MAX_MESSAGE_SIZE },
  'frame_max': { min: 8192, max: UINT32 },
  'initial_frame_max': { min: 8192, max: UINT32 },
  'num_acceptors.tcp': PROCESSES,
  'num_acceptors.ssl': PROCESSES,
  'tcp_listen_options.backlog': { min: 1, max: 65_535 },
  'tcp_listen_options.keepalive': BOOLEAN,
  'tcp_listen_options.nodelay': BOOLEAN,
  'tcp_listen_options.recbuf': SOCKET_BUFFER,
  'tcp_listen_options.sndbuf': SOCKET_BUFFER,
  'queue_index_embed_msgs_below': { min: 0, max: MAX_MESSAGE_SIZE },
  'message_interceptors.incoming.set_header_timestamp.overwrite': BOOLEAN,
  'message_interceptors.incoming.set_header_routing_node.overwrite': BOOLEAN,
  'handshake_timeout': { min: 1, max: UINT32, words: ['infinity'] },
  'net_ticktime': { min: 1, max: Math.floor(UINT32 / 1000) },
  'collect_statistics': { words: ['none', 'coarse', 'fine'] },
  'collect_statistics_interval': { min: 1000, max: UINT32 },
  'reverse_dns_lookups': BOOLEAN,
  'proxy_protocol': BOOLEAN,
  'background_gc_enabled': BOOLEAN,
  'background_gc_target_interval': { min: 1, max: UINT32 },
  'delegate_count': PROCESSES,
  'default_worker_pool_size': PROCESSES,
  'quorum_queue.compress_mem_tables': BOOLEAN,
  'quorum_queue.commands_soft_limit': POSITIVE,
  'quorum_queue.property_equivalence.relaxed_checks_on_redeclaration': BOOLEAN,
  'log.console.formatter': { words: ['plaintext', 'json'] },
  'log.console.formatter.time_format': { words: ['rfc3339_space', 'rfc3339_T', 'epoch_usecs', 'epoch_secs'] },
  'log.console.formatter.single_line': FLAG,
  'log.console.use_colors': FLAG,
  'log.console.level': LEVEL,
  'log.connection.level': LEVEL,
  'log.channel.level': LEVEL,
  'log.queue.level': LEVEL,
  'log.federation.level': LEVEL,
  'log.upgrade.level': LEVEL,
  'log.default.level': LEVEL,
};

/** Names that RabbitMQ has since 4.2.7 and 4.3.1, and the earlier ones, which every release knows. */
export const EARLIER_NAMES: { readonly [name: string]: string } = { max_channels_per_connection: 'channel_max', max_connections: 'connection_max' };
/** Settings of the Raft log. From 4.3 on, quorum queues read them with the prefix `quorum_queue.`, and ignore `raft.wal_*`. */
const RAFT_LOG = ['wal_max_size_bytes', 'wal_max_entries', 'segment_max_entries'];
/** Parameters that a series doesn't have. */
export const MISSING: { readonly [series: string]: string[] } = { 4.2: ['consumer_disconnected_timeout', ...RAFT_LOG.map((name) => `quorum_queue.${name}`)] };

/** Parameters that users can't set, by reason, except those of plugin-parameters.ts. A name that ends with '*' is a prefix. */
export const REFUSED: [string, string][] = [
  ['controls cluster formation', 'cluster_formation.* cluster_partition_handling* prevent_startup_if_node_was_reset cluster_keepalive_interval'],
  ['affects the durability of confirmed messages',
    'default_queue_type queue_leader_locator queue_master_locator quorum_queue.initial_cluster_size quorum_queue.continuous_membership_reconciliation.* '
    + 'quorum_queue.compute_checksums quorum_queue.wal_compute_checksums quorum_queue.segment_compute_checksums queue_types.*'],
  ['is set by the library', 'cluster_name listeners.* management.* prometheus.* distribution.* stream.* mqtt.* log.dir log.file* log.console log.exchange* log.syslog* log.journald* raft.data_dir'],
  ['is managed by the controller', 'default_user default_pass default_users.* default_user_tags.* default_vhost default_permissions.* default_policies.* load_definitions definitions.* '
    + 'default_limits.* password_hashing_module'],
  ['would allow logins without an account', 'anonymous_login_* loopback_users* auth_backends* auth_mechanisms*'],
  ['is derived from tls', 'ssl_*'],
  ['is derived from resources', 'vm_memory_high_watermark.relative vm_memory_calculation_strategy total_memory_available_override_value disk_free_limit.relative'],
];

/** Merges the user's parameters into the derived settings, under the names that this version reads. */
export function serverSettings(derived: Settings, parameters: Settings, version: RabbitmqVersion): Settings {
  const settings = { ...derived, ...Object.fromEntries(Object.entries(parameters).map(([name, value]) => [earlierName(name), value])) };
  const renamed = isReleaseAtLeast(version, '4.3') ? RAFT_LOG.filter((name) => `raft.${name}` in settings) : [];
  return { ...Object.fromEntries(renamed.map((name) => [`quorum_queue.${name}`, settings[`raft.${name}`]])), ...settings };
}

/** Returns the name of a parameter that every release knows. */
export function earlierName(name: string): string {
  return Object.prototype.hasOwnProperty.call(EARLIER_NAMES, name) ? EARLIER_NAMES[name] : name;
}
