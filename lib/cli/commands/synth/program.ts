import { readFileSync } from 'fs';
import { Module, createRequire, findPackageJSON } from 'module';
import { pathToFileURL } from 'url';
import { InputError } from '../../terminal';

/** The codes of the errors for TypeScript that needs a compiler. */
const NEEDS_COMPILER = ['ERR_UNSUPPORTED_TYPESCRIPT_SYNTAX', 'ERR_MODULE_NOT_FOUND', 'ERR_UNSUPPORTED_DIR_IMPORT'];

/** Returns the way out of an error, if it may come from the limits of Node.js. */
export function adviceFor(error: unknown): string[] {
  return NEEDS_COMPILER.includes((error as NodeJS.ErrnoException | undefined)?.code ?? '') ? [
    'Node.js runs this program itself, so a file is imported with its .ts. For enums, which cdk8s import writes, or '
    + 'for paths, run npm install --save-dev esbuild, and remove erasableSyntaxOnly from tsconfig.json',
  ] : [];
}

/** Returns the function that runs a program in TypeScript: by Node.js alone, or in a project with esbuild by tsx. */
export function loaderOf(file: string): () => unknown {
  const url = pathToFileURL(file);
  // without such a file, this is the program's own path
  const manifest = findPackageJSON(url)?.match(/.*package\.json$/)?.[0];
  const { type, dependencies, devDependencies } = JSON.parse(manifest ? readFileSync(manifest, 'utf8').trim() : '{}');
  if (type === 'module' && !('esbuild' in { ...dependencies, ...devDependencies })) {
    return () => import(url.href);
  }
  try {
    createRequire(file).resolve('esbuild');
  } catch {
    throw new InputError('the project has no esbuild: run npm install, or npm install --save-dev esbuild. '
      + 'With "type": "module" in package.json, Node.js runs the program without it');
  }
  // eslint-disable-next-line @typescript-eslint/no-require-imports
  require('tsx/cjs/api').register();
  // as the main module, so that `require.main === module` holds in it
  return () => Reflect.get(Module, '_load')(file, null, true);
}
