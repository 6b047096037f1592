import { spawnSync } from 'node:child_process';
import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { PREVIOUS, namesIn, synthPrevious } from '../e2e/helpers/previous-version';
import { RELEASES } from '../released/release';

const git = (...words: string[]) => spawnSync('git', words, { cwd: __dirname }).status === 0;
const HAS_HISTORY = git('cat-file', '-e', RELEASES[0]);
const NEWEST = RELEASES.at(-1)!;

describe('the scenario of a library upgrade', () => {
  (HAS_HISTORY ? test : test.skip)('finds each release in the history, before the next', () => {
    const isBeforeNext = (release: string, index: number) =>
      git('merge-base', '--is-ancestor', release, RELEASES[index + 1] ?? 'HEAD');

    expect(RELEASES.filter(isBeforeNext)).toEqual(RELEASES);
  });

  (HAS_HISTORY ? test : test.skip)('renders its app with the newest release', () => {
    expect(PREVIOUS).toContain(NEWEST);
    expect(namesIn(synthPrevious(NEWEST))).toContain('StatefulSet orders');
  });
});

test('only the last release of commits.txt is recorded', () => {
  const released = join(__dirname, '../released');
  const folders = readdirSync(released).filter((name) => existsSync(join(released, name, 'assembly.json.br')));

  expect(folders).toEqual([NEWEST]);
});
