import { basename } from 'node:path';
import type { TimeBudget } from './time-budgets';
import { printDiagnostics } from './cluster';
import { engine } from './engine';

/** Whether this is a run with each fault once: the short one, or that of .ci/suite. */
export const ONCE = process.env.E2E === 'smoke' || process.env.E2E === 'suite';

/** How often a scenario repeats its fault: E2E_REPEATS, once in such a run, or `times`. */
export const repeats = (times: number): number => Number(process.env.E2E_REPEATS ?? (ONCE ? 1 : times));
export const REPEATS = repeats(5);

const ENGINE = process.env.E2E_ENGINE;

/** Prints a result directly to stdout, which jest doesn't buffer. */
export function print(point: number | 'mutation' | 'operations', text: string): void {
  process.stdout.write(`e2e ${ENGINE ? `${ENGINE} ` : ''}${point}: ${text}\n`);
}

async function explained(body: () => Promise<void>): Promise<void> {
  try {
    await body();
  } catch (error) {
    // at once: jest reports errors after the whole file
    process.stdout.write(`\n--- failed: ${(error as Error).message}\n`);
    await printDiagnostics();
    throw error;
  }
}

/** The first word of the name of the running file, such as `04` or `members`. */
export const scenarioNumber = (): string => basename(expect.getState().testPath!).split(/[-.]/)[0];

/** A test that prints the cluster's state when it fails. Scenarios that don't apply to the engine are skipped with the reason in their name. */
export function scenario(name: string, body: () => Promise<void>): void {
  const reason = engine.skips[scenarioNumber()];
  (reason ? test.skip : test)(reason ? `${name} (not applicable: ${reason})` : name, () => explained(body));
}

/** A scenario that depends on the environment; it is skipped with the missing requirement in its name. */
export function scenarioIf(possible: boolean, missing: string, name: string, body: () => Promise<void>): void {
  if (possible) scenario(name, body);
  else test.skip(`${name} (skipped: ${missing})`, () => explained(body));
}

/** A scenario that applies only to some engines or runs. For the others, it is no gap in the record. */
export function scenarioWhere(applies: boolean, reason: string, name: string, body: () => Promise<void>): void {
  if (applies) scenario(name, body);
  else test.skip(`${name} (not applicable: ${reason})`, body);
}

/** Scenarios that need a fixture of the engine. Without it, their file counts as never run. */
export const scenariosWith = (known: unknown, what: string) => (name: string, body: () => Promise<void>): void =>
  scenarioIf(known !== undefined, `the tests of the engine lack the fixture ${what}`, name, body);

/** The 95th percentile by nearest rank: of five values, the largest. */
export function p95(values: number[]): number {
  const sorted = [...values].sort((a, b) => a - b);
  return sorted[Math.ceil(sorted.length * 0.95) - 1];
}

/** Whether the 95th percentile exceeds the expected time. This is printed and doesn't fail the test. */
export const missed = (seconds: number[], { expected }: TimeBudget): boolean => p95(seconds) > expected;

/** "gaps 2.1 2.4 s, p95 2.4 s (expected 3 s)". */
export function gaps(seconds: number[], { expected }: TimeBudget): string {
  const text = seconds.map((s) => s.toFixed(1)).join(' ');
  return `${seconds.length > 1 ? 'gaps' : 'gap'} ${text} s${seconds.length > 1 ? `, p95 ${p95(seconds).toFixed(1)} s` : ''} (expected ${expected} s)`;
}

/** "9 of 10 within 30 s (7.9 8.3 never … s)"; Infinity is "never". */
export function withinBudget(seconds: number[], { budget }: TimeBudget): string {
  const [came, text] = [seconds.filter((s) => s <= budget).length, seconds.map((s) => (s === Infinity ? 'never' : s.toFixed(1))).join(' ')];
  return `${came} of ${seconds.length} within ${budget} s (${text} s)`;
}
