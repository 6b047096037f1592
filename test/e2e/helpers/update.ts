import { apply, waitFor } from './cluster';
import { engine, memberPods, rolled, settled } from './engine';
import { Gap, Ledger, Rows, expectNoLoss } from './ledger';
import { countSwitchovers } from './switchovers';

/** How long a changed parameter may wait for a restart after the last member was replaced. */
const IN_EFFECT_SECONDS = 120;

/** The result of `update`. */
export interface UpdateResult {
  readonly seconds: number;
  /** Number of members whose pods were replaced. */
  readonly replacedMembers: number;
  /** Number of switchovers; undefined for a broker. */
  readonly switchovers?: number;
  readonly gap: Gap;
  readonly rows: Rows;
}

/** Applies a change under load, and waits until it is in effect on all members. */
export async function update(ledger: Ledger, label: string, manifests: string, has: () => Promise<boolean>): Promise<UpdateResult> {
  const before = await settled();
  const uids = (await memberPods()).map((pod) => pod.metadata.uid);
  await ledger.waitForWrites();
  await ledger.mark(label);
  const began = Date.now();
  const switchovers = await countSwitchovers(before, async () => {
    await apply(manifests);
    await rolled();
    await waitFor('every member to have the change', IN_EFFECT_SECONDS, has);
    return rolled();
  });
  const seconds = (Date.now() - began) / 1000;
  await ledger.waitForWrites();
  const replacedMembers = (await memberPods()).filter((pod) => !uids.includes(pod.metadata.uid)).length;
  const gap = await ledger.gap();
  return { seconds, replacedMembers, switchovers, gap, rows: await ledger.verify() };
}

/** Guarantee: no acknowledged row is lost, and a database has at most one switchover. */
export function expectUpdated({ switchovers, gap, rows }: UpdateResult): void {
  expectNoLoss(rows);
  if (engine.component !== 'broker') expect(switchovers).toBeLessThanOrEqual(1);
  expect(Math.max(gap.service, gap.members)).toBeLessThanOrEqual(engine.pauses.update.budget);
}
