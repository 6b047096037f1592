// Records a release in place of the last: its jsii assembly, the programs written against it, and what it renders for them.
// npm run released:add -- COMMIT
import { deepStrictEqual } from 'assert';
import { execFileSync } from 'child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync } from 'fs';
import { tmpdir } from 'os';
import { join } from 'path';
import { collectPrograms } from './collect';
import { Project } from './project';
import { LAST_RELEASE, appendRelease, writeRecording } from './release';

const ROOT = join(__dirname, '..', '..');

const git = (...args: string[]) => execFileSync('git', args, { cwd: ROOT, maxBuffer: Infinity });

function recordAssembly(release: string, checkout: string): void {
  execFileSync('npm', ['run', 'build'], { cwd: checkout, stdio: 'inherit' });
  writeRecording(release, 'assembly', JSON.parse(readFileSync(join(checkout, '.jsii'), 'utf8')));
}

function recordPrograms(release: string, checkout: string): void {
  const programs = collectPrograms(checkout);
  const project = new Project(programs, join(checkout, 'lib'));
  try {
    const results = project.synth();
    deepStrictEqual([...project.typeErrors(), ...Object.entries(results).flatMap(([path, { error }]) => error ? [`${path}: ${error}`] : [])], []);
    writeRecording(release, 'programs', programs);
    writeRecording(release, 'rendered', results);
  } finally {
    project.remove();
  }
}

if (process.argv.length !== 3) {
  throw new Error('usage: npm run released:add -- COMMIT');
}
const release = git('rev-parse', '--short=7', `${process.argv[2]}^{commit}`).toString().trim();
const checkout = mkdtempSync(join(tmpdir(), 'release-'));
try {
  execFileSync('tar', ['-x', '-C', checkout], { input: git('archive', release) });
  symlinkSync(join(ROOT, 'node_modules'), join(checkout, 'node_modules'));
  mkdirSync(join(__dirname, release), { recursive: true });
  recordPrograms(release, checkout);
  recordAssembly(release, checkout);
  appendRelease(release);
  if (release !== LAST_RELEASE) rmSync(join(__dirname, LAST_RELEASE), { recursive: true });
} finally {
  rmSync(checkout, { recursive: true });
}
