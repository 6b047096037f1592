import { Size } from 'cdk8s';
import { parse } from 'yaml';
import { CloudNativePgDatabase, DatabaseEngine, PostgresVersion, Resources } from '../../../lib';
import { splitParameters } from '../../../lib/engines/postgresql/tuning';
import { aChart, aDatabase, aLenientChart, filesOf, objectOf, objectsOf, postgresql, warningsOf } from '../../given';

/** The local parameters of the members. */
function parametersOf(resources: Resources = {}, parameters?: { [name: string]: string }): { [name: string]: string } {
  const database = aDatabase(aChart(), { resources, engine: postgresql(parameters) });
  return parse(filesOf(database, 'orders', 'patroni')['patroni.yml']).postgresql.parameters;
}

describe('parameters derived from resources', () => {
  test.each([
    { memory: Size.mebibytes(512), shared: '128MB', cache: '384MB', maintenance: '32MB', work: '1MB' },
    { memory: Size.gibibytes(1), shared: '256MB', cache: '768MB', maintenance: '64MB', work: '2MB' },
    { memory: Size.gibibytes(1.5), shared: '384MB', cache: '1152MB', maintenance: '96MB', work: '3MB' },
    { memory: Size.gibibytes(8), shared: '2048MB', cache: '6144MB', maintenance: '512MB', work: '20MB' },
    { memory: Size.gibibytes(64), shared: '16384MB', cache: '49152MB', maintenance: '1024MB', work: '163MB' },
  ])('shared_buffers is a quarter of the memory ($shared), and other memory parameters depend on it', ({ memory, shared, cache, maintenance, work }) => {
    expect(parametersOf({ memory })).toMatchObject({
      shared_buffers: shared, effective_cache_size: cache, maintenance_work_mem: maintenance, work_mem: work,
    });
  });

  test.each([
    { cpu: '100m', cpuLimit: '500m', workers: '1', gather: '1' },
    { cpu: '500m', cpuLimit: '2', workers: '2', gather: '1' },
    { cpu: '2', cpuLimit: '3500m', workers: '4', gather: '2' },
    { cpu: '8', cpuLimit: '16', workers: '16', gather: '8' },
  ])('$cpuLimit CPU allow $workers parallel workers', ({ cpu, cpuLimit, workers, gather }) => {
    expect(parametersOf({ cpu, cpuLimit })).toMatchObject({ max_parallel_workers: workers, max_parallel_workers_per_gather: gather });
  });
});

describe('the log and the statistics', () => {
  const ofLibraries = (parameters: object) => Object.entries(parameters).filter(([name]) => name.includes('.'));

  test('have lock waits and slow statements, without bound values', () => {
    expect(parametersOf())
      .toMatchObject({ log_lock_waits: 'on', log_min_duration_statement: '2s', log_parameter_max_length: '0' });
    expect(ofLibraries(parametersOf())).toEqual([]);
  });

  test.each([
    [{ shared_preload_libraries: 'pgaudit, pg_stat_statements' }, { 'pg_stat_statements.track_utility': 'off' }],
    [{ session_preload_libraries: 'auto_explain' }, { 'auto_explain.log_parameter_max_length': '0' }],
    [{ shared_preload_libraries: 'pg_stat_monitor' },
      { 'pg_stat_monitor.pgsm_normalized_query': 'on', 'pg_stat_monitor.pgsm_track_utility': 'off' }],
    [{ 'pg_stat_statements.track_utility': 'on' }, { 'pg_stat_statements.track_utility': 'on' }],
  ])('have no passwords and values unless they are requested: %j', (given, expected) => {
    expect(ofLibraries(parametersOf({}, given))).toEqual(Object.entries(expected));
  });

  test('are the same for an extension, also with CloudNativePG', () => {
    const [chart, extensions] = [aChart(), [{ name: 'pg_stat_statements' }]];
    const engine = DatabaseEngine.postgresql({ version: PostgresVersion.V18, extensions });
    const own = parse(filesOf(aDatabase(aChart(), { engine }), 'orders', 'patroni')['patroni.yml']);
    new CloudNativePgDatabase(chart, 'stock', { engine, storage: { size: Size.gibibytes(10) } });

    for (const { postgresql: { parameters } } of [own, objectOf(chart, 'Cluster', 'stock').spec]) {
      expect(parameters).toMatchObject({ 'pg_stat_statements.track_utility': 'off', 'log_parameter_max_length': '0' });
    }
  });
});

describe('custom parameters', () => {
  test('override parameters derived from resources', () => {
    expect(parametersOf({}, { shared_buffers: '300MB', log_min_duration_statement: '250ms' }))
      .toMatchObject({ shared_buffers: '300MB', log_min_duration_statement: '250ms' });
  });

  test('more connections reduce work_mem', () => {
    expect(parametersOf({ memory: Size.gibibytes(8) }, { max_connections: '400' }).work_mem).toBe('5MB');
  });

  test('can belong to extensions', () => {
    expect(parametersOf({}, { 'pg_stat_statements.max': '5000' })).toHaveProperty(['pg_stat_statements.max'], '5000');
  });

  test('aren\'t local if all members must share them', () => {
    expect(parametersOf({}, { max_connections: '200' })).not.toHaveProperty('max_connections');
    expect(splitParameters({ max_connections: '200', work_mem: '8MB', wal_level: 'logical' })).toEqual({
      shared: { max_connections: '200', wal_level: 'logical' }, local: { work_mem: '8MB' },
    });
  });

  test('don\'t override the settings for durability and failure detection', () => {
    expect(parametersOf()).toMatchObject({
      synchronous_commit: 'on', wal_sender_timeout: '5s', wal_receiver_timeout: '5s', password_encryption: 'scram-sha-256', logging_collector: 'off',
    });
  });
});

test.each([[1, '1000', 1], [1, '500', 0], [4, '1000', 0]])('%d GiB with %s connections cause %d warnings', (gibibytes, limit, count) => {
  const resources = { memory: Size.gibibytes(gibibytes) };
  const database = aDatabase(aLenientChart(), { resources, engine: postgresql({ max_connections: limit }) });

  expect(warningsOf(() => objectsOf(database))).toEqual(Array(count).fill(expect.stringContaining('add a pooler')));
});
