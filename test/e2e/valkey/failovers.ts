import type { KubeObject } from '../helpers/cluster';
import { engine, replaced } from '../helpers/engine';
import { deleteGracefully } from '../helpers/faults';
import { Gap, Ledger, LedgerOptions, rowSummary } from '../helpers/ledger';
import { expectShortPause, losePrimary } from '../helpers/lost-primary';
import { resetBackOff } from '../helpers/restart-back-off';
import { gaps, print } from '../helpers/scenario';

export const deletion = (pod: KubeObject) => deleteGracefully(pod.metadata.name).then(() => replaced(pod));

/** Deletes the primary and kills it under load, each this many times, and prints the pauses of writes. */
export async function switchOverAndFailOver(point: number, times = 1, options: LedgerOptions = {}): Promise<void> {
  const { graceful, crash } = engine.pauses;
  const faults = [['graceful deletion', graceful, deletion], ['kill -9', crash, engine.killServer]] as const;
  const ledger = await Ledger.open(options);
  try {
    for (const [name, pause, fault] of faults) {
      const found: Gap[] = [];
      for (let i = 0; i < times; i++) {
        if (i > 0) await resetBackOff();
        found.push(await losePrimary(ledger, `${name} ${i}`, fault));
      }
      const rows = await ledger.verify();
      print(point, `${name} of the primary: ${gaps(found.map(({ service }) => service), pause)}, ${rowSummary(rows)}`);
      expectShortPause(rows, found, pause);
    }
  } finally {
    await ledger.close();
  }
}
