import { spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { NAMESPACE, waitFor } from './cluster';
import { SELECTOR } from './engine';
import type { Settled } from './engine-under-test';

const WATCH_SECONDS = 30;

/**
 * Counts the switchovers during `work`, by the timeline or by the label of the primary. Returns undefined for a broker: its members are replaced by
 * ordinal, so the leader of a queue may move with each of them.
 */
export async function countSwitchovers(before: Settled, work: () => Promise<Settled>): Promise<number | undefined> {
  if (before.timeline !== undefined) return (await work()).timeline! - before.timeline;
  if (before.primary.metadata.labels?.role === 'primary') return (await labelledPrimaries(work)).length - 1;
  await work();
  return undefined;
}

/** The UIDs of the pods that had the label of the primary during `work`, in order. */
async function labelledPrimaries(work: () => Promise<Settled>): Promise<string[]> {
  const path = `/api/v1/namespaces/${NAMESPACE}/pods?watch&labelSelector=${SELECTOR},role=primary`;
  const watch = spawn(process.env.KUBECTL ?? 'kubectl', ['get', '--raw', path]);
  const primaries: string[] = [];
  createInterface({ input: watch.stdout }).on('line', (line) => {
    const { type, object: { metadata } } = JSON.parse(line);
    if (type === 'ADDED' && metadata.uid !== primaries.at(-1)) primaries.push(metadata.uid);
  });
  try {
    await waitFor('the watch to report the first primary', WATCH_SECONDS, async () => primaries.length > 0);
    const { primary } = await work();
    await waitFor('the watch to report the last primary', WATCH_SECONDS, async () => primaries.at(-1) === primary.metadata.uid);
    return primaries;
  } finally {
    watch.kill();
  }
}

/** The number of switchovers as text. */
export const switchoverCount = (switchovers: number | undefined): string => String(switchovers ?? 'not counted');

/** Guarantee: the same pod is the primary, on the same timeline if the engine has timelines. */
export function expectNoFailover(before: Settled, after: Settled): void {
  const identity = ({ primary: { metadata: { name, uid } }, timeline }: Settled): object => ({ name, uid, timeline });
  expect(identity(after)).toEqual(identity(before));
}
