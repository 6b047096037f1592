// @engines postgresql-18
// @needs s3 main readme postgresql-17
// @set-up deploy/set-up.ts
import { exec } from 'node:child_process';
import { promisify } from 'node:util';
import { App, Chart, Duration, Size } from 'cdk8s';
import {
  DatabaseEngine, Health, Migration, PersistentFolder, PostgresVersion, ReplicatedDatabase, Rollout, ScheduledJob,
  StorageClass,
} from '../../../lib';
import { PYTHON } from '../../analysis/status/cases';
import { tryKubectl } from '../helpers/cluster';
import { Build, NO_PROGRAM, Project, UNUSED, inProject, shows, web, worker } from './project';

const ROLLED_BACK = 'Failed, and rolled back.';
const MODES = [[[]], [['--server-side', '--force-conflicts']]];
const migrating = (seconds: number) => ({ health: Health.single('/readyz'), env: { MIGRATES: `${seconds}` } });
const specsOf = async (project: Project) => (await project.list('deployments,statefulsets')).map(({ spec }) => spec);

test.concurrent('503 for four minutes is waited for, without advice', () => inProject('503', async (project) => {
  await project.synth(web).succeeds();
  const running = project.synth((chart) => web(chart, migrating(240))).start(['deploy']);
  await shows(running, 'statuscode: 503');
  await shows(running, 'kill $!');

  for (const label of ['the whole log', 'the probe\'s response']) {
    const [, command] = new RegExp(`${label}: (.*)`).exec(running.output)!;
    expect((await promisify(exec)(command)).stdout).toContain(label.endsWith('log') ? 'Read-only' : 'it migrates');
  }
  expect(await running.ended).toEqual({ code: 0, output: expect.not.stringContaining('solution') });
}));

test.concurrent('an init container may outlast the progress deadline', () => inProject('init', async (project) => {
  const init = [{ name: 'migrate', command: ['sh', '-c', 'echo step 1; sleep 380'] }];
  await project.synth(web).succeeds();

  await project.synth((chart) => web(chart, { init })).expect(['deploy'], 0, /\| step 1.*still running.*Deployed/s);
}));

test.concurrent('a web app that migrates stays when the worker fails', () => inProject('stays', async (project) => {
  await project.synth((chart) => [web(chart), worker(chart)]).succeeds();

  await project.synth((chart) => [web(chart, migrating(45)), worker(chart, NO_PROGRAM)])
    .fails(/waits for the end of the rollout.*not rolled back:.*finished its rollout/s);
}));

test.concurrent.each(MODES)('a rollback with %j returns to a hotfix', (flags) =>
  inProject(`hotfix-${flags.length}`, async (project) => {
    const app = (props: object): Build => (chart) => web(chart, { rollout: Rollout.recreate(), ...props });
    const first = app({ env: { STORE_URL: 'redis://store' } });
    await project.synth(first).succeeds(...flags);
    await project.kubectl('set', 'image', 'deployment/web', 'web=docker.io/library/python:3.13.18-alpine3.24');
    await project.kubectl('set', 'env', 'deployment/web', 'HOTFIX=1');
    await project.kubectl('rollout', 'status', 'deployment/web', '--timeout=200s');
    const before = await specsOf(project);

    await project.synth(app({ ...NO_PROGRAM, port: 9090, env: { STORE_URL: 'redis://stoer' } }))
      .fails(ROLLED_BACK, ...flags);

    expect(await specsOf(project)).toEqual(before);
    await project.synth(first).succeeds(...flags);
  }));

test.concurrent.each(MODES)('a database and a Migration are rolled back with %j', (flags) =>
  inProject(`data-${flags.length}`, async (project) => {
    const app = (work_mem: string, ofWorker = {}): Build => (chart) => {
      const engine = DatabaseEngine.postgresql({ version: PostgresVersion.V18, parameters: { work_mem } });
      const resources = { cpu: `${parseInt(work_mem)}0m` };
      const database = new ReplicatedDatabase(chart, 'db', { engine, resources, storage: { size: Size.gibibytes(5) } });
      const before = [web(chart), worker(chart, ofWorker)];
      const lifecycle = { shutdownTimeout: Duration.seconds(1) };
      new Migration(chart, 'migrate', { image: PYTHON, command: ['echo', work_mem], before, lifecycle })
        .connectTo(database);
    };
    await project.synth(app('5MB')).succeeds(...flags);
    const before = await specsOf(project);

    await project.synth(app('6MB', NO_PROGRAM)).fails(/rolled back\. The changes of Job/, ...flags);

    expect(await specsOf(project)).toEqual(before);
    await project.expect(['shell', 'db', '-n', project.namespace, '--', '-Atc', 'show work_mem'], 0, /^5MB$/m);
    await project.synth(app('5MB')).expect(['status', 'dist', '--wait'], 0, '0 waiting');
    expect(await project.succeeds(...flags)).toContain('0 to add, 0 to change');
  }));

test.concurrent('a Migration with after starts at the end of the rollout', () => inProject('after', async (project) => {
  const app = (seconds: number): Build => (chart) => new Migration(chart, 'tidy',
    { image: PYTHON, command: ['echo', `${seconds}`], after: [web(chart, migrating(seconds))] }).connectTo(UNUSED);
  await project.synth(app(0)).succeeds();

  await project.synth(app(20)).succeeds();

  const pods = await project.list('pods');
  const ready = pods.filter(({ metadata }) => metadata.name.startsWith('web-') && !metadata.deletionTimestamp)
    .map(({ status }) => Date.parse(status.conditions.find(({ type }) => type === 'Ready').lastTransitionTime));
  const started = pods.flatMap(({ status }) => status.containerStatuses).filter(({ name }) => name === 'tidy')
    .map(({ state }) => Date.parse(state.terminated.startedAt));
  expect([ready.length > 0, started.length]).toEqual([true, 2]);
  expect(Math.max(...started)).toBeGreaterThanOrEqual(Math.max(...ready));
}));

test.concurrent('a schedule is removed from another folder', () => inProject('folder', async (project) => {
  const nightly = { image: PYTHON, command: ['true'], schedule: '0 0 1 7 *' };
  await project.synth((chart) => [worker(chart), new ScheduledJob(chart, 'nightly', nightly)]).succeeds();

  await inProject('folder', async (other) => expect(await other.synth(worker).succeeds()).toContain('deleted CronJob'));
}));

test.concurrent('two stages share a StorageClass', () => inProject('a', (a) => inProject('b', async (b) => {
  const name = a.namespace;
  const stage = (project: Project) => project.synth((chart) => new PersistentFolder(
    new Chart(App.of(chart), 'files', { namespace: project.namespace, labels: { stage: project.namespace } }), 'files',
    { size: Size.gibibytes(1), storageClass: StorageClass.awsEbs({ name }) }));
  try {
    await stage(a).succeeds();
    expect(await stage(b).succeeds()).toContain(`~ StorageClass ${name}`);

    await a.expect(['status', 'dist'], 0, '0 waiting');
  } finally {
    await tryKubectl(['delete', 'storageclass', name]);
  }
})));
