import { execFileSync } from 'child_process';
import { createHash } from 'crypto';
import { cpSync, existsSync, mkdirSync, mkdtempSync, readFileSync, readdirSync, renameSync, rmSync, symlinkSync, writeFileSync } from 'fs';
import { join, relative } from 'path';

const ROOT = join(__dirname, '..', '..');
const CACHE = join(ROOT, 'node_modules', '.cache', 'cdk8s-patterns');
const SOURCES = ['package.json', 'README.md', 'LICENSE', 'lib'];
/** Most of jsii's time is for checking types and writing JavaScript, which `npm run build` does. */
const ONLY_ASSEMBLY = {
  noCheck: true, noEmit: true, strict: true, types: [],
  rootDir: 'lib', outDir: 'build', target: 'es2020', lib: ['es2020'], module: 'commonjs',
};

/** A type in the jsii assembly. */
export interface Type {
  readonly primitive?: string;
  readonly fqn?: string;
  readonly collection?: { readonly kind: 'array' | 'map'; readonly elementtype: Type };
  readonly union?: { readonly types: Type[] };
}

export interface Value {
  readonly name: string;
  readonly type: Type;
  readonly optional?: boolean;
  readonly static?: boolean;
  readonly docs?: { readonly default?: string };
}

export interface Method {
  readonly name: string;
  readonly static?: boolean;
  readonly parameters?: Value[];
  readonly returns?: { readonly type: Type };
}

export interface Declaration {
  readonly fqn: string;
  readonly name: string;
  readonly kind: 'class' | 'interface' | 'enum';
  readonly datatype?: boolean;
  readonly abstract?: boolean;
  readonly base?: string;
  readonly interfaces?: string[];
  readonly properties?: Value[];
  readonly methods?: Method[];
  readonly members?: { readonly name: string }[];
  readonly initializer?: { readonly parameters?: Value[] };
}

export type Assembly = { readonly [fqn: string]: Declaration };

/** The public API as a jsii assembly. It is compiled from the current sources, and cached by their hash. */
export function assembly(): Assembly {
  const file = join(CACHE, `${digestOf(SOURCES.map((source) => join(ROOT, source)))}.json`);
  // parallel test files wait for the first one
  while (!existsSync(file)) {
    if (acquireLock(`${file}.lock`)) {
      make(file);
    } else {
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 500);
    }
  }
  return JSON.parse(readFileSync(file, 'utf8')).types;
}

/** Acquires the lock; removes it if its process no longer exists. */
function acquireLock(lock: string): boolean {
  mkdirSync(CACHE, { recursive: true });
  try {
    writeFileSync(lock, String(process.pid), { flag: 'wx' });
    return true;
  } catch {
    try {
      process.kill(Number(readFileSync(lock, 'utf8')), 0);
    } catch {
      rmSync(lock, { force: true });
    }
    return false;
  }
}

/** Compiles the assembly and writes the file atomically. */
function make(file: string): void {
  const folder = mkdtempSync(join(CACHE, 'build-'));
  try {
    renameSync(compiled(folder), file);
  } finally {
    rmSync(folder, { recursive: true, force: true });
    rmSync(`${file}.lock`, { force: true });
  }
}

function compiled(folder: string): string {
  SOURCES.forEach((source) => cpSync(join(ROOT, source), join(folder, source), { recursive: true }));
  symlinkSync(join(ROOT, 'node_modules'), join(folder, 'node_modules'));
  writeFileSync(join(folder, 'tsconfig.json'), JSON.stringify({ compilerOptions: ONLY_ASSEMBLY, include: ['lib'] }));
  const args = [join(ROOT, 'node_modules/jsii/bin/jsii'), '--tsconfig', 'tsconfig.json', '--validate-tsconfig', 'off'];
  execFileSync(process.execPath, args, { cwd: folder, stdio: 'pipe' });
  return join(folder, '.jsii');
}

function digestOf(paths: string[]): string {
  const hash = createHash('sha256');
  const add = (path: string, isFolder: boolean): void => {
    if (isFolder) {
      readdirSync(path, { withFileTypes: true }).sort((a, b) => a.name < b.name ? -1 : 1)
        .forEach((entry) => add(join(path, entry.name), entry.isDirectory()));
    } else if (/\.(ts|json)$/.test(path)) {
      hash.update(relative(ROOT, path)).update(readFileSync(path));
    }
  };
  paths.forEach((path) => add(path, path.endsWith('lib')));
  return hash.digest('hex').slice(0, 16);
}
