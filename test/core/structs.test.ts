import { execFileSync } from 'child_process';
import { readFileSync } from 'fs';
import { join } from 'path';
import { testIfFull } from '../sweep';

const ROOT = join(__dirname, '..', '..');

describe('props of the public API', () => {
  testIfFull('are the same in the list for the check of unknown props, which `npm run structs` generates', () => {
    const structs = execFileSync(process.execPath, ['scripts/structs.mjs'], { cwd: ROOT, encoding: 'utf8' });
    expect(structs).toBe(readFileSync(join(ROOT, 'lib', 'core', 'structs.ts'), 'utf8'));
  });
});
