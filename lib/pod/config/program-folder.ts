import { existsSync, readFileSync, readdirSync } from 'fs';
import { join, posix, relative, sep } from 'path';
import type { Files } from './files';
import { compactPython, logicalLines, stripPython, stripShell } from './strip-comments';

/** The programs of a folder as pods get them. A module's file is named by its path in the package: `common.retries.py`. */
export interface ProgramFolder {
  readonly files: Files;
  /** The files that each module imports at its top level. An import in a function is that of an optional feature. */
  readonly imports: { readonly [file: string]: string[] };
}

export const PYTHON_PACKAGE = join(__dirname, '../../programs/cdk8s_patterns');
/** The file in which the build records the result of `compileFolder`. */
export const COMPILED_FOLDER = 'stripped.json';

/** Reads the programs of a folder without their comments, so that rewording them changes no manifest. */
export function compileFolder(folder: string): ProgramFolder {
  const subpackage = relative(PYTHON_PACKAGE, folder).split(sep).join('/');
  const files: { [file: string]: string } = {};
  const imports: { [file: string]: string[] } = {};
  for (const name of readdirSync(folder).filter((file) => /^[a-z][\w-]*\.(py|sh)$/.test(file))) {
    const source = readFileSync(join(folder, name), 'utf8').replace(/\r\n/g, '\n');
    const file = subpackage.startsWith('..') ? name : dotted(`${subpackage}/${name}`);
    const isPython = name.endsWith('.py');
    files[file] = isPython ? compactPython(stripPython(source)) : stripShell(source);
    imports[file] = isPython ? logicalLines(source).flatMap((tokens) => importedBy(tokens.join(''), subpackage)) : [];
  }
  return { files, imports };
}

export function dotted(path: string): string {
  return path.replace(/\//g, '.');
}

/** A test compares the result with that of Python's parser. */
function importedBy(statement: string, subpackage: string): string[] {
  const [, up, from, names] = /^from \.(\.*)(\S*) import (.*)/s.exec(statement) ?? [];
  if (names === undefined) {
    return [];
  }
  const path = posix.join(subpackage, '../'.repeat(up.length), ...from.split('.'));
  const isFolder = existsSync(join(PYTHON_PACKAGE, path));
  const modules = isFolder ? names.replace(/ as \w+/g, '').match(/\w+/g)!.map((name) => posix.join(path, name)) : [path];
  return modules.map((module) => `${dotted(module)}.py`);
}
