import { KubeObject, apply, waitFor } from '../helpers/cluster';
import { replaced } from '../helpers/engine';
import { deleteByForce, deleteGracefully } from '../helpers/faults';
import { Ledger, LedgerOptions, expectNoLoss, rowSummary } from '../helpers/ledger';
import { print, repeats } from '../helpers/scenario';
import { HEALTHY_SECONDS } from './cloudnative-pg';

/** A database whose pauses are compared with those of another. */
export interface Compared {
  readonly point: number;
  /** How the ledger's second load connects. */
  readonly secondLoad: string;
  readonly ledger?: LedgerOptions;
  healthyPrimary(): Promise<KubeObject>;
  pods(): Promise<KubeObject[]>;
  synth(memoryMi: number): string;
}

const LONGEST_PAUSE_SECONDS = 60;
export const MORE_MEMORY_MI = 1536;

/** Deletes the primary and updates all members under load, and prints the pauses of writes. Guarantee: no acknowledged row is lost. */
export async function measurePauses(database: Compared): Promise<void> {
  const ledger = await Ledger.open(database.ledger);
  const pauses: number[] = [];
  const measure = async (label: string, fault: (primary: KubeObject) => Promise<unknown>): Promise<void> => {
    const before = await database.healthyPrimary();
    await ledger.steady();
    await ledger.mark(label);
    await fault(before);
    await replaced(before, HEALTHY_SECONDS);
    const after = await database.healthyPrimary();
    await ledger.waitForWrites();
    const { service, members } = await ledger.gap();
    print(database.point, `${label}: primary ${before.metadata.name}, then ${after.metadata.name}; gap ${service.toFixed(1)} s, ${database.secondLoad} ${members.toFixed(1)} s`);
    pauses.push(service, members);
  };
  try {
    for (let i = 0; i < repeats(3); i++) {
      await measure('deleted', ({ metadata }) => deleteGracefully(metadata.name));
      await measure('force-deleted', ({ metadata }) => deleteByForce(metadata.name));
    }
    await measure('rolling update', async () => {
      await apply(database.synth(MORE_MEMORY_MI));
      await waitFor('more memory in all pods', HEALTHY_SECONDS, async () =>
        (await database.pods()).every(({ spec }) => spec.containers[0].resources.limits.memory === `${MORE_MEMORY_MI}Mi`));
    });
    await ledger.steady();
    const rows = await ledger.verify();
    print(database.point, rowSummary(rows));
    expectNoLoss(rows);
    // last, so that a slow failover doesn't hide lost rows
    expect(Math.max(...pauses)).toBeLessThan(LONGEST_PAUSE_SECONDS);
  } finally {
    await ledger.close();
  }
}
