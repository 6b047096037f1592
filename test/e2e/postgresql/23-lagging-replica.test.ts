// @engines postgresql-18
// @needs readme postgresql-17
import { UNREADY } from '../helpers/time-budgets';
import { KubeObject, get, waitFor } from '../helpers/cluster';
import { evict } from '../helpers/drain';
import { MEMBERS, settled } from '../helpers/engine';
import { expectNoLoss, rowSummary } from '../helpers/ledger';
import { gaps, print, scenario } from '../helpers/scenario';
import { readyEndpoints, whileSampling } from '../helpers/endpoints';
import { databasePods } from '../helpers/shop';
import { underLoad } from '../helpers/under-load';
import { signalReplay, valueOf, writeWal } from './superuser';

/** 1.5 times the allowed lag: `maximumReplicaLag` has the default of 64 MiB. */
const BEHIND_MEBIBYTES = 96;
/** Longer than without a fault: the bulk writes and the replay compete with the load for CPU. */
const BULK_GAP = { expected: 1, budget: 15 };

const allowed = async (): Promise<number> => (await get('poddisruptionbudget/orders')).status.disruptionsAllowed;

/** A pod's name, uid and restart counts. */
const identityOf = ({ metadata, status }: KubeObject): string =>
  `${metadata.name} ${metadata.uid} ${status.containerStatuses.map((c: { restartCount: number }) => c.restartCount)}`;

/** Whether a member is in the Service for reads. */
const reads = async (member: string): Promise<boolean> => (await readyEndpoints('orders-replicas')).includes(member);

async function seconds(body: () => Promise<unknown>): Promise<number> {
  const began = Date.now();
  await body();
  return (Date.now() - began) / 1000;
}

describe('a replica that falls behind with the replay of WAL', () => {
  const ledger = underLoad();

  scenario('is removed from the Service for reads and counted as unavailable until it has caught up', async () => {
    const { primary: { metadata: { name: primary } }, members } = await settled();
    const [late, other] = members.filter((member) => member !== primary);
    const before = (await databasePods()).map(identityOf);
    expect(await readyEndpoints('orders-replicas')).toEqual([late, other].sort());
    await ledger().steady();
    await ledger().mark('a replica with delayed replay');
    let [out, back] = [Infinity, Infinity];
    const samples = await whileSampling('orders-primary', async () => {
      await signalReplay(late, 'STOP');
      try {
        await writeWal(primary, BEHIND_MEBIBYTES);
        out = await seconds(() => waitFor(`${late} to leave the Service`, UNREADY.budget, async () => !await reads(late)));
        expect(await reads(other)).toBe(true);
        // otherwise the budget would allow an eviction of the last replica that serves reads
        await waitFor('the budget to allow no disruption', UNREADY.budget, async () => (await allowed()) === 0);
        expect(await evict(await get(`pod/${other}`))).toBe(false);
        // it still receives and confirms WAL, and only lags with the replay
        expect(await valueOf(primary, `select count(*) from pg_stat_replication where application_name = '${late}' and state = 'streaming'`)).toBe(1);
      } finally {
        await signalReplay(late, 'CONT');
      }
      back = await seconds(() => waitFor(`${late} in the Service again`, UNREADY.budget, () => reads(late)));
      await settled(MEMBERS);
    });
    const without = samples.filter((sample) => sample.join() !== primary);
    const gap = await ledger().gap();
    const rows = await ledger().verify();
    print(23, `a replica ${BEHIND_MEBIBYTES} MiB behind: removed from the Service after ${out.toFixed(1)} s, back ${back.toFixed(1)} s after the delay was removed `
      + `(expected ${UNREADY.expected} s), budget at 0 meanwhile; the primary's Service without its member in `
      + `${without.length} of ${samples.length} samples; writes through the Service ${gaps([gap.service], BULK_GAP)}, ${rowSummary(rows)}`);
    expectNoLoss(rows);
    expect(without).toEqual([]);
    expect(gap.service).toBeLessThanOrEqual(BULK_GAP.budget);
    // a lagging replica isn't restarted
    expect((await databasePods()).map(identityOf)).toEqual(before);
  });
});
