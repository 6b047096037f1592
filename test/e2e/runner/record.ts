import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Pauses } from '../helpers/pause-log';
import { Level } from './declaration';
import { Origin } from './origin';
import { ROOT, Run } from './plan';
import { replaceFile } from './replace-file';

const FILE = join(ROOT, 'test/e2e/record.json');

/** What the scenarios of a file have done. Those that don't apply to the engine aren't counted. */
export interface Outcome {
  readonly passed: number;
  readonly failed: string[];
  /** Scenarios whose requirement was missing. */
  readonly skipped: string[];
  readonly pauses?: Pauses;
  /** Absent if the cluster had stand-ins. */
  readonly publicImages?: true;
}

/** The latest result of a run. */
export interface Result extends Outcome, Origin {
  readonly seconds: number;
  /** The level that the file had when it ran. Results from before 0.7.0 have none. */
  readonly level?: Level;
  /** The failures of this and of earlier runs whose cause isn't named, each with its commit. */
  readonly unexplained?: string[];
  /** The named causes of earlier failures. */
  readonly causes?: string[];
}

export type Results = Record<string, Result | undefined>;

/** In the order in which a round works on them. */
export const STATES = ['failed', 'never run', 'stale', 'flaky', 'passed', 'not applicable'] as const;
export type State = typeof STATES[number];

export function stateOf(result: Result | undefined, isCurrent = (_commit: string) => true): State {
  if (result?.failed.length) return 'failed';
  if (result === undefined || result.skipped.length) return 'never run';
  if (!isCurrent(result.commit)) return 'stale';
  if (result.unexplained) return 'flaky';
  return result.passed ? 'passed' : 'not applicable';
}

/** The failure of a file in which no scenario has failed. */
const UNFINISHED = 'its set-up or clean-up, or its time limit';

/** `report` is jest's JSON, which is missing if jest was stopped or its set-up has failed. `log` is its output. */
export function outcomeOf(report: any, log = ''): Outcome {
  const scenarios: { status: string; title: string }[] = report?.testResults.flatMap((file: any) => file.assertionResults) ?? [];
  const titles = (...statuses: string[]): string[] => scenarios.filter(({ status }) => statuses.includes(status)).map(({ title }) => title);
  const failed = titles('failed');
  // helpers/prometheus.ts lets a scenario continue without its alert
  const unchecked = log.match(/\w+ isn't checked without \w+/g) ?? [];
  return {
    passed: titles('passed').length,
    failed: failed.length || report?.success ? failed : [UNFINISHED],
    skipped: titles('pending', 'skipped', 'todo').filter((title) => !title.includes('(not applicable: '))
      .concat(unchecked),
  };
}

/** Whether each scenario that applies has lacked a requirement. */
export const isSkipped = ({ passed, failed, skipped }: Outcome): boolean =>
  passed + failed.length === 0 && skipped.length > 0;

/** Returns the result that replaces `previous`. */
export function following(previous: Result | undefined, result: Result): Result {
  const failures = result.failed.map((title) => `${result.commit}: ${title}`);
  const unexplained = [...new Set([...previous?.unexplained ?? [], ...failures])];
  return { ...result, unexplained: unexplained.length ? unexplained : undefined, causes: previous?.causes };
}

/** Names the cause of all failures of these runs so far. One that is still failed has to run again. */
export function withCause(results: Results, runs: Run[], cause: string): Results {
  const open = runs.filter(({ name }) => results[name]?.unexplained);
  const files = new Set(open.map(({ file }) => file));
  if (!cause.trim()) throw new Error('--cause must be a sentence');
  if (files.size !== 1) throw new Error(`--cause needs one file with an unexplained failure, got ${files.size}`);
  const explained = ({ unexplained, ...result }: Result): Result => ({ ...result, causes: [...result.causes ?? [], cause] });
  return { ...results, ...Object.fromEntries(open.map(({ name }) => [name, explained(results[name]!)])) };
}

/** Throws if a file with an unexplained failure was renamed or deleted. */
export function checkNoFailureIsLost(runs: Run[], results: Results): void {
  const names = new Set(runs.map(({ name }) => name));
  const lost = Object.keys(results).find((name) => results[name]?.unexplained && !names.has(name));
  if (lost) throw new Error(`'${lost}' has failed, and its file is gone: rename or remove its line in ${FILE}`);
}

export function readRecord(): Results {
  try {
    return JSON.parse(readFileSync(FILE, 'utf8'));
  } catch (error) {
    throw new Error(`${FILE} can't be read: ${(error as Error).message}`);
  }
}

/** Leaves out the results of files that are gone. */
export const resultsOf = (runs: Run[], results: Results): Results =>
  Object.fromEntries(runs.filter(({ name }) => results[name]).map(({ name }) => [name, results[name]]));

/** Writes one line for each result. */
export function writeRecord(results: Results): void {
  const lines = Object.keys(results).sort().map((name) => `  "${name}": ${JSON.stringify(results[name])}`);
  replaceFile(FILE, `{\n${lines.join(',\n')}\n}\n`);
}
