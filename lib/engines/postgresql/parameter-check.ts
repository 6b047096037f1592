import { Size, SizeRoundingBehavior } from 'cdk8s';
import { ParameterChecker, Parameters } from '..';
import { Check, MAX_INT32, quote } from '../../core';
import { RESERVED_CONNECTIONS } from './config';
import { TABLE } from './parameters';

/** Patroni sets these itself. @see https://patroni.readthedocs.io/en/latest/patroni_configuration.html#important-rules */
const PATRONI = `archive_cleanup_command cluster_name config_file data_directory external_pid_file hba_file hot_standby ident_file
  listen_addresses port primary_conninfo primary_slot_name promote_trigger_file recovery_end_command recovery_min_apply_delay
  recovery_target recovery_target_action recovery_target_inclusive recovery_target_lsn recovery_target_name recovery_target_time
  recovery_target_timeline recovery_target_xid restore_command synchronous_standby_names wal_log_hints`;

/** Read-only parameters, each with the option of initdb that determines it. */
const INITDB = new Map(Object.entries({
  data_checksums: 'dataChecksums', lc_collate: 'locale', lc_ctype: 'locale', server_encoding: 'encoding', wal_segment_size: 'walSegmentSize',
}));

const TLS = ['ssl', 'ssl_ca_file', 'ssl_cert_file', 'ssl_key_file'];

export const POSTGRESQL_PARAMETERS = new ParameterChecker({
  product: 'PostgreSQL',
  table: TABLE,
  reserved: [
    ['belongs to Patroni', PATRONI],
    ['is decided by durability', 'fsync full_page_writes synchronous_commit'],
    ['would divert the server log from the container log', 'logging_collector'],
    ['is always scram-sha-256', 'password_encryption'],
    ['is where Patroni finds the server', 'unix_socket_directories'],
    ['determines the failover time', 'wal_receiver_timeout wal_sender_timeout'],
  ],
  names: { rule: 'lower-case letters, digits and \'_\'', pattern: /^[a-z_][a-z0-9_]*(\.[a-z_][a-z0-9_]*)?$/ },
  formats: { boolean: { rule: 'on or off', pattern: /^(on|true|yes|1|t|y|off|false|no|0|f|n)$/i } },
  ignoresCase: true,
  numbers: (unit = '') => ({
    noun: 'a number',
    suffix: unit && ` in ${unit}`,
    amountOf: (value) => /^0[0-7]+$/.test(value) ? Number.parseInt(value, 8) : amountOf(value, unit),
  }),
});

/** PostgreSQL's MAX_BACKENDS: 2^18 - 1. */
const MAX_PROCESSES = 262143;

/** Defaults of the parameters that size processes and locks: Patroni's or the library's, otherwise PostgreSQL's. */
const DEFAULTS: { [name: string]: number } = {
  max_connections: 100,
  max_locks_per_transaction: 64,
  max_prepared_transactions: 0,
  max_replication_slots: 10,
  max_wal_senders: 10,
  max_worker_processes: 8,
  autovacuum_max_workers: 3,
  // PostgreSQL 18 reserves these, whatever the number of workers
  autovacuum_worker_slots: 16,
  ...Object.fromEntries(Object.entries(RESERVED_CONNECTIONS).map(([name, number]) => [name, Number(number)])),
};
/** The autovacuum launcher, the logical replication launcher, the slot synchroniser. */
const OTHER_PROCESSES = 3;
/** The shared memory that a lock and a process take, rounded up. */
const BYTES_PER_LOCK = 300;
const BYTES_PER_PROCESS = 20_000;
/** The least that a server process takes when it has run queries. */
const MEBIBYTES_PER_CONNECTION = 2;
/** A base backup uses two WAL senders: for the data, and for the WAL written meanwhile. */
const SENDERS_PER_BASE_BACKUP = 2;
/** A base backup may use a temporary slot. */
const SLOTS_PER_BASE_BACKUP = 1;
/** Patroni silently replaces a lower `wal_keep_size` with its default. */
const MIN_KEPT_MEBIBYTES = 16;
const MAX_MEBIBYTES = 2147483647;

/**
 * The parameters that all members share. Patroni silently replaces a lower or non-numeric value with its default.
 *
 * @see https://github.com/patroni/patroni/blob/master/patroni/postgresql/config.py (CMDLINE_OPTIONS)
 */
const SHARED = new ParameterChecker({
  product: 'Patroni',
  table: `
25..${MAX_PROCESSES}: max_connections
32..${MAX_INT32}: max_locks_per_transaction
0..${MAX_PROCESSES}: max_prepared_transactions
4..${MAX_PROCESSES}: max_replication_slots
3..${MAX_PROCESSES}: max_wal_senders
2..${MAX_PROCESSES}: max_worker_processes
on|off: track_commit_timestamp
replica|logical: wal_level`,
});

/** The facts that parameters are checked against. */
interface Server {
  /** The major version: `17`. */
  readonly major: string;
  readonly members: number;
  /** The memory of one member. */
  readonly memory: Size;
  /** Whether members fall back to the previous value of a parameter that the server rejects. */
  readonly hasFallback?: boolean;
}

/** Reports a problem with parameters unless the condition holds. */
type Report = (holds: boolean, message: string) => void;

/** Checks each value for the version, and then against the other values, the number of members and their memory. */
export function checkParameters(check: Check, parameters: Parameters, server: Server): void {
  // an error only if the server wouldn't run
  const id = server.hasFallback ? 'postgresql-invalid-parameter' : undefined;
  const report: Report = (holds, message) => id === undefined ? check.that(holds, message) : check.should(holds, id, message);
  const accepted = POSTGRESQL_PARAMETERS.check(check, parameters, {
    series: server.major,
    unknown: id,
    invalid: id,
    isCheckedElsewhere: (name) => name.includes('.') || INITDB.has(name),
    checkFirst: (name, value) => checkParameter(check, report, name, value),
  });
  const valid = Object.fromEntries(Object.entries(accepted).filter(([, value]) => !OCTAL.test(value)));
  const numberOf = (name: string) => Number(valid[name] ?? DEFAULTS[name]);
  checkReserved(check, numberOf);
  checkProcesses(check, numberOf, server);
  checkStreams(report, numberOf, server);
  checkBuffers(report, valid, server);
  warnOfConnections(check, valid, server);
}

function checkParameter(check: Check, report: Report, name: string, value: string): void {
  const refusal = (reason: string): string => `parameters: ${name} ${reason}, got ${quote(value)}: leave it out`;
  check.that(!TLS.includes(name), refusal('follows from tls'));
  check.that(!INITDB.has(name), refusal(`is set at bootstrap by initdb.${INITDB.get(name)}`));
  if (SHARED.has(name)) {
    SHARED.check(check, { [name]: value });
  }
  report(!OCTAL.test(value) || MODES.includes(name) || name.includes('.'),
    `parameters: ${name} begins with a zero, so that PostgreSQL takes it for octal, got ${quote(value)}: leave the zero out`);
  if (name === 'wal_keep_size') {
    const kept = amountOf(value, 'MB') ?? -1;
    report(kept >= MIN_KEPT_MEBIBYTES && kept <= MAX_MEBIBYTES,
      `parameters: wal_keep_size must be a size of at least 16MB, got ${quote(value)}: use one such as '1GB'`);
  }
}

type NumberOf = (name: string) => number;

/** Returns the connections that `max_connections` leaves for users other than the system's. */
export function connectionsForClients(parameters: Parameters): number {
  const numberOf: NumberOf = (name) => Number(parameters[name] ?? DEFAULTS[name]);
  return Object.keys(RESERVED_CONNECTIONS).reduce((rest, name) => rest - numberOf(name), numberOf('max_connections'));
}

function checkReserved(check: Check, numberOf: NumberOf): void {
  const [superuser, reserved, all] = ['superuser_reserved_connections', 'reserved_connections', 'max_connections'].map(numberOf);
  check.that(superuser + reserved < all,
    `parameters: superuser_reserved_connections (${superuser}) and reserved_connections (${reserved}) must be less than max_connections (${all}) together: no app could connect, so reserve fewer`);
}

function checkProcesses(check: Check, numberOf: NumberOf, { memory: given }: Server): void {
  const names = ['max_connections', 'max_wal_senders', 'max_worker_processes'];
  const workers = Math.max(numberOf('autovacuum_max_workers'), numberOf('autovacuum_worker_slots'));
  const processes = names.reduce((sum, name) => sum + numberOf(name), workers + OTHER_PROCESSES);
  check.that(processes <= MAX_PROCESSES,
    `parameters: ${names.join(', ')} and the autovacuum workers must come to at most ${MAX_PROCESSES}, got ${processes}: the server wouldn't start, so lower one`);
  const owners = numberOf('max_connections') + numberOf('max_prepared_transactions');
  const mebibytes = Math.ceil((numberOf('max_locks_per_transaction') * owners * BYTES_PER_LOCK + (processes + owners) * BYTES_PER_PROCESS) / 2 ** 20);
  const memory = given.toMebibytes({ rounding: SizeRoundingBehavior.FLOOR });
  check.that(mebibytes <= memory,
    `parameters: max_connections, max_locks_per_transaction and max_prepared_transactions take about ${mebibytes} MiB of shared memory, and a member has ${memory} MiB: lower them, or raise resources.memory`);
}

function warnOfConnections(check: Check, { max_connections: given }: Parameters, { memory }: Server): void {
  const fitting = Math.floor(memory.toMebibytes({ rounding: SizeRoundingBehavior.FLOOR }) / MEBIBYTES_PER_CONNECTION);
  check.should(!(Number(given) > Math.max(fitting, DEFAULTS.max_connections)), 'too-many-connections',
    `parameters: max_connections is ${given}, and ${memory.asString()} hold about ${fitting} busy connections, `
    + 'so a member can be OOM-killed: lower it and add a pooler (docs/how-to/pooler.md), or raise resources.memory');
}

function checkBuffers(report: Report, { shared_buffers: given }: Parameters, { memory }: Server): void {
  const [blocks, all] = [given === undefined ? 0 : amountOf(given, '8kB')!, memory.toKibibytes({ rounding: SizeRoundingBehavior.FLOOR }) / 8];
  report(blocks < all,
    `parameters: shared_buffers must be less than resources.memory (${memory.asString()}), got ${quote(given)}: lower it, or raise resources.memory`);
}

function checkStreams(report: Report, numberOf: NumberOf, { members }: Server): void {
  const others = members - 1;
  for (const [name, more, what] of [['max_wal_senders', SENDERS_PER_BASE_BACKUP, 'streams'], ['max_replication_slots', SLOTS_PER_BASE_BACKUP, 'slots']] as const) {
    report(others === 0 || numberOf(name) >= others + more,
      `parameters: ${name} must be at least ${others + more}, got ${numberOf(name)}: ${members} members need ${others} ${what}, and a base backup ${more} more`);
  }
}

/** @see https://www.postgresql.org/docs/current/config-setting.html#CONFIG-SETTING-NAMES-VALUES */
const SIZES: { [unit: string]: number } = { 'B': 1, 'kB': 2 ** 10, 'MB': 2 ** 20, 'GB': 2 ** 30, 'TB': 2 ** 40, '8kB': 2 ** 13, '16MB': 2 ** 24 };
const TIMES: { [unit: string]: number } = { us: 0.001, ms: 1, s: 1000, min: 60_000, h: 3_600_000, d: 86_400_000 };
const NUMBER = /^([-+]?(?:\d+(?:\.\d*)?|\.\d+)(?:[eE][-+]?\d+)?)\s*([A-Za-z]*)$/;
const ON = ['on', 'true', 'yes', '1', 't', 'y'];
/** A number that begins with a zero is octal to PostgreSQL. */
const OCTAL = /^[-+]?0\d+\s*[A-Za-z]*$/;
/** File modes, for which octal is intended. */
const MODES = ['log_file_mode', 'unix_socket_permissions'];

/** Whether the value of a boolean parameter is true. */
export function isOn(value = 'off'): boolean {
  return ON.includes(value.toLowerCase());
}

/** Converts a value to a unit as PostgreSQL does. Returns undefined if it isn't a number, or has an incompatible unit. */
export function amountOf(value: string, unit: string): number | undefined {
  const [, number, given] = NUMBER.exec(value.trim()) ?? [];
  const units = unit in SIZES ? SIZES : unit in TIMES ? TIMES : {};
  if (number === undefined || (given !== '' && units[given] === undefined)) {
    return undefined;
  }
  return given === '' ? Number(number) : Math.round(Number(number) * units[given] / units[unit] * 1000) / 1000;
}
