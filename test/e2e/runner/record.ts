import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT, Run } from './plan';

const FILE = join(ROOT, 'test/e2e/record.json');

/** What the scenarios of a file have done. Those that don't apply to the engine aren't counted. */
export interface Outcome {
  readonly passed: number;
  readonly failed: string[];
  /** Scenarios whose requirement was missing. */
  readonly skipped: string[];
}

/** The latest result of a run. */
export interface Result extends Outcome {
  readonly seconds: number;
  readonly commit: string;
  readonly digest: string;
  /** It has failed before with the same digest. */
  readonly flaky?: true;
}

export type Results = Record<string, Result | undefined>;

/** In the order in which a round works on them. */
export const STATES = ['failed', 'never run', 'stale', 'flaky', 'passed', 'not applicable'] as const;
export type State = typeof STATES[number];

/** Without `digest`, no result is stale. */
export function stateOf(result: Result | undefined, digest = result?.digest): State {
  if (result?.failed.length) return 'failed';
  if (result === undefined || result.skipped.length) return 'never run';
  if (result.digest !== digest) return 'stale';
  if (result.flaky) return 'flaky';
  return result.passed ? 'passed' : 'not applicable';
}

/** `report` is jest's JSON, which is missing if jest was stopped or its set-up has failed. */
export function outcomeOf(report: any): Outcome {
  const scenarios: { status: string; title: string }[] = report?.testResults.flatMap((file: any) => file.assertionResults) ?? [];
  const titles = (...statuses: string[]): string[] => scenarios.filter(({ status }) => statuses.includes(status)).map(({ title }) => title);
  const failed = titles('failed');
  return {
    passed: titles('passed').length,
    failed: failed.length || report?.success ? failed : ['its set-up or clean-up, or its time limit'],
    skipped: titles('pending', 'skipped', 'todo').filter((title) => !title.includes('(not applicable: ')),
  };
}

/** Returns the result that replaces `previous`. */
export function following(previous: Result | undefined, result: Result): Result {
  const hasFailed = previous?.digest === result.digest && (previous.flaky || previous.failed.length > 0);
  return hasFailed ? { ...result, flaky: true } : result;
}

export const readRecord = (): Results => JSON.parse(readFileSync(FILE, 'utf8'));

/** Writes one line for each run, and leaves out the results of files that are gone. */
export function writeRecord(runs: Run[], results: Results): void {
  const lines = runs.map(({ name }) => name).sort().filter((name) => results[name]).map((name) => `  "${name}": ${JSON.stringify(results[name])}`);
  writeFileSync(FILE, `{\n${lines.join(',\n')}\n}\n`);
}
