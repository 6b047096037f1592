import { createHash } from 'node:crypto';
import { Faults } from '../../../lib/cli/commands/prove/faults';
import { KubeObject, exec, kubectl, waitFor } from '../helpers/cluster';
import type { Change, EngineUnderTest, Settled } from '../helpers/engine-under-test';
import { CLIENT } from '../helpers/load';
import { Endpoints, serviceIp } from '../helpers/reachability';
import { SETTLED_SECONDS, TimeBudget } from '../helpers/time-budgets';
import { JOBS_IMAGE, JobsOptions, synth } from '../valkey/jobs-under-test';
import { AGENT_PORT, PORT, SENTINEL_PORT, command, follows, memberPods, setting, stateOf } from '../valkey/members';

const WORKER = 'app.kubernetes.io/instance=worker,app.kubernetes.io/component=worker';
/** More than the default. */
const MEMORY_MI = 320;
const HANDLED_SECONDS = 30;

/** Sentinel pauses writes until the replica has caught up, and the Service follows the label. */
const PLANNED: TimeBudget = { expected: 2, budget: 15 };
/** The Sentinels wait for `failoverAfter`, and elect. After a split vote, the next election is 20 s later. */
const SUDDEN: TimeBudget = { expected: 7, budget: 35 };

/** Faults that end or cut off a primary without a switchover, which loses the writes on their way to the replicas. */
const UNPLANNED = ['04', '05', '06', '11', '12', '14', '18', '20', '49'];
/** The append-only file is synced every second, and a write may be delayed for two more. */
const UNSYNCED_SECONDS = 3;

const nameOf = (pod: KubeObject): string => pod.metadata.name;
const memory = (pod: KubeObject): string => pod.spec.containers[0].resources.limits.memory;
const samples = (pod: KubeObject): Promise<string> => setting(nameOf(pod), 'maxmemory-samples');

const change = (name: string, options: JobsOptions, has: (pod: KubeObject) => Promise<boolean>): Change => ({
  name, manifests: () => synth(options), has: async () =>
    (await Promise.all((await memberPods()).map(has))).every(Boolean),
});

const parameters = { 'maxmemory-samples': '12' };
const changes: Change[] = [
  change('another parameter', { parameters }, async (pod) => await samples(pod) === '12'),
  change('more memory', { parameters, memoryMi: MEMORY_MI }, async (pod) => memory(pod) === `${MEMORY_MI}Mi`),
  change('back to the defaults', {}, async (pod) => await samples(pod) !== '12' && memory(pod) !== `${MEMORY_MI}Mi`),
];

function lossSeconds(scenario: string, fault: string): number {
  if (scenario === '15' || scenario === '21') return UNSYNCED_SECONDS;
  return (UNPLANNED.includes(scenario) || /force|kill|frozen/.test(fault)) && !fault.includes('graceful') ? 1 : 0;
}

async function settled(pods: KubeObject[]): Promise<Settled> {
  const states = await Promise.all(pods.map((pod) => stateOf(nameOf(pod))));
  const primaries = pods.filter((_, i) => states[i].role === 'master').map(nameOf).join(' and ');
  const labelled = pods.filter(({ metadata }) => metadata.labels?.role === 'primary');
  if (labelled.length !== 1 || nameOf(labelled[0]) !== primaries) {
    throw new Error(`primary: ${primaries || 'none'}, labelled: ${labelled.map(nameOf).join(' and ') || 'none'}`);
  }
  const address = `${await serviceIp(primaries)}:${PORT}`;
  for (const [i, state] of states.entries()) {
    const isInSync = state.role === 'master' || (follows(state) && `${state.master_host}:${PORT}` === address);
    if (!isInSync || state.address !== address || state.status !== 'ok') {
      throw new Error(`${nameOf(pods[i])} with the primary at ${address}: ${JSON.stringify(state)}`);
    }
  }
  return { primary: labelled[0], members: pods.map(nameOf) };
}

/** Sentinel chooses the successor of a primary that stops, by the priorities that it reads every ten seconds. */
async function switchover({ primary }: Settled, to: string): Promise<void> {
  const name = nameOf(primary);
  await command(to, 'CONFIG', 'SET', 'replica-priority', '1');
  try {
    await waitFor('Sentinel to read the priority', SETTLED_SECONDS, async () =>
      (await command(name, '--sentinel', 'SENTINEL', 'REPLICAS', 'jobs')).includes('slave-priority\n1\n'));
    await kubectl(['delete', 'pod', name], { seconds: SETTLED_SECONDS });
  } finally {
    await command(to, 'CONFIG', 'SET', 'replica-priority', '100');
  }
}

/** Adds a job with BullMQ, and waits until the worker logs it. */
async function smokeTest(): Promise<string> {
  const to = `${Date.now()}@example.com`;
  const started = Date.now();
  await exec(CLIENT, ['node', '-e', `
    const connection = new (require('ioredis').Redis)(fs.readFileSync('/credentials/uri', 'utf8'));
    new (require('bullmq').Queue)('emails', { connection }).add('welcome', { to: '${to}' })
      .then(() => process.exit())`]);
  await waitFor('the worker to handle it', HANDLED_SECONDS, async () =>
    (await kubectl(['logs', '-l', WORKER, '--tail=-1'])).includes(to));
  return `a job added and handled by the worker in ${Date.now() - started} ms`;
}

/** Each Sentinel has its own list. A Service that was deleted shows as its address. */
async function registeredMembers(): Promise<string[]> {
  const services: KubeObject[] = JSON.parse(await kubectl(['get', 'services', '-o', 'json'])).items;
  const members = (await memberPods()).map(nameOf);
  const views =
    await Promise.all(members.map((member) => command(member, '--sentinel', 'SENTINEL', 'SENTINELS', 'jobs')));
  const known = [...views.join('\n').matchAll(/^ip\n(.*)$/gm)]
    .map(([, ip]) => services.find(({ spec }) => spec.clusterIP === ip)?.metadata.name ?? ip);
  return [...new Set([...members, ...known])].sort();
}

async function usesPasswords(member: string, passwords: { [key: string]: string }): Promise<boolean> {
  const users = (await command(member, 'ACL', 'LIST')).split('\n');
  return Object.entries(passwords).every(([key, password]) => {
    const hashes = users.find((line) => line.startsWith(`user ${key.replace('-password', '')} `))!.match(/#\w+/g);
    return String(hashes) === `#${createHash('sha256').update(password).digest('hex')}`;
  });
}

const at = (ports: number[], pods: KubeObject[]): Endpoints => Object.fromEntries(
  pods.flatMap((pod) => ports.map((port) => [`${nameOf(pod)}:${port}`, `${pod.status.podIP}:${port}`])));

/** Valkey with Sentinel, as the job queue of a worker. */
export const valkey: EngineUnderTest = {
  cluster: 'jobs',
  component: 'key-value-store',
  deployments: ['worker'],
  clients: {
    service: 'jobs-primary', port: PORT, account: 'jobs-account-jobs', driver: 'valkey', identifiesWriter: true,
    image: JOBS_IMAGE,
  },
  replicas: 'jobs-sentinel',
  pauses: {
    forced: SUDDEN, graceful: PLANNED, crash: SUDDEN, killed: SUDDEN, lockExpiry: SUDDEN, partition: SUDDEN,
    frozen: SUDDEN,
    update: PLANNED, abandoned: SUDDEN,
  },
  skips: {},
  changes,
  synth,
  settled,
  switchover,
  killServer: (pod) => new Faults(kubectl).signal(nameOf(pod), 'valkey', 'KILL', ['valkey-server']),
  // the container ends with its server
  restartsServer: false,
  smokeTest,
  registeredMembers,
  endpoints: async () => {
    const pods = await memberPods();
    return {
      open: { ...at([PORT, SENTINEL_PORT], pods), 'jobs-primary:6379': `${await serviceIp('jobs-primary')}:${PORT}` },
      closed: at([AGENT_PORT], pods),
    };
  },
  reachMember: (from, host) => exec(from, ['python3', '-c',
    `import socket; [socket.create_connection(('${host}', port), 5) for port in [${[PORT, SENTINEL_PORT, AGENT_PORT]}]]`,
  ], { container: 'agent' }),
  lossSeconds,
  lastPrimaryWaitSeconds: 60,
  usesPasswords,
  primaryLabel: 'role=primary',
  smallDisk: { mebibytes: 64, claimMebibytes: 1024, options: {}, pause: SUDDEN, follows: async (member) => follows(await stateOf(member)) },
};
