import { EXTRA_SECONDS, POWER_FAILURE } from './time-budgets';
import { NAMESPACE } from './cluster';
import { clusterHas, tellCluster } from './cluster-program';
import { MEMBERS, settled } from './engine';
import { Ledger, Rows, expectNoLoss } from './ledger';

/** The StorageClass whose volumes lose unsynced writes when the tool simulates a power failure. */
export const POWER_CLASS = process.env.E2E_POWER_CLASS ?? 'power';

/** Whether the tool and the StorageClass exist; the set-up checks this. */
export const canFailPower = (): boolean => Boolean(clusterHas('power') && process.env.E2E_CAN_CUT_POWER);
export const NO_POWER_FAILURE = `.ci/cluster lacks the feature power, or there is no StorageClass ${POWER_CLASS}`;

const NO_ROWS: Rows = { acked: 0, lost: 0, unknown: 0, unknownPresent: 0, unexpected: 0, examples: [] };

/** The result of a power failure. */
export interface PowerFailure {
  /** Seconds until rows were acknowledged again; Infinity for never. */
  readonly writable: number;
  /** Seconds from then until all members streamed, without manual steps. */
  readonly streaming: number;
  /** Unsynced bytes that were lost, if the tool reports them. */
  readonly unsynced: number;
}

/** Simulates a power failure of nodes for this namespace's pods and volumes; returns the number of lost bytes. */
export async function failPower(nodes: string[] | 'all'): Promise<number> {
  const outputs = await Promise.all((nodes === 'all' ? ['all'] : nodes).map((node) => tellCluster('power-cut', node, NAMESPACE)));
  return outputs.flatMap((text) => [...text.matchAll(/lost (\d+) bytes/g)]).reduce((sum, match) => sum + Number(match[1]), 0);
}

/** Simulates a power failure under load, and waits for automatic recovery. */
export async function failPowerUnderLoad(ledger: Ledger, label: string, nodes: string[] | 'all', members: number): Promise<PowerFailure> {
  await ledger.steady();
  await ledger.mark(label);
  const unsynced = await failPower(nodes);
  const gap = await ledger.waitForWrites(POWER_FAILURE.budget + EXTRA_SECONDS)
    .then(() => ledger.gap(), () => ({ service: Infinity, members: Infinity }));
  const began = Date.now();
  const streaming = gap.service === Infinity ? Infinity : await settled(members).then(() => (Date.now() - began) / 1000, () => Infinity);
  return { writable: Math.max(gap.service, gap.members), streaming, unsynced };
}

/** Simulates a power failure of all nodes under load; returns the check of scenario 21. */
export async function failAllNodes(members = MEMBERS, perSecond?: number): Promise<() => void> {
  const ledger = await Ledger.open({ perSecond, members, outside: true });
  try {
    const cut = await failPowerUnderLoad(ledger, 'all nodes', 'all', members);
    // without recovery, rows can't be read back
    const rows = cut.writable === Infinity ? NO_ROWS : await ledger.verify();
    return () => expectSurvival(rows, [cut]);
  } finally {
    await ledger.close();
  }
}

/** Guarantee: no acknowledged row is lost, the database is writable within the budget, and all members stream afterwards. */
export function expectSurvival(rows: Rows, failures: PowerFailure[]): void {
  expectNoLoss(rows);
  expect(Math.max(...failures.map(({ writable }) => writable))).toBeLessThanOrEqual(POWER_FAILURE.budget);
  expect(failures.filter(({ streaming }) => streaming === Infinity)).toEqual([]);
}
