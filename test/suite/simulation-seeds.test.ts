import { spawnSync } from 'node:child_process';
import { ROOT } from '../e2e/runner/plan';

const HAS_PYTHON = spawnSync('python3', ['--version']).status === 0;

(HAS_PYTHON ? test : test.skip).each([
  'postgresql --seeds 44000:2000',
  '--seeds 44000:46000',
])('the simulation refuses "%s", which would run none of these seeds', (line) => {
  expect(spawnSync('python3', ['test/simulation', ...line.split(' ')], { cwd: ROOT, encoding: 'utf8' }))
    .toMatchObject({ status: 2, stderr: expect.stringContaining('--seeds needs an engine') });
});
