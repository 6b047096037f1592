import { exec, sleep, waitFor } from '../helpers/cluster';
import { settled } from '../helpers/engine';
import { Ledger, expectNoLoss, rowSummary } from '../helpers/ledger';
import { print } from '../helpers/scenario';
import { Node, anyMember, nodes } from './members';
import { order } from './orders';

const RAISED_SECONDS = 60;
const BLOCKED_SECONDS = 15;
const RESUMED_SECONDS = 60;

/** An alarm, and the `rabbitmqctl` arguments that raise and clear it by changing its limit. */
export interface Alarm {
  readonly name: string;
  readonly on: (node: Node) => boolean;
  readonly raise: string[];
  /** Restores the previous limit. */
  readonly clear: (limits: { memory: number; disk: number }) => string[];
}

const limits = async (member: string): Promise<{ memory: number; disk: number }> => {
  const answer = await exec(member, ['rabbitmqctl', 'eval', '{vm_memory_monitor:get_memory_limit(), rabbit_disk_monitor:get_disk_free_limit()}.'], { container: 'rabbitmq', seconds: 60 });
  const [memory, disk] = answer.match(/\d+/g)!.map(Number);
  return { memory, disk };
};

/** Raises an alarm on one member under load, which blocks the publishers of the whole cluster, and clears it. */
export async function alarmed(ledger: Ledger, { name, on, raise, clear }: Alarm): Promise<void> {
  await settled();
  const member = await anyMember();
  const before = await limits(member);
  const rabbitmqctl = (args: string[]): Promise<string> => exec(member, ['rabbitmqctl', ...args], { container: 'rabbitmq', seconds: 60 });
  const isOn = async (): Promise<boolean> => (await nodes(member)).some(on);
  await ledger.steady();
  await ledger.mark(name);
  let rejected = 0;
  try {
    await rabbitmqctl(raise);
    await waitFor('the alarm', RAISED_SECONDS, isOn);
    await sleep(BLOCKED_SECONDS);
    ({ rejected } = await order(1, 0));
  } finally {
    await rabbitmqctl(clear(before));
  }
  const cleared = Date.now();
  await waitFor('the end of the alarm', RAISED_SECONDS, async () => !await isOn());
  await ledger.waitForWrites(RESUMED_SECONDS);
  const resumed = (Date.now() - cleared) / 1000;
  const gap = await ledger.gap();
  await ledger.steady();
  const rows = await ledger.verify();
  print(41, `${name}: publishers blocked for ${gap.service.toFixed(1)} s, until ${resumed.toFixed(1)} s after the alarm was cleared; `
    + `the web app rejected ${rejected} of 1 order meanwhile; ${rowSummary(rows)}`);
  expectNoLoss(rows);
  expect(Math.min(gap.service, gap.members)).toBeGreaterThan(BLOCKED_SECONDS);
  expect(rejected).toBe(1);
}
