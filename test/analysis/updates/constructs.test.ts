import { App, Chart, Size } from 'cdk8s';
import { AppSecret, Connection, DatabaseEngine, FileSource, Peer, PostgresVersion, RecoveryTarget, RestoreSource, Volume } from '../../../lib';
import { matchers } from '../../../lib/cli/jest';
import { analyzeUpdate } from '../../../lib/analysis/updates';
import { PASSPHRASE, aStore } from '../../backup/given';
import { folderWith } from '../../cli/invoke';
import { aChart, aDatabase, aLenientChart, aMigration, aStatefulApp, aWebApp, postgresql } from '../../given';
import { sampleOf } from '../../sweep';

expect.extend(matchers);

function shop({ database = {}, app = {}, queue = {}, connected = true } = {}): Chart {
  const chart = aLenientChart();
  const [api, orders] = [aWebApp(chart, app), aDatabase(chart, database)];
  aStatefulApp(chart, { quorum: true, ...queue });
  if (connected) api.connectTo(orders);
  return chart;
}

test('a larger expansion.size of an app stops no pod that serves clients', () => {
  const withSize = (size: number) =>
    shop({ queue: { volumes: { '/data': Volume.perPod(Size.gibibytes(1), { expansion: { size: Size.gibibytes(size) } }) } } });
  expect(withSize(3)).toBeSafeUpdateOf(withSize(2), { failOn: 'warning' });
});

describe('the errors and warnings for changed props', () => {
  const before = shop().toJson();

  test.each(sampleOf<[object, string[]]>([
    [{ app: { image: 'ghcr.io/acme/api:2.0.0', files: { '/etc/a': FileSource.text('a') } } }, []],
    [{ app: { port: 9090 } }, []],
    [{ database: { members: 5, engine: postgresql({ work_mem: '8MB' }) } }, []],
    [{ database: { storage: { size: Size.gibibytes(10) } } }, ['error volume-shrunk', 'error immutable-field']],
    [{ database: { engine: DatabaseEngine.postgresql({ version: PostgresVersion.V18 }) } }, ['error major-version']],
    [{ database: { members: 1 } }, ['warning below-quorum']],
    [{ queue: { members: 1 } }, ['error below-quorum']],
    [{ connected: false }, ['warning key-removed', 'error traffic-denied']],
  ], 3))('%# are those of the change', (props, expected) => {
    // the warning about a single member
    const warn = jest.spyOn(console, 'warn').mockImplementation();
    const { findings } = analyzeUpdate(before, shop(props).toJson());
    warn.mockRestore();
    expect(findings.filter(({ severity }) => severity !== 'note').map(({ severity, rule }) => `${severity} ${rule}`)).toEqual(expected);
  });
});

test.each([[undefined, 1], [2, 1], [3, 0]])('a scale-down of a database from 5 to 3 with %s ready members has %i errors', (readyReplicas, count) => {
  const live = shop({ database: { members: 5 } }).toJson().map((object) => object.kind !== 'StatefulSet' ? object
    : { ...object, metadata: { ...object.metadata, uid: '1' }, status: { readyReplicas } });

  expect(analyzeUpdate(live, shop().toJson()).findings.filter(({ severity }) => severity === 'error')).toHaveLength(count);
});

describe('the findings for a migration', () => {
  function migrating(host = '203.0.113.1'): any[] {
    const chart = aChart();
    const api = aWebApp(chart);
    [api, aMigration(chart, { before: [api] })].forEach((one) => one.connectTo(Connection.postgresql({ host })));
    return chart.toJson();
  }
  const skipped = (before: any[], after: any[]) =>
    analyzeUpdate(before, after).findings.filter(({ rule }) => rule === 'migration-skipped').map(({ severity }) => severity);

  test('report an image that a tool has replaced after the synthesis', () => {
    expect(skipped(migrating(), JSON.parse(JSON.stringify(migrating()).replace(/api:1\.4\.2/g, 'api:1.5.0')))).toEqual(['error']);
  });

  test('are none for another database, which it migrates', () => {
    expect(skipped(migrating(), migrating('203.0.113.2'))).toEqual([]);
  });
});

describe('the findings for the backups of an existing database', () => {
  const store = aStore();
  const source = (props: Partial<RestoreSource> = {}) => ({ restoreFrom: { store, path: 'old', ...props } });
  const earlier = { target: RecoveryTarget.time('2026-11-24T03:46:12Z') };
  const database = (props: object): any[] => Chart.of(aDatabase(aChart(), { databases: [{ name: 'orders' }], ...props })).toJson();
  const rulesOf = (before: any[], after: any[]) => [...new Set(analyzeUpdate(before, after).findings
    .filter(({ object }) => object.kind === 'StatefulSet').map(({ rule }) => rule))];

  test.each(sampleOf<[string, object, object, string[]]>([
    ['another target', source(), source(earlier), ['restore-ignored']],
    ['another backup', source(), source({ backup: '20261124-020000F' }), ['restore-ignored']],
    ['another path', source(), source({ path: 'older' }), ['restore-ignored']],
    ['a first source', {}, source(), ['restore-ignored', 'restart']],
    ['no source any more', source(), {}, ['restart']],
    ['another path of a standby', source({ standby: true }), source({ standby: true, path: 'older' }), ['config-reloaded']],
    ['a promotion', source({ standby: true }), source(), ['irreversible', 'config-reloaded']],
    ['autoRecover', { backup: { store } }, { backup: { store, autoRecover: true } }, ['config-reloaded']],
    ['a passphrase', { backup: { store } }, { backup: { store, passphrase: PASSPHRASE } }, ['backups-stopped', 'restart']],
    ['another passphrase', { backup: { store, passphrase: PASSPHRASE } },
      { backup: { store, passphrase: AppSecret.existing('other', ['passphrase']) } }, ['backups-stopped', 'restart']],
    ['no backups', { backup: { store } }, { backup: undefined }, ['backups-stopped', 'restart']],
    ['suspended backups', { backup: { store } }, { backup: { store, suspend: true } }, ['backups-stopped']],
    ['a hibernation', { backup: { store } }, { backup: { store }, hibernate: true }, ['pods-stopped']],
    ['a shorter retention', { backup: { store, retention: { days: 90 } } }, { backup: { store } }, ['retention-weakened', 'config-reloaded']],
    ['a longer retention', { backup: { store } }, { backup: { store, retention: { days: 90 } } }, ['config-reloaded']],
    ['a passphrase with a path', { backup: { store } }, { backup: { store, passphrase: PASSPHRASE, path: 'new' } }, ['restart', 'backup-missing']],
  ], 3))('%s', (_, before, after, expected) => {
    expect(rulesOf(database(before), database(after))).toEqual(expected);
  });

  test.each(['backup', 'restoreFrom'])('the removal of %s with a store in the cluster closes no connection by mistake', (prop) => {
    const inCluster = aStore({ endpoint: 'https://s3.storage.svc', cidrs: undefined, pods: Peer.pods({ app: 's3' }, 'storage'), podPort: 7070 });
    const { findings } = analyzeUpdate(database({ [prop]: { store: inCluster, path: 'old' } }), database({}));

    expect(findings).toContainEqual(expect.objectContaining({ rule: 'traffic-denied', severity: 'warning' }));
    expect(findings.filter(({ severity }) => severity === 'error').map(({ rule }) => rule))
      .toEqual(prop === 'backup' ? ['backups-stopped'] : []);
  });

  /** Returns the manifests as the cluster has them, with these fields in the StatefulSet. */
  const applied = (objects, status, spec = {}) => objects.map((object) => object.kind !== 'StatefulSet' ? object
    : { ...object, metadata: { ...object.metadata, uid: '1' }, spec: { ...object.spec, ...spec }, status });

  test.each([[0, []], [3, ['restore-ignored']]])('another target in a cluster with %i ready members', (readyReplicas, expected) => {
    const live = applied(database(source()), { readyReplicas });

    expect(rulesOf(live, database(source(earlier)))).toEqual(expected);
  });

  test.each([['used', true], ['new', false]])('a restore after a hibernation into the %s path is ignored: %s', (path, is) => {
    const live = applied(database({ ...source(), backup: { store, path: 'used' } }), {}, { replicas: 0 });

    expect(rulesOf(live, database({ ...source(earlier), backup: { store, path } })).includes('restore-ignored')).toBe(is);
  });

  test.each([['data', true], ['scratch', false]])('a restore beside a claim with %s is ignored: %s', (volume, is) => {
    const live = applied(database({ backup: { store, path: 'used' } }), {}, { replicas: 0 });
    const { name, namespace } = live.find(({ kind }) => kind === 'StatefulSet').metadata;
    const metadata = {
      name: volume === 'data' ? `data-${name}-0` : `copy-${name}-6f4ad9-x7k2p-scratch`,
      namespace,
      uid: '2',
      labels: { 'app.kubernetes.io/instance': name },
    };
    const claim = { apiVersion: 'v1', kind: 'PersistentVolumeClaim', metadata, spec: {} };
    const restored = database({ ...source(), backup: { store, path: 'new' } });

    const { findings } = analyzeUpdate(live, restored, { others: [claim] });

    expect(findings.some(({ rule }) => rule === 'restore-ignored')).toBe(is);
  });

  test.each([
    ['runs', false, 3], ['hibernates', true, 0], ['is down', false, 0],
  ])('a passphrase that comes or goes stops the backups of a cluster that %s', (_, hibernate, readyReplicas) => {
    const [plain, encrypted] = [{ store }, { store, passphrase: PASSPHRASE }];

    for (const [before, after] of [[plain, encrypted], [encrypted, plain]]) {
      const live = applied(database({ backup: before, hibernate }), { readyReplicas });

      expect(rulesOf(live, database({ backup: after }))).toContain('backups-stopped');
    }
  });
});

describe('toBeSafeUpdateOf', () => {
  const sized = (size: number) => Chart.of(aDatabase(aChart(), { storage: { size: Size.gibibytes(size) } }));
  const [chart, larger] = [sized(10), sized(20)];

  test('reads apps, charts, objects, YAML and folders', () => {
    const yaml = App.of(chart).synthYaml();
    for (const previous of [App.of(chart), chart, chart.toJson(), yaml, folderWith({ 'a.yaml': yaml })]) {
      expect(App.of(chart)).toBeSafeUpdateOf(previous, { failOn: 'warning' });
      expect(larger).not.toBeSafeUpdateOf(previous);
    }
  });

  test('fails with the solution, unless the finding is allowed', () => {
    expect(() => expect(larger).toBeSafeUpdateOf(chart)).toThrow('keep the size at 10Gi, and set expansion.size to 20Gi');
    expect(larger).toBeSafeUpdateOf(chart, { allow: ['immutable-field:StatefulSet/orders'] });
  });

  test.each<[any, any, string]>([
    [undefined, {}, 'the previous value must be an App, a Chart, a list of objects, YAML or a path'],
    [[], { failOn: 'fatal' }, 'failOn must be one of error, warning, note, got \'fatal\''],
    [[], { allow: 'restart' }, 'allow must be a list, got \'restart\''],
    [[], { ignore: [] }, 'unknown option \'ignore\': use allow, failOn, namespace, serverSide'],
  ])('rejects %j with %j', (previous, options, message) => {
    expect(() => expect([]).not.toBeSafeUpdateOf(previous, options)).toThrow(message);
  });
});
