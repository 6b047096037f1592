import { appendFileSync, readFileSync, writeFileSync } from 'fs';
import { join } from 'path';
import { brotliCompressSync, brotliDecompressSync } from 'zlib';

/** The programs that were written against a release. */
export interface Programs {
  /** The paths of the files that synthesise an app when they run. */
  readonly entryPoints: string[];
  /** The entry points and all files that they import or read, by their path. */
  readonly files: { [path: string]: { text: string } | { base64: string } };
}

/** The objects that each entry point renders, by the name of their output file, or its error. */
export interface Results {
  [entryPoint: string]: { manifests: { [file: string]: any[] }; error?: string };
}

/** The compressed JSON files in the folder of the last release. */
interface Recordings {
  assembly: object;
  programs: Programs;
  rendered: Results;
}

const COMMITS = join(__dirname, 'commits.txt');

/** The commits of all releases, from the oldest to the newest. */
export const RELEASES = readFileSync(COMMITS, 'utf8').trim().split(/\s+/);

/** The only release whose programs are recorded. */
export const LAST_RELEASE = RELEASES.at(-1)!;

export function appendRelease(release: string): void {
  if (!RELEASES.includes(release)) appendFileSync(COMMITS, `${release}\n`);
}

export function readRecording<Name extends keyof Recordings>(name: Name): Recordings[Name] {
  return JSON.parse(brotliDecompressSync(readFileSync(join(__dirname, LAST_RELEASE, `${name}.json.br`))).toString());
}

export function writeRecording<Name extends keyof Recordings>(release: string, name: Name, content: Recordings[Name]): void {
  writeFileSync(join(__dirname, release, `${name}.json.br`), brotliCompressSync(JSON.stringify(content)));
}
