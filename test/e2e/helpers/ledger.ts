import { mkdirSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { HistoryReport, checkHistory, orderingSummary, violationOf } from '../../../lib/cli/commands/prove/ledger/check-history';
import type { WriteReport, WriteWindow } from '../../../lib/cli/commands/prove/ledger/load-record';
import { allowFromOutside, asClient } from './clients';
import { NAMESPACE, OUTSIDE, sleep, waitFor } from './cluster';
import { engine, memberHosts } from './engine';
import { Load, PodOptions } from './load';
import { logPause } from './pause-log';
import { ONCE, scenarioNumber } from './scenario';

/** The longest time without an acknowledged row, in seconds, for clients that connect through the Service and by the names of the members. */
export interface Gap {
  readonly service: number;
  readonly members: number;
}

/** The result of both loads: see `HistoryReport`. */
export type Rows = Pick<HistoryReport, 'acked' | 'lost' | 'unknown' | 'unknownPresent' | 'unexpected' | 'duplicates' | 'outOfOrder' | 'examples' | 'inconclusive'> & {
  /** The number of lost rows that the engine's `lossSeconds` allows. */
  readonly tolerated?: number;
};

/** The longest time between two acknowledged rows while the load is undisturbed. */
const UNDISTURBED_MS = 500;
/** Undisturbed load at the start and between faults, which determines the rate of the run. With each fault once, they share the first period. */
const STEADY_SECONDS = 4;
const BETWEEN_FAULTS_SECONDS = ONCE ? 1 : STEADY_SECONDS;
/** Default rate of each of the two loads, in rows per second. */
const PER_SECOND = 300;
/** For a client that no timeout rescues: the defaults of drivers are ten seconds or more. */
export const DEFAULT_TIMEOUTS = { CONNECT_MS: '30000', QUERY_MS: '30000', HEARTBEAT_SECONDS: '60' };
/** Where histories are written. */
const HISTORIES = process.env.E2E_HISTORIES ?? join('dist', 'e2e');

/** Options of the loads. */
export interface LedgerOptions extends PodOptions {
  /** Number of members in the host list of the second load. */
  readonly members?: number;
  /** The hosts of the two loads, instead of the Service and the members of the engine under test. */
  readonly hosts?: [string, string];
  /** The first load has `DEFAULT_TIMEOUTS`, as for the pauses that the manual publishes. */
  readonly patient?: boolean;
  /** Options of only the second load. */
  readonly second?: PodOptions;
  /** Rows per second for each of the two loads. */
  readonly perSecond?: number;
  /** Runs the loads in another namespace, for faults that affect the whole namespace of the app. */
  readonly outside?: boolean;
}

/**
 * Two constant write loads, and the result of each write: one connects through the Service, the other with the names of all members.
 */
export class Ledger {
  static async open({ outside, patient, second, ...options }: LedgerOptions = {}): Promise<Ledger> {
    if (outside) await allowFromOutside();
    const namespace = outside ? OUTSIDE : undefined;
    const { service: name, mostPerSecond = Infinity } = engine.clients;
    const rate = process.env.E2E_PER_SECOND ?? String(Math.min(options.perSecond ?? PER_SECOND, mostPerSecond));
    const start = (load: string, slot: string, primary: string, own?: PodOptions): Promise<Load<WriteReport>> => Load.start<WriteReport>(load, 'write.js',
      asClient({ namespace, ...options, ...own, env: { ...options.env, ...own?.env, PRIMARY: primary, SLOT: slot, PER_SECOND: rate } }));
    const { hosts = [`${name}.${NAMESPACE}.svc`, memberHosts(options.members).join(',')] } = options;
    const [service, members] = await Promise.all([
      start('e2e-write-service', '1', hosts[0], patient ? { env: DEFAULT_TIMEOUTS } : {}),
      start('e2e-write-members', '2', hosts[1], second),
    ]);
    const ledger = new Ledger(service, members, 2 * Number(rate));
    await ledger.waitForWrites();
    await sleep(STEADY_SECONDS);
    return ledger;
  }

  private readonly opened = new Date().toISOString().replace(/[:.]/g, '-');

  /** Lost rows that were allowed, and how many more the faults since the last verification may lose. */
  private tolerated = 0;
  private allowance = 0;

  private constructor(
    private readonly service: Load<WriteReport>,
    private readonly members: Load<WriteReport>,
    private readonly perSecond: number,
  ) {}

  /** Calls both loads, and waits for both even if one fails, so that retries don't pile up requests. */
  private async both<T>(call: (load: Load<WriteReport>) => Promise<T>): Promise<[T, T]> {
    const answers = await Promise.allSettled([call(this.service), call(this.members)]);
    for (const answer of answers) if (answer.status === 'rejected') throw answer.reason;
    return answers.map((answer) => (answer as PromiseFulfilledResult<T>).value) as [T, T];
  }

  /** Waits until rows of both loads are acknowledged. Rows from before the call don't count: they may precede a fault. */
  async waitForWrites(seconds = 120): Promise<void> {
    const called = Date.now();
    await waitFor('acknowledged rows', seconds, async () => {
      const recentMs = Math.min(UNDISTURBED_MS, Date.now() - called);
      const reports = await this.both((load) => load.report());
      if (reports.some((r) => r.silentMs > recentMs || r.acked === 0)) throw new Error(JSON.stringify(reports.map((r) => r.messages)));
      return true;
    });
  }

  /** Starts the window of a fault. */
  async mark(label: string): Promise<void> {
    this.allowance += (engine.lossSeconds?.(scenarioNumber(), label) ?? 0) * this.perSecond;
    await this.both((load) => load.mark(label));
  }

  /** Ends the window of a fault, and lets the load run undisturbed for a while. */
  async steady(): Promise<void> {
    await this.both((load) => load.call('mark', 'label=steady', 'steady=true'));
    await sleep(BETWEEN_FAULTS_SECONDS);
  }

  private async lastFault(): Promise<WriteWindow[]> {
    return (await this.both((load) => load.report())).map((report) => report.windows.filter((w) => !w.steady).at(-1)!);
  }

  /** The longest gaps in the window of the last fault. The record keeps that through the Service. */
  async gap(): Promise<Gap> {
    const windows = await this.lastFault();
    const [service, members] = windows.map((window) => window.longestGapMs / 1000);
    logPause(windows[0].label, service);
    return { service, members };
  }

  /** When the first row was acknowledged through the Service after the longest gap of the last fault's window, in milliseconds. */
  async resumed(): Promise<number | undefined> {
    return (await this.lastFault())[0].resumed;
  }

  /** Reads all rows back from the primary, and saves and checks the histories. */
  async verify(): Promise<Rows> {
    // one after the other: a queue has one consumer at a time
    for (const load of [this.service, this.members]) await load.call('verify');
    const reports = await this.checkedHistories();
    const sum = (of: (report: HistoryReport) => number): number => reports.reduce((total, report) => total + of(report), 0);
    const ordered = reports.every(({ outOfOrder }) => outOfOrder !== undefined);
    const inconclusive = reports.find((report) => report.inconclusive);
    this.tolerated = Math.min(sum((v) => v.lost), this.tolerated + this.allowance);
    this.allowance = 0;
    return {
      tolerated: this.tolerated,
      acked: sum((v) => v.acked), lost: sum((v) => v.lost), unknown: sum((v) => v.unknown), unknownPresent: sum((v) => v.unknownPresent),
      unexpected: sum((v) => v.unexpected), ...(ordered && { duplicates: sum((v) => v.duplicates!), outOfOrder: sum((v) => v.outOfOrder!) }),
      examples: reports.flatMap((v) => v.examples), inconclusive: inconclusive && `${inconclusive.load}: ${inconclusive.inconclusive}`,
    };
  }

  private async checkedHistories(): Promise<HistoryReport[]> {
    const histories = await this.both((load) => load.call<{ text: string }>('history'));
    return histories.map(({ text }, i) => {
      this.keep(`${['service', 'members'][i]}.jsonl`, text);
      return checkHistory(text);
    });
  }

  /** Writes a file to the folder of the histories, and returns its path. */
  keep(name: string, text: string): string {
    mkdirSync(HISTORIES, { recursive: true });
    const scenario = basename(expect.getState().testPath ?? 'ledger', '.test.ts');
    const path = join(HISTORIES, `${scenario}-${this.opened}-${name.replace(/ /g, '-')}`);
    writeFileSync(path, text);
    return path;
  }

  async close(): Promise<void> {
    await this.both((load) => load.stop());
  }
}

/** "acked 12000, lost 0, unknown 4 (1 present)". */
export const rowSummary = (rows: Rows): string => `acked ${rows.acked}, lost ${rows.lost}, unknown ${rows.unknown} (${rows.unknownPresent} present)${orderingSummary(rows)}`
  + (rows.inconclusive ? `, INCONCLUSIVE: ${rows.inconclusive}` : '');

/** Guarantee of every scenario: no acknowledged row is lost beyond `lossSeconds`, and there is no unexpected one. An inconclusive run fails, too. */
export function expectNoLoss({ inconclusive, tolerated = 0, ...rows }: Rows): void {
  // a lost row is reported even if the run is inconclusive
  const violation = violationOf({ ...rows, lost: rows.lost - tolerated });
  if (violation) throw new Error(violation);
  if (inconclusive) throw new Error(`inconclusive: ${inconclusive}`);
}
