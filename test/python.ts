import { spawnSync } from 'child_process';

/** Tests that run `python3` are skipped without it, because `npm test` needs only Node. */
const HAS_PYTHON = spawnSync('python3', ['--version']).status === 0;

export const describeWithPython = HAS_PYTHON ? describe : describe.skip;
export const testWithPython = HAS_PYTHON ? test : test.skip;
