import { TimeBudget } from './time-budgets';
import { Ledger, expectNoLoss, rowSummary } from './ledger';
import { print } from './scenario';

/**
 * Runs an operation under load, and prints its result and duration. Guarantee for every operation: no acknowledged row is lost, and writes pause
 * no longer than the budget.
 */
export async function runOperation(ledger: Ledger, name: string, { budget }: TimeBudget, body: () => Promise<string>): Promise<void> {
  await ledger.waitForWrites();
  await ledger.mark(name);
  const began = Date.now();
  const found = await body();
  const seconds = (Date.now() - began) / 1000;
  await ledger.waitForWrites();
  const gap = await ledger.gap();
  const still = Math.max(gap.service, gap.members);
  await ledger.steady();
  const rows = await ledger.verify();
  print('operations', `${name}: ${found}; complete after ${seconds.toFixed(0)} s, writes paused for ${still.toFixed(1)} s (budget ${budget} s); ${rowSummary(rows)}`);
  expectNoLoss(rows);
  expect(still).toBeLessThanOrEqual(budget);
}
