import { ParameterChecker, Parameters, ValueFormat } from '..';
import { Check, quote } from '../../core';

const UNITS: { [unit: string]: number } = { '': 1, 'k': 1e3, 'kb': 2 ** 10, 'm': 1e6, 'mb': 2 ** 20, 'g': 1e9, 'gb': 2 ** 30 };
const SIZE = '\\d{1,12}(?:[kmg]b?)?';

/** Returns NaN for an invalid size. */
export function bytesOf(size: string): number {
  const [, number, unit = ''] = /^(\d{1,15})([kmg]b?)?$/i.exec(size) ?? [];
  return Number(number) * UNITS[unit.toLowerCase()];
}

const size = (min: string): ValueFormat => ({
  rule: `a size of at least ${min}`,
  example: '64mb',
  pattern: { test: (value) => bytesOf(value) >= bytesOf(min) && Number.isSafeInteger(bytesOf(value)) },
});
const BUFFER = `(normal|replica|pubsub) ${SIZE} ${SIZE} \\d{1,9}`;

/** The parameters that users can set, with the limits of the server's `config.c`. */
const TABLE = `
yes|no: activedefrag activerehashing aof-rewrite-incremental-fsync aof-timestamp-enabled extended-redis-compatibility
  hide-user-data-from-log latency-tracking lazyfree-lazy-eviction lazyfree-lazy-expire lazyfree-lazy-server-del lazyfree-lazy-user-del
  lazyfree-lazy-user-flush no-appendfsync-on-rewrite rdbcompression repl-disable-tcp-nodelay replica-lazy-flush
  tls-prefer-server-ciphers tls-session-caching
0..2147483647: acllog-max-len auto-aof-rewrite-percentage busy-reply-threshold commandlog-large-reply-max-len
  commandlog-large-request-max-len commandlog-slow-execution-max-len hash-max-listpack-entries latency-monitor-threshold lfu-decay-time
  lfu-log-factor list-compress-depth repl-backlog-ttl repl-diskless-sync-delay set-max-intset-entries set-max-listpack-entries
  set-max-listpack-value stream-node-max-entries tcp-backlog tcp-keepalive timeout tls-session-cache-size tls-session-cache-timeout
  tracking-table-max-keys zset-max-listpack-entries
-1..2147483647: commandlog-execution-slower-than commandlog-reply-larger-than commandlog-request-larger-than
1..2147483647: active-defrag-max-scan-fields
1..99: active-defrag-cycle-max active-defrag-cycle-min
0..1000: active-defrag-threshold-lower active-defrag-threshold-upper
1..1000: max-new-connections-per-cycle max-new-tls-connections-per-cycle
1..10: active-expire-effort
1..500: hz
1..128: io-threads
1..1024: databases
# replicas, Sentinels and the sidecar take up to 30
100..1000000: maxclients
# above the ten seconds between the pings of a primary
11..2147483647: repl-timeout
-5..2147483647: list-max-listpack-size
1..64: maxmemory-samples
0..100: maxmemory-eviction-tenacity
<size>: auto-aof-rewrite-min-size hash-max-listpack-value hll-sparse-max-bytes stream-node-max-bytes zset-max-listpack-value
<buffer>: active-defrag-ignore-bytes client-query-buffer-limit proto-max-bulk-len repl-backlog-size
<memory>: maxmemory
<share>: maxmemory-clients
<limits>: client-output-buffer-limit
<events>: notify-keyspace-events
noeviction|allkeys-lru|allkeys-lfu|allkeys-random|volatile-lru|volatile-lfu|volatile-random|volatile-ttl: maxmemory-policy
always|everysec|no: appendfsync
debug|verbose|notice|warning|nothing: loglevel
legacy|logfmt|json: log-format
legacy|iso8601|milliseconds: log-timestamp-format
TLSv1.2|TLSv1.3|TLSv1.2+TLSv1.3: tls-protocols
`;

const CURRENT_NAMES = new Map([
  ['lua-time-limit', 'busy-reply-threshold'],
  ['slowlog-log-slower-than', 'commandlog-execution-slower-than'],
  ['slowlog-max-len', 'commandlog-slow-execution-max-len'],
]);

export const VALKEY_PARAMETERS = new ParameterChecker({
  product: 'Valkey',
  table: TABLE,
  reserved: [
    ['follows from the purpose', 'save appendonly', 'set purpose'],
    ['follows from the accounts', 'requirepass user aclfile acl-pubsub-default rename-command', 'set accounts of the store'],
    ['follows from the certificate', 'tls-port tls-replication tls-auth-clients* tls-auto-reload-interval tls-*-file tls-*-dir', 'set tls'],
    ['limits the loss in a partition, and follows from purpose and failoverAfter', 'min-replicas-*', 'set those'],
    ['is for cluster mode, and the members use Sentinel', 'cluster-*'],
    ['is set by the library', 'port bind* protected-mode unixsocket* dir *filename appenddirname daemonize logfile include aof-load-truncated'],
    ['is managed for the failover', 'replicaof replica-priority replica-announce* replica-read-only primaryuser primaryauth repl-diskless-load'],
  ],
  names: { rule: 'lower-case letters, digits and \'-\'', pattern: /^[\w-]+$/ },
  formats: {
    size: size('0'),
    buffer: size('1mb'),
    memory: size('8mb'),
    share: { rule: 'a size, or a share of maxmemory', example: '10%', pattern: new RegExp(`^(${SIZE}|(100|[1-9]?\\d)%)$`, 'i') },
    limits: { rule: 'classes with their limits', example: 'pubsub 32mb 8mb 60', pattern: new RegExp(`^${BUFFER}( ${BUFFER})*$`, 'i') },
    events: { rule: 'letters of KEg$lshzxetdmnA', example: 'Ex', pattern: /^[KEg$lshzxetdmnA]+$/ },
  },
  currentName: (name) => CURRENT_NAMES.get(name) ?? name.replace('slave', 'replica').replace('master', 'primary'),
});

/** The parameters that the server reads only at its start. */
export const AT_STARTUP = ['databases', 'io-threads', 'tcp-backlog'];

/** Checks the names and values of the user's parameters. An unknown name is an error, because no member could restart with it. */
export function checkParameters(check: Check, parameters: Parameters, isCache: boolean, hasTls: boolean): void {
  VALKEY_PARAMETERS.check(check, parameters);
  check.each(Object.entries(parameters), ([name, value]) => {
    check.that(!isCache || !/append|aof/.test(name),
      `parameters: ${name} has no effect in a cache, which has no append-only file: leave it out, or use ValkeyPurpose.DATA`);
    check.that(hasTls || !name.startsWith('tls-'), `parameters: ${name} has no effect without tls: set tls, or leave it out`);
    check.that(isCache || name !== 'maxmemory-policy' || value === 'noeviction',
      `parameters: maxmemory-policy must be noeviction with ValkeyPurpose.DATA, got ${quote(value)}, which evicts jobs `
      + 'and their locks: keep the cache in a second store with ValkeyPurpose.CACHE');
  });
}
