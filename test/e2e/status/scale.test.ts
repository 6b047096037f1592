// @engines postgresql-18
// @needs test/e2e/status/servers.image build main readme postgresql-17
// @set-up status/set-up.ts
// Measures the built command, so it needs `npm run build`, or E2E_CLI.
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Duration } from 'cdk8s';
import { stringify } from 'yaml';
import { Worker } from '../../../lib';
import { bin } from '../../../package.json';
import { PYTHON, manifestsOf } from '../../analysis/status/cases';
import { NAMESPACE, kubectl, run, waitFor } from '../helpers/cluster';

const CLI = process.env.E2E_CLI ?? join(__dirname, '../../..', bin['cdk8s-patterns']);
/** The pods of the other workloads can't be scheduled, so a small cluster is enough, and each needs a diagnosis. */
const [WORKLOADS, RUNNING, RUNS] = [200, 5, 5];
const KINDS = 'deployments,statefulsets,replicasets,jobs,pods,cronjobs,daemonsets,services,ingresses,configmaps,pvc,networkpolicies,events';

const folder = mkdtempSync(join(tmpdir(), 'status-'));
const [manifests, kubeconfig] = [join(folder, 'app.yaml'), join(folder, 'kubeconfig')];
const status = (...args: string[]) => run('node', [CLI, 'status', '-n', NAMESPACE, '--kubeconfig', kubeconfig, ...args], { seconds: 1000 });

beforeAll(async () => {
  jest.spyOn(console, 'warn').mockImplementation();
  const props = { image: PYTHON, command: ['sleep', '9999'], resources: { cpu: '1m' }, lifecycle: { shutdownTimeout: Duration.seconds(1) } };
  const nowhere = { scheduling: { nodeSelector: { 'example.com/pool': 'none' } } };
  const objects = manifestsOf((chart) =>
    Array.from({ length: WORKLOADS }, (_, i) => new Worker(chart, `worker-${i}`, { ...props, ...i >= RUNNING && nowhere })), NAMESPACE);
  writeFileSync(manifests, objects.map((object) => stringify(object)).join('---\n'));
  await kubectl(['apply', '-f', manifests], { seconds: 600 });
  await kubectl(['create', 'rolebinding', 'viewer', '--clusterrole=view', '--user=viewer']);
  const config = JSON.parse(await kubectl(['config', 'view', '--minify', '--flatten', '--output=json']));
  config.users[0].user.as = 'viewer';
  writeFileSync(kubeconfig, JSON.stringify(config));
});
afterAll(async () => {
  rmSync(folder, { recursive: true });
  await kubectl(['delete', 'deployments', '--all', '--wait=false'], { seconds: 300 });
});

test('a user with the ClusterRole view gets the state of 200 workloads', async () => {
  const summary = `${RUNNING} done, 0 waiting, ${WORKLOADS - RUNNING} failed`;

  expect(await status(manifests, '--wait', '--name=worker-0')).toMatchObject({ code: 0 });
  await waitFor(summary, 300, async () => (await status(manifests)).stdout.includes(summary));
});

test.each([['the namespace', [], KINDS], ['the manifests', [manifests], `${KINDS},serviceaccounts`]])(
  'the status of %s takes at most twice as long as kubectl get', async (what, args, kinds) => {
    const commands = [async () => expect((await status(...args)).code).toBe(1), () => kubectl(['get', kinds, '--output=json'])];
    const times: number[][] = [[], []];
    for (let i = 0; i < 2 * RUNS; i += 1) {
      const started = Date.now();
      await commands[i % 2]();
      times[i % 2].push(Date.now() - started);
    }
    const [ours, yardstick] = times.map((all) => all.sort((a, b) => a - b)[Math.floor(RUNS / 2)]);
    process.stdout.write(`e2e status: ${what}: ${ours} ms, kubectl get ${yardstick} ms, ratio ${(ours / yardstick).toFixed(2)}\n`);

    expect(ours / yardstick).toBeLessThanOrEqual(2);
  });
