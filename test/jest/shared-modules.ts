// The modules that all test files of a worker share. They keep nothing from one app to the next, and jest restores
// spies after each file. They run outside of jest's sandbox, where `Object`, `Error` and timers are Node's own:
// js-yaml, for example, can't write an object of the sandbox. A file that depends on those, or that mocks an import,
// has the docblock `@jest-environment node`.
import { readdirSync } from 'fs';
import { join } from 'path';
import type * as fc from 'fast-check';

declare const requireShared: ((name: string) => unknown) | undefined;

const PACKAGES = ['cdk8s', 'cdk8s-plus-28', 'constructs', 'fast-check', 'js-yaml', 'typescript', 'yaml'];
const SCHEMAS = join(__dirname, '..', 'schemas', 'kubernetes-schema.ts');
const LIBRARY = join(__dirname, '..', '..', 'lib');

function sourcesOf(folder: string): string[] {
  return readdirSync(folder, { withFileTypes: true }).flatMap((entry) => {
    const path = join(folder, entry.name);
    return entry.isDirectory() ? sourcesOf(path) : path.endsWith('.ts') ? [path] : [];
  });
}

if (typeof requireShared !== 'undefined') {
  for (const name of [...PACKAGES, SCHEMAS, ...sourcesOf(LIBRARY)]) {
    jest.doMock(name, () => requireShared(name));
  }
  afterAll(() => (requireShared('fast-check') as typeof fc).resetConfigureGlobal());
}
