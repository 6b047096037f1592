import { Size, SizeRoundingBehavior } from 'cdk8s';
import { ParameterChecker, Parameters } from '..';
import { Check, quote } from '../../core';
import { checkCharacterSets } from './character-sets';
import { TABLE } from './parameters';
import { FORMATS } from './string-parameters';

/** Values are quoted with the kind of quotes that they don't contain. */
const BOTH_QUOTES = /'.*"|".*'/;
const MEBIBYTE = 2n ** 20n;

/** The server that parameters are validated for. */
interface Server {
  /** The release series: `9.7`. */
  readonly series: string;
  /** The memory limit of a member. */
  readonly memory: Size;
  /** The volume size of a member. */
  readonly storage: Size;
}

/** Validates each `given` parameter, then checks that `all` parameters, including derived ones, fit into the memory and the volume. */
export function checkParameters(check: Check, given: Parameters, all: Parameters, server: Server): void {
  MYSQL_PARAMETERS.check(check, given, {
    series: server.series,
    // members fall back to their last accepted settings
    unknown: 'unknown-parameter',
    checkFirst: (name, value) => {
      check.that(!BOTH_QUOTES.test(value), `parameters: ${name} must not have both single and double quotes, got ${quote(value)}: use one kind`);
      checkModes(check, name, value);
    },
  });
  checkCharacterSets(check, given);
  checkMemory(check, all, server);
  checkVolume(check, all, server);
}

function checkMemory(check: Check, all: Parameters, { memory: given }: Server): void {
  const memory = given.toMebibytes({ rounding: SizeRoundingBehavior.FLOOR });
  const names = ['innodb_buffer_pool_size', 'group_replication_message_cache_size', 'innodb_log_buffer_size', 'key_buffer_size'];
  const taken = names.filter((name) => all[name] !== undefined);
  const mebibytes = taken.reduce((sum, name) => sum + mebibytesOf(all[name]), 0);
  check.that(mebibytes < memory,
    `parameters: ${taken.join(', ')} add up to ${mebibytes} MiB, and a member has ${memory} MiB, including the overhead of the server: lower them, or raise resources.memory`);
}

function checkVolume(check: Check, all: Parameters, { storage: given }: Server): void {
  const storage = given.toMebibytes({ rounding: SizeRoundingBehavior.FLOOR });
  const mebibytes = mebibytesOf(all.innodb_redo_log_capacity);
  check.that(mebibytes <= storage / 2,
    `parameters: innodb_redo_log_capacity is ${mebibytes} MiB, and a member's volume ${storage} MiB, of which tables need at least half: lower it, or raise storage.size`);
}

function mebibytesOf(value: string): number {
  return Number(amountOf(value)! / MEBIBYTE);
}

/** @see https://dev.mysql.com/doc/refman/8.4/en/program-variables.html */
const INTEGER = /^(-?\d+)([KMGTPE]?)$/i;
const FRACTION = /^\d+(\.\d+)?$/;
const UNITS = ['', 'K', 'M', 'G', 'T', 'P', 'E'];
const UNIT_FACTOR = 1024n;

/** This mode changes how quoted system passwords are parsed. */
function checkModes(check: Check, name: string, value: string): void {
  check.that(name !== 'sql_mode' || !value.toUpperCase().includes('NO_BACKSLASH_ESCAPES'),
    `parameters: sql_mode must not have NO_BACKSLASH_ESCAPES, which changes how the system passwords are quoted, got ${quote(value)}: let the app set it in its sessions`);
}

/** Parses an integer with an optional unit such as `M`. Returns undefined for anything else. */
export function amountOf(value: string): bigint | undefined {
  const [, number, unit] = INTEGER.exec(value) ?? [];
  return number === undefined ? undefined : BigInt(number) * UNIT_FACTOR ** BigInt(UNITS.indexOf(unit.toUpperCase()));
}

/** Reserved parameters: the reason, and the names without a prefix such as `skip_`. */
const RESERVED: [string, string][] = [
  ['is determined by durability',
    'sync_binlog innodb_flush_log_at_trx_commit innodb_flush_log_at_timeout innodb_doublewrite innodb_log_checksums innodb_checksum_algorithm binlog_error_action sync_*'],
  ['is fixed, because Group Replication depends on it',
    'gtid_mode enforce_gtid_consistency log_bin binlog_format binlog_order_commits log_replica_updates log_slave_updates replica_preserve_commit_order '
    + 'replica_parallel_type default_storage_engine disabled_storage_engines performance_schema plugin_load plugin_load_add early_plugin_load binlog_gtid_simple_recovery '
    + 'xa_detach_on_prepare replica_exec_mode replica_skip_errors replica_type_conversions relay_log_recovery relay_log_purge relay_log_space_limit '
    + 'replication_optimize_for_static_plugin_config replication_sender_observe_commit_only replica_allow_higher_version_source'],
  ['is set by the prop lowerCaseTableNames', 'lower_case_table_names'],
  ['is set by the prop innodbPageSize', 'innodb_page_size'],
  ['is fixed, because it controls group membership and failover', 'group_replication*'],
  ['is managed by the sidecar of each member', 'read_only super_read_only offline_mode replica_start init_replica init_file'],
  ['is fixed, because the sidecar and the controller depend on it', 'autocommit persisted_globals_load terminology_use_previous'],
  ['is part of the identity and the network setup of a member',
    'server_id server_id_bits server_uuid report_* port bind_address admin_address admin_port create_admin_listener_thread socket networking name_resolve mysqlx mysqlx_*'],
  ['is part of the file layout of a member',
    'datadir basedir tmpdir pid_file plugin_dir secure_file_priv log_bin_index relay_log relay_log_index replica_load_tmpdir general_log_file slow_query_log_file '
    + 'ft_stopword_file lc_messages_dir character_sets_dir innodb_data_file_path innodb_data_home_dir innodb_directories innodb_doublewrite_dir innodb_log_group_home_dir '
    + 'innodb_redo_log_archive_dirs innodb_temp_data_file_path innodb_temp_tablespaces_dir innodb_tmpdir innodb_undo_directory innodb_buffer_pool_filename chroot user'],
  ['would redirect the log of the container', 'log_error log_error_services console daemonize'],
  ['would put passwords into logs', 'log_raw show_replica_auth_info'],
  ['would leave writes out of the replication', 'binlog_do_db binlog_ignore_db replicate_* max_binlog_dump_events sporadic_binlog_dump_fail'],
  ['makes the server exit instead of serving', 'help version initialize* validate_config'],
  ['is fixed, because authentication always uses caching_sha2_password',
    'authentication_policy default_authentication_plugin caching_sha2_* sha256_password_* mysql_native_password mysql_native_password_proxy_users '
    + 'check_proxy_users grant_tables partial_revokes'],
  ['is determined by withoutTls', 'require_secure_transport'],
  ['is determined by tls', 'ssl_* admin_ssl_* admin_tls_* auto_generate_certs tls_certificates_enforced_validation'],
  ['is determined by resources', 'innodb_dedicated_server container_aware server_memory large_pages super_large_pages'],
  ['is only for the manual repair of a single server',
    'innodb_force_recovery innodb_force_load_corrupted innodb_read_only innodb_validate_tablespace_paths tc_heuristic_recover upgrade innodb_fast_shutdown'],
  ['needs a keyring, which members don\'t have',
    'binlog_encryption binlog_rotate_encryption_master_key_at_startup default_table_encryption innodb_redo_log_encrypt innodb_undo_log_encrypt keyring_*'],
  ['is fixed, because it controls how members clone data', 'clone clone_valid_donor_list clone_ssl_* clone_block_ddl'],
];

export const MYSQL_PARAMETERS = new ParameterChecker({
  product: 'MySQL',
  table: TABLE,
  reserved: RESERVED,
  formats: FORMATS,
  ignoresCase: true,
  numbers: (unit) => unit === 'decimal'
    ? { noun: 'a number', amountOf: (value) => FRACTION.test(value) ? Number(value) : undefined }
    : { noun: 'a whole number', suffix: ', optionally with K, M or G', amountOf },
  // @see https://dev.mysql.com/doc/refman/8.4/en/option-modifiers.html
  currentName: (name) => name.replace(/^((loose|skip|disable|enable|maximum)_)+/, '').replace('slave', 'replica').replace('master', 'source'),
});
