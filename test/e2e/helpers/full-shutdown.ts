import { EXTRA_SECONDS, FULL_SHUTDOWN, REJOINED, TimeBudget } from './time-budgets';
import { find, kubectl } from './cluster';
import { MEMBERS, engine, memberPods, noPods, replaced, scale, settled } from './engine';
import { Settled } from './engine-under-test';
import { cordon, uncordon } from './faults';
import { Ledger, Rows, expectNoLoss } from './ledger';
import { deleteWithClaim } from './volumes';

const WAIT = engine.lastPrimaryWaitSeconds ?? 0;
export const WRITABLE: TimeBudget = { expected: FULL_SHUTDOWN.expected + WAIT, budget: FULL_SHUTDOWN.budget + WAIT };

/** Stops all members gracefully and starts them again, except one, which `hold` keeps from being scheduled. */
export type Stop = (before: Settled, hold: (member: string) => Promise<void>, healing: () => Promise<void>) => Promise<void>;

/** The StatefulSet recreates the pods at once, so the node has to be cordoned before. */
export const deleted: Stop = async ({ primary }, hold, healing) => {
  const pods = await memberPods();
  await hold(primary.metadata.name);
  await healing();
  await kubectl(['delete', 'pod', ...pods.map((pod) => pod.metadata.name), '--wait=false']);
  await Promise.all(pods.map((pod) => replaced(pod)));
};

/** The engine may have recorded the last primary. */
export const scaled: Stop = async ({ primary }, hold, healing) => {
  await scale(0);
  await noPods();
  await hold(await engine.lastPrimary?.() || primary.metadata.name);
  await healing();
  await scale(MEMBERS);
};

/** Seconds until rows were acknowledged without the last primary, and until it streamed once it could be scheduled; Infinity for never. */
export interface FullStop {
  readonly writable: number;
  readonly streaming: number;
}

/** Stops all members under load, and keeps the last primary unschedulable until the others accept writes or the budget is exceeded. */
export async function stopAll(ledger: Ledger, label: string, stop: Stop): Promise<FullStop> {
  const before = await settled();
  const nodes = new Map((await memberPods()).map((pod) => [pod.metadata.name, pod.spec.nodeName as string]));
  let held = '';
  const hold = async (member: string): Promise<void> => {
    held = member;
    await cordon(nodes.get(member)!);
  };
  let writable = Infinity;
  await ledger.steady();
  await ledger.mark(label);
  try {
    await stop(before, hold, () => ledger.mark(`${label}: healing`));
    const gap = await ledger.waitForWrites(WRITABLE.budget + EXTRA_SECONDS)
      .then(() => ledger.gap(), () => ({ service: Infinity, members: Infinity }));
    writable = Math.max(gap.service, gap.members);
    if ((await find(`pod/${held}`))?.status.phase === 'Running') throw new Error(`inconclusive: ${held} was started although its node was cordoned`);
  } finally {
    await uncordon(nodes.get(held) ?? before.primary.spec.nodeName);
  }
  const began = Date.now();
  const streaming = await settled(MEMBERS, REJOINED.budget + EXTRA_SECONDS).then(() => (Date.now() - began) / 1000, () => Infinity);
  // without automatic recovery, the test repairs the member for the next attempt
  if (streaming === Infinity) await deleteWithClaim(held);
  return { writable, streaming };
}

/** Guarantee: no acknowledged row is lost, and both times are within their budgets. */
export function expectRejoined(rows: Rows, found: FullStop[]): void {
  expectNoLoss(rows);
  expect(Math.max(...found.map(({ writable }) => writable))).toBeLessThanOrEqual(WRITABLE.budget);
  expect(Math.max(...found.map(({ streaming }) => streaming))).toBeLessThanOrEqual(REJOINED.budget);
}
