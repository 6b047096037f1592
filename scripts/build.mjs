// Builds the package: jsii compiles it into build/ and writes its assembly, .jsii, which the reference, API.md, is made from.
import { execFileSync, spawnSync } from 'node:child_process';
import { cpSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';

/** Unlike jsii's default, this emits ES modules: only these can be bundled into one scope, without unused code. */
const compilerOptions = {
  rootDir: 'lib', outDir: 'build', target: 'es2020', lib: ['esnext'], module: 'es2020', moduleResolution: 'bundler',
  types: ['node'], strict: true, declaration: true, noEmitOnError: true, skipLibCheck: true,
};
writeFileSync('tsconfig.jsii.json', JSON.stringify({ compilerOptions, include: ['lib/**/*.ts'] }));

/** JSII5018: the prop `internal` is a reserved word in C#, which isn't a target of this package. */
const options = ['--tsconfig', 'tsconfig.jsii.json', '--validate-tsconfig', 'minimal', '--silence-warnings', 'JSII5018'];

rmSync('build', { recursive: true, force: true });
const { status } = spawnSync(process.execPath, ['node_modules/jsii/bin/jsii', ...options], { stdio: 'inherit' });
if (status !== 0) {
  process.exit(status ?? 1);
}
// the compiler leaves out the programs that run inside containers, which the compiled classes read
cpSync('lib', 'build', { recursive: true, filter: (source) => !source.endsWith('.ts') && !source.includes('__pycache__') });
writeStrippedPrograms();
await import('./bundle.mjs');
await import('./prune-declarations.mjs');
writeFileSync('API.md', execFileSync(process.execPath, ['scripts/reference.mjs'], { maxBuffer: Infinity }));

function writeStrippedPrograms() {
  const require = createRequire(import.meta.url);
  require('ts-node/register');
  const { COMPILED_FOLDER, compileFolder } = require('../lib/pod/config/program-folder');
  const programs = readdirSync('build', { recursive: true }).filter((file) => /\bprograms\b.*[^_]\.(py|sh)$/.test(file));
  for (const folder of new Set(programs.map(dirname))) {
    writeFileSync(join('build', folder, COMPILED_FOLDER), JSON.stringify(compileFolder(join('lib', folder))));
  }
}
