import { Chart, Size } from 'cdk8s';
import { AppSecret, DatabaseEngine, PostgresVersion, ReplicatedDatabaseProps, ServerTls } from '../../lib';
import { aDatabase, postgresql } from '../given';
import { Row, database, testRejected, testWarned, untyped } from './table';

const parameters = (given: unknown, props: Partial<ReplicatedDatabaseProps> = {}) => (chart: Chart) =>
  aDatabase(chart, { engine: postgresql(untyped(given)), ...props });
const tls = ServerTls.fromSecret(AppSecret.existing('certificate', ['tls.crt', 'tls.key', 'ca.crt']));
const version = (text: string) => database({ engine: DatabaseEngine.postgresql({ version: PostgresVersion.of(text) }) });

testRejected('invalid parameters and versions', [
  ...['port', 'synchronous_standby_names', 'data_directory', 'primary_conninfo'].map((name): Row => [`the parameter ${name}, which Patroni sets`, parameters({ [name]: 'x' }),
    `[shop/orders] parameters: ${name} belongs to Patroni, got 'x': leave it out`]),
  ...['fsync', 'full_page_writes', 'synchronous_commit'].map((name): Row => [`the parameter ${name}, which would weaken the durability`, parameters({ [name]: 'off' }),
    `[shop/orders] parameters: ${name} is decided by durability, got 'off': leave it out`]),
  ['a parameter with a dash', parameters({ 'work-mem': '4MB' }),
    '[shop/orders] parameters: \'work-mem\' isn\'t a valid parameter name: use lower-case letters, digits and \'_\''],
  ['a parameter in upper case, which would override one of Patroni', parameters({ Port: '5433' }),
    '[shop/orders] parameters: \'Port\' isn\'t a valid parameter name: use lower-case letters, digits and \'_\''],
  ['a parameter without a value', parameters({ work_mem: '' }), '[shop/orders] parameters: work_mem must be a string on one line, got \'\''],
  ['a parameter with a line break', parameters({ log_line_prefix: '%m\nport = 5433' }),
    '[shop/orders] parameters: log_line_prefix must be a string on one line, got \'%m\\nport = 5433\''],
  ['a parameter that is a number', parameters(untyped({ max_connections: 200 })),
    '[shop/orders] parameters: max_connections must be a string, got 200: put it in quotes'],
  ['a version that is no longer supported', version('15.9'),
    '[shop/orders] PostgreSQL 15 isn\'t supported, got version \'15.9\': use one of 16, 17, 18'],
  ['a version without a minor', version('17'), '[shop/orders] the version of PostgreSQL must be a major and a minor such as \'17.12\', got \'17\''],
  ['a version with a letter', version('17.x'),
    '[shop/orders] the version of PostgreSQL must be a major and a minor such as \'17.12\', got \'17.x\''],
  ...['many', '0', '-5', '1.5'].map((value): Row => [`'${value}' connections`, parameters({ max_connections: value }),
    `[shop/orders] parameters: max_connections must be a whole number from 25 to 262143, got '${value}': use a number in this range`]),
  ['a max_connections below Patroni\'s minimum', parameters({ max_connections: '10' }),
    '[shop/orders] parameters: max_connections must be a whole number from 25 to 262143, got \'10\': use a number in this range'],
  ['fewer WAL senders than members', parameters({ max_wal_senders: '0' }),
    '[shop/orders] parameters: max_wal_senders must be a whole number from 3 to 262143, got \'0\': use a number in this range'],
  ['a wal_level without replication', parameters({ wal_level: 'minimal' }),
    '[shop/orders] parameters: wal_level must be replica or logical, got \'minimal\': use one of these'],
  ['the parameter password_encryption', parameters({ password_encryption: 'md5' }),
    '[shop/orders] parameters: password_encryption is always scram-sha-256, got \'md5\': leave it out'],
  ['the parameter wal_sender_timeout', parameters({ wal_sender_timeout: '1min' }),
    '[shop/orders] parameters: wal_sender_timeout determines the failover time, got \'1min\': leave it out'],
  ['an empty version', version(''), '[shop/orders] the version of PostgreSQL must be a major and a minor such as \'17.12\', got \'\''],
  ['an invalid maximum replica lag', database({ engine: DatabaseEngine.postgresql({ version: PostgresVersion.V17, maximumReplicaLag: untyped('64MB') }) }),
    '[shop/orders] maximumReplicaLag must be a Size such as Size.gibibytes(1), got \'64MB\''],
  ['a maximum replica lag that is too low', database({ engine: DatabaseEngine.postgresql({ version: PostgresVersion.V17, maximumReplicaLag: Size.kibibytes(0) }) }),
    '[shop/orders] maximumReplicaLag must be more than 0, got 0Ki'],
  ['an invalid TLS option', database({ engine: DatabaseEngine.postgresql({ version: PostgresVersion.V17, tls: ServerTls.selfSigned() }) }),
    '[shop/orders] tls is ServerTls.selfSigned(), and PostgreSQL can\'t create certificates: use ServerTls.generated(), certManager() or fromSecret(), or leave it out'],
  ['a Secret name as TLS option', database({ engine: DatabaseEngine.postgresql({ version: PostgresVersion.V17, tls: untyped('orders-tls') }) }),
    '[shop/orders] tls must be made by ServerTls.generated() or ServerTls.fromSecret(), got \'orders-tls\''],
  ['TLS parameters beside tls', database({ engine: DatabaseEngine.postgresql({ version: PostgresVersion.V17, tls, parameters: { ssl: 'on' } }) }),
    '[shop/orders] parameters: ssl follows from tls, got \'on\': leave it out'],
  ['a missing version', database({ engine: DatabaseEngine.postgresql(untyped({})) }),
    '[shop/orders] DatabaseEngine.postgresql(): version is missing: use one such as PostgresVersion.V17'],
]);

testRejected('invalid parameter values', [
  ['too many server processes', parameters({ max_connections: '262143' }),
    '[shop/orders] parameters: max_connections, max_wal_senders, max_worker_processes and the autovacuum workers must come to at most 262143, got 262180: the server wouldn\'t start, so lower one'],
  ['an octal number of connections', parameters({ max_connections: '0100' }), '[shop/orders] parameters: max_connections must be a whole number from 25 to 262143, got \'0100\': use a number in this range'],
  ['reserved connections without any for apps', parameters({ max_connections: '25', superuser_reserved_connections: '25' }),
    '[shop/orders] parameters: superuser_reserved_connections (25) and reserved_connections (3) must be less than max_connections (25) together: no app could connect, so reserve fewer'],
  ['connections that are reserved beside the library\'s own', parameters({ reserved_connections: '95' }),
    '[shop/orders] parameters: superuser_reserved_connections (6) and reserved_connections (95) must be less than max_connections (100) together: no app could connect, so reserve fewer'],
]);

testWarned('parameters with which a member still runs', 'postgresql-invalid-parameter', [
  ['an invalid size', parameters({ wal_keep_size: 'lots' }), '[shop/orders] parameters: wal_keep_size must be a size of at least 16MB, got \'lots\': use one such as \'1GB\''],
  ['an octal number', parameters({ work_mem: '0100' }), '[shop/orders] parameters: work_mem begins with a zero, so that PostgreSQL takes it for octal, got \'0100\': leave the zero out'],
  ['too few WAL senders for 7 members', parameters({ max_wal_senders: '3' }, { members: 7 }), '[shop/orders] parameters: max_wal_senders must be at least 8, got 3: 7 members need 6 streams, and a base backup 2 more'],
  ['too few replication slots for 7 members', parameters({ max_replication_slots: '4' }, { members: 7 }), '[shop/orders] parameters: max_replication_slots must be at least 7, got 4: 7 members need 6 slots, and a base backup 1 more'],
  ['too many parallel workers', parameters({ max_parallel_workers: '2000' }), '[shop/orders] parameters: max_parallel_workers must be a number from 0 to 1024, got \'2000\': use a number in this range'],
  ['more buffers than memory', parameters({ shared_buffers: '2GB' }),
    '[shop/orders] parameters: shared_buffers must be less than resources.memory (1Gi), got \'2GB\': lower it, or raise resources.memory'],
  ['a typing error', parameters({ work_memm: '4MB' }),
    '[shop/orders] parameters: work_memm isn\'t among the known parameters of PostgreSQL: did you mean \'work_mem\'?'],
  ['a parameter of a newer version', parameters({ io_method: 'worker' }), '[shop/orders] parameters: PostgreSQL 17 has no parameter io_method, which requires 18 or newer: leave it out'],
  ['a parameter of an older version', parameters({ old_snapshot_threshold: '1min' }),
    '[shop/orders] parameters: PostgreSQL 17 has no parameter old_snapshot_threshold, which requires 16 or older: leave it out'],
  ['a range of a newer version', parameters({ io_combine_limit: '64' }), '[shop/orders] parameters: io_combine_limit must be a number from 1 to 32 in 8kB, got \'64\': use a number in this range'],
  ['a switch that is neither', parameters({ autovacuum: 'maybe' }), '[shop/orders] parameters: autovacuum must be on or off, got \'maybe\': use one of these'],
]);

testRejected('parameters that follow from other props', [
  ['TLS parameters without tls', parameters({ ssl: 'on' }), '[shop/orders] parameters: ssl follows from tls, got \'on\': leave it out'],
  ['a result of initdb', parameters({ lc_collate: 'C' }), '[shop/orders] parameters: lc_collate is set at bootstrap by initdb.locale, got \'C\': leave it out'],
]);
