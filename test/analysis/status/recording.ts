import { readFileSync, writeFileSync } from 'fs';
import { join } from 'path';
import { brotliCompressSync, brotliDecompressSync } from 'zlib';
import type { Snapshot } from '../../../lib/cli/progress/diagnosis';

const fileOf = (name: string) => join(__dirname, 'recorded', `${name}.json.br`);
/** Large values that `status` doesn't need. */
const LEFT_OUT = /\.(py|sh)$|^fieldsV1$|last-applied-configuration$/;

/** Returns what `status` read of a case, in the order of time. */
export function readRecording(name: string): Snapshot[] {
  return JSON.parse(brotliDecompressSync(readFileSync(fileOf(name))).toString());
}

export function writeRecording(name: string, snapshots: Snapshot[]): void {
  writeFileSync(fileOf(name), brotliCompressSync(JSON.stringify(snapshots, (key, value) => LEFT_OUT.test(key) ? undefined : value)));
}
