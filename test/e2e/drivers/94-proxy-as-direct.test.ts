// @engines valkey-9.1
// @needs kubelet
// @set-up real/set-up.ts
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Chart, Duration, Size } from 'cdk8s';
import { FileSource, HostSpread, KeyValueEngine, KeyValueStore, Peer, ValkeyPurpose, Worker } from '../../../lib';
import { VALKEY_IMAGE, VALKEY_VERSION } from '../engines/images';
import { NAMESPACE, apply, exec, get, kubectl, list, resetNamespaces, sleep, waitFor } from '../helpers/cluster';
import { rollout } from '../helpers/engine';
import { installPrograms } from '../helpers/load';
import { CAN_LOSE_NODE, withoutNode } from '../helpers/lost-node';
import { newApp } from '../helpers/new-app';
import { print, scenario, scenarioIf } from '../helpers/scenario';
import { SETTLED_SECONDS } from '../helpers/time-budgets';
import { PYTHON } from '../recipes/deploy';

const CLIENTS = 200;
const CUT_SECONDS = 15;
const PROGRAM = readFileSync(join(__dirname, 'healthy.py'), 'utf8');
const ROUTES = ['direct', 'proxy'];

/** Starts a store with one member, and on another node a client with the proxy and one without. */
async function start(purpose: ValkeyPurpose): Promise<void> {
  await resetNamespaces();
  await installPrograms();
  const [server, client] = (await list('nodes', '!node-role.kubernetes.io/control-plane')).reverse()
    .map(({ metadata }) => ({ nodeSelector: { 'kubernetes.io/hostname': metadata.name } }));
  const app = newApp();
  const chart = new Chart(app, 'shop', { namespace: NAMESPACE });
  const store = new KeyValueStore(chart, 'store', {
    engine: KeyValueEngine.valkey({ version: VALKEY_VERSION, image: VALKEY_IMAGE, purpose }),
    storage: purpose === ValkeyPurpose.DATA ? { size: Size.gibibytes(1) } : undefined,
    members: 1,
    resources: { cpu: '50m' },
    scheduling: { ...server, hostSpread: HostSpread.PREFERRED },
  });
  const workers = ROUTES.map((name) => new Worker(chart, name, {
    image: PYTHON,
    command: ['sleep', '3600'],
    replicas: 1,
    files: { '/healthy.py': FileSource.text(PROGRAM) },
    noSecrets: { '/healthy.py': 'it reads the password from a variable' },
    resources: { cpu: '10m' },
    scheduling: client,
    lifecycle: { shutdownTimeout: Duration.seconds(1) },
  }));
  for (const worker of workers) {
    const env = { HOST: 'host', USERNAME: 'username', PASSWORD: 'password' };
    worker.connectTo(store, { env, proxy: worker.node.id === 'proxy' });
    // a network plugin may drop the packets to a Service without pods before kube-proxy refuses them
    worker.networkPolicy.allowTo(Peer.cidrs(['0.0.0.0/0']), [6379]);
  }
  await apply(app.synthYaml());
  for (const name of ['store-controller', ...ROUTES]) await rollout(name);
}

const client = async (name: string, ...args: string[]) =>
  (await exec(`deployment/${name}`, ['python3', '/healthy.py', ...args], { container: name, seconds: 120 })).trim();
const isServed = async () => await client('direct', 'give-up', '1', 'probe') === '1';

/** Takes the server out of its Service, which then refuses connections, or sends them where no pod answers. */
async function whileAway<T>(change: object, undo: object, body: () => Promise<T>): Promise<T> {
  const patch = (spec: object) =>
    kubectl(['patch', 'service/store-primary', '--type=json', '-p', JSON.stringify([spec])]);
  await patch(change);
  try {
    await waitFor('the server to be away', SETTLED_SECONDS, async () => !await isServed());
    return await body();
  } finally {
    await patch(undo);
    await waitFor('the server to return', SETTLED_SECONDS, isServed);
  }
}
const REFUSED = [
  { op: 'add', path: '/spec/selector/away', value: 'yes' }, { op: 'remove', path: '/spec/selector/away' },
];
/** The NetworkPolicies drop the packets to any other port. */
const DROPPED = [9, 6379].map((value) => ({ op: 'replace', path: '/spec/ports/0/targetPort', value }));

// a single member causes a warning
beforeAll(() => jest.spyOn(console, 'warn').mockImplementation());

const counted = async () => Number(await client('direct', 'count', 'late'));

describe('the proxy in front of a cache', () => {
  beforeAll(() => start(ValkeyPurpose.CACHE));

  scenario('fails a command as soon as a direct connection does', async () => {
    const [direct, proxy] = await whileAway(REFUSED[0], REFUSED[1], () =>
      Promise.all(ROUTES.map(async (name) => Number(await client(name, 'get')))));

    print(94, `a refused GET fails after ${proxy} s with the proxy, and ${direct} s directly`);
    // the kernel limits the rate of its rejections, so either client may have to repeat its first packet
    expect(proxy).toBeLessThanOrEqual(direct + 2.5);
  });
});

describe('the proxy in front of a queue', () => {
  beforeAll(() => start(ValkeyPurpose.DATA));

  scenario('passes the commands of all healthy clients', async () => {
    expect([await client('proxy', 'give-up', '50', 'late'), await counted()]).toEqual(['50', 50]);
  });

  Object.entries({ refused: REFUSED, dropped: DROPPED }).forEach(([fault, [change, undo]]) => {
    scenario(`sends nothing late for clients that gave up while their packets were ${fault}`, async () => {
      const late: number[] = [];
      for (const name of ROUTES) {
        await whileAway(change, undo, async () =>
          expect(await client(name, 'give-up', String(CLIENTS), 'late')).toBe('0'));
        await sleep(5);
        late.push(await counted());
      }

      print(94, `of ${CLIENTS} clients, ${late[1]} ran late with the proxy, and ${late[0]} directly`);
      expect(late).toEqual([0, 0]);
    });
  });

  scenarioIf(...CAN_LOSE_NODE, 'closes a waiting connection to a lost node', async () => {
    const lost = await get('pod/store-0');
    const closed = client('proxy', 'wait');
    await sleep(5);

    await withoutNode(lost.spec.nodeName, [lost], async (since) => {
      const seconds = (Number(/connected\nclosed at (\d+)/.exec(await closed)?.[1]) - since) / 1000;
      print(94, `the proxy closed the connection ${seconds.toFixed(1)} s after the loss of the node`);
      expect(seconds).toBeLessThanOrEqual(CUT_SECONDS);
    });
  });
});
