import { readFileSync } from 'fs';
import { join } from 'path';
import { PERSONAL_FILE, TARGETS_FILE } from '../../cluster';
import { PACKAGE_FOLDER } from '../../system';
import type { Variant } from './variant';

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

/** The executable files. */
export const SCRIPTS = ['bin/development', 'bin/production', 'bin/preview'];

const TEMPLATE = join(PACKAGE_FOLDER, 'apps', 'starter');
const PROGRAMS = ['main.ts', 'stages.ts'];
const FILES = [...PROGRAMS, 'README.md', 'cdk8s.yaml', 'main.test.cjs', 'package.json', 'tsconfig.json'];
const IGNORED = `dist/
node_modules/
${PERSONAL_FILE}

# Dumps and secrets. Add a file of seeds with git add --force.
/*.sql
*.sql.gz
*.dump
.env
.env.*
*.env
!.env.example

# The project needs these, whatever the repository around it ignores.
!/bin/
!/bin/*
!/vendor/
!/vendor/*.tgz
`;
/** The classes and types in the programs that aren't the library's. */
const OF_OTHERS = ['ApiObject', 'App', 'Chart', 'Duration', 'Error', 'Map', 'Object', 'Size', 'StageValues'];
/** A class whose member or constructor is used. */
const NAME_OF_CLASS = /(?<![\w.])[A-Z][a-z]\w+(?=\.\w|\()/g;
const NAME_OF_TYPE = /(?<=: |& |<)[A-Z][a-z]\w+(?= [={&}]|[;,])/g;

/** Returns the files of a project. */
export function filesOf({ name, image, library, variants }: Project): Files {
  const files: Files = Object.fromEntries(FILES.map((file) => [file, templateFile(file)]));
  variants.forEach((variant) => apply(variant, files));
  PROGRAMS.forEach((file) => files[file] = withImports(files[file]));
  FILES.forEach((file) => files[file] = files[file].replace(/\bstarter\b/g, name));
  return {
    ...files,
    'main.ts': replaced(files['main.ts'], /(?<=IMAGE \?\? )'.*'/, `'${image}'`),
    'package.json': replaced(files['package.json'], '"file:../.."', JSON.stringify(library)),
    ...Object.fromEntries(SCRIPTS.map((script) => [script, templateFile('bin/stage')])),
    [TARGETS_FILE]: '{}\n',
    // npm leaves a file with this name out of a package
    '.gitignore': IGNORED,
  };
}

/** Returns a file of the template. A checkout on Windows can have other line endings. */
export function templateFile(file: string): string {
  return readFileSync(join(TEMPLATE, file), 'utf8').replace(/\r\n/g, '\n');
}

function apply({ declarations = {}, stages = [], readme = [] }: Variant, files: Files): void {
  for (const [name, text] of Object.entries(declarations)) {
    const paragraph = paragraphWith(name);
    const file = PROGRAMS.find((one) => paragraph.test(files[one])) ?? PROGRAMS[0];
    const indent = paragraph.exec(files[file])?.[1] ?? '';
    files[file] = replaced(files[file], paragraph, text && `${text.replace(/\n/g, `\n${indent}`)}\n`);
  }
  files['stages.ts'] = stages.reduce((text, [old, next]) => replaced(text, old, next), files['stages.ts']);
  files['README.md'] = readme.reduce((text, [old, next]) => replaced(text, old, next), files['README.md']);
}

/** Matches the paragraph that has a declaration, with the empty line before it. It stays within its block. */
function paragraphWith(name: string): RegExp {
  return new RegExp(`^\\n(?=( *))(?:\\1.+\\n)*\\1(?:const|function) ${name}\\b.*\\n(?:\\1.+\\n)*`, 'm');
}

/** Also imports the classes that only comments name, so that their code can be pasted. */
function withImports(program: string): string {
  const namesOf = (pattern: RegExp): Set<string> => new Set(program.match(pattern)).difference(new Set(OF_OTHERS));
  const classes = namesOf(NAME_OF_CLASS);
  // Node.js removes only those types that have the keyword
  const names = [...classes.union(namesOf(NAME_OF_TYPE))].sort().map((one) => classes.has(one) ? one : `type ${one}`);
  const lines = `${names.join(', ')},`.match(/\w.{0,116},/g)!;
  const imports = `import {\n  ${lines.join('\n  ')}\n} from 'cdk8s-patterns';`;
  return replaced(program, /^import \{\n[^]*?;$/m, imports);
}

/** Replaces a part of a template's file, which must have it. */
export function replaced(text: string, old: string | RegExp, next: string): string {
  if (typeof old === 'string' ? !text.includes(old) : text.search(old) < 0) {
    throw new Error(`the template has no ${old}`);
  }
  return text.replace(old, () => next);
}
