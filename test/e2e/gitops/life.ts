import { find, get, kubectl, list, sleep, waitFor } from '../helpers/cluster';
import { installStoreSecret, newPrefix } from '../helpers/object-store';
import { scenario, scenarioIf } from '../helpers/scenario';
import { Delivery, SECONDS } from './delivery';
import { Shop, synthShop } from './shop';
import { MEMBERS, Writes, expectRuns, primary, sql } from './shop-data';
import type { Tool } from './tool';

const CORRECTION_SECONDS = 300;
/** Longer than the loops of the controllers and of Patroni. */
const IDLE_SECONDS = 90;

const generation = async (name: string): Promise<number> => (await get(name)).metadata.generation!;
const claims = () => list('persistentvolumeclaims', 'app.kubernetes.io/instance=orders');

/** The life of one app, in which each step is a commit. */
export function describeLife(tool: Tool): void {
  const [delivery, writes] = [new Delivery(tool), new Writes()];
  const migrated = new Set<number>();
  let shop: Shop = { version: 1, members: 1, backups: newPrefix(), hasValkey: true, hasWriter: true };

  function commit(change: Partial<Shop>): Promise<void> {
    shop = { ...shop, ...change };
    return delivery.commit((dist) => synthShop(dist, shop));
  }

  async function expectWhole(what: string): Promise<void> {
    await delivery.expectHealthy();
    if (shop.hasWriter) await writes.expectMore();
    await expectRuns([...migrated.add(shop.version)]);
    delivery.print(`${what}: healthy, with all ${await writes.expectNoneLost()} writes`);
  }

  async function deliver(what: string, change: Partial<Shop>): Promise<void> {
    await commit(change);
    await expectWhole(what);
  }

  async function breakAndCorrect(workload: string, fault: Partial<Shop>, reason: string, correction: Partial<Shop>) {
    const before = await generation(workload);
    await commit(fault);
    await waitFor('the broken commit', SECONDS, async () => await generation(workload) > before);
    const { code, stdout } = await delivery.status([delivery.repository.dist, '--wait', '--timeout=10m']);
    expect(stdout).toContain(reason);
    expect([code, delivery.wasHealthy]).toEqual([1, false]);
    await writes.expectMore();

    const broken = await generation(workload);
    await commit(correction);
    await waitFor('the correction', SECONDS, async () => await generation(workload) > broken);
    const seconds = delivery.secondsSinceCommit;
    delivery.print(`the correction of ${workload} is applied`);
    await expectWhole('the correction');
    expect(seconds + tool.pollSeconds).toBeLessThan(CORRECTION_SECONDS);
  }

  beforeAll(installStoreSecret);

  scenario('the first sync', () => deliver('the first sync', {}));

  scenario('a missing image of the app, and its correction', () => breakAndCorrect(
    'deployment/web', { version: 2, isImageMissing: true }, 'registry.invalid', { version: 3, isImageMissing: false }));

  scenario('scaling up', async () => {
    await deliver('scaling up', { members: 3 });
    expect(await sql('select state from pg_stat_replication')).toEqual(['streaming', 'streaming']);
  });

  scenario('a setting that the database rejects, and a revert that includes the app', () => breakAndCorrect(
    'deployment/orders-controller', { parameters: { shared_preload_libraries: 'nowhere' } }, 'shared_preload_libraries',
    { parameters: undefined, version: 1 }));

  scenario('a failover, in which the tool changes nothing', async () => {
    const [old, changes] = [await primary(), await delivery.changes()];
    await kubectl(['delete', 'pod', old, '--grace-period=0', '--force']);
    await waitFor('another primary', SECONDS, async () => await primary() !== old);
    await deliver('a failover', {});
    expect(await delivery.changes()).toEqual(changes);
  });

  scenario('hibernation, and waking', async () => {
    await commit({ hibernate: true });
    await delivery.expectHealthy();
    expect(await list('pods', MEMBERS)).toEqual([]);
    await deliver('waking', { hibernate: undefined });
  });

  scenario('a major upgrade', async () => {
    // see removeColumnVersions of pg-upgrade
    for (const database of ['orders', 'postgres']) {
      await sql("update pg_attribute set attoptions = null where attoptions::text ~ 'pg_attver'", database);
    }
    await deliver('a major upgrade', { isUpgraded: true });
    expect(await sql('show server_version')).toEqual([expect.stringMatching(/^18/)]);
  });

  scenarioIf(!!process.env.E2E_EXPANSION, 'the default class has no expansion', 'a larger volume', async () => {
    await deliver('a larger volume', { gibibytes: 2 });
    expect((await claims()).map(({ status }) => status.capacity.storage)).toEqual(['2Gi', '2Gi', '2Gi']);
  });

  scenario('no drift while nothing is committed', async () => {
    const changes = await delivery.changes();
    // the tool may report nothing for minutes
    delivery.reports = delivery.reports.slice(-1);
    await sleep(IDLE_SECONDS);
    const last = tool.comparedAt(delivery.reports.at(-1));
    await waitFor('the next comparison', SECONDS, async () => tool.comparedAt(delivery.reports.at(-1)) !== last);
    expect(delivery.reports.filter(({ sync }) => sync?.status === 'OutOfSync')).toEqual([]);
    expect(changes.length).toBeGreaterThan(50);
    expect(await delivery.changes()).toEqual(changes);
    await expectWhole('idle');
  });

  scenario('scaling down', async () => {
    await deliver('scaling down', { members: 1 });
    expect(await list('pods', MEMBERS)).toHaveLength(1);
  });

  scenario('removed constructs, whose claims remain', async () => {
    await commit({ hasValkey: false, hasWriter: false });
    await delivery.expectHealthy();
    await waitFor('the pruning', SECONDS, async () =>
      (await list('pods,statefulsets,deployments', 'app.kubernetes.io/instance in (jobs, writer)')).length === 0);
    expect(await find('persistentvolumeclaim/data-jobs-0')).toBeDefined();
    delivery.print('the removed constructs are gone');
  });

  scenario('the deletion, and the recovery from backups', async () => {
    const [last] = await sql('select pg_walfile_name(pg_current_wal_lsn() - 1)');
    await waitFor('the archiving of the last write', SECONDS, async () =>
      (await sql('select last_archived_wal from pg_stat_archiver'))[0] >= last);
    await delivery.remove();
    await waitFor('the deletion of the claims', SECONDS, async () => (await claims()).length === 0);
    await deliver('the recovery', { hasValkey: true, hasWriter: true });
  });
}
