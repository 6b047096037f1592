import type { TimeBudget } from '../helpers/time-budgets';
import { KubeObject, exec, waitFor } from '../helpers/cluster';
import { Endpoints, serviceIp } from '../helpers/reachability';
import type { Change, EngineUnderTest, Settled } from '../helpers/engine-under-test';
import { CLIENT } from '../helpers/load';
import { Copy, anyMember, copies, createLedger, lead, memberPods, nodes } from '../rabbitmq/members';
import { PIPELINE_IMAGE, synth } from '../rabbitmq/pipeline-under-test';
import { PodSignaller } from '../helpers/pod-signaller';

const [CLIENTS, EPMD, MANAGEMENT, METRICS, DISTRIBUTION] = [5672, 4369, 15672, 15692, 25672];
/** More than the default. */
const MEMORY_MI = 704;
/** Log entries up to which a replica counts as up to date: less than two seconds of the load. */
const BEHIND = 200;
const STORED_SECONDS = 30;

/** The replicas start an election as soon as they detect that the leader's process is gone. The budget allows for a busy machine. */
const FORCED: TimeBudget = { expected: 10, budget: 30 };
/** A member transfers the leadership of its queues before it stops. */
const PLANNED: TimeBudget = { expected: 2, budget: 15 };
/** Connections of a partitioned or frozen member aren't closed: the others detect it by the net tick timeout or a missed heartbeat. */
const SILENT: TimeBudget = { expected: 10, budget: 35 };

const nameOf = (pod: KubeObject): string => pod.metadata.name;
const memory = (pod: KubeObject): string => pod.spec.containers.find((c: { name: string }) => c.name === 'rabbitmq').resources.limits.memory;

const changes: Change[] = [
  { name: 'more memory', manifests: () => synth({ memoryMi: MEMORY_MI }), has: async () => (await memberPods()).every((pod) => memory(pod) === `${MEMORY_MI}Mi`) },
  { name: 'back to the defaults', manifests: () => synth({}), has: async () => (await memberPods()).every((pod) => memory(pod) !== `${MEMORY_MI}Mi`) },
];

async function settled(pods: KubeObject[]): Promise<Settled> {
  const cluster = await nodes(nameOf(pods[0]));
  const isReplaced = cluster.filter(({ running }) => !running);
  if (cluster.length !== pods.length || isReplaced.length) throw new Error(`a cluster of ${cluster.length}, without ${isReplaced.map(({ name }) => name).join(', ')}`);
  const all = await copies(nameOf(pods[0]));
  const leaders = all.filter(({ state }) => state === 'leader');
  const primary = pods.find((pod) => leaders.length === 1 && nameOf(pod) === leaders[0].member);
  if (!primary) throw new Error(`leader of the queue: ${leaders.map(({ member }) => member).join(' and ') || 'none'}`);
  const follows = ({ state, votes, applied }: Copy): boolean => state === 'follower' && votes && applied >= leaders[0].applied - BEHIND;
  const others = all.filter((copy) => copy !== leaders[0]);
  if (others.length !== pods.length - 1 || !others.every(follows)) {
    throw new Error(`leader ${leaders[0].member} at ${leaders[0].applied}; ${others.map((o) => `${o.member} ${o.state} at ${o.applied}`).join(', ')}`);
  }
  return { primary, members: pods.map(nameOf) };
}

/** Creates an order through the web app, and waits until a worker has stored it in the database. */
async function smokeTest(): Promise<string> {
  const item = `tea ${Date.now()}`;
  const started = Date.now();
  const post = `fetch('http://web/orders', { method: 'POST', body: JSON.stringify({ item: ${JSON.stringify(item)} }) }).then((answer) => answer.json()).then(({ id }) => console.log(id))`;
  const id = (await exec(CLIENT, ['node', '-e', post])).trim();
  const accepted = Date.now() - started;
  await waitFor('the order in the database', STORED_SECONDS, async () => {
    const found = await exec(CLIENT, ['node', '-e', `fetch('http://web/orders/${id}').then((answer) => answer.text()).then(console.log)`]);
    return JSON.parse(found).item === item;
  });
  return `an order accepted by the broker in ${accepted} ms, and stored by a worker ${Date.now() - started - accepted} ms later`;
}

async function killServer(pod: KubeObject): Promise<void> {
  const signaller = await PodSignaller.prepare([pod]);
  await signaller.send([pod]);
  await signaller.remove();
}

const hasSpace = async (member: string): Promise<boolean> =>
  (await nodes(member)).some((node) => node.name === member && node.running && !node.disk_free_alarm);

const at = (ports: number[], pods: KubeObject[]): Endpoints => Object.fromEntries(
  pods.flatMap((pod) => ports.map((port) => [`${nameOf(pod)}:${port}`, `${pod.status.podIP}:${port}`])));

/** RabbitMQ, as the broker of the pipeline. */
export const rabbitmq: EngineUnderTest = {
  cluster: 'events',
  component: 'broker',
  deployments: ['web', 'worker'],
  clients: {
    service: 'events-client', port: CLIENTS, account: 'events-account-events', driver: 'rabbitmq', identifiesWriter: false, image: PIPELINE_IMAGE, mostPerSecond: 50,
  },
  replicas: 'events-client',
  pauses: {
    forced: FORCED, graceful: PLANNED, crash: FORCED, killed: FORCED, lockExpiry: FORCED, partition: SILENT, frozen: SILENT, update: PLANNED,
  },
  skips: {},
  changes,
  synth,
  prepare: createLedger,
  settled,
  switchover: async ({ primary }, to) => lead(nameOf(primary), to),
  killServer,
  // the container ends with its server
  restartsServer: false,
  smokeTest,
  registeredMembers: async () => (await nodes(await anyMember())).map(({ name }) => name).sort(),
  endpoints: async () => {
    const pods = await memberPods();
    return {
      open: { ...at([CLIENTS], pods), 'events-client:5672': `${await serviceIp('events-client')}:${CLIENTS}` },
      closed: at([EPMD, MANAGEMENT, METRICS, DISTRIBUTION], pods),
    };
  },
  reachMember: (from, host) => exec(from, ['bash', '-c', `for port in ${EPMD} ${DISTRIBUTION}; do exec 3<>/dev/tcp/$0/$port || exit 1; done`, host], { container: 'rabbitmq' }),
  smallDisk: { mebibytes: 1024, options: {}, pause: FORCED, blocksAll: true, follows: hasSpace },
};
