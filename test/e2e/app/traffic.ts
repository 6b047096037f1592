import { sleep } from '../helpers/cluster';
import { Load } from '../helpers/load';

/** A time window of a load. */
export interface TrafficWindow {
  readonly label: string;
  readonly since: number;
  readonly until?: number;
  readonly sent: number;
  readonly answered: number;
  readonly failed: number;
  readonly slowestMs: number;
  readonly reasons: Record<string, number>;
}

/** The timeout of a request, and one second more. */
const ANSWERED_SECONDS = 6;
const MAX_PER_SECOND = Number(process.env.E2E_MAX_REQUESTS ?? Infinity);

/**
 * A constant load of requests: half of them create an order and half read one, or all read the URL.
 */
export class Traffic {
  static async start(name: string, url: string, perSecond: number, options: { readonly readOnly?: boolean } = {}): Promise<Traffic> {
    const rate = Math.min(perSecond, MAX_PER_SECOND);
    const load = await Load.start<{ windows: TrafficWindow[] }>(name, 'http.js', {
      env: { URL: url, PER_SECOND: String(rate), READ_ONLY: options.readOnly ? 'yes' : '' },
    });
    return new Traffic(load, rate);
  }

  /** `perSecond` is the rate that the load has, which `E2E_MAX_REQUESTS` can lower. */
  private constructor(private readonly load: Load<{ windows: TrafficWindow[] }>, readonly perSecond: number) {}

  async mark(label: string): Promise<void> {
    await this.load.mark(label);
  }

  /** Ends a window and returns its results; the load continues. */
  async finish(label: string): Promise<TrafficWindow> {
    await this.mark('after');
    await sleep(ANSWERED_SECONDS);
    return this.window(label);
  }

  async window(label: string): Promise<TrafficWindow> {
    const { windows } = await this.load.report();
    return windows.filter((window) => window.label === label).at(-1)!;
  }

  stop = (): Promise<void> => this.load.stop();
}

/** "12,000 requests in 60 s, slowest 0.2 s, failed 0". */
export function trafficSummary(window: TrafficWindow): string {
  const seconds = ((window.until ?? Date.now()) - window.since) / 1000;
  const reasons = Object.entries(window.reasons).map(([reason, count]) => `${count} × ${reason}`).join('; ');
  return `${window.sent} requests in ${seconds.toFixed(0)} s, slowest ${(window.slowestMs / 1000).toFixed(1)} s, `
    + `failed ${window.failed}${reasons && ` (${reasons})`}`;
}

/** Sends 200 requests per second to the API during all scenarios of a file; returns a function that returns the load. */
export function underTraffic(after: () => Promise<unknown>): () => Traffic {
  let traffic: Traffic | undefined;
  beforeAll(async () => {
    traffic = await Traffic.start('e2e-http-api', 'http://api/orders', 200);
  });
  afterAll(async () => {
    await traffic?.stop();
    await after();
  });
  return () => traffic!;
}
