import { execFileSync } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';

/** What outlasts a copy: packages and programs from registries, and logs. */
const SHARED = ['node_modules', '.ci/work', 'dist/e2e'];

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
