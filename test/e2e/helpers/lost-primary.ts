import { TimeBudget } from './time-budgets';
import { KubeObject } from './cluster';
import { engine, replaced, settled } from './engine';
import { deleteGracefully } from './faults';
import { Gap, Ledger, Rows, expectNoLoss } from './ledger';

/** Causes a fault of the current primary under load; returns the longest time without an acknowledged row until the cluster is healthy. */
export async function losePrimary(ledger: Ledger, label: string, fault: (primary: KubeObject) => Promise<unknown>): Promise<Gap> {
  const { primary } = await settled();
  await ledger.steady();
  await ledger.mark(label);
  await fault(primary);
  await settled();
  await ledger.waitForWrites();
  return ledger.gap();
}

/** How a member became the primary. Only some engines can tell. */
export type Promotion = 'switchover' | 'election' | 'unknown';

/** Deletes the pod of the primary gracefully, and returns how its successor was promoted. */
export async function retirePrimary(primary: KubeObject): Promise<Promotion> {
  const since = new Date();
  await deleteGracefully(primary.metadata.name);
  await replaced(primary);
  if (!engine.promotedBySwitchover) return 'unknown';
  return await engine.promotedBySwitchover((await settled()).primary, since) ? 'switchover' : 'election';
}

/** Guarantee: a primary that stops gracefully switches over first. */
export function expectNoElection(promotions: Promotion[]): void {
  expect(promotions).not.toContain('election');
}

/** Minimum number of results for a median. */
export const RESULTS_FOR_MEDIAN = 5;

const medianOf = (values: number[]): number => [...values].sort((a, b) => a - b)[Math.floor((values.length - 1) / 2)];

/** Guarantee: no acknowledged row is lost, and the pauses of writes are within the budget and the limit for the median. */
export function expectShortPause(rows: Rows, found: Gap[], pause: TimeBudget): void {
  expectNoLoss(rows);
  expectWithin(found.map(({ service }) => service), pause);
  expectWithin(found.map(({ members }) => members), pause);
}

export function expectWithin(seconds: number[], { budget, median = budget }: TimeBudget): void {
  expect(Math.max(...seconds)).toBeLessThanOrEqual(budget);
  if (seconds.length >= RESULTS_FOR_MEDIAN) expect(medianOf(seconds)).toBeLessThanOrEqual(median);
}
