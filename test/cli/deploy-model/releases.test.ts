// Ordinary releases of the library's constructs.
import { App, Chart, Size } from 'cdk8s';
import { deploy, live, mockWorld, shop } from './given';
import { Connection, Health, Rollout, StorageClass, ValkeyPurpose, Volume } from '../../../lib';
import { unappliedField } from '../../../lib/cli/progress/diagnosis';
import { Build, manifestsOf } from '../../analysis/deploy/given';
import {
  aDatabase, aKeyValueStore, aMigration, aStatefulApp, aWebApp, aWorker, valkey, withTestData,
} from '../../given';
import { folderWith } from '../invoke';
import { NO_PROGRAM, containerOf } from './items';

const [OLD, NEW, MISSING] = ['acme/api:1', 'acme/api:2', 'missing.invalid/api:2'].map((image) => ({ image }));
const CRASH = { command: [NO_PROGRAM] };
const ROLLED_BACK = 'Failed, and rolled back.';
const migrates = (seconds: number) => ({ env: { MIGRATES: `${seconds}` } });
const web = (props = {}) => (chart: Chart) => aWebApp(chart, { ...OLD, health: Health.single('/'), ...props });
const worker = (props = {}): Build => (chart) => aWorker(chart, props);
const release = (...builds: Build[]): string => shop(manifestsOf((chart) => builds.map((build) => build(chart))));
const api = (): any => containerOf(live('Deployment/shop/api'));

beforeEach(() => mockWorld.shortestPauseMs = 20_000);

test.each<[string, Build]>([
  ['a cache', (chart) =>
    aKeyValueStore(chart, { engine: valkey({ purpose: ValkeyPurpose.CACHE }), storage: undefined })],
  ['a StatefulApp without claims', (chart) => aStatefulApp(chart, { volumes: undefined })],
])('a missing image is rolled back beside %s', async (_, other) => {
  await deploy(release(web(), other));

  await deploy(release(web(MISSING), other), 1, ROLLED_BACK);
});

test('a rollback first prints the log of a pod that it deletes, each line once and without credentials', async () => {
  await deploy(release(web()));
  const steps = Array.from({ length: 9 }, (_, i) => `step ${i}`);
  mockWorld.cluster.log = [...steps, 'starting with password=hunter2', ''].join('\n');

  const { output } = await mockWorld.deploy([release(web(migrates(9999)))]);
  expect(output).toMatch(/the end of the log shop\/api.*\n( +step \d\n)+rolling back/);
  expect(output.match(/step \d|password=.*|the whole log/g)!.sort())
    .toEqual(['password=***', ...steps, 'the whole log']);
});

test.each<[string, object, string[], string, object]>([
  ['503 for 240 s', migrates(240), [], 'Deployed.', NEW],
  ['503 for good', migrates(9999), [], ROLLED_BACK, OLD],
  ['503 for 240 s', migrates(240), ['--probe-timeout=25s'], ROLLED_BACK, OLD],
  ['an init container of 380 s', { init: [{ name: 'a', command: ['a'], ...migrates(380) }] }, [], 'Deployed.', NEW],
  ['an endless init container', { init: [{ name: 'a', command: ['a'], ...migrates(9999) }] },
    ['--timeout=7m', '--probe-timeout=25s'], 'Still waiting', NEW],
])('a start with %s (%#)', async (_, props, flags, verdict, runs) => {
  await deploy(release(web()));

  await deploy(release(web({ ...NEW, ...props })), verdict === 'Deployed.' ? 0 : 1, verdict, ...flags);
  expect(api()).toMatchObject(runs);
});

describe('when the worker crashes, the web app', () => {
  const migrated = (props: object, ofJob = {}): Build => (chart) =>
    aMigration(chart, { ...props, ...ofJob, before: [web(props)(chart)] })
      .connectTo(Connection.postgresql({ host: '203.0.113.1' }));

  test.each<[string, Build, Build, string | RegExp, object]>([
    ['stays if it serves', web(), web(NEW), /finished its rollout.*To go back/s, NEW],
    ['stays if it is new', () => {}, web(NEW), 'finished its rollout', NEW],
    ['ends its migration, and stays', web(), web({ ...NEW, ...migrates(100) }), /waits for.*finished its/s, NEW],
    ['is rolled back if it fails later', web(), web({ ...NEW, ...migrates(9999) }), ROLLED_BACK, OLD],
    ['is rolled back if it was only scaled', web(), web({ replicas: 5 }), ROLLED_BACK, OLD],
    ['is rolled back after a Migration', migrated(OLD), migrated(NEW), ROLLED_BACK, OLD],
    ['is rolled back after a failed Migration', migrated(OLD), migrated(NEW, CRASH), ROLLED_BACK, OLD],
  ])('%s', async (_, before, after, verdict, runs) => {
    await deploy(release(before, worker()));

    await deploy(release(after, worker(CRASH)), 1, verdict);
    expect(api()).toMatchObject(runs);
  });
});

test('a rollback doesn\'t wait for a client that needs the failed app', async () => {
  const version = (ofApi = {}, ofFront = {}): Build => (chart) =>
    aWebApp(chart, ofFront, 'front').connectTo(web(ofApi)(chart));
  await deploy(release(version()));

  await deploy(release(version(CRASH, migrates(9999))), 1, ROLLED_BACK, '--timeout=1m');
});

describe('a rollback returns to what ran after', () => {
  const single = { replicas: 1, rollout: Rollout.recreate(), volumes: { '/data': Volume.existingClaim('data') } };
  const hotfix = web({ ...single, ...NEW });

  test.each<[string, () => unknown]>([
    ['kubectl set image', () => Object.assign(api(), NEW)],
    ['kubectl set resources', () => api().resources.limits.memory = '9Gi'],
    ['kubectl scale', () => live('Deployment/shop/api').spec.replicas = 0],
    ['kubectl apply', () => mockWorld.kubectl('apply', manifestsOf(hotfix))],
    ['a run that was killed', () => mockWorld.deploy([release(hotfix)], { kill: 'after apply 1' })],
    ['the loss of the record', () => mockWorld.cluster.objects.delete('Secret/shop/cdk8s-patterns-deploy')],
  ])('%s', async (_, change) => {
    await deploy(release(web(single)));
    await change();
    const { spec } = live('Deployment/shop/api');

    await deploy(release(web({ ...single, ...MISSING })), 1, ROLLED_BACK, '--allow=stopped-app-starts');
    expect(live('Deployment/shop/api').spec).toEqual(spec);
  });
});

test('the resources of a database are rolled back in the first deploy after kubectl apply', async () => {
  await mockWorld.kubectl('apply', manifestsOf((chart) => [web()(chart), aDatabase(chart)]));
  const { spec } = live('StatefulSet/shop/orders');
  const larger: Build = (chart) => aDatabase(chart, { resources: { memory: Size.gibibytes(8) } });

  await deploy(release(web(MISSING), larger), 1, ROLLED_BACK);
  expect(live('StatefulSet/shop/orders').spec).toEqual(spec);
});

test.each(['redis', 'postgres', 'amqp'])('a crash after a mistyped %s URL is rolled back', async (scheme) => {
  await deploy(release(web({ env: { STORE_URL: `${scheme}://store` } })));

  await deploy(release(web({ env: { STORE_URL: `${scheme}://stoer` }, ...CRASH })), 1, ROLLED_BACK);
});

test.each([[MISSING, ROLLED_BACK], [{ ...NEW, ...CRASH }, 'may have converted'], [CRASH, ROLLED_BACK]])(
  'a StatefulApp with claims and %j: %s', async (props, verdict) => {
    await deploy(release((chart) => aStatefulApp(chart)));

    await deploy(release((chart) => aStatefulApp(chart, props)), 1, verdict);
  });

test('two stages share a StorageClass that differs only in its labels', async () => {
  const [first, second] = ['staging', 'production'].map((stage) => {
    const chart = new Chart(withTestData(new App()), 'shop', { namespace: stage, labels: { stage } });
    aDatabase(chart, { storage: { size: Size.gibibytes(50), storageClass: StorageClass.awsEbs() } });
    return chart.toJson();
  });
  const classOf = (objects: any[]): any => objects.find(({ kind }) => kind === 'StorageClass');
  for (const objects of [first, second, first]) {
    await deploy(folderWith({ 'shop.k8s.yaml': objects }), 0, 'Deployed.');
  }
  expect(unappliedField(classOf(second), classOf(await mockWorld.objects()))).toBeUndefined();

  classOf(second).allowVolumeExpansion = false;
  await deploy(shop(second), 2, 'with --take-over');
});
