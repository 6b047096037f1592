import { sleep } from '../helpers/cluster';
import { Traffic, TrafficWindow } from './traffic';

/** Undisturbed load before and after a change. */
const STEADY_SECONDS = 3;

/** Runs `change` under load; returns its result, and the results of each load. */
export async function changeUnderTraffic(
  traffic: Traffic[], label: string, change: () => Promise<string>,
): Promise<{ windows: TrafficWindow[]; outcome: string }> {
  await Promise.all(traffic.map((t) => t.mark(label)));
  await sleep(STEADY_SECONDS);
  const outcome = await change();
  await sleep(STEADY_SECONDS);
  return { outcome, windows: await Promise.all(traffic.map((t) => t.finish(label))) };
}

/** Guarantee: all requests succeeded. */
export function expectNoFailedRequests(windows: TrafficWindow[]): void {
  expect(windows.map((w) => w.failed)).toEqual(windows.map(() => 0));
  expect(windows.every((w) => w.answered === w.sent && w.sent > 0)).toBe(true);
}
