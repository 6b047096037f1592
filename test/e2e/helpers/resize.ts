import { apply, waitFor } from './cluster';
import { engine, memberName, memberPods, rolled, settled } from './engine';
import type { AppOptions } from './engine-under-test';
import { Gap, Ledger, Rows, expectNoLoss } from './ledger';

/** How long a removed member may remain in the engine's membership list. */
const UNREGISTERED_SECONDS = 120;

/** The result of `resize`. */
export interface ResizeResult {
  readonly primary: string;
  /** Seconds until all members were healthy, and until removed members were unregistered; Infinity for never. */
  readonly settled: number;
  readonly unregistered: number;
  readonly gap: Gap;
  readonly rows: Rows;
}

/** Waits until the engine knows these members and no others. */
export function onlyRegistered(members: number): Promise<unknown> {
  const stay = [...Array(members).keys()].map(memberName);
  return waitFor('removed members to be unregistered', UNREGISTERED_SECONDS, async () => {
    const now = await engine.registeredMembers();
    if (now.join() !== stay.join()) throw new Error(`registered: ${now.join(', ')}`);
    return (await settled(members)).members.length === members;
  });
}

/** Applies a number of members under load, and waits until removed members are unregistered. */
export async function resize(ledger: Ledger, label: string, members: number, options: AppOptions = {}): Promise<ResizeResult> {
  const stay = [...Array(members).keys()].map(memberName);
  await ledger.waitForWrites();
  await ledger.mark(label);
  const began = Date.now();
  const passed = (): number => (Date.now() - began) / 1000;
  const leaving = (await memberPods()).map((pod) => pod.metadata.name).filter((name) => !stay.includes(name));
  if (leaving.length) await engine.beforeScaleDown?.(leaving);
  await apply(engine.synth({ ...options, members }));
  const { primary } = await rolled(members);
  const after = passed();
  if (leaving.length) await engine.afterScaleDown?.();
  const unregistered = await onlyRegistered(members).then(passed, () => Infinity);
  const gap = await ledger.gap();
  return { primary: primary.metadata.name, settled: after, unregistered, gap, rows: await ledger.verify() };
}

/** Guarantee: no acknowledged row is lost, writes pause for one switchover at most, and removed members are unregistered. */
export function expectResized({ settled: after, unregistered, gap, rows }: ResizeResult): void {
  expectNoLoss(rows);
  expect(Math.max(gap.service, gap.members)).toBeLessThanOrEqual(engine.pauses.update.budget);
  // measured from then on: an engine whose members are configured by environment variables restarts all of them first
  expect(unregistered - after).toBeLessThanOrEqual(UNREGISTERED_SECONDS);
}
