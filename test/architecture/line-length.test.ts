import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';

const ROOT = join(__dirname, '../..');
const COLUMNS = 120;
/** The files of this commit keep the linters' 150 columns, because mutations of the simulation match their text. */
const LAST_WIDE_COMMIT = '6992f55b';
const SOURCES = ['*.ts', '*.js', '*.mjs', '*.py', '*.sh', ':!imports'];

/** There are none without git or its history. */
const filesOf = (...command: string[]) =>
  spawnSync('git', [...command, '--', ...SOURCES], { cwd: ROOT, encoding: 'utf8' }).stdout?.match(/.+/g) ?? [];

/** Follows a file that has moved, and has changed too much for one comparison to find it. */
function isOld(file: string): boolean {
  const git = (...command: string[]) => spawnSync('git', command, { cwd: ROOT, encoding: 'utf8' });
  const birth = git('log', '--follow', '--diff-filter=A', '--max-count=1', '--format=%H', '--', file).stdout.trim();
  return git('merge-base', '--is-ancestor', birth, LAST_WIDE_COMMIT).status === 0;
}

test(`a file that is added to git has at most ${COLUMNS} columns`, () => {
  const added = filesOf('diff', '--name-only', '--find-renames', '--diff-filter=A', LAST_WIDE_COMMIT);
  const wide = added.flatMap((file) => readFileSync(join(ROOT, file), 'utf8').split('\n')
    .flatMap((line, index) => (line.length > COLUMNS && !isOld(file) ? [`${file}:${index + 1}`] : [])));

  expect(wide).toEqual([]);
});
