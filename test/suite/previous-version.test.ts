import { spawnSync } from 'node:child_process';
import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { PREVIOUS, namesIn, synthPrevious } from '../e2e/helpers/previous-version';
import { RELEASES } from '../released/release';

// without git or the history, there is no output
const { stdout } = spawnSync('git', ['rev-list', '--max-count=1', ...RELEASES], { cwd: __dirname, encoding: 'utf8' });
const NEWEST = stdout?.slice(0, 7);

describe('the scenario of a library upgrade', () => {
  (NEWEST ? test : test.skip)('renders its app with the newest release', () => {
    expect(RELEASES.at(-1)).toBe(NEWEST);
    expect(PREVIOUS).toContain(NEWEST);
    expect(namesIn(synthPrevious(NEWEST))).toContain('StatefulSet orders');
  });
});

test('each recorded release is in commits.txt', () => {
  const released = join(__dirname, '../released');
  const folders = readdirSync(released).filter((name) => existsSync(join(released, name, 'assembly.json.br')));

  expect([...RELEASES].sort()).toEqual(folders.sort());
});
