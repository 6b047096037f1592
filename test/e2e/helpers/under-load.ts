import { sleep } from './cluster';
import { settled } from './engine';
import { Gap, Ledger, LedgerOptions, Rows } from './ledger';
import { MARGIN_SECONDS, Sample, Watchers } from './watchers';

/** Options of the loads, with steps before they start and after they end. */
export interface UnderLoadOptions extends LedgerOptions {
  /** Default: waits until the cluster is healthy. */
  readonly before?: () => Promise<unknown>;
  readonly after?: () => Promise<unknown>;
}

/** Runs the write loads during all scenarios of a file; returns a function that returns their ledger. */
export function underLoad({ before = settled, after, ...options }: UnderLoadOptions = {}): () => Ledger {
  let ledger: Ledger | undefined;
  beforeAll(async () => {
    await before();
    ledger = await Ledger.open(options);
  });
  afterAll(async () => {
    try {
      await ledger?.close();
    } finally {
      await after?.();
    }
  });
  return () => ledger!;
}

/** The effects of a fault. */
export interface Findings {
  readonly gap: Gap;
  /** The samples of all watchers for each second. */
  readonly seconds: Sample[][];
  readonly rows: Rows;
}

/** Waits until rows are acknowledged again, and for the last samples of the watchers; then reads all rows back. */
export async function findings(ledger: Ledger, watchers: Watchers): Promise<Findings> {
  await ledger.waitForWrites();
  const gap = await ledger.gap();
  await ledger.steady();
  await sleep(MARGIN_SECONDS);
  const seconds = await watchers.seconds();
  return { gap, seconds, rows: await ledger.verify() };
}
