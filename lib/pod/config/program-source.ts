import { existsSync, readFileSync } from 'fs';
import { pickBy } from '../../core';
import type { Files } from './files';
import { STRIPPED_PROGRAMS, stripPrograms } from './strip-comments';

/** The installed programs of each folder that has been read. Nothing of an app is in it. */
const READ_FOLDERS = new Map<string, Files>();

/** Returns one of the library's programs without comments, docstrings and empty lines: rewording them changes no manifest. */
export function script(folder: string, file: string): string {
  const program = read(folder)[file];
  if (program === undefined) {
    throw new Error(`the program ${folder}/${file} is missing: install the package again, and don't bundle it`);
  }
  return program;
}

/** Like `script`, for all programs of some folders, by file name. A missing folder has none. */
export function scriptsIn(...folders: string[]): Files {
  return Object.assign({}, ...folders.map(read));
}

/**
 * Separates the library's programs, which are the same for all databases and brokers, from the other files of a
 * folder. Their content decides: a custom engine returns them as strings, under any name, also those of another engine.
 */
export function splitPrograms(files: Files): { readonly programs: Files; readonly others: Files } {
  const installed = new Set([...READ_FOLDERS.values()].flatMap((programs) => Object.values(programs)));
  return {
    programs: pickBy(files, (_, content) => installed.has(content)),
    others: pickBy(files, (_, content) => !installed.has(content)),
  };
}

function read(folder: string): Files {
  if (!READ_FOLDERS.has(folder)) {
    const stripped = `${folder}/${STRIPPED_PROGRAMS}`;
    const fromSource = () => existsSync(folder) ? stripPrograms(folder) : {};
    READ_FOLDERS.set(folder, existsSync(stripped) ? JSON.parse(readFileSync(stripped, 'utf8')) : fromSource());
  }
  return READ_FOLDERS.get(folder)!;
}
