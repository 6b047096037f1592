import { appendFileSync, existsSync, readFileSync } from 'node:fs';

/** The pauses of writes in seconds, by the name of their fault. */
export type Pauses = Record<string, number[]>;

/** Passes a pause to the record of .ci/suite. A number at the end of the label counts the repetitions of a fault. */
export function logPause(label: string, seconds: number, file = process.env.E2E_PAUSE_LOG): void {
  if (file) appendFileSync(file, `${JSON.stringify([label.replace(/ \d+$/, ''), Number(seconds.toFixed(1))])}\n`);
}

export function readPauses(file: string): Pauses | undefined {
  if (!existsSync(file)) return undefined;
  const pauses: Pauses = {};
  for (const line of readFileSync(file, 'utf8').trim().split('\n')) {
    const [fault, seconds] = JSON.parse(line);
    (pauses[fault] ??= []).push(seconds);
  }
  return pauses;
}
