import { execFileSync } from 'node:child_process';
import { cpSync, lstatSync, mkdirSync, mkdtempSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';

/** What outlasts a copy: packages and programs from registries, and logs. */
const SHARED = ['node_modules', '.ci/work', 'dist/e2e'];

/** The files and symbolic links that git doesn't ignore, whether they are committed or not. */
export function filesOf(checkout: string): string[] {
  const list = ['ls-files', '-z', '--cached', '--others', '--exclude-standard'];
  return execFileSync('git', list, { cwd: checkout, encoding: 'utf8' }).split('\0')
    .filter((name) => lstatSync(join(checkout, name), { throwIfNoEntry: false })?.isDirectory() === false);
}

/** Returns a temporary checkout with these files and the history, which later edits and commits don't change. */
export function copyCheckout(checkout: string, files: Iterable<string>): string {
  const copy = mkdtempSync(join(tmpdir(), 'e2e-'));
  const git = (...words: string[]): unknown => execFileSync('git', words, { cwd: copy });
  for (const name of files) cpSync(join(checkout, name), join(copy, name), { verbatimSymlinks: true });
  git('clone', '--quiet', '--mirror', '--shared', checkout, '.git');
  git('--git-dir=.git', 'config', 'core.bare', 'false');
  git('config', '--remove-section', 'remote.origin');
  git('add', '--all', '--force');
  for (const name of SHARED) {
    for (const folder of [join(checkout, name), dirname(join(copy, name))]) mkdirSync(folder, { recursive: true });
    symlinkSync(join(checkout, name), join(copy, name));
  }
  return copy;
}
