// @engines postgresql-18
// @needs helm readme postgresql-17
// @set-up real/set-up.ts
import { Chart, Size } from 'cdk8s';
import { parseAllDocuments } from 'yaml';
import { ImagePullPolicy, Metrics, ReplicatedWorkload, Worker } from '../../../lib';
import { selects } from '../../../lib/analysis/objects';
import { CommandResult, KubeObject, NAMESPACE, apply, get, isReady, kubectl, list, resetNamespaces, waitFor } from '../helpers/cluster';
import { synthCluster } from '../helpers/cluster-under-test';
import { documentedCommands, runDocumented } from '../helpers/documented-commands';
import { SELECTOR, engine, memberPods, noPods } from '../helpers/engine';
import { IDLE, LOAD_IMAGE } from '../helpers/load';
import { print, scenarioIf } from '../helpers/scenario';
import { ROLLED_SECONDS, SETTLED_SECONDS } from '../helpers/time-budgets';
import { HELM, helm, release } from './release';

const CONTROLLER = `${engine.cluster}-controller`;
const MEMBERS = Number(process.env.E2E_MEMBERS ?? 3);
/** Long enough for a controller to start, and to replace a member. */
const FAILING_SECONDS = 45;
/** Rejects the pods of members, and no others. */
const LIMIT = {
  apiVersion: 'v1', kind: 'LimitRange', metadata: { name: 'outage' }, spec: { limits: [{ type: 'Container', max: { memory: '1000Mi' } }] },
};

interface Options {
  readonly cpu?: string;
  readonly hibernate?: boolean;
  readonly parameters?: Record<string, string>;
  readonly withApp?: boolean;
}

function addApp(cluster: ReplicatedWorkload): void {
  const app = new Worker(Chart.of(cluster), 'app', {
    image: LOAD_IMAGE,
    imagePull: { policy: ImagePullPolicy.IF_NOT_PRESENT },
    command: IDLE,
    resources: { cpu: '10m' },
  });
  app.connectTo(cluster);
}

function render({ cpu = '260m', withApp, ...props }: Options): any[] {
  const resources = { cpu, memory: Size.gibibytes(1) };
  const yaml = synthCluster({ ...props, members: MEMBERS, resources, metrics: Metrics.prometheus() }, withApp ? addApp : undefined);
  return parseAllDocuments(yaml).map((document) => document.toJS());
}

/** The cluster needs no Prometheus Operator. */
const upgrade = (options: Options, seconds = ROLLED_SECONDS): Promise<CommandResult> =>
  release(render(options).filter(({ apiVersion }) => !apiVersion.startsWith('monitoring.')), seconds);

const status = (): Promise<string> => runDocumented(documentedCommands('how-to/updates.md', 'Wait until an apply is done'));

const controllerPod = async (): Promise<KubeObject> => (await list('pods', 'app.kubernetes.io/component=controller'))[0];

function expectTimeout({ code, stderr }: CommandResult): void {
  expect(stderr).toContain(CONTROLLER);
  expect(code).toBe(1);
}

/** Checks the members at the moment at which Helm returns. */
async function expectRunning(what: string, command: Promise<CommandResult>, cpu = '260m'): Promise<void> {
  const began = Date.now();
  const { code, stderr } = await command;
  const members = await memberPods();
  expect(code && stderr).toBe(0);
  expect(members.map((pod) => [isReady(pod), pod.spec.containers[0].resources.requests.cpu])).toEqual(Array(MEMBERS).fill([true, cpu]));
  print(91, `${what}: Helm returned after ${((Date.now() - began) / 1000).toFixed(0)} s`);
}

/** Requests the targets that the PodMonitors have in the controller's pod. */
async function expectScraped({ metadata, spec }: KubeObject): Promise<void> {
  const ports = [...spec.initContainers ?? [], ...spec.containers].flatMap((container) => container.ports ?? []);
  const targets = render({})
    .filter((object) => object.kind === 'PodMonitor' && selects(object.spec.selector, metadata.labels))
    .flatMap((monitor) => monitor.spec.podMetricsEndpoints);
  expect(targets.map(({ port }) => port)).toEqual(['metrics', 'exporter']);
  for (const { port, path = '/metrics' } of targets) {
    const { containerPort } = ports.find(({ name }) => name === port);
    const url = `/api/v1/namespaces/${NAMESPACE}/pods/${metadata.name}:${containerPort}/proxy${path}`;
    const text = await kubectl(['get', '--raw', url]);
    // without backups and a certificate, the controller's own endpoint only shows that it runs
    expect(text.includes('# TYPE')).toBe(port === 'exporter');
  }
}

describe('helm --wait', () => {
  const scenario = (name: string, body: () => Promise<void>): void => scenarioIf(HELM !== undefined, 'HELM_PROGRAM isn\'t set', name, body);

  afterAll(resetNamespaces);

  scenario('fails to install members that can\'t be scheduled, while their controller is scraped', async () => {
    expectTimeout(await upgrade({ cpu: '64' }, FAILING_SECONDS));

    const controller = await controllerPod();
    expect([controller.status.phase, isReady(controller)]).toEqual(['Running', false]);
    await expectScraped(controller);
  });

  scenario('returns from the corrected install when all members are ready', () =>
    expectRunning('install', upgrade({ cpu: '250m' }), '250m'));

  scenario('returns from an update when all members have restarted, the primary too', async () => {
    await expectRunning('update', upgrade({}));

    expect(await status()).toContain(engine.cluster);
  });

  scenario('fails an update that can\'t be scheduled, and returns from the rollback when the member is back', async () => {
    expectTimeout(await upgrade({ cpu: '64' }, FAILING_SECONDS));
    await waitFor('a Pending member', SETTLED_SECONDS, async () => (await memberPods()).some(({ spec }) => !spec.nodeName));

    await expectRunning('rollback', helm('rollback', [], ROLLED_SECONDS));
  });

  scenario('fails for a setting that the server rejects', async () => {
    const failure = async () => (await get(`statefulset/${engine.cluster}`)).metadata.annotations!['cdk8s-patterns/apply-failed'];
    expectTimeout(await upgrade({ parameters: { shared_preload_libraries: 'nowhere' } }, FAILING_SECONDS));

    expect(JSON.parse(await waitFor('the failure', SETTLED_SECONDS, failure)).reason).toBe('SettingRejected');
    expect(isReady(await controllerPod())).toBe(false);
    await expect(status()).rejects.toThrow('shared_preload_libraries');

    await expectRunning('reverted setting', upgrade({}));
    expect(await failure()).toBeUndefined();
  });

  scenario('returns from waking a hibernated cluster when all members are ready', async () => {
    expect((await upgrade({ hibernate: true })).code).toBe(0);
    await noPods();

    await expectRunning('waking', upgrade({}));
  });

  scenario('releases an app during a later outage, even after a restart of the controller, which is still scraped', async () => {
    await apply(JSON.stringify(LIMIT));
    await kubectl(['delete', 'pods', '-l', SELECTOR, '--grace-period=1', '--wait=false']);
    await noPods();
    await kubectl(['delete', 'pod', (await controllerPod()).metadata.name]);

    const { code, stderr } = await upgrade({ withApp: true }, SETTLED_SECONDS);

    expect(code && stderr).toBe(0);
    expect(await memberPods()).toEqual([]);
    await expectScraped(await controllerPod());
  });
});
