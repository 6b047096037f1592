import { readFileSync } from 'fs';
import { join } from 'path';
import { Size } from 'cdk8s';
import { AppSecret, DatabaseEngine, MysqlEngineProps, MysqlVersion, ReplicatedDatabaseProps, ServerTls } from '../../../lib';
import { aChart, aDatabase, filesOf, objectOf } from '../../given';

function aMysql(props: Partial<ReplicatedDatabaseProps> = {}, engine: Partial<MysqlEngineProps> = {}) {
  return aDatabase(aChart(), { engine: DatabaseEngine.mysql({ version: MysqlVersion.V9_7, ...engine }), ...props });
}

/** The server settings, by name. */
function settings(props?: Partial<ReplicatedDatabaseProps>, engine?: Partial<MysqlEngineProps>): { [name: string]: string } {
  const text: string = filesOf(aMysql(props, engine), 'orders', 'member')['my.cnf'];
  return Object.fromEntries(text.split('\n').filter((line) => line.includes('=')).map((line) => [line.split('=')[0], line.split('=').slice(1).join('=')]));
}

describe('settings derived from resources', () => {
  test.each([
    { memory: Size.mebibytes(896), pool: '64M', cache: '128M', temporary: '56M' },
    { memory: Size.gibibytes(1), pool: '89M', cache: '128M', temporary: '64M' },
    { memory: Size.gibibytes(4), pool: '2150M', cache: '256M', temporary: '256M' },
    { memory: Size.gibibytes(64), pool: '44620M', cache: '1024M', temporary: '1024M' },
  ])('innodb_buffer_pool_size is $pool, and other memory settings don\'t depend on the node', ({ memory, pool, cache, temporary }) => {
    expect(settings({ resources: { memory } })).toMatchObject({
      innodb_buffer_pool_size: pool, loose_group_replication_message_cache_size: cache, temptable_max_ram: temporary,
    });
  });

  test.each([
    { storage: Size.gibibytes(1), redo: '100M', log: '16M' },
    { storage: Size.gibibytes(10), redo: '640M', log: '160M' },
    { storage: Size.gibibytes(500), redo: '2150M', log: '1024M' },
  ])('a volume of $storage.amount has a redo log of $redo', ({ storage, redo, log }) => {
    const found = settings({ resources: { memory: Size.gibibytes(4) }, storage: { size: storage } });
    expect(found).toMatchObject({ innodb_redo_log_capacity: redo, max_binlog_size: log });
  });

  test('that grow with the memory are limited when a smaller member falls back to its previous settings', () => {
    const [small, large] = [2, 64].map((size) => settings({ resources: { memory: Size.gibibytes(size) } }));
    const derived = Object.keys(small).filter((name) => small[name] !== large[name]).map((name) => name.replace('loose_', ''));
    const program = readFileSync(join(__dirname, '../../../lib/programs/cdk8s_patterns/mysql/member/settings.py'), 'utf8');

    // the server fits the chunks into the pool, and the redo log is on the volume
    expect(derived.filter((name) => !program.includes(`'${name}'`))).toEqual(['innodb_buffer_pool_chunk_size', 'innodb_redo_log_capacity']);
  });

  test('stay the same during an expansion, in which volumes of both sizes exist', () => {
    const size = Size.gibibytes(10);

    expect(settings({ storage: { size, expansion: { size: Size.gibibytes(500) } } })).toEqual(settings({ storage: { size } }));
  });

  test('limit what the group keeps for a member that is away', () => {
    expect(settings()).toMatchObject({
      binlog_expire_logs_seconds: '86400', loose_group_replication_member_expel_timeout: '0', loose_group_replication_message_cache_size: '128M',
    });
  });
});

describe('parameters', () => {
  const given = (parameters: { [name: string]: string }) => settings({}, { parameters });

  test('override settings derived from resources', () => {
    expect(given({ innodb_buffer_pool_size: '200M', max_connections: '300' })).toMatchObject({ innodb_buffer_pool_size: '200M', max_connections: '300' });
  });

  test.each([
    { max_connections: undefined, all: '130', owner: '100' },
    { max_connections: '300', all: '300', owner: '270' },
    { max_connections: '20', all: '20', owner: '10' },
    { max_connections: '1', all: '1', owner: '1' },
  ])('an owner gets $owner of $all connections, the others are reserved', ({ max_connections, all, owner }) => {
    expect(given(max_connections === undefined ? {} : { max_connections })).toMatchObject({ max_connections: all, max_user_connections: owner });
  });

  test('an owner can get all connections', () => {
    expect(given({ max_user_connections: '0' })).toMatchObject({ max_user_connections: '0' });
  });

  test('plugin parameters don\'t prevent the initialization of the data directory, which has no plugins', () => {
    expect(given({ clone_max_data_bandwidth: '50', group_replication_flow_control_mode: 'DISABLED' })).toMatchObject({
      loose_clone_max_data_bandwidth: '50', loose_group_replication_flow_control_mode: 'DISABLED',
    });
  });

  test('strings are quoted correctly', () => {
    expect(given({ init_connect: 'set @a = \'b # c\\n\'', lc_time_names: 'de_DE' })).toMatchObject({ init_connect: '"set @a = \'b # c\\\\n\'"', lc_time_names: 'de_DE' });
  });

  test('don\'t override settings that durability requires', () => {
    expect(given({ transaction_isolation: 'READ-COMMITTED' })).toMatchObject({
      sync_binlog: '1', innodb_flush_log_at_trx_commit: '1', gtid_mode: 'ON', require_secure_transport: 'ON', skip_name_resolve: 'ON',
      loose_group_replication_consistency: 'BEFORE_ON_PRIMARY_FAILOVER', loose_group_replication_member_expel_timeout: '0',
    });
  });

  test('a different order restarts no member', () => {
    expect(Object.keys(given({ wait_timeout: '60', max_connections: '50' }))).toEqual(Object.keys(given({ max_connections: '50', wait_timeout: '60' })));
  });
});

describe('defaults for applications', () => {
  test.each([[896, '16M'], [1024, '24M'], [2048, '88M'], [65536, '144M']])('a member with %d MiB accepts transactions of %s', (memory, limit) => {
    expect(settings({ resources: { memory: Size.mebibytes(memory) } }).loose_group_replication_transaction_size_limit).toBe(limit);
  });

  test.each([[896, '10M'], [1024, '16M'], [4096, '64M']])('a member with %d MiB accepts statements of %s', (memory, limit) => {
    expect(settings({ resources: { memory: Size.mebibytes(memory) } }).max_allowed_packet).toBe(limit);
  });

  test('temporary files are on the volume', () => {
    expect(settings().tmpdir).toBe('/data/tmp');
  });

  test('owners can create triggers and MyISAM tables, unless parameters forbid it', () => {
    expect(settings()).toMatchObject({ log_bin_trust_function_creators: 'ON', sql_mode: expect.not.stringContaining('NO_ENGINE_SUBSTITUTION') });
    const parameters = { log_bin_trust_function_creators: 'OFF', sql_mode: 'TRADITIONAL' };
    expect(settings({}, { parameters })).toMatchObject(parameters);
  });

  test.each<Record<string, string>>([
    ...['Europe/Berlin', 'UTC', 'SYSTEM', '+14:00', '-3:30', 'Etc/GMT+5'].map((zone) => ({ default_time_zone: zone })),
    { collation_server: 'utf8mb4_de_pb_0900_ai_ci' },
    { character_set_server: 'UTF8', collation_server: 'utf8mb3_unicode_ci' },
    { character_set_server: 'binary', collation_server: 'binary' },
    { sql_mode: 'ansi,STRICT_ALL_TABLES', tls_version: 'TLSv1.2,TLSv1.3' },
    { sql_mode: '', innodb_file_per_table: '1', session_track_gtids: 'OWN_GTID', binlog_row_value_options: 'PARTIAL_JSON' },
    { performance_schema_consumer_events_statements_history_long: 'ON', performance_schema_consumer_events_waits_current: 'ON', innodb_monitor_enable: 'all' },
  ])('%j is accepted', (parameters) => {
    expect(settings({}, { parameters })).toMatchObject(parameters);
  });
});

describe('bootstrap settings', () => {
  test.each([
    [{}, '0', '16K', { lowerCaseTableNames: false, innodbPageSize: '16Ki' }],
    [{ lowerCaseTableNames: true, innodbPageSize: Size.kibibytes(32) }, '1', '32K', { lowerCaseTableNames: true, innodbPageSize: '32Ki' }],
  ])('%j reach the server and the controller', (engine, lowerCase, page, declared) => {
    expect(settings({}, engine)).toMatchObject({ lower_case_table_names: lowerCase, innodb_page_size: page });
    expect(JSON.parse(filesOf(aMysql({}, engine), 'orders-controller', 'controller')['want.json']).bootstrapSettings).toEqual(declared);
  });
});

describe('TLS certificates', () => {
  const tls = ServerTls.fromSecret(AppSecret.existing('orders-tls', ['tls.crt', 'tls.key', 'ca.crt']));

  test('are created by the members by default', () => {
    expect(settings()).toMatchObject({ loose_group_replication_ssl_mode: 'REQUIRED', loose_group_replication_recovery_use_ssl: 'ON' });
    expect(settings()).not.toHaveProperty('ssl_cert');
  });

  test('can be read from a Secret, and members with different certificates can connect during the update', () => {
    const path = '/etc/member-tls';
    expect(settings({}, { tls })).toMatchObject({
      ssl_cert: `${path}/tls.crt`, ssl_key: `${path}/tls.key`, ssl_ca: `${path}/ca.crt`,
      loose_group_replication_ssl_mode: 'REQUIRED',
    });
    const { volumes, containers: [member] } = objectOf(aMysql({}, { tls }), 'StatefulSet', 'orders').spec.template.spec;
    expect(member.volumeMounts).toContainEqual(expect.objectContaining({ mountPath: path, readOnly: true }));
    expect(JSON.stringify(volumes)).toContain('"secretName":"orders-tls"');
  });
});

describe('tables without a primary key', () => {
  test.each([[undefined, true], ['ON', false], ['OFF', false]])('with sql_generate_invisible_primary_key %s, get a key from the controller: %s', (value, adds) => {
    const database = aMysql({}, { parameters: value === undefined ? {} : { sql_generate_invisible_primary_key: value } });
    expect(JSON.parse(objectOf(database, 'ConfigMap', 'orders-controller').data['want.json']).addsKeys).toBe(adds);
  });
});

describe('a member with full caches stays within its memory', () => {
  test.each([[1, undefined, '1M'], [4, undefined, '3M'], [64, undefined, '45M'], [64, '2G', '3M']])('with %i GiB and the pool %s, by chunks of %s', (size, pool, chunk) => {
    const found = settings({ resources: { memory: Size.gibibytes(size) } }, { parameters: pool ? { innodb_buffer_pool_size: pool } : {} });
    expect(found.innodb_buffer_pool_chunk_size).toBe(chunk);
  });

  test('by smaller buffers below 2 GiB, unless parameters set them', () => {
    const logBuffer = (size: number, parameters = {}) =>
      settings({ resources: { memory: Size.mebibytes(size) } }, { parameters }).innodb_log_buffer_size;
    expect([logBuffer(2047), logBuffer(2048), logBuffer(1024, { innodb_log_buffer_size: '32M' })]).toEqual(['16M', undefined, '32M']);
  });
});
