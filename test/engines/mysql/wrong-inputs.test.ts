import { Size } from 'cdk8s';
import {
  AppSecret, Database, DatabaseEngine, Durability, MysqlEngineProps, MysqlImage, MysqlVersion, ReplicatedDatabaseProps, ServerTls,
} from '../../../lib';
import { aChart, aDatabase, mysql } from '../../given';

/** An invalid input and its complete error message. */
type Wrong = [what: string, props: () => Partial<ReplicatedDatabaseProps>, error: string];

/** A value without type checks, as in JavaScript. */
const untyped = (value: unknown): any => value;
const engine = (props: Partial<MysqlEngineProps>) => () => ({ engine: DatabaseEngine.mysql({ version: MysqlVersion.V9_7, ...props }) });
const parameters = (given: { [name: string]: string }) => engine({ parameters: given });
const version = (text: string) => engine({ version: MysqlVersion.of(text) });
const databases = (...list: Database[]) => () => ({ engine: mysql(), databases: list });
const KEYS = ['tls.crt', 'tls.key', 'ca.crt'];

/** Parameters that can't be set, by reason. */
const REFUSED: { [reason: string]: string[] } = {
  'is determined by durability': ['sync_binlog', 'innodb_flush_log_at_trx_commit', 'innodb_doublewrite', 'sync_relay_log'],
  'is fixed, because Group Replication depends on it': ['gtid_mode', 'log_bin', 'binlog_format', 'replica_preserve_commit_order', 'performance_schema', 'plugin_load_add'],
  'is set by the prop lowerCaseTableNames': ['lower_case_table_names'],
  'is set by the prop innodbPageSize': ['innodb_page_size'],
  'is fixed, because it controls group membership and failover': ['group_replication_consistency', 'group_replication_group_name', 'group_replication_member_weight'],
  'is managed by the sidecar of each member': ['super_read_only', 'offline_mode', 'init_file'],
  'is fixed, because the sidecar and the controller depend on it': ['autocommit', 'persisted_globals_load'],
  'is part of the identity and the network setup of a member': ['server_id', 'report_host', 'port', 'bind_address', 'skip_name_resolve', 'mysqlx_port'],
  'is part of the file layout of a member': ['datadir', 'tmpdir', 'secure_file_priv', 'slow_query_log_file'],
  'would redirect the log of the container': ['log_error'],
  'would put passwords into logs': ['log_raw'],
  'is determined by withoutTls': ['require_secure_transport'],
  'is fixed, because authentication always uses caching_sha2_password': ['authentication_policy', 'mysql_native_password', 'skip_grant_tables'],
  'is determined by tls': ['ssl_ca', 'ssl_cert'],
  'is determined by resources': ['innodb_dedicated_server', 'container_aware'],
  'is only for the manual repair of a single server': ['innodb_force_recovery'],
  'needs a keyring, which members don\'t have': ['innodb_redo_log_encrypt', 'default_table_encryption'],
  'is fixed, because it controls how members clone data': ['clone_valid_donor_list'],
};

const PARAMETERS: Wrong[] = [
  ...Object.entries(REFUSED).flatMap(([reason, names]) => names.map((name): Wrong => [`the parameter ${name}`, parameters({ [name]: 'x' }),
    `parameters: ${name} ${reason}, got 'x': leave it out`])),
  ['a parameter with a dash', parameters({ 'max-connections': '10' }),
    'parameters: \'max-connections\' isn\'t a valid parameter name: use lower-case letters, digits and \'_\''],
  ['a parameter in upper case', parameters({ Port: '3307' }),
    'parameters: \'Port\' isn\'t a valid parameter name: use lower-case letters, digits and \'_\''],
  ...[['slave_parallel_workers', 'replica_parallel_workers'], ['master_verify_checksum', 'source_verify_checksum']].map(([name, current]): Wrong => [
    `the previous name ${name}`, parameters({ [name]: '1' }), `parameters: ${name} isn't among the known parameters of MySQL: did you mean '${current}'?`]),
  ['a parameter that only a newer series has', engine({ version: MysqlVersion.V8_4, parameters: { innodb_native_foreign_keys: 'ON' } }),
    'parameters: MySQL 8.4 has no parameter innodb_native_foreign_keys, which requires 9.7 or newer: leave it out'],
  ['a parameter without a value', parameters({ init_connect: '' }),
    'parameters: init_connect must be a string on one line, got \'\''],
  ['a parameter with a second line', parameters({ init_connect: 'select 1\nport=3307' }),
    'parameters: init_connect must be a string on one line, got \'select 1\\nport=3307\''],
  ['a parameter that is a number', parameters(untyped({ max_connections: 200 })),
    'parameters: max_connections must be a string, got 200: put it in quotes'],
  ['a string that a settings file can\'t contain', parameters({ init_connect: 'select "it\'s"' }),
    'parameters: init_connect must not have both single and double quotes, got \'select "it\'s"\': use one kind'],
  ...['many', '0', '-1', '1.5', '100001', '1Z'].map((value): Wrong => [`'${value}' connections`, parameters({ max_connections: value }),
    `parameters: max_connections must be a whole number from 1 to 100000, optionally with K, M or G, got '${value}': use a number in this range`]),
  ['a number with more than 64 bits', parameters({ max_join_size: '18446744073709551616' }),
    'parameters: max_join_size must be a whole number from 1 to 18446744073709551615, optionally with K, M or G, got \'18446744073709551616\': use a number in this range'],
  ['a percentage above the maximum', parameters({ innodb_max_dirty_pages_pct: '100' }),
    'parameters: innodb_max_dirty_pages_pct must be a number from 0 to 99.999, got \'100\': use a number in this range'],
  ['an invalid boolean', parameters({ slow_query_log: 'yes' }),
    'parameters: slow_query_log must be on or off or true or false or 1 or 0, got \'yes\': use one of these'],
  ['an invalid enum value', parameters({ innodb_flush_method: 'nosync' }),
    'parameters: innodb_flush_method must be fsync or o_dsync or o_direct or o_direct_no_fsync, got \'nosync\': use one of these'],
  ['a sql_mode that changes how passwords are quoted', parameters({ sql_mode: 'STRICT_ALL_TABLES,no_backslash_escapes' }),
    'parameters: sql_mode must not have NO_BACKSLASH_ESCAPES, which changes how the system passwords are quoted, '
      + 'got \'STRICT_ALL_TABLES,no_backslash_escapes\': let the app set it in its sessions'],
  ['a buffer pool that is too large for the member', parameters({ innodb_buffer_pool_size: '1G' }),
    'parameters: innodb_buffer_pool_size, group_replication_message_cache_size add up to 1152 MiB, and a member has 1024 MiB, including the overhead of the server: '
      + 'lower them, or raise resources.memory'],
  ['a redo log that is too large for the volume', () => ({ ...parameters({ innodb_redo_log_capacity: '1G' })(), storage: { size: Size.gibibytes(1) } }),
    'parameters: innodb_redo_log_capacity is 1024 MiB, and a member\'s volume 1024 MiB, of which tables need at least half: lower it, or raise storage.size'],
  ...[
    ...['Europe/Berlim', '+14:01', '+0100'].map((zone) => ['default_time_zone', zone, 'SYSTEM, an offset from -13:59 to +14:00, or an IANA time zone', 'Europe/Berlin']),
    ...['NO_AUTO_CREATE_USER', 'ANSI, TRADITIONAL', 'ANSI,'].map((modes) => ['sql_mode', modes, 'a list of current SQL modes, separated by commas without spaces', 'TRADITIONAL']),
    ['optimizer_switch', 'mrr=yes', 'a list of optimizer flags', 'index_merge=off,mrr=on'],
    ['tls_version', 'TLSv1.1,TLSv1.2', 'a list of TLSv1.3, TLSv1.2', 'TLSv1.3'],
    ['transaction_read_only', 'ON', 'off, because Group Replication doesn\'t load otherwise', 'OFF'],
    ['lc_time_names', 'de_DE.UTF-8', 'a locale of MySQL', 'en_US'],
    ['default_tmp_storage_engine', 'MyISAM', 'an enabled storage engine', 'InnoDB'],
  ].map(([name, value, expected, example]): Wrong => [`${name}=${value}`, parameters({ [name]: value }),
    `parameters: ${name} must be ${expected}, got '${value}': use a value such as '${example}'`]),
  ['an unknown character set', parameters({ character_set_server: 'utf-8' }),
    'parameters: character_set_server must be a character set of MySQL, got \'utf-8\': use one such as \'utf8mb4\''],
  ...['utf8_general_ci', 'utf8mb4_uca1400_ai_ci'].map((name): Wrong => [`the collation ${name}`, parameters({ collation_server: name }),
    `parameters: collation_server must be a collation of utf8mb4, got '${name}': use one such as 'utf8mb4_bin', or set character_set_server too`]),
];

const OTHERS: Wrong[] = [
  ['a page size that InnoDB doesn\'t have', engine({ innodbPageSize: Size.kibibytes(12) }), 'innodbPageSize must be one of 4, 8, 16, 32, 64 KiB, got 12Ki: use one of these'],
  ['a connection limit that takes the reserve', databases({ name: 'orders', connectionLimit: 101 }),
    'connectionLimit of the user \'orders\' must be at most 100, which leaves connections for the system users, got 101: lower it, or raise the parameter max_connections'],
  ['no version', () => ({ engine: DatabaseEngine.mysql(untyped({})) }), 'DatabaseEngine.mysql(): version is missing: use one such as MysqlVersion.V9_7'],
  ['a version as a string', engine({ version: untyped('9.7.4') }),
    'the version of MySQL must be made by MysqlVersion.of(), or one such as MysqlVersion.V9_7, got \'9.7.4\''],
  ...['8.0.43', '9.6.0'].map((text): Wrong => [`MySQL ${text}, which has no long-term support`, version(text),
    `MySQL ${text.slice(0, 3)} isn't supported, got version '${text}': use one of 8.4, 9.7`]),
  ...['9.7', '', '9.7.x', 'lts'].map((text): Wrong => [`the version '${text}'`, version(text),
    `the version of MySQL must be a series and a release such as '9.7.4', got '${text}'`]),
  ['an image of another version', engine({ image: MysqlImage.official(MysqlVersion.V8_4) }),
    'the image is MySQL 8.4.13, and the version is \'9.7.4\': leave the image out, or give both the same version'],
  ['an image with a mutable tag', engine({ image: MysqlImage.of({ image: 'mysql:latest' }) }),
    'the image of MySQL must not use the tag \'latest\', which can point to a different image at any time, got \'mysql:latest\': name a version or a digest'],
  ['an image that runs as root', engine({ image: MysqlImage.of({ image: 'mysql:9.7.4', user: 0 }) }),
    'the user of the image must be a whole number from 1 to 2147483647, got 0'],
  ['an image as a string', engine({ image: untyped('mysql:9.7.4') }),
    'the image of MySQL must be made by MysqlImage.of() or MysqlImage.official(), got \'mysql:9.7.4\''],
  ['certificates as a string', engine({ tls: untyped('orders-tls') }),
    'tls must be made by ServerTls.generated() or ServerTls.fromSecret(), got \'orders-tls\''],
  ['a Secret name as a string', engine({ tls: ServerTls.fromSecret(untyped('orders-tls')) }),
    'tls: the Secret must be made by AppSecret.existing(\'orders-tls\', [\'tls.crt\', \'tls.key\', \'ca.crt\']), got \'orders-tls\''],
  ...KEYS.map((key): Wrong => [`a Secret of certificates without ${key}`, engine({ tls: ServerTls.fromSecret(AppSecret.existing('orders-tls', KEYS.filter((other) => other !== key))) }),
    `tls refers to the key '${key}' of the Secret 'orders-tls', which has ${KEYS.filter((other) => other !== key).join(', ')}: use one of these`]),
  ['too little memory', () => ({ engine: mysql(), resources: { memory: Size.mebibytes(512) } }),
    'resources.memory must be at least 896 MiB, got 512Mi: an idle MySQL server needs more than 512 MiB in addition to its buffer pool'],
  ['a durability that MySQL doesn\'t support', () => ({ engine: mysql(), durability: Durability.AVAILABLE }),
    'durability is \'available\', which mysql doesn\'t support: use zero-loss or best-effort'],
  ...['mysql', 'sys', 'performance_schema', 'information_schema'].map((name): Wrong => [`the database ${name}`, databases({ name, owner: 'clerk' }),
    `the database '${name}' belongs to MySQL: use another name`]),
  ...['root', 'actor', 'replication', 'superuser', 'provisioner'].map((owner): Wrong => [`the owner ${owner}`, databases({ name: 'orders', owner }),
    `the owner of database 'orders' can't be called '${owner}', which MySQL or its cluster needs: use another name`]),
  ['an owner of more than 32 characters', databases({ name: 'o'.repeat(33) }),
    `the owner of database '${'o'.repeat(33)}' must have at most 32 characters in MySQL, got '${'o'.repeat(33)}': use a shorter name`],
];

describe.each([['parameters', PARAMETERS], ['versions, images, certificates and databases', OTHERS]])('invalid %s of MySQL', (_, rows) => {
  test.each(rows)('rejects %s', (_what, props, error) => {
    expect(() => aDatabase(aChart(), props())).toThrow(new Error(`[shop/orders] ${error}`));
  });
});
