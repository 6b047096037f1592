import { setTimeout as sleep } from 'timers/promises';
import type { Status } from './diagnosis';
import { listed } from '../../analysis/updates';
import { InputError, Terminal } from '../terminal';
import { KeptEvidence } from './kept-evidence';
import { Narrator } from './narrator';
import type { Reading, StatusReader } from './reader';
import { newsOf, reportOf, summaryOf } from './text';

export const POLL_MS = 2000;
/** Most steps of a release end within this time, in which the pauses are shorter. */
const EAGER = { ms: 60_000, share: 1 / 8 };
/** An API server that restarts is back within this time. */
const OUTAGE_MS = 60_000;

/** Checks until all is done, something has failed, or the time is up, and shows the progress. Returns the last reading. */
export async function waitForResult(
  reader: Pick<StatusReader, 'read'>, seconds: number, terminal: Terminal, pollMs = POLL_MS, signal?: AbortSignal,
): Promise<Reading> {
  if (!(terminal instanceof Narrator)) {
    return Narrator.during(terminal, (narrator) => waitForResult(reader, seconds, narrator, pollMs, signal));
  }
  const since = Date.now();
  const end = since + seconds * 1000;
  const show = progressOn(terminal);
  let reading = await reader.read(since);
  const kept = new KeptEvidence();
  let failedBefore: string[] = [];
  try {
    // the lists of one reading are from different moments, so a failure must be in two
    while (reading.status.state !== 'done' && !failedIn(reading.status).some((name) => failedBefore.includes(name)) && Date.now() < end) {
      show(reading);
      kept.note(reading.status);
      failedBefore = failedIn(reading.status);
      const pause = failedBefore.length === 0 && Date.now() - since < EAGER.ms ? pollMs * EAGER.share : pollMs;
      // a slow cluster is read less often
      await sleep(Math.min(Math.max(pause, Date.now() - reading.snapshot.now), 5 * pause, end - Date.now()), undefined, { signal });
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

/** A terminal shows the current table, with the unfinished constructs first. A log gets each message of these once. */
function progressOn(narrator: Narrator): (reading: Reading) => void {
  const [shown, awaited] = [new Set<string>(), new Set<string>()];
  return ({ status, snapshot: { now } }) => {
    const unfinished = status.constructs.filter(({ state }) => state !== 'done');
    narrator.awaited = listed(unfinished.map(({ name, diagnoses }) => `${name} (${diagnoses[0]?.message})`));
    if (narrator.redraw) {
      const constructs = [...unfinished, ...status.constructs.filter(({ state }) => state === 'done')];
      narrator.redraw([`${narrator.elapsed} ${summaryOf(status)}`, ...reportOf(narrator.unshown({ ...status, constructs }), now)]);
      return;
    }
    unfinished.forEach(({ namespace, name }) => awaited.add(`${namespace}/${name}`));
    const news = status.constructs.filter(({ namespace, name }) => awaited.has(`${namespace}/${name}`))
      .flatMap((construct) => newsOf(construct, (diagnosis) => narrator.restOf(diagnosis)));
    for (const { key, lines: [first, ...rest], diagnosis } of news.filter((one) => !shown.has(one.key))) {
      shown.add(key);
      narrator.rememberDetails(diagnosis ? [diagnosis] : []);
      [`${narrator.elapsed} ${first}`, ...rest].forEach((line) => narrator.warn(line));
    }
  };
}
