// @engines postgresql-18
// @needs main readme postgresql-17
// @set-up real/set-up.ts
import { Chart, Size } from 'cdk8s';
import { mkdtempSync, rmSync, writeFileSync } from 'fs';
import { tmpdir } from 'os';
import { join } from 'path';
import {
  Account, BootstrapJob, Capability, EnvFrom, FileSource, Health, OneOffJob, PlainConfigMap, Port, Probe, ResourceField, Variable, Volume,
  Worker,
} from '../../../lib';
import { PYTHON } from '../../../lib/workload';
import { NAMESPACE, apply, exec, get, kubectl, list, waitFor } from '../helpers/cluster';
import { newApp } from '../helpers/new-app';

const { image } = PYTHON;
const SECONDS = 180;
const sh = (script: string): string[] => ['sh', '-c', script];
const inWorker = async (script: string, container = 'settings') => (await exec('deployment/settings', sh(script), { container })).trim();

async function deploy<T>(build: (chart: Chart) => T): Promise<T> {
  const app = newApp();
  const built = build(new Chart(app, 'pod-settings', { namespace: NAMESPACE }));
  await apply(app.synthYaml());
  return built;
}

const resultOf = (job: string): Promise<string> => waitFor(`the end of ${job}`, SECONDS, async () =>
  (await get(`job/${job}`)).status.conditions?.find(({ type }: any) => ['Complete', 'Failed'].includes(type))?.type);

function createWorker(chart: Chart, scripts: string): void {
  const [site, flags] = [Volume.scratch(Size.tebibytes(1)), new PlainConfigMap(chart, 'flags', { data: { COLOUR: 'red' } })];
  new Worker(chart, 'settings', {
    image, replicas: 1, command: ['/my scripts/run.sh'], args: ['a$$b', '$(A)', '$$(A)'],
    env: { A: 'x$$$y' },
    envFrom: [EnvFrom.configMap(flags.name)],
    variables: { LIMIT: Variable.resourceField(ResourceField.MEMORY_LIMIT, '1Mi'), MISSING: Variable.configMap('missing', 'a', { optional: true }) },
    files: { '/my scripts': FileSource.localFolder(scripts), '/etc/a.txt': FileSource.text('a', { mode: 0o640 }) },
    volumes: { '/vault': Volume.serviceAccountToken('vault'), '/pod': Volume.downwardApi() },
    resources: { memory: Size.mebibytes(48), cpuLimit: 'none' },
    security: { capabilities: [Capability.NET_BIND_SERVICE] },
    account: Account.withToken(),
    health: Health.single('/ready', { port: 8000 }),
    init: [{ name: 'prepare', image, command: ['touch', '/site/ready'], volumes: { '/site': site } }],
    sidecars: [{
      name: 'server', image, command: ['python3', '-m', 'http.server'], workingDir: '/site', ports: [Port.http('server', 8000)],
      volumes: { '/site': site.asReadOnly(), '/tmp': Volume.scratch(Size.mebibytes(1)) },
      startAfter: 'prepare', startup: Probe.exec(sh('test -f /site/ready && test ${#0} = 2').concat('$$')),
    }],
  });
}

afterAll(() => kubectl(['delete', 'deployment,job,cronjob', '-l', 'app.kubernetes.io/part-of=pod-settings', '--wait=false']));

describe('a pod with a huge scratch volume, and with a sidecar that needs its init container', () => {
  beforeAll(async () => {
    const scripts = mkdtempSync(join(tmpdir(), 'scripts-'));
    writeFileSync(join(scripts, 'run.sh'), '#!/bin/sh\necho "$@" > /tmp/args\nexec sleep 3600\n', { mode: 0o755 });
    await deploy((chart) => createWorker(chart, scripts));
    rmSync(scripts, { recursive: true });
    await waitFor('a ready pod', SECONDS, async () => (await get('deployment/settings')).status.readyReplicas === 1);
  });

  test.each([
    ['its dollars', 'cat /tmp/args', 'a$$b x$$$y $(A)'],
    ['its file modes', 'stat -Lc %a "/my scripts/run.sh" /etc/a.txt', '555\n640'],
    ['a writable home directory', 'mkdir ~/.npm && echo ~', '/tmp'],
    ['its variables', 'echo $LIMIT $COLOUR ${MISSING-unset}', '48 red unset'],
    ['its capability', 'grep CapBnd /proc/1/status | cut -f2', '0000000000000400'],
    ['its tokens', 'test -s /vault/token -a -s /var/run/secrets/kubernetes.io/serviceaccount/token && cat /pod/namespace', NAMESPACE],
  ])('has %s', async (_, script, output) => {
    expect(await inWorker(script)).toBe(output);
  });

  test('has another /tmp in its sidecar', async () => {
    expect(await inWorker('ls /tmp', 'server')).toBe('');
  });
});

describe('a job', () => {
  test('runs its indexes at the same time', async () => {
    const { job } = await deploy((chart) =>
      new OneOffJob(chart, 'shards', { image, command: sh('echo $(JOB_COMPLETION_INDEX); sleep 10'), completions: 2, parallelism: 2, indexed: true }));
    const selector = 'app.kubernetes.io/instance=shards';

    expect(await resultOf(job.toJson().metadata.name)).toBe('Complete');
    expect((await kubectl(['logs', '-l', selector])).trim().split('\n').sort()).toEqual(['0', '1']);
    const [a, b] = (await list('pods', selector)).map(({ status }) => status.containerStatuses[0].state.terminated);
    expect(a.startedAt < b.finishedAt && b.startedAt < a.finishedAt).toBe(true);
  });

  test('that runs once ever runs again only after a failure', async () => {
    const results: string[] = [];
    for (const script of ['exit 7', 'echo second', 'echo third']) {
      const { launcher } = await deploy((chart) => new BootstrapJob(chart, 'seed', { image, command: sh(script), failOnExitCodes: [7] }));
      results.push(await resultOf(launcher.toJson().metadata.name));
    }

    expect(results).toEqual(['Failed', 'Complete', 'Complete']);
    expect((await kubectl(['logs', 'job/seed'])).trim()).toBe('second');
  });
});
