import type { Chart } from 'cdk8s';
import {
  AppSecret, Connection, DataImport, DatabaseEngine, Metrics, MysqlVersion, PostgresVersion, ReplicatedDatabaseProps, ServerTls,
} from '../../lib';
import { analyzeUpdate } from '../../lib/analysis/updates';
import { isolatedCopy } from '../../lib/cli/commands/prove/isolated-copy';
import { aStore } from '../backup/given';
import { aChart, aLenientChart, aDatabase, filesOf, mysql, objectOf, objectsOf, postgresql, warningsOf } from '../given';
import { sampleOf } from '../sweep';
import { Row, testRejected } from '../wrong-inputs/table';
import { anOperatorDatabase } from './cloudnative-pg/given';

const LOGICAL = { wal_level: 'logical', max_slot_wal_keep_size: '20GB' };
const V18 = DatabaseEngine.postgresql({ version: PostgresVersion.V18, parameters: LOGICAL });
const rds = (database = 'shop') =>
  Connection.postgresql({ host: '203.0.113.7', database, secret: AppSecret.existing('rds', ['username', 'password']) });
const anOld = (chart: Chart, engine = postgresql(LOGICAL)) => aDatabase(chart, { engine }, 'old');
const anImport = (chart: Chart, dataImport: Partial<DataImport> = {}, props: Partial<ReplicatedDatabaseProps> = {}) =>
  aDatabase(chart, { dataImport: { sources: { orders: rds() }, ...dataImport }, ...props });
const podOf = (chart: Chart) => objectOf(chart, 'Deployment', 'orders-import').spec.template.spec;

function anUpgrade(options?: Partial<DataImport>, props: Partial<ReplicatedDatabaseProps> = {}): Chart {
  const chart = aChart();
  const sources = { orders: anOld(chart) };
  aDatabase(chart, { engine: V18, dataImport: options && { sources, ...options }, ...props });
  return chart;
}

describe('an import', () => {
  const changed = (before: Chart, after: Chart) =>
    analyzeUpdate(objectsOf(before), objectsOf(after)).objects
      .filter(({ fields }) => fields.some((field) => field.startsWith('spec.')))
      .map(({ object: { kind, metadata: { name } } }) => `${kind}/${name}`);

  test('keeps the controller from creating an empty database', () => {
    expect(JSON.parse(filesOf(anUpgrade({}), 'orders-controller', 'controller')['want.json']).imported).toEqual(['orders']);
  });

  test.each<[RegExp, object, boolean]>([
    [/runs PostgreSQL 18/, { engine: DatabaseEngine.postgresql({ version: PostgresVersion.V18 }) }, true],
    [/owners lack REPLICATION/, {}, false],
    [/has metrics/, { metrics: Metrics.prometheus() }, true],
  ])('fails if a source with an operator %s', (warning, props, offline) => {
    const chart = aChart();
    const sources = { orders: anOperatorDatabase(chart, props, 'old') };
    expect(() => objectsOf(anImport(chart, { sources, offline }))).toThrow(warning);
  });

  test('bypasses the pooler of an operator', () => {
    const chart = aChart();
    anImport(chart, { sources: { orders: anOperatorDatabase(chart, { pooler: {} }, 'old').pooled('old') }, offline: true });
    expect(objectsOf(chart).flatMap(({ data }) => data?.host ?? [])).toEqual([expect.stringMatching(/^old-rw\b/)]);
  });

  test('verifies both servers if their clients do', () => {
    const chart = aChart();
    const engine = DatabaseEngine.postgresql({ version: PostgresVersion.V17, parameters: LOGICAL, tls: ServerTls.certManager('ca') });
    anImport(chart, { sources: { orders: anOld(chart, engine) } }, { engine });
    const { volumes, containers: [{ command, volumeMounts }] } = podOf(chart);
    const { target, databases: [{ source }] } = JSON.parse(command.at(-1));
    for (const [name, { folder, parameters }] of Object.entries<any>({ 'orders-server-tls': target, 'old-server-tls': source })) {
      const mount = volumeMounts.find(({ mountPath }: any) => mountPath === folder);
      expect(parameters.sslmode).toBe('verify-full');
      expect(objectOf(chart, 'Certificate', name).spec.dnsNames).toContain(parameters.host);
      expect(volumes.find((one: any) => one.name === mount.name).projected.sources)
        .toContainEqual({ secret: { name: name.replace('server-tls', 'generated-ca'), items: [{ key: `with-${name}.crt`, path: 'ca.crt' }] } });
    }
  });

  test.each(sampleOf<[string, object, object]>([
    ['backup', { backup: { store: aStore() } }, {}],
    ['metrics', { metrics: Metrics.prometheus() }, {}],
    ['initdb.icuLocale', {}, { initdb: { icuLocale: 'de-DE' } }],
    ['the parameter work_mem', {}, { parameters: { work_mem: '8MB' } }],
    ['the extension vector', {}, { extensions: [{ name: 'vector' }] }],
  ], 5))('warns if only its source has %s', (what, props, ofEngine) => {
    const declared = { engine: DatabaseEngine.postgresql({ version: PostgresVersion.V17, ...ofEngine }), ...props };
    const warnings = (ofSuccessor: object, chart = aLenientChart()) =>
      warningsOf(() => objectsOf(anImport(chart, { sources: { orders: aDatabase(chart, declared, 'old') }, offline: true }, ofSuccessor)));

    expect(warnings({})).toEqual([expect.stringContaining(`the source 'old' has ${what}, which this cluster lacks`)]);
    expect(warnings(declared)).toEqual([]);
  });

  test.each([aDatabase, anOperatorDatabase])('warns of the other databases of its source', (aSource) => {
    const chart = aLenientChart();
    const sources = { orders: aSource(chart, { databases: [{ name: 'shop' }, { name: 'billing' }] }, 'old').database('shop') };
    expect(warningsOf(() => objectsOf(anImport(chart, { sources, offline: true })))).toEqual([expect.stringContaining('also has billing, which')]);
  });

  test('reads a database of the library as its superuser', () => {
    const { containers: [{ command }], volumes } = podOf(anUpgrade({}));

    expect(JSON.parse(command.at(-1)).databases[0].source.parameters).toEqual({ host: 'old-primary', dbname: 'old', user: 'postgres' });
    const sources = volumes.flatMap(({ projected }: any) => projected?.sources ?? []);
    expect([...new Set(sources.flatMap(({ secret }: any) => secret?.name ?? []))].sort())
      .toEqual(['old-generated-ca', 'old-system', 'orders-generated-ca', 'orders-system']);
  });

  test.each([['a Connection', () => rds(), 'rds'], ['CloudNativePG', (chart: Chart) => anOperatorDatabase(chart, {}, 'old'), 'old-app']])(
    'reads %s with its binding', (_, source, secret) => {
      const chart = aChart();
      anImport(chart, { sources: { orders: source(chart) }, offline: true });

      expect(podOf(chart).volumes.find(({ name }: any) => name === 'binding-source-0').projected.sources[1].secret.name).toBe(secret);
    });

  test.each([[false, ['database', 'import']], [true, ['import']]])('with offline %s opens the source to %j', (offline, components) => {
    const peers = objectOf(anUpgrade({ offline }), 'NetworkPolicy', 'old').spec.ingress.flatMap(({ from }: any) => from)
      .map(({ podSelector }: any) => podSelector.matchLabels).filter((labels: any) => labels['app.kubernetes.io/instance'] === 'orders');

    expect(peers.map((labels: any) => labels['app.kubernetes.io/component']).sort()).toEqual(components);
  });

  test('restarts no member for the cut-over, or when it is removed', () => {
    expect(changed(anUpgrade({}), anUpgrade({ cutOver: true }))).toEqual(['Deployment/orders-controller', 'Deployment/orders-import']);
    expect(changed(anUpgrade({}), anUpgrade()).filter((name) => name.startsWith('StatefulSet'))).toEqual([]);
  });

  test('is no data store for diff, which warns only about its cut-over and its removal', () => {
    const steps = [anUpgrade({}), anUpgrade({ cutOver: true }), anUpgrade()].map(objectsOf);
    const findings = steps.slice(1).map((after, i) => analyzeUpdate(steps[i], after).findings
      .filter(({ severity }) => severity !== 'note').map(({ severity, rule }) => `${severity} ${rule}`));

    expect(findings).toEqual([['error irreversible'], ['warning traffic-denied', 'warning pods-stopped']]);
  });

  test('is no part of the copy that prove tests', () => {
    const chart = anUpgrade({ cutOver: true });
    const { objects } = isolatedCopy(objectsOf(chart), objectOf(chart, 'StatefulSet', 'orders'), { namespace: 'test' });

    expect(objects.filter(({ metadata, data }) => metadata.name === 'orders-import' || data?.['want.json']?.includes('imported'))).toEqual([]);
  });

  test('bypasses the pooler of its source', () => {
    const [direct, pooled] = (['database', 'pooled'] as const).map((method) => {
      const chart = aChart();
      anImport(chart, { sources: { orders: aDatabase(chart, { engine: postgresql(LOGICAL), pooler: {} }, 'old')[method]('old') } });
      return objectsOf(chart);
    });

    expect(pooled).toEqual(direct);
  });

  test('has an alert, and hibernates with its cluster', () => {
    const { spec: { groups: [{ rules }] } } = objectOf(anUpgrade({}, { metrics: Metrics.prometheus() }), 'PrometheusRule', 'orders-import');

    expect(rules.map(({ alert }: any) => alert)).toEqual(['PostgresqlImportStalled']);
    expect(objectOf(anUpgrade({}, { hibernate: true }), 'Deployment', 'orders-import').spec.replicas).toBe(0);
  });
});

describe('the advice of diff for another major version', () => {
  test.each([
    [postgresql(), V18, 'add the database orders-v18 with the same databases and dataImport'],
    [V18, postgresql(), 'load a dump'],
    [DatabaseEngine.mysql({ version: MysqlVersion.V8_4 }), DatabaseEngine.mysql({ version: MysqlVersion.V9_7 }), 'the primary last'],
  ])('%# names the way that works', (from, to, advice) => {
    const [before, after] = [from, to].map((engine) => objectsOf(aDatabase(aChart(), { engine })));

    expect(analyzeUpdate(before, after).findings.find(({ rule }) => rule === 'major-version')!.solution).toContain(advice);
  });
});

describe('an invalid import', () => {
  const many = (chart: Chart, names: string[], source: (name: string) => Connection) =>
    anImport(chart, { sources: Object.fromEntries(names.map((name) => [name, source(name)])) }, { databases: names.map((name) => ({ name })) });

  const rows: Row[] = [
    ['MySQL', (chart) => anImport(chart, {}, { engine: mysql() }),
      'dataImport needs DatabaseEngine.postgresql(), got mysql: leave it out, and load a dump (docs/guide/everyday-tasks.md)'],
    ['CloudNativePG', (chart) => anOperatorDatabase(chart, { dataImport: { sources: { orders: rds() } } }),
      'CloudNativePG doesn\'t support dataImport, because it imports only at its bootstrap, without a cut-over: use importFrom, or change version for a major upgrade'],
    ['no source', (chart) => anImport(chart, { sources: {} }), 'dataImport.sources is empty: name a source, or leave dataImport out'],
    ['an undeclared database', (chart) => anImport(chart, { sources: { shop: rds() } }),
      'dataImport.sources has \'shop\', which isn\'t a declared database: use one of orders, or add it to databases'],
    ['another product', (chart) => anImport(chart, { sources: { orders: anOld(chart, mysql()) } }),
      'dataImport.sources.orders must be PostgreSQL, got \'mysql\': use Connection.postgresql(), or a database of this library'],
    ['no login', (chart) => anImport(chart, { sources: { orders: Connection.postgresql({ host: '203.0.113.7' }) } }),
      'dataImport.sources.orders has no username and no password: give the connection a secret with these keys'],
    ['a newer source', (chart) => anImport(chart, { sources: { orders: anOld(chart, V18) } }),
      'dataImport: \'old\' runs PostgreSQL 18.7, which pg_dump of 17.12 can\'t read: use the same major version, or a newer one'],
    ['no logical WAL', (chart) => anImport(chart, { sources: { orders: anOld(chart, postgresql()) } }),
      'dataImport can\'t follow \'old\': add wal_level: \'logical\' and max_slot_wal_keep_size (less than its free space) to its parameters, '
      + 'or set offline for a copy with downtime'],
    ['a standby', (chart) => anImport(chart, {}, { restoreFrom: { store: aStore(), path: 'eu/orders', standby: true } }),
      'dataImport writes to the cluster, and restoreFrom.standby makes it read-only: leave one of them out'],
    ['one source twice', (chart) => many(chart, ['a', 'b'], () => rds()),
      'dataImport.sources has 203.0.113.7:5432/shop twice, and a cut-over moves it to one database: leave one of them out'],
    ['too few workers', (chart) => many(chart, [...'abcde'], rds),
      'dataImport follows 5 databases, got max_logical_replication_workers 4 and max_worker_processes 8: set these parameters to at least 5 and 6'],
  ];

  testRejected('dataImport', rows.map(([what, build, error]) => [what, build, `[shop/orders] ${error}`]));
});
