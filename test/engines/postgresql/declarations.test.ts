import { Size } from 'cdk8s';
import { parse } from 'yaml';
import { DatabaseEngine, PostgresImage, PostgresVersion, PostgresqlEngineProps } from '../../../lib';
import { aLenientChart, aDatabase, filesOf, objectOf } from '../../given';

type Props = Partial<PostgresqlEngineProps>;

function render(props: Props) {
  const engine = DatabaseEngine.postgresql({ version: PostgresVersion.V17, ...props });
  const database = aDatabase(aLenientChart(), { engine, databases: [{ name: 'a' }, { name: 'b' }], resources: { memory: Size.gibibytes(1) } });
  const files = filesOf(database, 'orders', 'patroni');
  const { postgresql, bootstrap } = parse(files['patroni.yml']);
  return {
    parameters: { ...postgresql.parameters, ...bootstrap.dcs.postgresql.parameters },
    initdb: bootstrap.initdb,
    trial: JSON.parse(files['parameters.json']),
    want: JSON.parse(objectOf(database, 'ConfigMap', 'orders-controller').data['want.json']),
    template: objectOf(database, 'StatefulSet', 'orders').spec.template,
  };
}

const SLOT = { name: 'cdc', database: 'a' };
const CRON = { name: 'pg_cron', databases: ['b'] };
const IMAGE = { image: 'ghcr.io/acme/postgresql:17', user: 26, programs: '/usr/bin' };

describe('extensions', () => {
  test('add their libraries after those of the user, and the members test them', () => {
    const { parameters, trial } = render({ extensions: [CRON, { name: 'pgaudit' }], parameters: { shared_preload_libraries: 'auto_explain, pgaudit' } });
    expect(trial.declared).toEqual({ 'shared_preload_libraries': 'auto_explain,pgaudit,pg_cron', 'cron.database_name': 'b', 'cron.use_background_workers': 'on' });
    expect(parameters).toMatchObject(trial.declared);
  });

  test('without a library restart no member', () => {
    expect(render({ extensions: [{ name: 'vector' }] }).template).toEqual(render({}).template);
  });

  test('of an unknown image are left to the controller, for all databases', () => {
    expect(render({ image: PostgresImage.of(IMAGE), extensions: [{ name: 'postgis' }] }).want.extensions).toEqual([{ name: 'postgis', databases: ['a', 'b'] }]);
  });
});

describe('logical slots', () => {
  test.each([{ logicalSlots: [SLOT] }, { parameters: { sync_replication_slots: 'on' } }])('get the parameters for synchronisation with %j', (props) => {
    const { parameters, want } = render(props);
    expect(parameters).toMatchObject({ wal_level: 'logical', hot_standby_feedback: 'on', sync_replication_slots: 'on' });
    expect(want.synchronizesSlots).toBe(true);
  });

  test('after the first restart no member', () => {
    expect(render({ logicalSlots: [SLOT, { ...SLOT, name: 'more' }] }).template).toEqual(render({ logicalSlots: [SLOT] }).template);
  });

  test('of PostgreSQL 16 are permanent slots of Patroni, with a warning', () => {
    const warn = jest.spyOn(console, 'warn').mockImplementation();
    expect(render({ version: PostgresVersion.V16, logicalSlots: [SLOT] }).want).toMatchObject({ synchronizesSlots: false, logicalSlots: [{ anchor: 'cdc' }] });
    expect(warn).toHaveBeenCalledWith(expect.stringContaining('a consumer can get ahead of the replicas'));
    warn.mockRestore();
  });
});

describe('initdb', () => {
  test('reaches the bootstrap and the controller, and restarts no member', () => {
    const version = PostgresVersion.V18;
    const { initdb, want, template } = render({ version, initdb: { encoding: 'LATIN1', dataChecksums: false, walSegmentSize: Size.mebibytes(64) } });
    expect(initdb).toEqual(['no-data-checksums', { encoding: 'LATIN1' }, { locale: 'C' }, { 'wal-segsize': '64' }, { set: 'huge_pages=off' }]);
    expect(want.initdb).toEqual({ encoding: 'LATIN1', dataChecksums: false, walSegmentSize: '64 MiB' });
    expect(template).toEqual(render({ version }).template);
  });
});

describe('the memory limit of a process', () => {
  test.each<[number, Props]>([
    [512, {}], [764, { parameters: { maintenance_work_mem: '700MB' } }], [100, { processMemoryLimit: Size.mebibytes(100) }],
  ])('is %d MiB with %j', (mebibytes, props) => {
    expect(render(props).template.spec.containers[0].env).toContainEqual({ name: 'PROCESS_MEMORY_KIB', value: String(mebibytes * 1024) });
  });
});

describe('invalid declarations', () => {
  test.each<[string, Props]>([
    ["the image has no extension 'pgvector'", { extensions: [{ name: 'pgvector' }] }],
    ['such as docker.io/percona/percona-distribution-postgresql-with-postgis', { extensions: [{ name: 'postgis' }] }],
    ["the image has no extension 'vector'", { image: PostgresImage.of({ ...IMAGE, extensions: [] }), extensions: [{ name: 'vector' }] }],
    ['pg_cron can be installed in only one database, got a, b', { extensions: [{ name: 'pg_cron' }] }],
    ['cron.database_name must be the database of pg_cron (b)', { extensions: [CRON], parameters: { 'cron.database_name': 'a' } }],
    ['pg_cron in database b is declared twice', { extensions: [CRON, CRON] }],
    ["must be a declared database, got 'c': use one of a, b", { logicalSlots: [{ ...SLOT, database: 'c' }] }],
    ['is reserved for the slot of a member', { logicalSlots: [{ ...SLOT, name: 'orders_1' }] }],
    ['only pgoutput uses a publication', { logicalSlots: [{ ...SLOT, plugin: 'wal2json', allTables: true }] }],
    ["logicalSlots need wal_level 'logical', got 'replica'", { logicalSlots: [SLOT], parameters: { wal_level: 'replica' } }],
    ['max_replication_slots must be at least 5', { logicalSlots: [SLOT], parameters: { max_replication_slots: '4' } }],
    ['must be a server encoding', { initdb: { encoding: 'SJIS' } }],
    ['must name the codeset of the encoding LATIN1', { initdb: { encoding: 'LATIN1', locale: 'en_US.UTF-8' } }],
    ['must be a canonical language tag', { initdb: { icuLocale: 'de_DE' } }],
    ['must be a power of two', { initdb: { walSegmentSize: Size.mebibytes(48) } }],
  ])('%s', (message, props) => {
    expect(() => render(props)).toThrow(message);
  });
});
