import { Size, SizeRoundingBehavior } from 'cdk8s';

/** Settings of `rabbitmq.conf` by their names. */
export interface Settings {
  readonly [name: string]: string;
}

/** The resources of a member. */
export interface MemberResources {
  readonly memory: Size;
  readonly storage: Size;
}

/**
 * The memory high watermark, above which publishers are blocked. The rest is for the garbage collector, which can briefly double the usage, and for
 * CLI tools. This is the server's default ratio, applied to the container's limit.
 *
 * @see https://www.rabbitmq.com/docs/memory
 */
const MEMORY = 0.6;
/**
 * The write-ahead log that all quorum queues of a member share. Entries that aren't in segment files yet need up to three times their size in memory.
 * A full log is copied to these files before it is deleted, so it is no larger than the disk space that is kept free.
 *
 * @see https://www.rabbitmq.com/docs/quorum-queues#resource-use
 */
const LOG = { share: 1 / 8, min: 64, max: 512 };
/**
 * The free disk space limit as a share of the volume, at most the size of the memory. Below it publishers are blocked, and messages in flight fit.
 *
 * @see https://www.rabbitmq.com/docs/production-checklist#resource-limits-disk-space
 */
const DISK = 1 / 5;
/** In seconds. A lost client is detected after twice this time. @see https://www.rabbitmq.com/docs/heartbeats#heartbeats-timeout */
const HEARTBEAT = 20;
/** In milliseconds, the server's default. An unacknowledged message is then redelivered. @see https://www.rabbitmq.com/docs/consumers#acknowledgement-timeout */
const CONSUMER_TIMEOUT = 1_800_000;
/** Per connection. More channels are usually a leak. @see https://www.rabbitmq.com/docs/production-checklist#channels */
const CHANNELS = 128;
/** A connection needs about 100 KiB. @see https://www.rabbitmq.com/docs/networking#tuning-for-large-number-of-connections */
const CONNECTIONS_PER_MIB = 2;

/** Derives settings from a member's resources. `parameters` override them. */
export function tune({ memory: given, storage }: MemberResources): Settings {
  const memory = given.toMebibytes({ rounding: SizeRoundingBehavior.FLOOR });
  const disk = storage.toMebibytes({ rounding: SizeRoundingBehavior.FLOOR });
  const free = Math.floor(Math.min(memory, disk * DISK));
  return {
    'vm_memory_high_watermark.absolute': `${Math.floor(memory * MEMORY)}MiB`,
    'disk_free_limit.absolute': `${free}MiB`,
    'raft.wal_max_size_bytes': String(Math.min(Math.max(Math.floor(memory * LOG.share), LOG.min), LOG.max, free) * 2 ** 20),
    'heartbeat': String(HEARTBEAT),
    'consumer_timeout': String(CONSUMER_TIMEOUT),
    'channel_max': String(CHANNELS),
    'connection_max': String(memory * CONNECTIONS_PER_MIB),
  };
}
