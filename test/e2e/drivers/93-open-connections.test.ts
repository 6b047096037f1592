// @engines main
// @needs kubelet test/e2e/drivers/haproxy.image recipe:drivers
// @needs(postgresql-18) test/e2e/pooler/pgbouncer.image readme postgresql-17
// @set-up real/set-up.ts
import { IMAGES } from '../engines/images';
import { KubeObject, exec, sleep, waitFor } from '../helpers/cluster';
import { engine, rollout, settled } from '../helpers/engine';
import { CAN_LOSE_NODE, withoutNode } from '../helpers/lost-node';
import { print, scenarioIf, scenarioWhere } from '../helpers/scenario';
import {
  ClientPod, IS_POSTGRESQL, IS_SQL, POOLER, applyClients, awaitClients, linesOf, nodeBeside, poolers, removeClients,
  secondsToSuccess, startServer, steer, wake,
} from './client-pods';

const DRIVERS = {
  postgresql: ['psycopg', 'asyncpg', 'node-postgres', 'pgjdbc', 'pgx'],
  mysql: ['mysql2', 'connector-j'],
  valkey: ['ioredis', 'redis-py'],
  rabbitmq: ['amqplib', 'pika'],
}[engine.clients.driver as string]!;
const STATES = ['idle', 'sending', 'waiting'];
const SERVING_SECONDS = IS_POSTGRESQL ? 40 : 30;
/** Twice its socket timeout, and two seconds for each other connection of the pool: it validates in whole seconds. */
const CONNECTOR_J_SECONDS = 42;
const UNLOCKED_SECONDS = 60;
/** How long the node stays away. */
const AWAY_SECONDS = 70;
/** Twice the silence after which the proxy closes a connection. */
const LONG_QUERY_SECONDS = 24;
/** Shortly before keepalives end an idle connection, which is the worst moment for a query. */
const IDLE_SECONDS = 7;
/** A success that was logged late may be from before the loss. */
const LATE_SECONDS = 1;

const shown = (seconds: number): string => seconds < Infinity ? `${seconds.toFixed(0)} s` : `over ${AWAY_SECONDS} s`;

/** Connects the drivers to one pod, and takes its node away. */
async function expectRecovery(service: string, lost: KubeObject, variants: Omit<ClientPod, 'node' | 'command'>[]) {
  const node = await nodeBeside(lost);
  const pods = variants.map((variant) => ({ ...variant, node, command: ['sh', '/clients/run', ...DRIVERS] }));
  const release = await steer(service, lost);
  await applyClients(pods);
  for (const { name } of pods) await awaitClients(name, DRIVERS.length * STATES.length);
  await sleep(LONG_QUERY_SECONDS);
  expect((await linesOf('proxy')).filter(({ event }) => event === 'error')).toEqual([]);

  const slow: string[] = [];
  await withoutNode(lost.spec.nodeName, [lost], async (since) => {
    await Promise.all([release(), sleep(IDLE_SECONDS)]);
    await Promise.all(pods.map(({ name }) => wake(name)));
    await sleep(AWAY_SECONDS - IDLE_SECONDS);
    for (const { name } of pods) {
      const lines = await linesOf(name);
      for (const driver of DRIVERS) {
        const seconds = STATES.map((state) =>
          LATE_SECONDS + secondsToSuccess(lines, `${driver} ${state}`, since + LATE_SECONDS * 1000));
        const times = STATES.map((state, i) => `${state} ${shown(seconds[i])}`);
        print(93, `${service}, ${driver}, ${name}: ${times.join(', ')}`);
        const limit = driver === 'connector-j' && name === 'settings' ? CONNECTOR_J_SECONDS : SERVING_SECONDS;
        if (name !== 'defaults' && Math.max(...seconds) > limit) slow.push(`${driver}, ${name}`);
      }
    }
  });
  expect(slow).toEqual([]);
}

async function transactionsPerSecond(pod: string, options: string): Promise<number> {
  const command = `PATH=$PATH:$(echo /usr/pgsql-*/bin /usr/lib/postgresql/*/bin | tr ' ' :) pgbench ${options} "$URI"`;
  return Number(/tps = ([\d.]+)/.exec(await exec(`deployment/${pod}`, ['sh', '-c', command], { seconds: 120 }))?.[1]);
}

beforeAll(startServer);
afterEach(removeClients);

describe('open connections', () => {
  scenarioWhere(IS_POSTGRESQL, 'it needs pgbench', 'through the proxy take at most 32 MiB', async () => {
    const pod = { node: await nodeBeside(), image: IMAGES.postgresql, command: ['sleep', '3600'] };
    await applyClients([{ ...pod, name: 'direct' }, { ...pod, name: 'proxy', proxy: true }]);
    await Promise.all(['direct', 'proxy'].map(rollout));
    await transactionsPerSecond('direct', '--initialize --scale=8');
    for (const script of ['tpcb-like', 'select-only']) {
      const options = `--builtin=${script} --client=8 --time=4 --no-vacuum`;
      const ratios: number[] = [];
      for (let pair = 0; pair < 5; pair++) {
        ratios.push(await transactionsPerSecond('proxy', options) / await transactionsPerSecond('direct', options));
      }
      print(93, `${script}: the proxy has ${ratios.sort().map((one) => one.toFixed(2)).join(' ')} of the direct rate`);
    }
    await transactionsPerSecond('proxy', '--select-only --client=200 --time=4');
    const read = 'cd /sys/fs/cgroup; cat memory.peak memory.stat memory/memory.max_usage_in_bytes memory/memory.stat; :';
    const usage = await exec('deployment/proxy', ['sh', '-c', read], { container: `proxy-${engine.clients.service}` });
    // the first container that reads the image's files on a node is charged for their cache, which can be reclaimed
    const [peak, cache] = [/^(\d+)$/m, /^(?:file|cache) (\d+)$/m].map((line) => Number(line.exec(usage)![1]) / 2 ** 20);
    print(93, `with 200 connections, the proxy has used ${peak.toFixed(0)} MiB, of which ${cache.toFixed(0)} are cache`);
    expect(peak - cache).toBeLessThanOrEqual(32);
  });

  scenarioIf(...CAN_LOSE_NODE, 'of a lost client free their locks, and those of a slow one remain', async () => {
    const { primary } = await settled();
    const servers = [primary, ...(await poolers()).slice(0, 1)];
    const releases = await Promise.all(servers.map((pod, i) => steer([engine.clients.service, POOLER][i], pod)));
    const [lostNode, node] = [await nodeBeside(...servers), primary.spec.nodeName];
    const play = (role: string, ...names: string[]) => ['python3', '/clients/locks.py', role, ...names];
    const routes = IS_POSTGRESQL ? ['direct', 'pooled'] : ['direct'];
    const states = IS_SQL ? ['idle', 'replying', 'running'] : ['idle'];
    const locksOf = (route: string) => states.map((state) => `${route}-${state}`);
    const locks = routes.flatMap(locksOf);
    const holders = routes.map((name) =>
      ({ name, node: lostNode, pooled: name === 'pooled', command: play('hold', ...locksOf(name)) }));
    const readers = (IS_SQL ? routes : []).map((route) =>
      ({ name: `reader-${route}`, node, pooled: route === 'pooled', proxy: true, command: play('read', 'slowly') }));
    await applyClients([...holders, ...readers]);
    for (const route of routes) await awaitClients(route, locksOf(route).length);
    for (const { name } of readers) await awaitClients(name, 1);
    await applyClients([...holders, ...readers, { name: 'waiter', node, command: play('await', ...locks) }]);
    await awaitClients('waiter', locks.length);
    await Promise.all(releases.map((release) => release()));

    await withoutNode(lostNode, [], async (since) => {
      await sleep(UNLOCKED_SECONDS + 2);
      const lines = await linesOf('waiter');
      const seconds = locks.map((lock) => secondsToSuccess(lines, `lock ${lock}`, since));
      print(93, `free after a lost client: ${locks.map((lock, i) => `${lock} ${seconds[i].toFixed(0)} s`).join(', ')}`);
      expect(Math.max(...seconds)).toBeLessThanOrEqual(UNLOCKED_SECONDS);
    });
    for (const { name } of readers) {
      await wake(name);
      await waitFor(`all rows in ${name}`, 30, async () => (await linesOf(name)).some(({ event }) => event === 'ok'));
    }
  });

  scenarioIf(...CAN_LOSE_NODE, 'to a lost primary recover, with the proxy or with the manual\'s settings', async () => {
    const variants = [{ name: 'defaults' }, { name: 'settings', env: { TUNED: '1' } }, { name: 'proxy', proxy: true }];
    await expectRecovery(engine.clients.service, (await settled()).primary, variants);
  });

  if (IS_POSTGRESQL) {
    scenarioIf(...CAN_LOSE_NODE, 'to a lost pooler recover with the proxy', async () => {
      const { primary } = await settled();
      await rollout(POOLER);
      const lost = (await poolers()).find(({ spec }) => spec.nodeName !== primary.spec.nodeName)!;
      await expectRecovery(POOLER, lost, [{ name: 'proxy', proxy: true, pooled: true }]);
    });
  }
});
