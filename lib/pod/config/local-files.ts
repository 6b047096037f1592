import { constants, readFileSync, readdirSync, statSync } from 'fs';
import type { Stats } from 'fs';
import { join, posix } from 'path';
import { Check, quote } from '../../core';

/** The content of a local file: text, or bytes in base64. */
export interface LocalFile {
  /** Relative to the directory that was read. */
  readonly path?: string;
  readonly text?: string;
  readonly bytes?: string;
  /** The only part of the mode that git tracks. The others depend on the umask of the checkout. */
  readonly isExecutable?: boolean;
}

/** The size limit of a ConfigMap. @see https://kubernetes.io/docs/concepts/configuration/configmap/ */
const MAX_BYTES = 1024 * 1024;
/** Stops early if a large directory was given by mistake. */
const MAX_FILES = 500;
const MAX_DEPTH = 10;
/** Control characters mark a file as binary. */
// eslint-disable-next-line no-control-regex -- the pattern detects them
const CONTROL = /[\u0000-\u0008\u000b\u000c\u000e-\u001f]/;

/** Reads a local file. */
export function readFile(check: Check, prop: string, path: string): LocalFile {
  const stats = stat(check, prop, path);
  check.that(stats.isFile(), `${prop} must be a file, got ${quote(path)}: use FileSource.localFolder() for a folder`);
  check.that(stats.size <= MAX_BYTES, `${prop} must have at most 1 MiB, got ${stats.size} bytes (${quote(path)}): keep it in a volume or in the image`);
  return content(check, prop, path);
}

/** All files of a folder, in the order of their paths. */
export function readFolder(check: Check, prop: string, path: string): LocalFile[] {
  check.that(stat(check, prop, path).isDirectory(), `${prop} must be a folder, got ${quote(path)}: use FileSource.local() for a file`);
  const paths: string[] = [];
  let bytes = 0;
  const walk = (inner: string, depth: number): void => {
    for (const name of attempt(check, prop, path, () => readdirSync(join(path, inner))).sort()) {
      const at = posix.join(inner, name);
      const stats = stat(check, prop, join(path, at));
      if (stats.isDirectory()) {
        check.that(depth < MAX_DEPTH, `${prop}: ${quote(path)} has more than ${MAX_DEPTH} levels of folders: use one of its subfolders`);
        walk(at, depth + 1);
      } else {
        check.that(stats.isFile(), `${prop}: ${quote(join(path, at))} is neither a file nor a folder: leave it out`);
        bytes += stats.size;
        paths.push(at);
      }
      check.that(bytes <= MAX_BYTES && paths.length <= MAX_FILES,
        `${prop} must have at most 1 MiB and ${MAX_FILES} files together, got more in ${quote(path)}: keep them in a volume or in the image`);
    }
  };
  walk('', 1);
  check.that(paths.length > 0, `${prop}: the folder ${quote(path)} is empty: put a file into it, or leave it out`);
  return paths.map((at) => ({ path: at, ...content(check, prop, join(path, at)) }));
}

function stat(check: Check, prop: string, path: string): Stats {
  check.string(prop, path);
  check.that(path.trim() !== '', `${prop} needs the path of a file or a folder, got ${quote(path)}: name one`);
  return attempt(check, prop, path, () => statSync(path));
}

function content(check: Check, prop: string, path: string): LocalFile {
  const bytes = attempt(check, prop, path, () => readFileSync(path));
  const text = bytes.toString('utf8');
  const isExecutable = (stat(check, prop, path).mode & constants.S_IXUSR) !== 0;
  return Buffer.from(text, 'utf8').equals(bytes) && !CONTROL.test(text) ? { text, isExecutable } : { bytes: bytes.toString('base64'), isExecutable };
}

function attempt<T>(check: Check, prop: string, path: string, action: () => T): T {
  try {
    return action();
  } catch (error) {
    throw check.error(`${prop}: ${quote(path)} can't be read (${(error as NodeJS.ErrnoException).code}): correct the path, which is relative to the working directory`);
  }
}
