import { LEVELS, TARGETS } from './declaration';
import { Run } from './plan';

const namesTarget = (word: string, target: string): boolean => target === word || target.startsWith(`${word}-`);
const isEngine = (word: string): boolean => TARGETS.some((target) => namesTarget(word, target));

function matches(word: string, { name, target, file }: Run): boolean {
  if (isEngine(word)) return namesTarget(word, target);
  // as patterns, `all` and `postgres` would select a few files by chance
  if (word === 'all' || TARGETS.some((target) => target.startsWith(word))) return false;
  const path = word.replace(/^\.\//, '');
  if (path.endsWith('.test.ts')) return `/test/e2e/${file}`.endsWith(`/${path}`);
  if (path.startsWith('test/e2e/')) return `test/e2e/${file}`.startsWith(path);
  return new RegExp(word).test(word.includes(' ') ? name : name.slice(target.length + 1));
}

/**
 * The runs that have one of the named engines or series, and one of the named files. A file is named by its path or by
 * a regular expression. One with a space is for the whole name of a run. Throws if an argument selects nothing.
 */
export function select(runs: Run[], words: string[]): Run[] {
  const kinds = [words.filter(isEngine), words.filter((word) => !isEngine(word))].filter((kind) => kind.length > 0);
  const selected = runs.filter((run) => kinds.every((kind) => kind.some((word) => matches(word, run))));
  const idle = words.filter((word) => !selected.some((run) => matches(word, run)));
  if (idle.length > 0) {
    throw new Error(`nothing is selected by '${idle.join('\' and \'')}': .ci/suite --list shows the files and engines`);
  }
  return selected;
}

/** The runs of these levels, such as `smoke,round`. */
export function ofLevels(runs: Run[], list = LEVELS.join()): Run[] {
  const levels = list.split(',');
  if (levels.some((word) => !LEVELS.some((level) => level === word))) {
    throw new Error(`--level must have some of ${LEVELS.join(', ')}, got '${list}'`);
  }
  return runs.filter(({ level }) => levels.includes(level));
}

/** One of the equal parts of the runs, such as `2/8`. */
export function shardOf(runs: Run[], shard = '1/1'): Run[] {
  const [number, shards] = shard.split('/').map(Number);
  const part = runs.filter((_, index) => Math.floor(index * shards / runs.length) === number - 1);
  if (!/^\d+\/\d+$/.test(shard) || part.length === 0 || number > shards) {
    throw new Error(`--shard must be like 2/8 and select a file, got '${shard}'`);
  }
  return part;
}
