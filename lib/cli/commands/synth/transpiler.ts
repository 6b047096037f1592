import { readFileSync } from 'fs';
import { SourceMap } from 'module';
import { InputError } from '../../terminal';

/** A position in a stack. */
const POSITION = /(?<=\(|at )([^()\n]+):(\d+):(\d+)/g;

/** Loads TypeScript with the project's esbuild, which starts in a tenth of the compiler's time. */
export class Transpiler {
  /** The source map of each loaded file. Node's own support would parse those of all dependencies too. */
  private readonly maps = new Map<string, string>();

  constructor(load: NodeRequire) {
    try {
      load.resolve('esbuild');
    } catch {
      throw new InputError('the project has no esbuild: run npm install, or npm install --save-dev esbuild');
    }
    const { transformSync } = load('esbuild');
    load.extensions['.ts'] = (module: NodeModule & { _compile?(code: string, file: string): void }, file) => {
      const options = { loader: 'ts', format: 'cjs', target: 'node26', sourcemap: true, sourcefile: file };
      const { code, map } = transformSync(readFileSync(file, 'utf8'), options);
      this.maps.set(file, map);
      module._compile!(code, file);
    };
  }

  /** Returns the stack of an error with the lines of the sources. */
  public stackOf({ stack = '' }: Error): string {
    return stack.replace(POSITION, (position, file, line, column) => {
      const map = this.maps.get(file);
      const entry = map === undefined ? {} : new SourceMap(JSON.parse(map)).findEntry(line - 1, column - 1);
      return 'originalLine' in entry ? `${file}:${Number(entry.originalLine) + 1}:1` : position;
    });
  }
}
