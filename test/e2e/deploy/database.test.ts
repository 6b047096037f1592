// @engines postgresql-18
// @needs s3 main readme postgresql-17
// @set-up deploy/set-up.ts
import { Size } from 'cdk8s';
import { DatabaseEngine, PostgresVersion, ReplicatedDatabase } from '../../../lib';
import { statusesOf } from '../../../lib/cli/progress/diagnosis';
import { NAMESPACE } from '../helpers/cluster';
import { HAS_STORE, backupStore, deleteObjects, installStoreSecret, newPrefix, scenarioWithStore } from '../helpers/object-store';
import { Build, NO_PROGRAM, Project, print, web, worker } from './project';

const RUNS = 5;
const project = new Project(NAMESPACE);
const prefix = newPrefix();
const engineWith = (parameters = {}) => DatabaseEngine.postgresql({ version: PostgresVersion.V18, parameters });
const backup = HAS_STORE ? { store: backupStore(prefix) } : undefined;
const IN_NAMESPACE = `--namespace=${NAMESPACE}`;

const news = (ofDatabase = {}, ofWorker = {}): Build => (chart) => {
  const feeds = new ReplicatedDatabase(chart, 'feeds', { engine: engineWith(), storage: { size: Size.gibibytes(5) }, backup, ...ofDatabase });
  web(chart, { image: 'docker.io/miniflux/miniflux:2.3.4', command: undefined, env: { RUN_MIGRATIONS: '1' } })
    .connectTo(feeds.database('feeds'), { env: { DATABASE_URL: 'uri' } });
  worker(chart, ofWorker);
};
const hasItsRow = () => project.expect(['shell', 'feeds', IN_NAMESPACE, '--', '-Atc', 'table kept'], 0, /^feeds$/m);

afterAll(async () => {
  await project.remove();
  if (HAS_STORE) await deleteObjects(prefix);
});

test('a first start causes no rollback and no restart', async () => {
  if (HAS_STORE) await installStoreSecret();
  await project.synth(news()).succeeds();

  const restarted = (await project.list('pods')).flatMap(statusesOf).filter(({ restartCount }) => restartCount > 0);
  // the first backup has the pod of a ReplicaSet, which the kubelet starts again after its success
  expect(restarted.filter(({ name, lastState }) => name !== 'backup' || lastState?.terminated?.exitCode !== 0)).toEqual([]);
});

test('shell passes on the input, the arguments and the exit code', async () => {
  await project.expect(['shell', 'feeds', IN_NAMESPACE], 0, 'SELECT 1', 'create table kept as select current_database();');
  await project.expect(['shell', 'feeds', IN_NAMESPACE, '--', '-v', 'ON_ERROR_STOP=1'], 3, 'syntax error', 'nonsense;');
  await project.expect(['shell', 'web', IN_NAMESPACE], 2, 'use one of feeds');
  await hasItsRow();
});

scenarioWithStore('a backup and a drill run to their result', async () => {
  await project.expect(['backups', '--now', IN_NAMESPACE], 0, 'The backup of feeds has succeeded.');
  await project.expect(['backups', '--drill', IN_NAMESPACE], 0, 'The drill of feeds has succeeded.');
  await deleteObjects(prefix);
  await project.expect(['backups', '--drill', IN_NAMESPACE], 1, 'The drill of feeds has failed.');
});

test('an unchanged deploy takes at most three times as long as kubectl apply', async () => {
  const commands = [() => project.expect(['deploy'], 0, 'Up to date.'), () => project.kubectl('apply', '-f', project.dist)];
  const times: number[][] = [[], []];
  for (let i = 0; i < 2 * RUNS; i += 1) {
    const started = Date.now();
    await commands[i % 2]();
    times[i % 2].push(Date.now() - started);
  }
  const [ours, yardstick] = times.map((all) => all.sort((a, b) => a - b)[Math.floor(RUNS / 2)]);
  print(`unchanged: ${ours} ms, kubectl apply ${yardstick} ms, ratio ${(ours / yardstick).toFixed(2)}`);

  expect(ours / yardstick).toBeLessThanOrEqual(3);
});

test.each([
  ['a rejected parameter', { engine: engineWith({ shared_preload_libraries: 'nowhere' }) }],
  ['more CPU than a node has', { resources: { cpu: '640' } }],
])('%s is rolled back', async (_, props) => {
  await project.synth(news(props)).fails('Failed, and rolled back.');
  await hasItsRow();
});

test('another database is not rolled back, a removed schedule is pruned, and all pods can be recreated', async () => {
  const props = { databases: [{ name: 'feeds' }, { name: 'more' }], backup: undefined };
  await project.synth(news(props, NO_PROGRAM)).fails(/not rolled back:.*isn't known to be reversible/s, '--allow=backups-stopped');
  await project.synth(news(props)).succeeds('--allow=backups-stopped');
  expect(await project.names('cronjobs')).toEqual([]);

  await project.kubectl('delete', 'pods', '--all');

  await project.succeeds();
});

test('a removed database continues to run, and its other objects are pruned after its deletion', async () => {
  await project.synth(worker).fails(/accept them with --allow data-removed$/m);
  expect(await project.succeeds('--allow=data-removed')).toContain('delete statefulset/feeds');
  await hasItsRow();

  await project.kubectl('delete', 'statefulset/feeds', '--cascade=foreground');
  await project.succeeds();

  expect([await project.names('deployments'), await project.names('pvc')]).toEqual([['worker'], ['data-feeds-0']]);
  expect(await project.names('secrets')).toContain('feeds-system');
});
