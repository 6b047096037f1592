import { readFileSync, readdirSync } from 'node:fs';
import { basename, join, relative } from 'node:path';
import { Level, TARGETS, declarationOf } from './declaration';

export const ROOT = join(__dirname, '../../..');
const E2E = join(ROOT, 'test/e2e');
/** Scenarios that only measure, and are no part of a round. */
export const BENCHMARKS = join(ROOT, 'bench/scenarios');

/** One file of scenarios with one series of an engine. */
export interface Run {
  /** `mysql-9.7 04-lost-primary` */
  readonly name: string;
  readonly target: string;
  /** Relative to test/e2e. */
  readonly file: string;
  /** Without one, it uses the app that the previous file of its target has left. */
  readonly setUp?: string;
  /** Arguments for .ci/provide. */
  readonly needs: string[];
  readonly level: Level;
  readonly mutates: string[];
}

export const sourceOf = (file: string): string => readFileSync(join(E2E, file), 'utf8');

/** Files that discard the shared app come late, so that it is started again as seldom as possible. */
function placeInSharedApp(file: string, source: string): string {
  const fromLastToFirst = [
    source.includes('withOwnApp('),
    source.includes('discardApp'),
    file.includes('mutation/'),
    file.includes('operations/'),
    true,
  ];
  return `${fromLastToFirst.length - fromLastToFirst.indexOf(true)} ${basename(file)}`;
}

/** All runs of a round, in the order that starts the fewest apps. */
export function plan(folder = E2E): Run[] {
  const names = readdirSync(folder, { recursive: true, encoding: 'utf8' }).filter((file) => file.endsWith('.test.ts'));
  const files = names.map((path) => {
    const file = relative(E2E, join(folder, path));
    const source = sourceOf(file);
    const declaration = declarationOf(file, source);
    return { file, path, ...declaration, place: declaration.setUp ? file : placeInSharedApp(file, source) };
  }).sort((a, b) => (a.place < b.place ? -1 : 1));

  return TARGETS.flatMap((target) => files.flatMap(({ file, path, needs, setUp, levelOf, mutates }) => {
    const name = `${target} ${path.replace('.test.ts', '')}`;
    if (!needs.has(target)) return [];
    return [{ name, target, file, setUp, needs: needs.get(target)!, level: levelOf(target), mutates }];
  }));
}

/** The variables by which ../jest.config.js runs these files, which have one target and one set-up. */
export function variablesOf(runs: Run[], repeats = process.env.E2E_REPEATS ?? '1'): Record<string, string> {
  // a scenario would pass without its fault
  if (!/^[1-9]\d*$/.test(repeats)) throw new Error(`E2E_REPEATS must be a positive integer, got '${repeats}'`);
  const [E2E_ENGINE, E2E_SERIES] = runs[0].target.split('-');
  return { E2E_ENGINE, E2E_SERIES, E2E_FILES: runs.map(({ file }) => file).join(','), E2E_SET_UP: runs[0].setUp ?? '' };
}
