import { existsSync, readFileSync } from 'fs';
import { memoize, memoizeByIdentity } from '../../core';
import type { Files } from './files';
import { STRIPPED_PROGRAMS, stripPrograms } from './strip-comments';

/** The contents of the programs that were read. */
const PROGRAMS = new Set<string>();

/** Returns one of the library's programs without comments, docstrings and empty lines: rewording them changes no manifest. */
export function script(folder: string, file: string): string {
  const program = scriptsIn(folder)[file];
  if (program === undefined) {
    throw new Error(`the program ${folder}/${file} is missing: install the package again, and don't bundle it`);
  }
  return program;
}

/** Like `script`, for all programs of a folder, by file name. A missing folder has none. */
export const scriptsIn = memoize((folder): Files => {
  const stripped = `${folder}/${STRIPPED_PROGRAMS}`;
  const programs: Files = existsSync(stripped) ? JSON.parse(readFileSync(stripped, 'utf8')) : existsSync(folder) ? stripPrograms(folder) : {};
  Object.values(programs).forEach((program) => PROGRAMS.add(program));
  return Object.freeze(programs);
});

/** Merges sets of programs that never change. The same sets give the same object, so that the work that follows can be cached too. */
export const mergedPrograms = memoizeByIdentity((...sets: Files[]): Files => Object.freeze(Object.assign({}, ...sets)));

/** Whether a file is one of the library's programs, and so the same for all databases and brokers. */
export function isLibraryProgram(content: string): boolean {
  return PROGRAMS.has(content);
}
