// @engines postgresql-18
// @needs s3 main readme postgresql-17
// @set-up deploy/set-up.ts
import { Duration } from 'cdk8s';
import { Health, Migration, OneOffJob, Peer, Rollout } from '../../../lib';
import { PYTHON, REGISTRY_PORT } from '../../analysis/status/cases';
import { NAMESPACE } from '../helpers/cluster';
import { LOAD_LABELS, Load, installPrograms } from '../helpers/load';
import { startRegistry } from '../status/registry';
import { Build, NO_PROGRAM, Project, UNUSED, inProject, print, web, worker } from './project';

const AIM_SECONDS = 60;
const ROLLED_BACK = 'Failed, and rolled back.';

describe('under load', () => {
  const project = new Project(NAMESPACE);
  let load: Load<{ windows: { sent: number; failed: number }[] }>;
  let node: string;
  const app = (props = {}): Build => (chart) =>
    web(chart, { replicas: 2, rollout: undefined, lifecycle: undefined, scheduling: { nodeSelector: { 'kubernetes.io/hostname': node } }, ...props })
      .networkPolicy.allowFrom(Peer.pods(LOAD_LABELS), [8080]);

  beforeAll(async () => {
    node = await startRegistry();
    await installPrograms();
    await project.synth(app()).succeeds();
    load = await Load.start('load', 'http.js', { env: { URL: 'http://web/', READ_ONLY: '1', PER_SECOND: '20' } });
  });
  afterAll(async () => {
    await load.stop();
    await project.remove();
  });

  test.each([
    ['a broken image', { image: `127.0.0.1:${REGISTRY_PORT}/acme/web:2.0.0` }, 'doesn\'t exist'],
    ['a crash at the start', { command: ['sh', '-c', 'exit 3'] }, 'exited with code 3'],
    ['a failing probe', { env: { READY: '503' } }, 'statuscode: 503'],
  ])('%s is rolled back, and no request fails', async (name, props, diagnosis) => {
    const serving = await project.names('pods');
    const [{ spec }] = await project.list('deployments');
    const began = Date.now();
    await load.mark(name);

    expect(await project.synth(app(props)).fails(ROLLED_BACK, '--probe-timeout=25s')).toContain(diagnosis);

    const ended = Date.now();
    const signs = (await project.list('events')).filter(({ type, involvedObject }) => type === 'Warning' && !serving.includes(involvedObject.name));
    const seconds = (ended - Math.min(...signs.map(({ firstTimestamp }) => Date.parse(firstTimestamp)).filter((time) => time > began - 1000))) / 1000;
    const { sent, failed } = (await load.report()).windows.at(-1)!;
    print(`${name}: rolled back ${seconds.toFixed(0)} s after the first warning, ${((ended - began) / 1000).toFixed(0)} s in all; ${failed} of ${sent} requests failed`);
    expect((await project.list('deployments'))[0].spec).toEqual(spec);
    expect([failed, sent > 0, seconds > 0]).toEqual([0, true, true]);
    expect(seconds).toBeLessThanOrEqual(AIM_SECONDS);
  });
});

describe('with Jobs', () => {
  const job = (script: string) => ({ image: PYTHON, command: ['sh', '-c', script], retries: 0, lifecycle: { shutdownTimeout: Duration.seconds(1) } });
  const rollout = Rollout.rolling({ progressDeadline: Duration.seconds(30), minReady: Duration.seconds(1) });
  const migrating = (order: 'before' | 'after', script: string, props = {}): Build => (chart) =>
    new Migration(chart, 'migrate', { ...job(script), [order]: [worker(chart, { rollout, ...props })] }).connectTo(UNUSED);
  const uids = async (project: Project) => (await project.list('jobs')).map(({ metadata }) => metadata.uid);

  test.concurrent('a migration beyond the progress deadline causes no rollback, and an old one doesn\'t run again', () => inProject('slow', async (project) => {
    await project.synth(migrating('before', 'true')).succeeds();
    await project.synth(migrating('before', 'sleep 60')).succeeds();
    const ran = await uids(project);

    await project.synth(migrating('before', 'true')).succeeds();

    expect([ran.length, await uids(project)]).toEqual([2, ran]);
    await project.synth(migrating('before', 'false')).fails(/rolled back\. The changes of Job \S+ to schemas and data remain/);
  }));

  test.concurrent('a migration after the rollout is deleted while it waits, and prevents a rollback once it has started', () => inProject('after', async (project) => {
    await project.synth(migrating('after', 'true')).succeeds();
    const ran = await uids(project);

    await project.synth(migrating('after', 'echo 2', NO_PROGRAM)).fails(ROLLED_BACK);

    expect(await uids(project)).toEqual(ran);
    await project.synth(migrating('after', 'false', { env: { VERSION: '3' } })).fails(/not rolled back:\n {2}Job \S+ has started/);
  }));

  test.concurrent('a rollback waits for a running Job, and recreates no old Job', () => inProject('running', async (project) => {
    const app = (script: string, props = {}): Build => (chart) => [new OneOffJob(chart, 'load', job(script)), worker(chart, props)];
    await project.synth(app('true')).succeeds();
    await project.kubectl('delete', 'jobs', '--all');

    await project.synth(app('sleep 40', NO_PROGRAM)).fails(/the rollback waits for the end of Job.*Failed, and rolled back/s);

    expect(await project.list('jobs')).toMatchObject([{ status: { succeeded: 1 } }]);
  }));

  test.concurrent('an app that migrates for a minute before it listens causes no rollback', () => inProject('start', async (project) => {
    await project.synth(web).succeeds();
    await project.synth((chart) => web(chart, { health: Health.tcp(), command: ['sh', '-c', 'sleep 60; exec python3 -m http.server 8080'] })).succeeds();
  }));
});
