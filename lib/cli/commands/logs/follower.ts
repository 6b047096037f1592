import { setTimeout as sleep } from 'timers/promises';
import { UnknownWorkload } from '../../cluster';
import type { Listing } from './listing';
import type { Limits, LogReader } from './log-reader';

const POLL_MS = 2000;

/** Reads each log of a name until its container has ended, also those of new pods, and after a lost connection. */
export class Follower {
  private readonly reading = new Map<string, Promise<unknown>>();
  private readonly finished = new Set<string>();
  private lastError = '';

  constructor(
    private readonly reader: LogReader,
    private readonly list: () => Promise<Listing>,
    private readonly warn: (line: string) => void,
  ) {}

  /** Returns when a single Job has ended, or the workload is deleted. `limits` apply only to the first logs. */
  public async follow(first: Listing, limits: Limits): Promise<void> {
    const old = new Set(first.sources.map(({ id }) => id));
    let isWanted = true;
    // a reader such as `head` has closed the pipe
    process.stdout.once('error', () => isWanted = false);
    for (let listing = first; isWanted; listing = await this.next()) {
      await Promise.all(listing.isFinal ? this.reading.values() : []);
      for (const source of listing.sources.filter(({ id }) => !this.reading.has(id) && !this.finished.has(id))) {
        const { id, isRunning } = source;
        const printed = this.reader.print(source, old.has(id) ? limits : {}, isRunning)
          .then(() => isRunning || this.finished.add(id));
        this.reading.set(id, printed.finally(() => this.reading.delete(id)));
      }
      if (listing.isFinal) {
        await Promise.all(this.reading.values());
        return;
      }
    }
    this.reader.stop();
  }

  private async next(): Promise<Listing> {
    await sleep(POLL_MS);
    return this.list().catch((error: Error) => {
      const isFinal = error instanceof UnknownWorkload;
      if (error.message !== this.lastError) {
        this.warn(isFinal ? 'it has been deleted' : `warning: ${error.message}`);
      }
      this.lastError = error.message;
      return { sources: [], remarks: [], isFinal };
    });
  }
}
