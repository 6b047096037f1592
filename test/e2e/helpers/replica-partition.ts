import { CATCHES_UP, PARTITION_SECONDS, UNREADY, NO_PAUSE } from './time-budgets';
import { sleep, waitFor } from './cluster';
import { MEMBERS, engine, memberPods, settled } from './engine';
import type { Settled } from './engine-under-test';
import { whilePartitioned } from './faults';
import { Gap, Ledger, Rows, expectNoLoss } from './ledger';
import { readyEndpoints } from './endpoints';
import { expectNoFailover } from './switchovers';

/** The result of `partitionReplica`. */
export interface ReplicaPartition {
  /** Seconds until the replica was removed from the Service for reads, and from the end of the partition until it streamed. */
  readonly out: number;
  readonly follows: number;
  /** The primary's setting for synchronous standbys during the partition, if the engine has one. */
  readonly quorum: string;
  readonly gap: Gap;
  readonly rows: Rows;
  readonly before: Settled;
  readonly after: Settled;
}

/** Partitions the node of a replica under load. */
export async function partitionReplica(label: string): Promise<ReplicaPartition> {
  const before = await settled();
  const primary = before.primary.metadata.name;
  const replica = (await memberPods()).find((pod) => pod.metadata.name !== primary && pod.spec.nodeName !== before.primary.spec.nodeName)!;
  const ledger = await Ledger.open({ notOnNode: replica.spec.nodeName });
  try {
    await ledger.mark(label);
    const began = Date.now();
    let [out, quorum] = [Infinity, ''];
    await whilePartitioned(replica.spec.nodeName, async () => {
      await waitFor(`${replica.metadata.name} to leave the Service for reads`, UNREADY.budget, async () =>
        !(await readyEndpoints(engine.replicas)).includes(replica.metadata.name));
      out = (Date.now() - began) / 1000;
      await sleep(Math.max(0, PARTITION_SECONDS - out));
      quorum = await engine.quorum?.read(primary) ?? '';
    });
    const healed = Date.now();
    const after = await settled(MEMBERS, CATCHES_UP.budget);
    const follows = (Date.now() - healed) / 1000;
    await ledger.waitForWrites();
    const gap = await ledger.gap();
    await ledger.steady();
    return { out, follows, quorum, gap, rows: await ledger.verify(), before, after };
  } finally {
    await ledger.close();
  }
}

/** Guarantee: writes don't pause, still wait for one standby, and there is no failover. */
export function expectNoPause({ quorum, gap, rows, before, after }: ReplicaPartition): void {
  expectNoLoss(rows);
  expect(Math.max(gap.service, gap.members)).toBeLessThanOrEqual(NO_PAUSE.budget);
  if (engine.quorum) expect(quorum).toMatch(engine.quorum.pattern);
  expectNoFailover(before, after);
}
