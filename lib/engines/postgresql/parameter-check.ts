import { Size, SizeRoundingBehavior } from 'cdk8s';
import { Parameters, checkParameterText } from '..';
import { Check, MAX_INT32, quote } from '../../core';
import { RESERVED_CONNECTIONS } from './config';
import { KnownParameter, knownParameter } from './parameters';

/** Patroni sets these itself. @see https://patroni.readthedocs.io/en/latest/patroni_configuration.html#important-rules */
const PATRONI = [
  'archive_cleanup_command', 'cluster_name', 'config_file', 'data_directory', 'external_pid_file', 'hba_file', 'hot_standby', 'ident_file',
  'listen_addresses', 'port', 'primary_conninfo', 'primary_slot_name', 'promote_trigger_file', 'recovery_end_command', 'recovery_min_apply_delay',
  'recovery_target', 'recovery_target_action', 'recovery_target_inclusive', 'recovery_target_lsn', 'recovery_target_name', 'recovery_target_time',
  'recovery_target_timeline', 'recovery_target_xid', 'restore_command', 'synchronous_standby_names', 'wal_log_hints',
];

/** Read-only parameters, each with the option of initdb that determines it. */
const INITDB = { data_checksums: 'dataChecksums', lc_collate: 'locale', lc_ctype: 'locale', server_encoding: 'encoding', wal_segment_size: 'walSegmentSize' };

const TLS = ['ssl', 'ssl_ca_file', 'ssl_cert_file', 'ssl_key_file'];

/** Parameters that the library's guarantees depend on, each with the reason why it can't be set. */
const LIBRARY = new Map([
  ...Object.entries(INITDB).map(([name, option]): [string, string] => [name, `is set at bootstrap by initdb.${option}`]),
  ['fsync', 'is decided by durability'],
  ['full_page_writes', 'is decided by durability'],
  ['logging_collector', 'would divert the server log from the container log'],
  ['password_encryption', 'is always scram-sha-256'],
  ...TLS.map((name): [string, string] => [name, 'follows from tls']),
  ['synchronous_commit', 'is decided by durability'],
  ['unix_socket_directories', 'is where Patroni finds the server'],
  ['wal_receiver_timeout', 'determines the failover time'],
  ['wal_sender_timeout', 'determines the failover time'],
]);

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
/** A base backup uses two WAL senders: for the data, and for the WAL written meanwhile. */
const SENDERS_PER_BASE_BACKUP = 2;
/** A base backup may use a temporary slot. */
const SLOTS_PER_BASE_BACKUP = 1;
/** Patroni silently replaces a lower `wal_keep_size` with its default. */
const MIN_KEPT_MEBIBYTES = 16;
const MAX_MEBIBYTES = 2147483647;

/**
 * Ranges of the numeric parameters that all members share. Patroni silently replaces a lower or non-numeric value with its default.
 *
 * @see https://github.com/patroni/patroni/blob/master/patroni/postgresql/config.py (CMDLINE_OPTIONS)
 */
const NUMBERS = new Map([
  ['max_connections', [25, MAX_PROCESSES]],
  ['max_locks_per_transaction', [32, MAX_INT32]],
  ['max_prepared_transactions', [0, MAX_PROCESSES]],
  ['max_replication_slots', [4, MAX_PROCESSES]],
  ['max_wal_senders', [3, MAX_PROCESSES]],
  ['max_worker_processes', [2, MAX_PROCESSES]],
]);

/** Values of the enum parameters that all members share. */
const ENUMS = new Map([
  ['track_commit_timestamp', ['on', 'off']],
  ['wal_level', ['replica', 'logical']],
]);

const NAME = /^[a-z_][a-z0-9_]*(\.[a-z_][a-z0-9_]*)?$/;

/** The facts that parameters are checked against. */
interface Server {
  /** The major version: `17`. */
  readonly major: string;
  readonly members: number;
  /** The memory of one member. */
  readonly memory: Size;
  /** Whether members fall back to the previous value of a parameter that the server rejects. */
  readonly hasFallback?: boolean;
  /** Whether the prop `tls` sets the parameters of TLS. */
  readonly hasTls?: boolean;
}

/** Reports a problem with parameters unless the condition holds. */
type Report = (holds: boolean, message: string) => void;

/** Checks each value for the version, and then against the other values, the number of members and their memory. */
export function checkParameters(check: Check, parameters: Parameters, server: Server): void {
  check.map('parameters', parameters);
  // an error only if the server wouldn't run
  const report: Report = (holds, message) =>
    server.hasFallback ? check.should(holds, 'postgresql-invalid-parameter', message) : check.that(holds, message);
  const valid = { ...parameters };
  for (const [name, value] of Object.entries(parameters)) {
    check.that(NAME.test(name), `parameters: '${name}' isn't a valid parameter name: use lower-case letters, digits and '_'`);
    check.that(!PATRONI.includes(name), `parameters: ${name} belongs to Patroni, got ${quote(value)}: leave it out`);
    const reserved = `parameters: ${name} ${LIBRARY.get(name)}, got ${quote(value)}: leave it out`;
    // the first release had neither `initdb` nor `tls`, and accepted these
    if (Object.keys(INITDB).includes(name) || (TLS.includes(name) && !server.hasTls)) {
      report(false, reserved);
    } else {
      check.that(!LIBRARY.has(name), reserved);
    }
    checkParameterText(check, name, value);
    checkShared(check, report, name, value);
    const problem = problemWithValue(name, value, server.major);
    if (problem !== undefined) {
      report(false, `parameters: ${problem}`);
      delete valid[name];
    }
  }
  const numberOf = (name: string) => Number(valid[name] ?? DEFAULTS[name]);
  checkReserved(check, numberOf);
  checkProcesses(check, numberOf, server);
  checkStreams(report, numberOf, server);
  checkBuffers(report, valid, server);
}

function checkShared(check: Check, report: Report, name: string, value: string): void {
  const [min, max] = NUMBERS.get(name) ?? [];
  check.that(min === undefined || (/^(0|[1-9]\d*)$/.test(value) && Number(value) >= min && Number(value) <= max),
    `parameters: ${name} must be a whole number from ${min} to ${max}, got ${quote(value)}`);
  const values = ENUMS.get(name);
  check.that(values === undefined || values.includes(value), `parameters: ${name} must be ${values?.join(' or ')}, got ${quote(value)}`);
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
const ON_OR_OFF = [...ON, 'off', 'false', 'no', '0', 'f', 'n'];
/** A number that begins with a zero is octal to PostgreSQL. */
const OCTAL = /^[-+]?0\d+\s*[A-Za-z]*$/;
/** File modes, for which octal is intended. */
const MODES = ['log_file_mode', 'unix_socket_permissions'];

/** Whether the value of a boolean parameter is true. */
export function isOn(value = 'off'): boolean {
  return ON.includes(value.toLowerCase());
}

/** Compares a value with the parameter's definition in a major version. */
function problemWithValue(name: string, value: string, major: string): string | undefined {
  if (name.includes('.')) {
    // a parameter of an extension: only the server can check it
    return undefined;
  }
  const known = knownParameter(name);
  const own = known.find(({ majors: [first, last] }) => Number(major) >= first && Number(major) <= last);
  if (own === undefined) {
    return problemWithName(name, major, known);
  }
  const { number, values } = own;
  const got = `got ${quote(value)}`;
  if (!MODES.includes(name) && OCTAL.test(value)) {
    return `${name} begins with a zero, so that PostgreSQL takes it for octal, ${got}: leave the zero out`;
  }
  if (number !== undefined) {
    const amount = amountOf(value, number.unit);
    if (amount === undefined || amount < number.min || amount > number.max) {
      const unit = number.unit === '-' ? '' : ` in ${number.unit}`;
      return `${name} must be a number from ${number.min} to ${number.max}${unit}, ${got}: use a number in this range`;
    }
  }
  const words = values && [...values, ...(values.includes('on') ? ON_OR_OFF : [])];
  return words === undefined || words.some((word) => word.toLowerCase() === value.toLowerCase())
    ? undefined : `${name} must be ${values!.join(' or ')}, ${got}: use one of these`;
}

/** For a parameter that a major version lacks. `known`: its definitions in other versions. */
function problemWithName(name: string, major: string, known: KnownParameter[]): string {
  if (known.length === 0) {
    return `PostgreSQL has no parameter ${name}: correct the name; those of extensions have a dot, `
      + 'as in \'pg_stat_statements.max\'';
  }
  const [first, last] = known[0].majors;
  const majors = first > Number(major) ? `${first} and newer` : `${last} and older`;
  return `PostgreSQL ${major} has no parameter ${name}, which is of ${majors}: leave it out`;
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
