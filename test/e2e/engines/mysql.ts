import type { TimeBudget } from '../helpers/time-budgets';
import { KubeObject, exec, get, isReady, kubectl, waitFor } from '../helpers/cluster';
import { Endpoints, serviceIp } from '../helpers/reachability';
import type { Change, EngineUnderTest, Settled } from '../helpers/engine-under-test';
import { CLIENT } from '../helpers/load';
import { BLOG_IMAGE, BlogOptions, synth } from '../mysql/blog-under-test';
import { asSuperuser, group, killServer, memberPods, runSql } from '../mysql/members';

const PORT = 3306;
const CONNECTIONS = '123';
const MEMORY_MI = 1280;
/** Queued transactions up to which a member counts as up to date: less than a second of the load. */
const BEHIND = 100;

/** A member switches over before it stops. After a force deletion, a client times out after 3 s. */
const FORCED: TimeBudget = { expected: 4, budget: 20 };
const GRACEFUL: TimeBudget = { expected: 1, budget: 15, median: 1.5 };
/** The group expels a member that doesn't respond for five seconds (MySQL's default), and elects a new primary. */
const SUDDEN: TimeBudget = { expected: 10, budget: 40 };
const UPDATE: TimeBudget = { expected: 1, budget: 15 };
/** The server is stopped after five seconds, and expelled like one that died. */
const FULL: TimeBudget = { expected: 20, budget: 40 };

const nameOf = (pod: KubeObject): string => pod.metadata.name;
const memory = (pod: KubeObject): string => pod.spec.containers.find((c: { name: string }) => c.name === 'mysql').resources.limits.memory;
const connections = async (pod: KubeObject): Promise<string> => (await runSql(nameOf(pod), 'select @@max_connections'))[0][0];

const change = (name: string, options: BlogOptions, has: (pod: KubeObject) => Promise<boolean>): Change => ({
  name, manifests: () => synth(options), has: async () => (await Promise.all((await memberPods()).map(has))).every(Boolean),
});

/** Only the server can validate this parameter. */
const REJECTED: BlogOptions = { parameters: { ft_boolean_syntax: 'invalid' } };

/** With settings that apps and monitors need, and under which the sidecar has to work. */
const parameters = { max_connections: CONNECTIONS, sql_mode: '', wait_timeout: '30', performance_schema_consumer_events_waits_current: 'ON' };
const changes: Change[] = [
  change('another max_connections', { parameters }, async (pod) => await connections(pod) === CONNECTIONS),
  change('more memory', { parameters, memoryMi: MEMORY_MI }, async (pod) => memory(pod) === `${MEMORY_MI}Mi`),
  change('back to the defaults', {}, async (pod) => await connections(pod) !== CONNECTIONS && memory(pod) !== `${MEMORY_MI}Mi`),
];

async function settled(pods: KubeObject[]): Promise<Settled> {
  const views = await Promise.all(pods.map((pod) => group(nameOf(pod))));
  for (const view of views) {
    const out = view.filter(([, state, , , behind]) => state !== 'ONLINE' || Number(behind) > BEHIND);
    if (view.length !== pods.length || out.length) throw new Error(`a group of ${view.length}, ${out.map((one) => one.slice(0, 3).join(' ')).join(', ')}`);
  }
  const leaders = new Set(views.flatMap((view) => view.filter(([, , role]) => role === 'PRIMARY').map(([name]) => name)));
  const primary = pods.find((pod) => leaders.size === 1 && leaders.has(nameOf(pod)));
  if (primary?.metadata.labels?.role !== 'primary') throw new Error(`primary: ${[...leaders].join(' and ') || 'none'}, or without its label`);
  return { primary, members: pods.map(nameOf) };
}

async function switchover({ primary }: Settled, to: string): Promise<void> {
  const [, , , id] = (await group(nameOf(primary))).find(([name]) => name === to)!;
  await runSql(nameOf(primary), `select group_replication_set_as_primary('${id}')`);
}

/** Each member logs a switchover as a group operation. The election after a primary has left the group is none. */
async function promotedBySwitchover(primary: KubeObject, since: Date): Promise<boolean> {
  const log = await kubectl(['logs', nameOf(primary), '--container=mysql', `--since-time=${since.toISOString()}`]);
  return log.includes('Starting group operation local execution: Primary election change');
}

/** Writes a post through the web app, and reads it on every member. */
async function smokeTest(): Promise<string> {
  const title = `tea ${Date.now()}`;
  const form = `new URLSearchParams({ title: ${JSON.stringify(title)}, body: 'hot' })`;
  const script = `fetch('http://web/posts', { method: 'POST', redirect: 'manual', body: ${form} }).then((answer) => console.log(answer.status))`;
  const started = Date.now();
  expect(Number(await exec(CLIENT, ['node', '-e', script]))).toBeLessThan(400);
  const page = await exec(CLIENT, ['node', '-e', "fetch('http://web/').then((answer) => answer.text()).then(console.log)"]);
  expect(page).toContain(title);
  const milliseconds = Date.now() - started;
  const pods = await memberPods();
  for (const pod of pods) {
    const host = `${nameOf(pod)}.posts-headless`;
    await waitFor(`the post on ${nameOf(pod)}`, 10, async () =>
      JSON.parse(await exec(CLIENT, ['node', '/load/query.js', host, 'select 1 from posts where title = ?', title])).length === 1);
  }
  return `a post written and read through the web app in ${milliseconds} ms, and read on each of ${pods.length} members`;
}

async function registeredMembers(): Promise<string[]> {
  const views = await Promise.all((await memberPods()).map((pod) => group(nameOf(pod)).catch(() => [])));
  return views.find((view) => view.some(([, , role]) => role === 'PRIMARY'))!.map(([name]) => name).sort();
}

const follows = async (member: string): Promise<boolean> =>
  (await group(member)).some(([name, state, , , behind]) => name === member && state === 'ONLINE' && Number(behind) <= BEHIND);

async function lossToConfirm(): Promise<string | undefined> {
  const why = (await get('statefulset/posts')).metadata.annotations?.['cdk8s-patterns/why'] ?? '';
  return /accept-loss-of: "([^"]+)"/.exec(why)?.[1];
}

/** Confirms the possible loss of data with the value that the controller reports. */
async function recoverManually(): Promise<void> {
  const lost = await waitFor('the request for confirmation', 120, lossToConfirm);
  await kubectl(['patch', 'configmap/posts-founded', '--type=merge', '-p', JSON.stringify({ data: { 'accept-loss-of': lost } })]);
}

const at = (port: number, pods: KubeObject[]): Endpoints => Object.fromEntries(pods.map((pod) => [`${nameOf(pod)}:${port}`, `${pod.status.podIP}:${port}`]));

/** MySQL with Group Replication, as the database of the blog. */
export const mysql: EngineUnderTest = {
  cluster: 'posts',
  component: 'database',
  deployments: ['web'],
  clients: {
    service: 'posts-primary', port: PORT, account: 'posts-db-blog', driver: 'mysql', identifiesWriter: true, image: BLOG_IMAGE, mostPerSecond: 50,
  },
  replicas: 'posts-replicas',
  pauses: {
    forced: FORCED, graceful: GRACEFUL, crash: SUDDEN, killed: SUDDEN, lockExpiry: SUDDEN, partition: SUDDEN, frozen: SUDDEN,
    update: UPDATE,
  },
  skips: {},
  changes,
  invalidOptions: REJECTED,
  synth,
  settled,
  switchover,
  promotedBySwitchover,
  killServer: (pod) => killServer(nameOf(pod)),
  // the container ends with its server
  restartsServer: false,
  smokeTest,
  registeredMembers,
  endpoints: async () => ({
    open: { ...at(PORT, await memberPods()), 'posts-primary:3306': `${await serviceIp('posts-primary')}:${PORT}` },
    closed: { ...at(33060, await memberPods()), ...at(8008, await memberPods()) },
  }),
  reachMember: (from, host) => exec(from, ['sh', '-c', 'MYSQL_PWD=$(cat /dev/shm/system-passwords/actor) mysqladmin --no-defaults --host="$0" --ssl-mode=REQUIRED --user=actor ping', host],
    { container: 'mysql' }),
  primaryLabel: 'role=primary',
  recoverManually,
  needsConfirmation: lossToConfirm,
  lifecycle: {
    asSuperuser,
    bootstrapMarkers: ['configmap/posts-founded'],
    // member 0 does
    isBootstrapping: (pod) => nameOf(pod) === 'posts-0' && pod.status.phase === 'Running' && !isReady(pod),
    waitReason: 'there is no primary until every declared member responds',
    missingData: 'it may be the newest',
    passwords: Object.fromEntries(['actor', 'provisioner', 'replication', 'superuser'].map((user) => [user, `${user.toUpperCase()}_PASSWORD`])),
    withDatabases: (databases) => synth({ databases }),
  },
  smallDisk: { mebibytes: 1200, options: {}, pause: FULL, retrySeconds: 60, follows },
};
