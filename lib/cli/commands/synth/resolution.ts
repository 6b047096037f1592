import { existsSync } from 'fs';
import { Module } from 'module';
import { dirname, resolve } from 'path';

/** The loader of `require`. ts-node and tsx replace the same function. */
interface Loader {
  _resolveFilename(request: string, parent?: NodeModule, ...rest: unknown[]): string;
  _load(file: string, parent: null, isMain: boolean): unknown;
}

const loader = Module as unknown as Loader;

/** Runs a file as the main module, so that `require.main === module` holds in it. */
export function runAsMain(file: string): void {
  loader._load(file, null, true);
}

/** Resolves the imports of TypeScript files as the compiler does: a source before its output, and with `paths`. */
export function resolveAsTypeScript(load: NodeRequire): void {
  const asNode = loader._resolveFilename;
  loader._resolveFilename = (request, parent, ...rest) => {
    const folder = parent?.filename?.endsWith('.ts') ? dirname(parent.filename) : undefined;
    const source = folder && request.startsWith('.') ? sourceOf(resolve(folder, request)) : undefined;
    try {
      return asNode.call(Module, source ?? request, parent, ...rest);
    } catch (error) {
      const mapped = folder && byPaths(load, request, folder);
      if (!mapped) {
        throw error;
      }
      return mapped;
    }
  };
}

function sourceOf(path: string): string | undefined {
  return [`${path.replace(/\.js$/, '')}.ts`, resolve(path, 'index.ts')].find((file) => existsSync(file));
}

/** esbuild reads tsconfig.json with its comments, and the files that it extends. */
function byPaths(load: NodeRequire, request: string, resolveDir: string): string | undefined {
  try {
    const { metafile } = load('esbuild').buildSync({
      stdin: { contents: `require(${JSON.stringify(request)})`, resolveDir }, absWorkingDir: process.cwd(),
      tsconfig: 'tsconfig.json', bundle: true, packages: 'external', metafile: true, write: false, logLevel: 'silent',
    });
    const [{ path, external }] = metafile.inputs['<stdin>'].imports;
    return external ? undefined : resolve(path);
  } catch {
    return undefined;
  }
}
