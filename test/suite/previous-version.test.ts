import { spawnSync } from 'node:child_process';
import { PREVIOUS, namesIn, synthPrevious } from '../e2e/helpers/previous-version';
import { RELEASES } from '../released/release';

// without git or the history, there is no output
const { stdout } = spawnSync('git', ['rev-list', '--max-count=1', ...RELEASES], { cwd: __dirname, encoding: 'utf8' });
const NEWEST = stdout?.slice(0, 7);

describe('the scenario of a library upgrade', () => {
  (NEWEST ? test : test.skip)('renders its app with the newest release', () => {
    expect(PREVIOUS).toContain(NEWEST);
    expect(namesIn(synthPrevious(NEWEST))).toContain('StatefulSet orders');
  });
});
