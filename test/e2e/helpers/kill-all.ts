import { EXTRA_SECONDS, LOST_VOLUME } from './time-budgets';
import { KubeObject, waitFor } from './cluster';
import { engine, memberPods } from './engine';
import { Settled } from './engine-under-test';
import { deleteByForce } from './faults';
import { Ledger, Rows, expectNoLoss } from './ledger';
import { PodSignaller } from './pod-signaller';
import { deleteClaim } from './volumes';

/** How long the primary outlives the standbys: one more loop of Patroni, before the standbys are back. */
const ALONE_SECONDS = 3;

/** How long writes must stay rejected after the request for a confirmation: several loops of the members and the controller. */
const UNCONFIRMED_SECONDS = 15;

/** Kills all members. */
export type Kill = (signaller: PodSignaller, pods: KubeObject[], primary: string) => Promise<unknown>;

export const allAtOnce: Kill = (signaller, pods) => signaller.send(pods);

/** Like a rack that loses its nodes one by one: PostgreSQL removes the standbys from the quorum, and the primary dies alone. */
export const standbysFirst: Kill = async (signaller, pods, primary) => {
  const [last, others] = [true, false].map((is) => pods.filter((pod) => (pod.metadata.name === primary) === is));
  const standbysKilled = signaller.send(others).then(() => deleteByForce(...others.map((pod) => pod.metadata.name)));
  await Promise.all([standbysKilled, signaller.send(last, { later: ALONE_SECONDS })]);
};

/** The result of `killAll`. */
export interface KillResult {
  /** Seconds until rows were acknowledged again; Infinity for never. */
  readonly writable: number;
  /** Whether the engine had recorded that the primary had no synchronous standby. */
  readonly withoutStandby: boolean;
  /** Whether the volume was the last primary's. */
  readonly victimWasPrimary: boolean;
  /** Waits for the new volume of the member. */
  readonly anotherVolume: () => Promise<unknown>;
}

/** Kills all members under load and deletes the volume of one of them. */
export async function killAll(ledger: Ledger, label: string, kill: Kill, victim: string, { primary }: Pick<Settled, 'primary'>): Promise<KillResult> {
  const pods = await memberPods();
  const signaller = await PodSignaller.prepare(pods);
  await ledger.steady();
  await ledger.mark(label);
  await kill(signaller, pods, primary.metadata.name);
  // the claim first: a new pod would block its deletion. New pods for all members, because of the kubelet's restart back-off
  const anotherVolume = await deleteClaim(victim);
  await deleteByForce(...pods.map((pod) => pod.metadata.name));
  const withoutStandby = await engine.wasWithoutStandby?.() ?? false;
  await signaller.remove();
  const patience = LOST_VOLUME.budget + EXTRA_SECONDS;
  if (engine.needsConfirmation) await waitFor('the request for confirmation', patience, engine.needsConfirmation);
  const gap = await ledger.waitForWrites(engine.needsConfirmation ? UNCONFIRMED_SECONDS : patience)
    .then(() => ledger.gap(), () => ({ service: Infinity, members: Infinity }));
  return { writable: Math.max(gap.service, gap.members), withoutStandby, victimWasPrimary: victim === primary.metadata.name, anotherVolume };
}

/** Guarantee: no acknowledged row is lost with the volume, and the database is writable within the budget. */
export function expectRecovery(rows: Rows, killed: Pick<KillResult, 'writable'>[]): void {
  expectNoLoss(rows);
  expect(Math.max(...killed.map(({ writable }) => writable))).toBeLessThanOrEqual(LOST_VOLUME.budget);
}

/**
 * For engines that require manual confirmation: no member became the primary without it, and no row is lost unless the volume was the last
 * primary's, which may be the only one with the last rows.
 */
export function expectConfirmationNeeded(rows: Rows, killed: Pick<KillResult, 'writable' | 'victimWasPrimary'>[]): void {
  expect(killed.map(({ writable }) => writable)).toEqual(killed.map(() => Infinity));
  if (!killed.some(({ victimWasPrimary }) => victimWasPrimary)) expectNoLoss(rows);
}
