import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from './plan';

/** What the runner itself writes is no change of the tree. */
const OUTPUTS = ['test/e2e/record.json', 'docs/reference/what-is-tested.md'];

/** The code that a result is from. */
export interface Origin {
  /** The newest version in the changelog, which is the one in development. */
  readonly version: string;
  /** It ends with `-dirty` if the tree had uncommitted changes or new files. */
  readonly commit: string;
}

export const isUncommitted = ({ commit }: Origin): boolean => commit.endsWith('-dirty');

export function originOf(checkout = ROOT): Origin {
  const git = (...words: string[]): string => execFileSync('git', words, { cwd: checkout, encoding: 'utf8' }).trim();
  const changes = git('status', '--porcelain', '--', '.', ...OUTPUTS.map((file) => `:!${file}`));
  return {
    version: /^## \[(.+?)\]/m.exec(readFileSync(join(checkout, 'CHANGELOG.md'), 'utf8'))![1],
    commit: `${git('rev-parse', '--short=8', 'HEAD')}${changes && '-dirty'}`,
  };
}
