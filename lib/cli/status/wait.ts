import { setTimeout as sleep } from 'timers/promises';
import type { Status } from '../../analysis/status';
import { InputError, Terminal } from '../command';
import { KeptEvidence } from './kept-evidence';
import type { Reading, StatusReader } from './reader';
import { newsOf, reportOf, summaryOf } from './text';

export const POLL_MS = 2000;
/** An API server that restarts is back within this time. */
const OUTAGE_MS = 60_000;

/** Checks until all is done, something has failed, or the time is up, and shows the progress. Returns the last reading. */
export async function waitForResult(
  reader: Pick<StatusReader, 'read'>, seconds: number, terminal: Terminal, pollMs = POLL_MS, signal?: AbortSignal,
): Promise<Reading> {
  const since = Date.now();
  const end = since + seconds * 1000;
  const show = progressOn(terminal, since);
  let reading = await reader.read(since);
  const kept = new KeptEvidence();
  let failedBefore: string[] = [];
  try {
    // the lists of one reading are from different moments, so a failure must be in two
    while (reading.status.state !== 'done' && !failedIn(reading.status).some((name) => failedBefore.includes(name)) && Date.now() < end) {
      show(reading);
      kept.note(reading.status);
      // a slow cluster is read less often
      await sleep(Math.min(Math.max(pollMs, Date.now() - reading.snapshot.now), 5 * pollMs, end - Date.now()), undefined, { signal });
      failedBefore = failedIn(reading.status);
      reading = await readPatiently(() => reader.read(since), Math.min(end, Date.now() + OUTAGE_MS), pollMs, signal);
    }
    return { ...reading, status: kept.complete(reading.status) };
  } finally {
    terminal.redraw?.([]);
  }
}

/** Returns the constructs that have failed, as `NAMESPACE/NAME`. */
export function failedIn(status: Status): string[] {
  return status.constructs.filter(({ state }) => state === 'failed').map(({ namespace, name }) => `${namespace}/${name}`);
}

async function readPatiently(read: () => Promise<Reading>, end: number, pollMs: number, signal?: AbortSignal): Promise<Reading> {
  for (;;) {
    try {
      return await read();
    } catch (error) {
      if (!(error instanceof InputError) || Date.now() >= end) {
        throw error;
      }
      await sleep(pollMs, undefined, { signal });
    }
  }
}

/** A terminal shows the current table, with the unfinished constructs first. A log gets each message once. */
function progressOn({ redraw, warn }: Terminal, since: number): (reading: Reading) => void {
  const told = new Set<string>();
  return ({ status, snapshot: { now } }) => {
    const elapsed = `[${Math.round((now - since) / 1000)}s]`;
    if (redraw) {
      const constructs = [...status.constructs].sort((a, b) => Number(a.state === 'done') - Number(b.state === 'done'));
      redraw([`${elapsed} ${summaryOf(status)}`, ...reportOf({ ...status, constructs }, now)]);
      return;
    }
    for (const [key, [first, ...rest]] of newsOf(status).filter(([one]) => !told.has(one))) {
      told.add(key);
      [`${elapsed} ${first}`, ...rest].forEach((line) => warn(line));
    }
  };
}
