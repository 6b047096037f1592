import { API_OUTAGE_SECONDS, OUTAGE_BUDGET, NO_PAUSE } from './time-budgets';
import { whileApiServerIsDown } from './api-server';
import { KubeObject, kubectl, list, sleep, waitFor } from './cluster';
import { engine, memberPods, settled } from './engine';
import type { Settled } from './engine-under-test';
import { Gap, Ledger, Rows, expectNoLoss } from './ledger';
import { PodSignaller } from './pod-signaller';
import { expectNoFailover } from './switchovers';
import { Findings, findings } from './under-load';
import { Watchers, doubleCommits } from './watchers';

/** The result of `withoutApiServer`. */
export interface WithoutApiServer extends Findings {
  /** Pods that were replaced or restarted. */
  readonly changed: string[];
  readonly before: Settled;
  readonly after: Settled;
  /** Whether the primary stepped down when the API server returned, as docs/explanation/failover.md describes. */
  readonly steppedDown: boolean;
}

/** A pod's name, uid and restart counts. */
const identityOf = ({ metadata, status }: KubeObject): string =>
  `${metadata.name} ${metadata.uid} ${(status.containerStatuses ?? []).map((c: { restartCount: number }) => c.restartCount)}`;

/** All pods of the namespace. */
const identities = async (): Promise<string[]> => (await list('pods')).map(identityOf).sort();

/** Stops the API server for two minutes under load. */
export async function withoutApiServer(label: string): Promise<WithoutApiServer> {
  const before = await settled();
  const ledger = await Ledger.open();
  const watchers = await Watchers.around(before.primary.spec.nodeName);
  try {
    const beforehand = await identities();
    await ledger.mark(label);
    const back = new Date(Date.now() + API_OUTAGE_SECONDS * 1000);
    await whileApiServerIsDown(() => sleep(API_OUTAGE_SECONDS));
    await waitFor('the API server', 60, () => kubectl(['version']));
    const after = await settled();
    const found = await findings(ledger, watchers);
    const changed = (await identities()).filter((pod) => !beforehand.includes(pod)).map((pod) => pod.split(' ')[0]);
    return { ...found, changed, before, after, steppedDown: await engine.steppedDownByConflict?.(before.primary, back) ?? false };
  } finally {
    await Promise.all([ledger.close(), watchers.stop()]);
  }
}

/** Guarantee: no pause of writes, no failover, no restart. A primary that steps down after the outage costs one failover. */
export function expectNoDisruption({ gap, rows, seconds, changed, before, after, steppedDown }: WithoutApiServer): void {
  expectNoLoss(rows);
  expect(doubleCommits(seconds)).toEqual([]);
  // the other engines have no watchers
  if (engine.clients.identifiesWriter) {
    expect(seconds.length).toBeGreaterThan(API_OUTAGE_SECONDS * 0.9);
  }
  expect(changed).toEqual([]);
  expect(Math.max(gap.service, gap.members)).toBeLessThanOrEqual((steppedDown ? engine.pauses.lockExpiry : NO_PAUSE).budget);
  if (!steppedDown) expectNoFailover(before, after);
}

/** Length of the outage, and the time until a member is killed. */
const DEATH_AWAY_SECONDS = 60;
const DIES_AFTER_SECONDS = 20;

/** The result of `killWithoutApiServer`. */
export interface KilledWithoutApiServer {
  readonly gap: Gap;
  readonly rows: Rows;
  /** Seconds from the end of the outage until rows were acknowledged, and until all members streamed. */
  readonly writable: number;
  readonly streaming: number;
}

/** Kills all processes of a member during an outage of the API server, under load. The kubelet restarts the container without the API server. */
export async function killWithoutApiServer(victim: 'a replica' | 'the primary'): Promise<KilledWithoutApiServer> {
  const { primary } = await settled();
  const killed = (await memberPods()).find(({ metadata: { name } }) => (name === primary.metadata.name) === (victim === 'the primary'))!;
  const ledger = await Ledger.open();
  const signaller = await PodSignaller.prepare([killed]);
  try {
    await ledger.mark(`${victim} dies`);
    const killedProcesses = await signaller.killLater(killed, DIES_AFTER_SECONDS);
    await whileApiServerIsDown(() => sleep(DEATH_AWAY_SECONDS));
    const back = Date.now();
    const passed = (): number => (Date.now() - back) / 1000;
    await ledger.waitForWrites(OUTAGE_BUDGET);
    const writable = passed();
    await settled();
    const streaming = passed();
    expect(await killedProcesses()).toBeGreaterThan(0);
    const gap = await ledger.gap();
    await ledger.steady();
    return { gap, rows: await ledger.verify(), writable, streaming };
  } finally {
    await ledger.close();
    await signaller.remove();
  }
}

/** Guarantee: no acknowledged row is lost, and writes pause at most for the outage and the lifetime of the leader lock. */
export function expectBoundedPause({ gap, rows }: KilledWithoutApiServer): void {
  expectNoLoss(rows);
  expect(Math.max(gap.service, gap.members)).toBeLessThanOrEqual(DEATH_AWAY_SECONDS - DIES_AFTER_SECONDS + engine.pauses.lockExpiry.budget);
}
