import { renameSync, rmSync, writeFileSync } from 'node:fs';

/** Keeps the old content if the new one can't be written, as on a disk that a scenario has filled. */
export function replaceFile(file: string, text: string): void {
  const next = `${file}.${process.pid}`;
  try {
    writeFileSync(next, text);
    renameSync(next, file);
  } finally {
    rmSync(next, { force: true });
  }
}
