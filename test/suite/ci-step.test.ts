import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from '../e2e/runner/plan';
import { inFolder } from '../output';

const [STEP] = /^step\(\) \{[^]*?^\}/m.exec(readFileSync(join(ROOT, '.ci/run'), 'utf8'))!;

test.each([
  ['true', '1 0'],
  ['echo 5 0 > $count', '5 0'],
  ['echo 5 0 > $count; false; true', '5 1'],
  ['echo 0 0 > $count', '0 1'],
  [': > $count', '0 1'],
])('.ci/run counts the step "%s" as %s', (body, counted) => inFolder((cwd) => {
  spawnSync('bash', ['-c', `${STEP}; work=. results=results; mkdir log; body() { ${body}; }; step x body`], { cwd });

  expect(readFileSync(join(cwd, 'results'), 'utf8').trim()).toBe(counted);
}));
