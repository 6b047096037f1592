import { readFileSync } from 'fs';
import { join } from 'path';
import { PACKAGE_FOLDER } from '../package-info';
import type { Variant } from './variants';

/** The checked options of a new project. */
export interface Project {
  readonly name: string;
  readonly image: string;
  /** The dependency on this library, in any form that npm accepts. */
  readonly library: string;
  readonly variants: Variant[];
}

/** Contents by their paths in a project. */
export interface Files {
  [path: string]: string;
}

const TEMPLATE = join(PACKAGE_FOLDER, 'apps', 'starter');
const FILES = ['README.md', 'cdk8s.yaml', 'main.test.js', 'main.ts', 'package.json', 'tsconfig.json'];
const OF_CDK8S = ['Chart', 'Duration', 'Size'];

/** Returns the files of a project. */
export function filesOf({ name, image, library, variants }: Project): Files {
  // a checkout on Windows can have other line endings
  const read = (file: string): string => readFileSync(join(TEMPLATE, file), 'utf8').replace(/\r\n/g, '\n');
  const files: Files = Object.fromEntries(FILES.map((file) => [file, read(file)]));
  variants.forEach((variant) => apply(variant, files));
  files['main.ts'] = withImports(files['main.ts']);
  FILES.forEach((file) => files[file] = files[file].replace(/\bstarter\b/g, name));
  return {
    ...files,
    'main.ts': replaced(files['main.ts'], /image: '.*?'/, `image: '${image}'`),
    'package.json': replaced(files['package.json'], '"file:../.."', JSON.stringify(library)),
    // npm leaves a file with this name out of a package
    '.gitignore': 'dist/\nnode_modules/\n',
  };
}

function apply({ constants = {}, edits = {} }: Variant, files: Files): void {
  for (const [name, lines] of Object.entries(constants)) {
    const [old, indent] = new RegExp(`^(?: *//.*\n)*( *)const ${name} = [^]*?;\n`, 'm').exec(files['main.ts'])!;
    files['main.ts'] = replaced(files['main.ts'], old, lines.map((line) => `${indent}${line}\n`).join(''));
  }
  for (const [file, pairs] of Object.entries(edits)) {
    files[file] = pairs.reduce((text, [old, next]) => replaced(text, old, next), files[file]);
  }
}

/** Also imports the classes that only comments name, so that their code can be pasted. */
function withImports(program: string): string {
  const used = program.match(/(?<![\w.])[A-Z][a-z]\w+(?=\.\w|\()/g)!.filter((name) => !OF_CDK8S.includes(name));
  const lines = `${[...new Set(used)].sort().join(', ')},`.match(/\w.{0,116},/g)!;
  return replaced(program, /^import \{\n[^]*?;$/m, `import {\n  ${lines.join('\n  ')}\n} from 'cdk8s-patterns';`);
}

function replaced(text: string, old: string | RegExp, next: string): string {
  if (typeof old === 'string' ? !text.includes(old) : !old.test(text)) {
    throw new Error(`the template has no ${old}`);
  }
  return text.replace(old, () => next);
}
