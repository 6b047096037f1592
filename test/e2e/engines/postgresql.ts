import { FORCE_DELETED_GAP, FROZEN_GAP, FULL_DISK_GAP, GRACEFUL_GAP, LOCK_EXPIRY_GAP, PARTITION_GAP, KILLED_GAP, UPDATE_GAP } from '../helpers/time-budgets';
import { KubeObject, NAMESPACE, exec, get, kubectl, waitFor } from '../helpers/cluster';
import type { Change, EngineUnderTest } from '../helpers/engine-under-test';
import { killPostgres } from '../postgresql/kill-postgres';
import { clusterView, patroni, settledView } from '../postgresql/patroni';
import { failOverManually } from '../postgresql/manual-failover';
import { asSuperuser, valueOf, writeWal } from '../postgresql/superuser';
import { recorder } from '../postgresql/failover-recorder';
import { databasePods, shopEndpoints, query, request } from '../helpers/shop';
import { ShopOptions, synth } from '../helpers/shop-under-test';

const CONNECTIONS = '123';
const MEMORY_MI = 1536;

const hostOf = (pod: KubeObject): string => `${pod.metadata.name}.orders-headless.${NAMESPACE}.svc`;

const memory = (pod: KubeObject): string =>
  pod.spec.containers.find((c: { name: string }) => c.name === 'postgresql').resources.limits.memory;

const connections = async (): Promise<string[]> => Promise.all((await databasePods()).map(async (pod) =>
  (await query<{ max_connections: string }>(hostOf(pod), 'show max_connections'))[0].max_connections));

const change = (name: string, options: ShopOptions, has: () => Promise<boolean>): Change => ({ name, manifests: () => synth(options), has });

const changes: Change[] = [
  change('another max_connections', { parameters: { max_connections: CONNECTIONS } }, async () =>
    (await connections()).every((value) => value === CONNECTIONS)),
  change('more memory', { parameters: { max_connections: CONNECTIONS }, memoryMi: MEMORY_MI }, async () =>
    (await databasePods()).every((pod) => memory(pod) === `${MEMORY_MI}Mi`)),
  // a standby doesn't start with fewer connections than the primary, so the order of restarts matters
  change('back to the defaults', {}, async () => !(await connections()).includes(CONNECTIONS)),
];

/** Little WAL, so that it fits on the small volume and new segments are needed soon. */
const SMALL: ShopOptions = { parameters: { max_wal_size: '128MB', min_wal_size: '32MB' } };
const WAL_MEBIBYTES = 160;

const invalidOptions: ShopOptions = { parameters: { shared_preload_libraries: 'nowhere' } };

/** Writes an order through frontend and API, and reads it on every member. */
async function smokeTest(): Promise<string> {
  const item = `tea ${Date.now()}`;
  const started = Date.now();
  const written = await request('POST', 'http://frontend/api/orders', { item });
  expect(written).toMatchObject({ status: 201, body: { item } });
  const read = await request('GET', `http://frontend/api/orders/${written.body.id}`);
  expect(read).toMatchObject({ status: 200, body: { id: written.body.id, item } });
  const milliseconds = Date.now() - started;

  const pods = await databasePods();
  for (const pod of pods) {
    await waitFor(`the order on ${pod.metadata.name}`, 10, async () =>
      (await query(hostOf(pod), 'select 1 from orders where item = $1', item)).length === 1);
  }
  return `an order written and read through frontend and API in ${milliseconds} ms, and read on each of ${pods.length} members`;
}

/** The primary, and the members with a replication slot. */
async function registeredMembers(): Promise<string[]> {
  const leader = (await clusterView(await databasePods())).find(({ role }) => role === 'leader')!;
  const sql = "select slot_name from pg_replication_slots where slot_type = 'physical'";
  const slots = await query<{ slot_name: string }>('orders-primary', sql);
  return [leader.name, ...slots.map((row) => row.slot_name.replace(/_/g, '-'))].sort();
}

const annotationsOf = async (name: string): Promise<Record<string, string>> => (await get(`configmap/orders-${name}`)).metadata.annotations ?? {};

/** Whether Patroni has demoted the primary for a lost lock, which it then found to be its own. */
async function steppedDownByConflict({ metadata: { name } }: KubeObject, since: Date): Promise<boolean> {
  const log = await kubectl(['logs', name, '--container=postgresql', `--since-time=${since.toISOString()}`]);
  return /Demoting self \(immediate-nolock\).*?Lock owner: ([^;]+);/s.exec(log)?.[1] === name;
}

/** PostgreSQL with Patroni, as the database of the shop. */
export const postgresql: EngineUnderTest = {
  cluster: 'orders',
  component: 'database',
  deployments: ['api'],
  clients: { service: 'orders-primary', port: 5432, account: 'orders-db-orders', driver: 'postgresql', identifiesWriter: true },
  replicas: 'orders-replicas',
  pauses: {
    forced: FORCE_DELETED_GAP, graceful: GRACEFUL_GAP, crash: FORCE_DELETED_GAP, killed: KILLED_GAP, lockExpiry: LOCK_EXPIRY_GAP,
    partition: PARTITION_GAP, frozen: FROZEN_GAP, update: UPDATE_GAP,
    // the token of a deleted pod becomes invalid, sometimes before Patroni has released the leader lock
    abandoned: LOCK_EXPIRY_GAP,
  },
  skips: {},
  changes,
  invalidOptions,
  synth,
  settled: async (pods) => settledView(pods, await clusterView(pods)),
  switchover: ({ primary: { metadata: { name: leader } } }, candidate) => patroni(leader, 'POST', '/switchover', { leader, candidate }),
  steppedDownByConflict,
  killServer: (pod) => killPostgres(pod.metadata.name),
  // Patroni restarts it
  restartsServer: true,
  smokeTest,
  registeredMembers,
  endpoints: async () => ({
    open: await shopEndpoints(),
    closed: Object.fromEntries((await databasePods()).map((pod, i) => [`member ${i}:8008`, `${pod.status.podIP}:8008`])),
  }),
  reachMember: (from, host) => exec(from, ['python3', '-c',
    'import socket, sys\nfor port in (5432, 8008): socket.create_connection((sys.argv[1], port), 2).close()', host], { container: 'postgresql' }),
  primaryLabel: 'role=primary',
  // the server continues to accept writes without Patroni, until the watchdog stops it. The word also matches process 1
  freezableProcess: { name: "the primary's Patroni", word: 'patroni' },
  // not reduced while a member is down
  quorum: { read: (primary) => valueOf(primary, 'show synchronous_standby_names'), pattern: /^ANY 1 \(/ },
  // Patroni records the primary when it sets the synchronous standbys
  lastPrimary: async () => (await annotationsOf('sync')).leader,
  wasWithoutStandby: async () => !(await annotationsOf('sync')).sync_standby,
  recoverManually: failOverManually,
  recorder,
  lifecycle: {
    asSuperuser,
    bootstrapMarkers: ['config', 'leader', 'sync', 'failover'].map((suffix) => `configmap/orders-${suffix}`),
    // from Patroni's annotation of the pod
    isBootstrapping: ({ metadata: { annotations } }) => /initializing new cluster|custom bootstrap/.test(annotations?.status ?? ''),
    waitReason: 'respond, and may have writes that the others don\'t',
    missingData: 'which may have had the latest writes',
    passwords: Object.fromEntries(['superuser', 'replication', 'rewind', 'restapi'].map((user) => [`${user}-password`, `PATRONI_${user.toUpperCase()}_PASSWORD`])),
    withDatabases: (databases) => synth({ databases }),
  },
  smallDisk: {
    mebibytes: 700,
    options: SMALL,
    pause: FULL_DISK_GAP,
    write: (primary) => writeWal(primary, WAL_MEBIBYTES),
    follows: async (member) => (await patroni(member, 'GET', '/patroni')).replication_state === 'streaming',
  },
};
