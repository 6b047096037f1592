// @engines main
// @level round
import { CATCHES_UP, OUTAGE_BUDGET, NO_PAUSE } from './helpers/time-budgets';
import { start } from './helpers/start-app';
import { list, resetNamespaces, sleep, waitFor } from './helpers/cluster';
import { SELECTOR, engine, settled } from './helpers/engine';
import { Settled } from './helpers/engine-under-test';
import { Ledger, expectNoLoss, rowSummary } from './helpers/ledger';
import { gaps, print, scenarioWhere, scenariosWith } from './helpers/scenario';
import { withOwnApp } from './helpers/shared-app';
import { SMALL_CLASS, SmallDisks } from './helpers/small-disks';

const { smallDisk, primaryLabel } = engine;
const scenario = scenariosWith(smallDisk, 'smallDisk');
const unlessBlocked = smallDisk?.blocksAll ? scenarioWhere.bind(undefined, false, 'one full disk blocks all writes') : scenario;

/** The longest time without an acknowledged row, in seconds, and the rest of the result as text. */
interface Found {
  readonly pause: number;
  readonly text: string;
}

/** How long a member with a full disk may take to fail under load. */
const DETECTED_SECONDS = 60;
/** How long the disks of all members stay full. */
const ALL_FULL_SECONDS = 30;

const ordinal = (member: string): number => Number(member.split('-').at(-1));

const labelled = async (): Promise<string | undefined> => (await list('pods', `${SELECTOR},${primaryLabel}`)).at(0)?.metadata.name;

withOwnApp();

describe('full disks', () => {
  let disks: SmallDisks;
  let ledger: Ledger;

  beforeAll(async () => {
    if (!smallDisk) return;
    await resetNamespaces();
    disks = await SmallDisks.make(smallDisk.mebibytes);
    await start({ ...smallDisk.options, storageClass: SMALL_CLASS });
    ledger = await Ledger.open();
  });

  afterAll(async () => {
    if (!smallDisk) return;
    await ledger?.close();
    await resetNamespaces();
    await disks?.remove();
  });

  /** Fills disks until `shows` returns, frees them, and waits for the recovery. */
  async function full(name: string, members: (before: Settled) => string[], shows: (before: Settled) => Promise<unknown>): Promise<Found> {
    const before = await settled();
    const victims = members(before).map(ordinal);
    await ledger.steady();
    await ledger.mark(name);
    try {
      await Promise.all(victims.map((victim) => disks.fill(victim)));
      // the primary is expected to fail
      await smallDisk!.write?.(before.primary.metadata.name).catch(() => {});
      await shows(before);
    } finally {
      await Promise.all(victims.map((victim) => disks.free(victim)));
    }
    const began = Date.now();
    await ledger.waitForWrites(OUTAGE_BUDGET);
    const after = await settled();
    const healed = (Date.now() - began) / 1000;
    const gap = await ledger.gap();
    const rows = await ledger.verify();
    expectNoLoss(rows);
    return {
      pause: Math.max(gap.service, gap.members),
      text: `all members stream ${healed.toFixed(0)} s after the disks were freed (expected ${CATCHES_UP.expected} s), primary ${before.primary.metadata.name}, then ${after.primary.metadata.name}, ${rowSummary(rows)}`,
    };
  }

  unlessBlocked('writes continue while the disk of a replica is full, and the replica catches up once there is space', async () => {
    let victim = '';
    const { pause, text } = await full('a replica full', ({ members, primary }) => [victim = members.find((m) => m !== primary.metadata.name)!], () =>
      waitFor(`${victim} to fail with a full disk`, DETECTED_SECONDS, async () => !(await smallDisk!.follows(victim).catch(() => false))));
    print(15, `a full disk on a replica: writes ${gaps([pause], NO_PAUSE)}; ${text}`);
    expect(pause).toBeLessThanOrEqual(NO_PAUSE.budget);
  });

  unlessBlocked('fails over when the disk of the primary is full, without losing a row', async () => {
    const { pause, text } = await full('the primary full', ({ primary }) => [primary.metadata.name], (before) =>
      waitFor('another primary', DETECTED_SECONDS, async () => {
        const name = await labelled();
        await ledger.waitForWrites(DETECTED_SECONDS);
        return name !== undefined && name !== before.primary.metadata.name;
      }));
    print(15, `a full disk on the primary: writes ${gaps([pause], smallDisk!.pause)}; ${text}`);
    expect(pause).toBeLessThanOrEqual(smallDisk!.pause.budget);
  });

  scenarioWhere(smallDisk?.blocksAll === true, 'it fails over', 'is writable again once the primary has space, without losing a row', async () => {
    const { pause, text } = await full('the primary full', ({ primary }) => [primary.metadata.name], () => sleep(ALL_FULL_SECONDS));
    print(15, `a full disk on the primary for ${ALL_FULL_SECONDS} s: no writes for ${pause.toFixed(1)} s; ${text}`);
  });

  // data grows on all members alike
  scenario('is writable again once there is space, when the disks of all members were full, without losing a row', async () => {
    const { pause, text } = await full('all full', ({ members }) => members, async () => {
      await waitFor('writes to stop', DETECTED_SECONDS, async () => (await ledger.gap()).service > NO_PAUSE.budget);
      await sleep(ALL_FULL_SECONDS);
    });
    print(15, `full disks on all members for ${ALL_FULL_SECONDS} s: no writes for ${pause.toFixed(1)} s; ${text}`);
  });
});
