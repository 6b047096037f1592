import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { KubeObject, kubectl, waitFor } from '../helpers/cluster';
import { LOAD_LABELS, startPod, stopPod } from '../helpers/load';
import { withoutNode } from '../helpers/lost-node';
import { PYTHON } from './deploy';

const POD = 'e2e-visitors';
const PROGRAM = readFileSync(join(__dirname, 'visitors.py'), 'utf8');
/** A stale connection in a pool could fail long after the first success. */
const OBSERVED_MS = 60_000;
/** So many successes in a row take ten seconds, which is twice the timeout of a request. */
const STEADY = 20;
const PATIENCE_SECONDS = 300;

interface Visit {
  readonly started: number;
  readonly ended: number;
  readonly outcome: string;
}

/** What HTTP clients saw of a lost node. */
export interface Outage {
  /** From the loss to the first response after which no request failed. */
  readonly seconds: number;
  readonly summary: string;
}

const succeeded = ({ outcome }: Visit): boolean => outcome.startsWith('2');

function steadyVisits(notBefore: number): Promise<Visit[]> {
  return waitFor(`${STEADY} responses in a row`, PATIENCE_SECONDS, async () => {
    if (Date.now() < notBefore) return undefined;
    const visits = (await kubectl(['logs', POD])).trim().split('\n').map((line) => line.split(' '))
      .map(([started, ended, outcome]) => ({ started: Number(started), ended: Number(ended), outcome }));
    const last = visits.slice(-STEADY);
    if (last.filter(succeeded).length < STEADY) throw new Error(last.map(({ outcome }) => outcome).join(' '));
    return visits.sort((a, b) => a.started - b.started);
  });
}

/** Repeats a request of a `Browser` while `body` runs, and returns the status or the error of each. */
export async function outcomesDuring(request: string, body: () => Promise<unknown>): Promise<string[]> {
  await startPod(POD, ['python3', '-c', PROGRAM, request], { labels: LOAD_LABELS, image: PYTHON });
  await steadyVisits(0);
  const since = Date.now();
  await body();
  const ended = Date.now();
  const visits = await steadyVisits(ended + STEADY * 1000);
  await stopPod(POD);
  expect(visits[visits.length - 1].started).toBeGreaterThan(ended);
  return visits.filter(({ started }) => started > since).map(({ outcome }) => outcome);
}

/** Repeats a request of a `Browser` while a node is lost. The node stays away until the application serves again. */
export async function outageWithout(node: string, frozen: KubeObject[], request: string): Promise<Outage> {
  await startPod(POD, ['python3', '-c', PROGRAM, request], { labels: LOAD_LABELS, image: PYTHON, notOnNode: node });
  await steadyVisits(0);
  let outage!: Outage;
  await withoutNode(node, frozen, async (since) => {
    const visits = (await steadyVisits(since + OBSERVED_MS)).filter(({ ended }) => ended > since);
    const during = visits.slice(0, visits.map(succeeded).lastIndexOf(false) + 1);
    const seconds = (visits[during.length].ended - since) / 1000;
    const outcomes = during.map(({ outcome }) => outcome);
    const counts = [...new Set(outcomes)].map((one) => `${outcomes.filter((other) => other === one).length} × ${one}`);
    outage = { seconds, summary: `serves again after ${seconds.toFixed(0)} s, until then ${counts.join(', ')}` };
  });
  await stopPod(POD);
  return outage;
}
