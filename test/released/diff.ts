// Compares the built jsii assembly with that of the last release: npm run build && npm run released:diff
import { spawnSync } from 'child_process';
import { cpSync, existsSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'fs';
import { tmpdir } from 'os';
import { join } from 'path';
import { LAST_RELEASE, readRecording } from './release';

const ROOT = join(__dirname, '..', '..');

function isCompatible(release: string): boolean {
  // jsii-diff finds the assemblies of dependencies only for a package
  const released = mkdtempSync(join(tmpdir(), 'released-'));
  try {
    writeFileSync(join(released, '.jsii'), JSON.stringify(readRecording('assembly')));
    cpSync(join(ROOT, 'package.json'), join(released, 'package.json'));
    symlinkSync(join(ROOT, 'node_modules'), join(released, 'node_modules'));
    // by default, changes of an experimental API are only warnings
    const options = ['--error-on=all', '--keys', `--ignore-file=${join(__dirname, release, 'jsii-diff-ignore.txt')}`];
    return spawnSync(join(ROOT, 'node_modules', '.bin', 'jsii-diff'), [released, ROOT, ...options], { stdio: 'inherit' }).status === 0;
  } finally {
    rmSync(released, { recursive: true });
  }
}

if (!existsSync(join(ROOT, '.jsii'))) {
  throw new Error('the assembly is missing: run `npm run build` first');
}
const compatible = isCompatible(LAST_RELEASE);
console.log(`${LAST_RELEASE}: ${compatible ? 'compatible, apart from the upgrade steps' : 'breaking changes'}`);
process.exitCode = Number(!compatible);
