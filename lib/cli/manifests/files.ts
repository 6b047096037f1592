import { closeSync, openSync, readSync, readdirSync, realpathSync, statSync } from 'fs';
import { join } from 'path';
import { InputError } from '../terminal';

/** The size of all files of one source. This limits the memory, and is enough for several thousand workloads. */
const MAX_SOURCE_MIB = 64;
const CHUNK_BYTES = 64 * 1024;
const STDIN = 0;
/** The pause before a non-blocking pipe is read again. */
const RETRY_MS = 10;

/** A file that may have manifests. */
export interface SourceFile {
  readonly path: string;
  readonly content: Buffer;
  /** Whether it was found in a folder, which may have other YAML files too. */
  readonly inFolder: boolean;
  readonly revision?: string;
}

/** Whether a file in a folder has an extension that kubectl reads. */
export const isManifestName = (name: string): boolean => /\.(ya?ml|json)$/.test(name);

/** Whether a file or folder in a folder is left out. */
export const isIgnored = (name: string): boolean => name.startsWith('.') || name === 'node_modules';

/** Rejects a source that is too large. */
export function checkSize(source: string, bytes: number): void {
  if (bytes > MAX_SOURCE_MIB * 1024 ** 2) {
    throw new InputError(`${source} is larger than ${MAX_SOURCE_MIB} MiB: split it, for example by namespace`);
  }
}

/** Reads standard input. */
export function standardInput(): SourceFile {
  return { path: 'standard input', content: readAll(STDIN, 'standard input'), inFolder: false };
}

/** Reads a file, a pipe, or a folder with its subfolders. */
export function localFiles(source: string): SourceFile[] {
  try {
    const inFolder = statSync(source).isDirectory();
    const paths = inFolder ? filesIn(source, new Set()) : [source];
    checkSize(source, paths.reduce((sum, path) => sum + statSync(path).size, 0));
    return paths.map((path) => {
      const descriptor = openSync(path, 'r');
      try {
        return { path, content: readAll(descriptor, path), inFolder };
      } finally {
        closeSync(descriptor);
      }
    });
  } catch (error: any) {
    throw error.syscall ? new InputError(`${source} can't be read: ${error.message}`) : error;
  }
}

/** Follows symbolic links, and visits each folder once. */
function filesIn(folder: string, visited: Set<string>): string[] {
  if (visited.has(realpathSync(folder))) {
    return [];
  }
  visited.add(realpathSync(folder));
  return readdirSync(folder).sort().filter((name) => !isIgnored(name)).map((name) => join(folder, name)).flatMap((path) =>
    statSync(path, { throwIfNoEntry: false })?.isDirectory() ? filesIn(path, visited) : isManifestName(path) ? [path] : []);
}

/** Reads in chunks, because the size of a pipe is unknown. */
function readAll(descriptor: number, name: string): Buffer {
  const [chunks, buffer] = [[] as Buffer[], Buffer.alloc(CHUNK_BYTES)];
  for (let total = 0, bytes = readChunk(descriptor, buffer); bytes > 0; bytes = readChunk(descriptor, buffer)) {
    total += bytes;
    checkSize(name, total);
    chunks.push(Buffer.from(buffer.subarray(0, bytes)));
  }
  return Buffer.concat(chunks);
}

function readChunk(descriptor: number, buffer: Buffer): number {
  for (;;) {
    try {
      return readSync(descriptor, buffer);
    } catch (error: any) {
      if (error.code === 'EOF') {
        return 0;
      }
      if (error.code !== 'EAGAIN') {
        throw error;
      }
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, RETRY_MS);
    }
  }
}
