import { asClient } from './clients';
import { sleep } from './cluster';
import { engine, memberHosts } from './engine';
import { Load } from './load';

/** What a watcher observed in one second. */
export interface Sample {
  readonly at: number;
  /** The servers that committed a row. */
  readonly writers: string[];
  readonly throughService: boolean;
  /** The members that report to be the primary. */
  readonly primaries: string[];
}

/** Observation time before and after a fault. */
export const MARGIN_SECONDS = 5;

type Watcher = Load<{ samples: Sample[] }>;

const watch = (name: string, place: { node?: string; notOnNode?: string }): Promise<Watcher> =>
  Load.start(name, 'watch.js', asClient({ ...place, env: { PRIMARY: engine.clients.service, MEMBERS: memberHosts().join(',') } }));

const several = (values: string[]): boolean => new Set(values).size > 1;

/**
 * Pods that send a write to all members in the same second, one inside and one outside of a partition. Two members that commit are a split brain.
 */
export class Watchers {
  static async around(node: string): Promise<Watchers> {
    // if the driver can't identify the member that committed, a split brain shows as lost writes
    const endpoints = engine.clients.identifiesWriter ? [{ notOnNode: node }, { node }] : [];
    const watchers = new Watchers(await Promise.all(endpoints.map((place, i) => watch(`e2e-watch-${['outside', 'inside'][i]}`, place))));
    await sleep(MARGIN_SECONDS);
    return watchers;
  }

  private constructor(private readonly watchers: Watcher[]) {}

  /** The samples of the watcher on the node. */
  fromInside = async (): Promise<Sample[]> => (await this.samples()).at(1) ?? [];

  /** The samples of both watchers, by second. */
  async seconds(): Promise<Sample[][]> {
    const seconds = new Map<number, Sample[]>();
    for (const sample of (await this.samples()).flat()) {
      seconds.set(sample.at, [...seconds.get(sample.at) ?? [], sample]);
    }
    return [...seconds.values()];
  }

  async stop(): Promise<void> {
    await Promise.all(this.watchers.map((watcher) => watcher.stop()));
  }

  private samples(): Promise<Sample[][]> {
    return Promise.all(this.watchers.map(async (watcher) => (await watcher.report()).samples));
  }
}

/** The seconds in which two members committed. */
export const doubleCommits = (seconds: Sample[][]): Sample[][] => seconds.filter((seen) => several(seen.flatMap((s) => s.writers)));
/** The seconds in which two members reported to be the primary. */
export const doublePrimaries = (seconds: Sample[][]): Sample[][] => seconds.filter((seen) => several(seen.flatMap((s) => s.primaries)));

/** "52 seconds observed from both sides, 0 with two members that commit, 1 with two that report to be the primary". */
export const watchSummary = (seconds: Sample[][]): string => !engine.clients.identifiesWriter ? 'no watchers for this engine'
  : `${seconds.length} seconds observed from both sides, `
    + `${doubleCommits(seconds).length} with two members that commit, ${doublePrimaries(seconds).length} with two that report to be the primary`;
