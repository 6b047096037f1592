// @engines postgresql-18
// @needs readme postgresql-17
import { PodManagementPolicy } from '../../../lib';
import { isReady, kubectl, sleep, waitFor } from '../helpers/cluster';
import { LISTENER, Endpoints, allOpen, expectBlocked, reach, serviceIp } from '../helpers/reachability';
import { CLIENT, startPod, stopPod } from '../helpers/load';
import { print, scenario } from '../helpers/scenario';
import { Members, first, last, versionOf } from './members';

const UNRELATED = 'e2e-unrelated';
const ALL = [0, 1, 2];
/** How long a broken version is observed, to verify that the rollout doesn't continue. */
const LEFT_ALONE_SECONDS = 15;
/** Pods that are created in parallel have the same creation second, or the next. */
const AT_ONCE_MS = 2000;
/** CoreDNS caches responses for 30 s, also negative ones. */
const NAMES_SECONDS = 40;

const queue = new Members('queue', PodManagementPolicy.ORDERED_READY);
const shards = new Members('shards');

const created = async (members: Members): Promise<number[]> =>
  (await members.pods()).map(({ metadata }) => Date.parse((metadata as any).creationTimestamp));
const seconds = (ms: number): string => `${(ms / 1000).toFixed(1)} s`;
const eventLogs = (members: Members) => Promise.all(ALL.map((i) => members.eventLog(i)));
const uids = async (members: Members): Promise<string[]> => (await members.claims()).map(({ metadata }) => metadata.uid);

/** Waits until each member can connect to all by their names; returns how long it took. */
async function findEachOther(members: Members): Promise<number> {
  const started = Date.now();
  await waitFor('each member to resolve the names of all', NAMES_SECONDS, async () => {
    const found = await Promise.all(ALL.map((i) => members.answers(i, members.hosts())));
    const wrong = found.flatMap((names) => names.filter((name, i) => name !== `${members.name}-${i}`));
    if (wrong.length) throw new Error(wrong.join(', '));
    return true;
  });
  return Date.now() - started;
}

describe('StatefulApp', () => {
  beforeAll(async () => {
    await startPod(UNRELATED, LISTENER);
    await Promise.all([queue.settle(), shards.settle()]);
  });

  afterAll(async () => {
    await stopPod(UNRELATED);
    await Promise.all([queue.remove(), shards.remove()]);
  });

  scenario('starts its members in order, or in parallel', async () => {
    const ordered = await eventLogs(queue);
    [1, 2].forEach((i) => expect(first(ordered[i], 'start')).toBeGreaterThanOrEqual(first(ordered[i - 1], 'ready')));
    const [one, other] = [await created(queue), await created(shards)].map((at) => Math.max(...at) - Math.min(...at));
    expect(other).toBeLessThanOrEqual(AT_ONCE_MS);
    print(26, `start: in order, the last pod ${seconds(one)} after the first; in parallel, ${seconds(other)}`);
  });

  scenario('allows its members to connect to each other by name, and rejects other pods', async () => {
    const took = await findEachOther(queue);
    const ips = (await queue.pods()).map((pod) => pod.status.podIP as string);
    const clients: Endpoints = { 'queue:8080': `${await serviceIp('queue')}:8080` };
    const peers: Endpoints = Object.fromEntries(ips.map((ip, i) => [`member ${i}:7000`, `${ip}:7000`]));
    expect(await reach(CLIENT, clients)).toEqual(allOpen(clients));
    expectBlocked(await reach(CLIENT, peers));
    expectBlocked(await reach(UNRELATED, { ...clients, ...peers, ...Object.fromEntries(ips.map((ip, i) => [`member ${i}:8080`, `${ip}:8080`])) }));
    print(26, `names: all resolved after ${seconds(took)}; a client and an unrelated pod: ${2 * ips.length + ips.length + 1} endpoints tried, 0 reachable`);
  });

  scenario('updates one member at a time, from the last to the first, and keeps names, volumes and DNS', async () => {
    const [before, claims] = [await eventLogs(queue), await uids(queue)];
    const started = Date.now();
    await queue.settle({ version: '2' });
    const took = Date.now() - started;
    const after = await eventLogs(queue);
    ALL.forEach((i) => {
      expect(after[i].slice(0, before[i].length)).toEqual(before[i]);
      expect(new Set(after[i].map(({ member }) => member))).toEqual(new Set([`queue-${i}`]));
      expect(after[i].map(({ version, event }) => `${version} ${event}`)).toEqual(['1 start', '1 ready', '1 stop', '1 end', '2 start', '2 ready']);
    });
    expect(last(after[1], 'stop')).toBeGreaterThanOrEqual(last(after[2], 'ready'));
    expect(last(after[0], 'stop')).toBeGreaterThanOrEqual(last(after[1], 'ready'));
    expect(await uids(queue)).toEqual(claims);
    print(26, `update: ${seconds(took)} for 3 members, never two unavailable; names resolve to the new pods after ${seconds(await findEachOther(queue))}`);
  });

  scenario('scales down in order, and keeps the data for scaling up again', async () => {
    const [before, claims] = [await eventLogs(queue), await uids(queue)];
    await queue.settle({ members: 1, version: '2' });
    expect(await uids(queue)).toEqual(claims);
    await queue.settle({ version: '2' });
    const after = await eventLogs(queue);
    ALL.forEach((i) => expect(after[i].slice(0, before[i].length)).toEqual(before[i]));
    expect(after[0]).toEqual(before[0]);
    expect(last(after[1], 'stop')).toBeGreaterThanOrEqual(last(after[2], 'end'));
    print(26, `3 to 1 to 3 members: the last member had stopped ${seconds(last(after[1], 'stop') - last(after[2], 'end'))} before the next got SIGTERM; nothing lost`);
  });

  scenario('a broken version stops at one member, and an apply reverts it, with podManagementPolicy Parallel', async () => {
    await shards.apply({ version: 'broken' });
    await waitFor('the last member to be broken', 60, async () => {
      const pod = await shards.podOf(2);
      return versionOf(pod) === 'broken' && pod.status.phase === 'Running' && !isReady(pod);
    });
    await sleep(LEFT_ALONE_SECONDS);
    expect((await shards.pods()).map((pod) => [versionOf(pod), isReady(pod)])).toEqual([['1', true], ['1', true], ['broken', false]]);
    const started = Date.now();
    await shards.settle();
    print(26, `broken version: stopped at 1 of 3 members; reverted ${seconds(Date.now() - started)} after the apply`);
  });

  scenario('a broken version can be reverted with podManagementPolicy OrderedReady', async () => {
    await queue.apply({ version: 'broken' });
    await waitFor('the last member to be broken', 60, async () => versionOf(await queue.podOf(2)) === 'broken');
    const broken = await queue.podOf(2);
    await queue.apply({ version: '2' });
    await sleep(LEFT_ALONE_SECONDS);
    const isLeft = (await queue.podOf(2)).metadata.uid === broken.metadata.uid;
    if (isLeft) await kubectl(['delete', 'pod', broken.metadata.name]);
    await queue.settled({ version: '2' });
    print(26, `broken version, OrderedReady: ${isLeft ? 'reverted by an apply and the manual deletion of the pod' : 'reverted by the apply alone'}`);
  });
});
