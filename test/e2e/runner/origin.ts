import { execFileSync, spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { ROOT } from './plan';

/** What the runner itself writes is no change of the tree. */
const OUTPUTS = ['test/e2e/record.json', 'docs/reference/what-is-tested.md'];

/** The variables that change what a scenario shows. */
const SETTINGS =
  /^E2E_(CLI|MEMBERS|REPEATS|PER_SECOND|MAX_REQUESTS|BUSY|STORE_OUTAGE_SECONDS|MEBIBYTES|BEFORE|\w+_IMAGE)$/;

/** The code and the settings that a result is from. */
export interface Origin {
  /** The newest version in the changelog, which is the one in development. */
  readonly version: string;
  /** It ends with `-dirty` if the tree had uncommitted changes or new files. */
  readonly commit: string;
  /** Those that the caller has set, such as `E2E_PER_SECOND=20`. */
  readonly settings?: string[];
}

export const isUncommitted = ({ commit }: Origin): boolean => commit.endsWith('-dirty');

export function originOf(checkout = ROOT, env = process.env): Origin {
  const git = (...words: string[]): string => execFileSync('git', words, { cwd: checkout, encoding: 'utf8' }).trim();
  const changes = git('status', '--porcelain', '--', '.', ...OUTPUTS.map((file) => `:!${file}`));
  const settings = Object.keys(env).filter((name) => SETTINGS.test(name)).sort()
    .map((name) => `${name}=${name === 'E2E_CLI' ? basename(env[name]!) : env[name]}`);
  return {
    version: /^## \[(.+?)\]/m.exec(readFileSync(join(checkout, 'CHANGELOG.md'), 'utf8'))![1],
    commit: `${git('rev-parse', '--short=8', 'HEAD')}${changes && '-dirty'}`,
    ...settings.length > 0 && { settings },
  };
}

/** Whether the commit is in the history of the checkout, and has the same content in these files. */
export function isUnchangedSince(commit: string, files: string[], checkout = ROOT): boolean {
  const git = (...words: string[]): boolean => spawnSync('git', words, { cwd: checkout }).status === 0;
  return git('merge-base', '--is-ancestor', commit, 'HEAD') && git('diff', '--quiet', commit, '--', ...files);
}
