import { Chart, Size } from 'cdk8s';
import {
  Account, AppSecret, BackupStore, CloudNativePgDatabase, ClusterProfile, Connection,
  FolderBackup, Metrics, PatternApp, PatternDefaults, PatternDefaultsProps, PersistentFolder, Stage,
  StorageClass, ValkeyPurpose, ZoneSpread,
} from '../../lib';
import { Warnings } from '../../lib/core';
import {
  aBroker, aDatabase, aKeyValueStore, aStatefulApp, aWebApp, mysql, objectsOf, postgresql, rabbitmq, valkey,
  warningsOf,
} from '../given';

type Build = (chart: Chart, props?: any) => unknown;

const keys = AppSecret.existing('backups', ['access-key-id', 'secret-access-key', 'passphrase']);
const storeWith = (props = {}) => BackupStore.s3({ bucket: 'acme', region: 'eu-west-1', credentials: keys, ...props });
const [store, metrics, size] = [storeWith(), Metrics.prometheus(), Size.gibibytes(10)];
const PROTECTED = { backup: { store }, metrics };
const SNAPSHOTS = { store: BackupStore.snapshots() };

const CLUSTERS: [string, Build][] = [
  ['PostgreSQL', aDatabase],
  ['MySQL', (chart, props) => aDatabase(chart, { engine: mysql(), ...props })],
  ['Valkey', aKeyValueStore],
  ['RabbitMQ', (chart, props) => aBroker(chart, undefined, { engine: rabbitmq(), ...props })],
  ['CloudNativePG', (chart, props) =>
    new CloudNativePgDatabase(chart, 'orders', { engine: postgresql(), storage: { size }, ...props })],
];
const aCache: Build = (chart) => aKeyValueStore(chart, { engine: valkey({ purpose: ValkeyPurpose.CACHE }) });
const aFolder = (chart: Chart) => new PersistentFolder(chart, 'uploads', { size });

function inProduction(defaults: PatternDefaultsProps, build: Build, props?: object): any[] {
  const app = new PatternApp();
  PatternDefaults.of(app).set({ stage: Stage.PRODUCTION, ...defaults });
  Warnings.of(app).acknowledge('starts-empty');
  Warnings.of(app).acknowledge('unencrypted-backup');
  build(new Chart(app, 'shop', { namespace: 'shop' }), props);
  return objectsOf(app);
}

function idsOf(defaults: PatternDefaultsProps, build: Build): string[] {
  return warningsOf(() => inProduction({ strict: false, ...defaults }, build))
    .map((line) => /acknowledge\('(.*)', reason/.exec(line)![1]).sort();
}

describe('backup and metrics of PatternDefaults', () => {
  test.each(CLUSTERS)('are like the props of %s, which production requires', (_, build) => {
    expect(inProduction(PROTECTED, build)).toEqual(inProduction({}, build, PROTECTED));
    expect(idsOf({}, build)).toEqual(['missing-backup', 'missing-metrics']);
  });

  test('keep the labels that route alerts when a construct has metrics of its own', () => {
    const shared = { labels: { release: 'prometheus' }, alertLabels: { team: 'shop' } };
    const render = (own: object, defaults = {}) =>
      inProduction({ backup: { store }, ...defaults }, aDatabase, { metrics: Metrics.prometheus(own) });

    expect(render({ dashboard: true, alertLabels: { tier: 'a' } }, { metrics: Metrics.prometheus(shared) }))
      .toEqual(render({ ...shared, dashboard: true, alertLabels: { team: 'shop', tier: 'a' } }));
  });

  test('give their other fields only to a backup with the same store', () => {
    const backup = { store, passphrase: keys };
    const [same, other] = [{ store: storeWith(), schedule: '0 * * * *' }, { store: storeWith({ prefix: 'b' }) }];
    const render = (own: object, defaults = {}) => inProduction({ metrics, ...defaults }, aDatabase, { backup: own });
    expect(render(same, { backup })).toEqual(render({ ...same, passphrase: keys }));
    expect(render(other, { backup })).toEqual(render(other));
  });

  test.each<[string, Build, string[]]>([
    ['a cache', aCache, ['PodMonitor jobs', 'PodMonitor jobs-controller']],
    ['a web app', aWebApp, []],
    ['a StatefulApp', (chart) => aStatefulApp(chart, { backup: SNAPSHOTS }),
      ['CronJob queue-backup', 'PodMonitor queue-backup-metrics']],
    ['a folder', (chart) => new FolderBackup(chart, 'backup', { folder: aFolder(chart), backup: SNAPSHOTS }),
      ['CronJob uploads-backup', 'PodMonitor uploads-backup-metrics']],
  ])('give %s what it can use', (_, build, expected) => {
    const names = inProduction(PROTECTED, build).map(({ kind, metadata }) => `${kind} ${metadata.name}`);
    expect(names.filter((name) => /^(CronJob|PodMonitor) /.test(name))).toEqual(expected);
  });

  test.each<[string, Build]>([
    ['a custom engine', aBroker], ['a folder', aFolder],
  ])('report %s that they can\'t back up, also without a stage', (_, build) => {
    expect(idsOf({ ...PROTECTED, stage: undefined }, build)).toEqual(['missing-backup']);
  });

  test.each([
    [{ store, path: 'all' }, 'PatternDefaults.backup has no \'path\''],
    [{ store, differentialSchedule: '0 * * * *' }, 'PatternDefaults.backup has no \'differentialSchedule\''],
    [SNAPSHOTS, 'PatternDefaults.backup.store must be an object store'],
  ])('reject what only some constructs can have', (backup, message) => {
    expect(() => inProduction({ backup }, aWebApp)).toThrow(message);
  });
});

describe('an omission', () => {
  const cluster = ClusterProfile.gkeAutopilot();
  const everything: Build = (chart) => [aDatabase(chart, { engine: mysql() }), aStatefulApp(chart), aFolder(chart)];

  test('fails production together with all others, and names the line to add', () => {
    const lines = [
      'orders.*add backup: ', 'orders.*add metrics: ', 'orders.*add scheduling: ',
      'queue.*add backup: ', 'queue.*add metrics: ', 'uploads.*add new FolderBackup',
    ];
    expect(() => inProduction({ cluster }, everything)).toThrow(new RegExp(lines.join('.*\n.*')));
  });

  test('of the StorageClass gives EKS its preset, and so hides no other finding', () => {
    const eks = { cluster: ClusterProfile.eks().withFacts({ networkPoliciesEnforced: true }) };
    const complete = { ...eks, ...PROTECTED, scheduling: { zoneSpread: ZoneSpread.REQUIRED } };
    expect(idsOf(eks, aDatabase)).toEqual(['missing-backup', 'missing-metrics', 'missing-zone-spread']);
    expect(inProduction(complete, aDatabase))
      .toEqual(inProduction({ ...complete, storageClass: StorageClass.awsEbs() }, aDatabase));
  });

  test.each<[string, PatternDefaultsProps, Build]>([
    ['in staging', { stage: Stage.STAGING, cluster }, everything],
    ['of a cache', { cluster }, aCache],
    ['that is decided', { ...PROTECTED, cluster, scheduling: { zoneSpread: ZoneSpread.PREFERRED } }, aDatabase],
    ['that another stage acknowledges too', { stage: Stage.DEVELOPMENT }, (chart) =>
      PatternDefaults.of(aDatabase(chart)).acknowledge('missing-metrics', 'another monitoring')],
    ['that is acknowledged', { metrics }, (chart) =>
      PatternDefaults.of(aDatabase(chart)).acknowledge('missing-backup', 'a copy')],
  ])('%s is no finding', (_, defaults, build) => {
    expect(idsOf(defaults, build)).toEqual([]);
  });
});

describe('a store with a host name', () => {
  const WIDE = ['egress-to-all-public-addresses'];

  test('needs no acknowledgement, and neither does its token service', () => {
    const account = Account.aws('arn:aws:iam::123456789012:role/backups');
    const backup = { store: storeWith({ credentials: undefined, account }) };
    expect(idsOf({ backup, metrics }, aDatabase)).toEqual([]);
  });

  test('keeps its warning if the name is private, because the policy then blocks it', () => {
    const backup = { store: storeWith({ endpoint: 'https://minio.acme.internal' }) };
    expect(idsOf({ backup, metrics }, aDatabase)).toEqual(WIDE);
  });

  test('hides no warning of an app that connects to the same host', () => {
    const bucket = Connection.external({ host: 'acme.s3.eu-west-1.amazonaws.com', ports: [443] });
    expect(idsOf(PROTECTED, (chart) => [aDatabase(chart), aWebApp(chart).connectTo(bucket)])).toEqual(WIDE);
  });
});
