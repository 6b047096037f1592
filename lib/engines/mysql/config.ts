import { Parameters, ServerTls } from '..';

/** Mount paths of a member's configuration, socket and data. */
export const CONFIG_PATH = '/etc/member';
export const RUN_PATH = '/run/mysqld';
export const DATA_PATH = '/data';

/** Options that get the prefix `loose_`, because an unknown option stops the server: `--initialize` loads no plugins, and some builds lack NUMA. */
const LOOSE = ['group_replication_', 'clone_', 'innodb_numa_interleave'];

/** Defaults that differ from MySQL's, so that the owner of a database can run the usual migrations. */
const DEFAULTS: Parameters = {
  // triggers and functions would require SUPER, which protects only statement-based replication
  log_bin_trust_function_creators: 'ON',
  // MySQL's default without NO_ENGINE_SUBSTITUTION: ENGINE=MyISAM creates an InnoDB table with a warning
  sql_mode: 'ONLY_FULL_GROUP_BY,STRICT_TRANS_TABLES,NO_ZERO_IN_DATE,NO_ZERO_DATE,ERROR_FOR_DIVISION_BY_ZERO',
};

/**
 * Settings that `parameters` can't override, because Group Replication or the durability depends on them.
 *
 * @see https://dev.mysql.com/doc/refman/8.4/en/group-replication-configuring-instances.html
 * @see https://dev.mysql.com/doc/refman/8.4/en/group-replication-options.html
 */
const FIXED: { [name: string]: string } = {
  socket: `${RUN_PATH}/mysqld.sock`,
  pid_file: `${RUN_PATH}/mysqld.pid`,
  // large transactions, sorts and ALTER TABLE write temporary files: in /tmp, they would get the pod evicted
  tmpdir: `${DATA_PATH}/tmp`,
  // clients can't read or write files on the server
  secure_file_priv: 'NULL',
  mysqlx: 'OFF',
  gtid_mode: 'ON',
  enforce_gtid_consistency: 'ON',
  log_bin: 'binlog',
  sync_binlog: '1',
  innodb_flush_log_at_trx_commit: '1',
  // the group doesn't replicate these engines, so only one member would have their rows
  disabled_storage_engines: 'MyISAM,BLACKHOLE,FEDERATED,ARCHIVE',
  require_secure_transport: 'ON',
  skip_replica_start: 'ON',
  // avoids a reverse DNS lookup for each connection
  skip_name_resolve: 'ON',
  // containers aren't allowed to set a NUMA memory policy
  innodb_numa_interleave: 'OFF',
  // one port for clients and members, with TLS
  group_replication_communication_stack: 'MYSQL',
  group_replication_ssl_mode: 'REQUIRED',
  group_replication_recovery_use_ssl: 'ON',
  group_replication_recovery_get_public_key: 'ON',
  // the sidecar starts Group Replication, and sets the seeds
  group_replication_start_on_boot: 'OFF',
  group_replication_bootstrap_group: 'OFF',
  group_replication_single_primary_mode: 'ON',
  // a new primary holds queries until it has applied all acknowledged writes
  group_replication_consistency: 'BEFORE_ON_PRIMARY_FAILOVER',
  // expels a member as soon as it is suspected, which takes five seconds (group.py raises this while only one member has all data)
  group_replication_member_expel_timeout: '0',
  // a minority leaves the group, so that its blocked transactions fail
  group_replication_unreachable_majority_timeout: '10',
  group_replication_autorejoin_tries: '0',
  group_replication_exit_state_action: 'OFFLINE_MODE',
  group_replication_recovery_retry_count: '5',
  group_replication_recovery_reconnect_interval: '5',
};
/**
 * Server certificates, which clients verify. Members authenticate each other by password: if they verified certificates, a member couldn't join
 * while the certificates or their CA are being replaced.
 *
 * @see https://dev.mysql.com/doc/refman/8.4/en/using-encrypted-connections.html
 */
const CERTIFICATES = { ssl_cert: ServerTls.CERTIFICATE, ssl_key: ServerTls.KEY, ssl_ca: ServerTls.AUTHORITY };
const PLUGINS = ['group_replication.so', 'mysql_clone.so'];

/** Returns the content of `my.cnf`. `hasCertificates`: whether the certificates come from a Secret. `requiresTls`: of all users. */
export function myCnf(parameters: Parameters, hasCertificates: boolean, requiresTls = true): string {
  const transport = { require_secure_transport: requiresTls ? 'ON' : 'OFF' };
  const settings = { ...sorted({ ...DEFAULTS, ...parameters }), ...FIXED, ...transport, ...(hasCertificates ? CERTIFICATES : {}) };
  return [
    '[mysqld]',
    ...PLUGINS.map((plugin) => `plugin_load_add=${plugin}`),
    ...Object.entries(settings).map(([name, value]) => `${LOOSE.some((prefix) => name.startsWith(prefix)) ? 'loose_' : ''}${name}=${quoted(value)}`),
    '',
  ].join('\n');
}

function sorted(parameters: Parameters): Parameters {
  return Object.fromEntries(Object.entries(parameters).sort(([a], [b]) => a < b ? -1 : 1));
}

/** Quotes a value that has special characters. @see https://dev.mysql.com/doc/refman/8.4/en/option-files.html */
function quoted(value: string): string {
  const quotes = value.includes('"') ? '\'' : '"';
  return /^[\w.,:/+-]*$/.test(value) ? value : `${quotes}${value.replace(/\\/g, '\\\\')}${quotes}`;
}
