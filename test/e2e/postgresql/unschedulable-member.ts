import { SCHEDULED } from '../helpers/time-budgets';
import { find, get, kubectl, list, waitFor } from '../helpers/cluster';
import { MEMBERS, memberName, noPods, settled, switchOver } from '../helpers/engine';
import { Settled } from '../helpers/engine-under-test';
import { Gap, Ledger, Rows, expectNoLoss } from '../helpers/ledger';
import { databasePods } from '../helpers/shop';
import { deleteClaim, deleteWithClaim, onlyOn } from '../helpers/volumes';
import { runNamedCommand } from '../helpers/wait-reason';

/** The member whose volume is lost: the first one that the StatefulSet controller creates, so that it can be scheduled before the others. */
const LOST = memberName(0);
/** The member whose node it occupies. */
const PENDING = memberName(1);
const OTHER = memberName(2);

const scale = (replicas: number, first = 0): Promise<string> =>
  kubectl(['patch', 'statefulset/orders', '--type=merge', '-p', JSON.stringify({ spec: { replicas, ordinals: first ? { start: first } : null } })]);

const nodeOf = async (pod: string): Promise<string | undefined> => (await find(`pod/${pod}`))?.spec.nodeName;

/** The scheduler's message since a moment about a pod that couldn't be scheduled; the pod may be scheduled by now. */
const schedulerMessage = (pod: string, since: number): Promise<string> => waitFor(`an event FailedScheduling for ${pod}`, SCHEDULED.budget, async () => {
  const events = await list('events', '', `--field-selector=involvedObject.name=${pod},reason=FailedScheduling`) as any[];
  const last = ({ series, lastTimestamp, eventTime }: any): number => Date.parse(series?.lastObservedTime ?? lastTimestamp ?? eventTime);
  // timestamps of events are whole seconds
  return events.find((event) => last(event) >= since - 1000)?.message.split('. ')[0];
});

/** Seconds until a pending member is scheduled, and until all members stream; Infinity for never. */
async function watched(pending: string): Promise<{ scheduled: number; streaming: number }> {
  const began = Date.now();
  const passed = (): number => (Date.now() - began) / 1000;
  const never = (): number => Infinity;
  const scheduled = await waitFor(`a node for ${pending}`, SCHEDULED.budget, () => nodeOf(pending)).then(passed, never);
  const streaming = scheduled === Infinity ? scheduled : await settled(MEMBERS, SCHEDULED.budget - scheduled).then(passed, never);
  return { scheduled, streaming };
}

/** Stops all members, and schedules the one with a new volume first, on the node with another member's volume. */
async function occupyNode({ members }: Settled): Promise<void> {
  const node = (await get(`pod/${PENDING}`)).spec.nodeName;
  await scale(0);
  await noPods();
  expect(members).toHaveLength(MEMBERS);
  const another = await deleteClaim(LOST);
  await onlyOn(node, async () => {
    await scale(1);
    await waitFor(`${LOST} on ${node}`, SCHEDULED.budget, async () => await nodeOf(LOST) === node);
  });
  await another();
}

/** The result of `makeUnschedulable`. */
export interface UnschedulableMember {
  readonly member: string;
  /** The scheduler's reason. */
  readonly why: string;
  /** Seconds until it was scheduled, and until all members streamed; Infinity for never. */
  readonly scheduled: number;
  readonly streaming: number;
  readonly gap: Gap;
  readonly rows: Rows;
}

/** A way to make a member unschedulable; `begin` returns its name. */
export interface SchedulingFault {
  /** The primary before the fault. */
  readonly primary: string;
  readonly begin: (before: Settled) => Promise<string>;
  /** Whether the controller keeps the volume, which may have data, and names the command that replaces it. */
  readonly isManual?: boolean;
}

async function pendingAfter(before: Settled): Promise<string> {
  await occupyNode(before);
  await scale(MEMBERS);
  return PENDING;
}

export const aReplica: SchedulingFault = { primary: OTHER, begin: pendingAfter };

/** No member can be promoted: the lost volume may have confirmed rows that the third member doesn't have. */
export const theLastPrimary: SchedulingFault = { primary: PENDING, begin: pendingAfter };

/** The pending member can't report its state, but a primary and a majority have all acknowledged rows. */
export const theNewVolume: SchedulingFault = {
  primary: PENDING,
  isManual: true,
  begin: async (before) => {
    await occupyNode(before);
    await scale(0);
    await noPods();
    await scale(MEMBERS - 1, 1);
    await waitFor(`${PENDING} on its node`, SCHEDULED.budget, () => nodeOf(PENDING));
    await scale(MEMBERS);
    return LOST;
  },
};

/** Makes a member unschedulable under load, and waits until all members stream again. */
export async function makeUnschedulable(ledger: Ledger, label: string, { primary, begin, isManual }: SchedulingFault): Promise<UnschedulableMember> {
  const before = await switchOver(primary);
  await ledger.steady();
  await ledger.mark(label);
  const began = Date.now();
  const member = await begin(before);
  await ledger.mark(`${label}: healing`);
  if (isManual) await runNamedCommand();
  const { scheduled, streaming } = await watched(member);
  const why = await schedulerMessage(member, began);
  // without automatic recovery, the test repairs the member for the next scenario
  if (streaming === Infinity) await deleteWithClaim(LOST);
  await settled();
  await ledger.waitForWrites();
  const gap = await ledger.gap();
  return { member, why, scheduled, streaming, gap, rows: await ledger.verify() };
}

/** Guarantee: no acknowledged row is lost, and all members stream in time, each on its own node. */
export async function expectScheduled({ streaming, rows }: UnschedulableMember): Promise<void> {
  expectNoLoss(rows);
  expect(streaming).toBeLessThanOrEqual(SCHEDULED.budget);
  expect(new Set((await databasePods()).map((pod) => pod.spec.nodeName)).size).toBe(MEMBERS);
  expect((await list('persistentvolumeclaims')).filter((claim) => claim.metadata.deletionTimestamp)).toEqual([]);
}
