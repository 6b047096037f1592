import type { Size } from 'cdk8s';
import type { ClientAccount, Parameters } from '..';
import type { Check } from '../../core';
import { amountOf } from './parameter-check';

/**
 * MiB that a member needs in addition to its caches. An idle 9.7 server in a group uses 556 MiB without its buffer pool. The rest is for
 * connections.
 */
const OVERHEAD = 640;
/** MiB that the buffer pool leaves to process 1 and the preStop hook, which run in the server's container. */
const PROGRAMS = 128;
/**
 * The cache of messages that other members may have missed. MySQL's default is 1 GiB, regardless of the memory.
 *
 * @see https://dev.mysql.com/doc/refman/8.4/en/group-replication-performance-xcom-cache.html
 */
const MESSAGE_CACHE = { share: 1 / 16, min: 128, max: 1024 };
/**
 * The buffer pool, as a share of the remaining memory. The rest is for sorts, joins and temporary tables.
 *
 * @see https://dev.mysql.com/doc/refman/8.4/en/innodb-buffer-pool-resize.html
 */
const BUFFER_POOL = { share: 0.7, min: 64 };
/**
 * The largest transaction, as a share of the memory above the overhead. Each member holds several copies of it in memory while the group
 * certifies it. The maximum is MySQL's default, rounded up.
 *
 * @see https://dev.mysql.com/doc/refman/8.4/en/group-replication-limitations.html
 */
const TRANSACTION = { share: 1 / 16, min: 16, max: 144 };
/** The largest statement or value, as a share of the same memory. The server copies a row several times before any other limit applies. */
const PACKET = { share: 1 / 24, min: 10, max: 64 };
/** In-memory temporary tables of all sessions. MySQL's default depends on the memory of the node. */
const TEMPORARY_TABLES = { share: 1 / 16, min: 32, max: 1024 };
/**
 * The redo log: as large as the buffer pool, but only a small share of the volume.
 *
 * @see https://dev.mysql.com/doc/refman/8.4/en/innodb-redo-log.html
 */
const REDO_LOG = { min: 100, share: 1 / 16, max: 8192 };
/** The size of one binary log file. Only whole files expire. */
const BINARY_LOG = { share: 1 / 64, min: 16, max: 1024 };
/** Retention of binary logs. A member that was down for longer clones the data. MySQL's default of 30 days fills a volume. */
const BINARY_LOG_SECONDS = 86_400;
/**
 * The default of `max_connections`: 100 for apps, and a reserve for the system users, so that status checks and password changes work when an app
 * has exhausted its connections. Each of up to seven members has three or four connections to each other member, and more while one joins. The
 * sidecars and the controller need a few.
 */
const MAX_CONNECTIONS = 130;
const RESERVED_CONNECTIONS = 30;
/** MySQL's default number of applier threads, regardless of the cores. */
const MIN_APPLIERS = 4;
const MAX_APPLIERS = 64;
/** The server rounds the buffer pool up to whole chunks, by default of 128 MiB for each instance. The manual advises at most this many. */
const MAX_CHUNKS = 1000;
/** With less memory in MiB, MySQL's fixed buffers leave no room for transactions once the caches are full. */
const SMALL_MEMBER = 2048;
const SMALL_BUFFERS: Parameters = {
  innodb_log_buffer_size: '16M',
  performance_schema_digests_size: '1000',
  performance_schema_error_size: '0',
  performance_schema_events_statements_history_long_size: '1000',
};
/** glibc returns freed blocks of this size to the kernel. By default it raises the threshold up to 32 MiB, and keeps the copies of transactions. */
export const ALLOCATOR_ENV = { MALLOC_MMAP_THRESHOLD_: String(2 ** 20) };

/** The resources of a member. */
interface MemberResources {
  readonly memory: Size;
  readonly storage: Size;
  /** Cores. */
  readonly cpuLimit: number;
}

/** Returns the parameters that are derived from a member's resources and from the user's `overrides`. */
export function tune({ memory: given, storage, cpuLimit }: MemberResources, overrides: Parameters): Parameters {
  const memory = given.toMebibytes({ rounding: 1 });
  const disk = storage.toMebibytes({ rounding: 1 });
  const messages = shareOf(memory, MESSAGE_CACHE);
  const pool = Math.max(BUFFER_POOL.min, Math.floor((memory - OVERHEAD - PROGRAMS - messages) * BUFFER_POOL.share));
  return {
    innodb_buffer_pool_size: mebibytes(pool),
    innodb_redo_log_capacity: mebibytes(Math.max(REDO_LOG.min, Math.min(pool, Math.floor(disk * REDO_LOG.share), REDO_LOG.max))),
    temptable_max_ram: mebibytes(shareOf(memory, TEMPORARY_TABLES)),
    max_binlog_size: mebibytes(shareOf(disk, BINARY_LOG)),
    binlog_expire_logs_seconds: String(BINARY_LOG_SECONDS),
    max_allowed_packet: mebibytes(shareOf(memory - OVERHEAD, PACKET)),
    max_connections: String(MAX_CONNECTIONS),
    max_user_connections: String(connectionsPerUser(overrides.max_connections)),
    replica_parallel_workers: String(Math.min(Math.max(MIN_APPLIERS, 2 * Math.ceil(cpuLimit)), MAX_APPLIERS)),
    group_replication_message_cache_size: mebibytes(messages),
    group_replication_transaction_size_limit: mebibytes(shareOf(memory - OVERHEAD, TRANSACTION)),
  };
}

/** Returns the defaults that keep the server's real memory usage close to these validated parameters. */
export function limitOverhead(memory: Size, all: Parameters): Parameters {
  return {
    innodb_buffer_pool_chunk_size: mebibytes(Math.ceil(Number(amountOf(all.innodb_buffer_pool_size)) / 2 ** 20 / MAX_CHUNKS)),
    ...memory.toMebibytes({ rounding: 1 }) < SMALL_MEMBER && SMALL_BUFFERS,
  };
}

/** A user's own limit replaces `max_user_connections`, so it has to leave the reserve of the system users too. */
export function checkConnectionLimits(check: Check, users: ClientAccount[], all: Parameters): void {
  const max = connectionsPerUser(all.max_connections);
  check.each(users, ({ username, connectionLimit = 0 }) => check.that(connectionLimit <= max,
    `connectionLimit of the user '${username}' must be at most ${max}, which leaves connections for the system users, got ${connectionLimit}: `
    + 'lower it, or raise the parameter max_connections'));
}

/** Returns `max_user_connections` for a value of `max_connections`. An invalid value is rejected later. */
function connectionsPerUser(maxConnections: unknown): number {
  const all = Number((typeof maxConnections === 'string' ? amountOf(maxConnections) : undefined) ?? MAX_CONNECTIONS);
  return Math.max(1, all - Math.min(RESERVED_CONNECTIONS, Math.floor(all / 2)));
}

function shareOf(all: number, { share, min, max }: { share: number; min: number; max: number }): number {
  return Math.min(Math.max(Math.floor(all * share), min), max);
}

function mebibytes(size: number): string {
  return `${size}M`;
}
