import { REINITIALISED, UNREADY } from '../helpers/time-budgets';
import { kubectl, sleep, waitFor } from '../helpers/cluster';
import { MEMBERS, memberName, settled, switchOver } from '../helpers/engine';
import { Gap, Ledger, Rows, expectNoLoss } from '../helpers/ledger';
import { readyEndpoints } from '../helpers/endpoints';
import { CONTROLLER } from '../helpers/shop';
import { deleteWithClaim } from '../helpers/volumes';
import { fork } from './fork';
import { patroni } from './patroni';
import { asSuperuser, valueOf } from './superuser';

/** The member with the highest ordinal, which the StatefulSet controller removes first. */
const BROKEN = memberName(MEMBERS - 1);
const [ONE, TWO] = [memberName(0), memberName(1)];
/** Its replication slot. */
const SLOT = BROKEN.replace(/-/g, '_');
/** More WAL segments than `wal_keep_size` (128 MiB by Patroni's default). */
const SEGMENTS = 20;
const RECYCLED_SECONDS = 60;
const POLL_SECONDS = 0.5;

const scale = (members: number): Promise<string> => kubectl(['scale', 'statefulset/orders', `--replicas=${members}`]);

const isForked = async (pod: string): Promise<boolean> => Number(await valueOf(pod, "select count(*) from pg_class where relname = 'forked'")) > 0;
/** A forked member that is ahead of the primary reports that it streams. */
const follows = async (pod: string): Promise<boolean> => (await patroni(pod, 'GET', '/patroni')).replication_state === 'streaming' && !await isForked(pod);

/** The controller's log line about the reinitialisation of a member. */
const logged = async (since: number, about: string): Promise<string | undefined> =>
  (await kubectl(['logs', '-l', CONTROLLER, '--tail=-1', `--since-time=${new Date(since).toISOString()}`]))
    .split('\n').find((line) => line.includes(' INFO reinitialize') && line.includes(about));

/** Waits until all members stream; returns how long it took, and how long the member was in the Service for reads without streaming. */
async function watched(): Promise<{ healed: number; stale: number }> {
  const began = Date.now();
  const passed = (): number => (Date.now() - began) / 1000;
  let [done, stale, last] = [false, 0, Date.now()];
  const healed = waitFor(`${BROKEN} to follow`, REINITIALISED.budget, () => follows(BROKEN))
    .then(() => settled(MEMBERS, REINITIALISED.budget)).then(passed, () => Infinity).finally(() => { done = true; });
  while (!done) {
    const serves = (await readyEndpoints('orders-replicas')).includes(BROKEN) && !await follows(BROKEN).catch(() => false);
    if (serves) stale += (Date.now() - last) / 1000;
    last = Date.now();
    await sleep(POLL_SECONDS);
  }
  return { healed: await healed, stale };
}

/** Makes the primary recycle WAL that the removed member needs. */
async function loseWal(primary: string): Promise<void> {
  const needed = await valueOf(primary, `select pg_walfile_name(restart_lsn) from pg_replication_slots where slot_name = '${SLOT}'`);
  for (let i = 0; i < SEGMENTS; i++) await asSuperuser(primary, "select pg_switch_wal() from pg_logical_emit_message(true, 'e2e', 'next')");
  await waitFor(`the primary to recycle ${needed}`, RECYCLED_SECONDS, async () => {
    await asSuperuser(primary, 'checkpoint');
    // Patroni recreates the slot at the last checkpoint
    await asSuperuser(primary, `select pg_drop_replication_slot(slot_name) from pg_replication_slots
      where slot_name = '${SLOT}' and pg_walfile_name(restart_lsn) <= '${needed}'`);
    return Number(await valueOf(primary, `select count(*) from pg_ls_waldir() where name = '${needed}'`)) === 0;
  });
}

/** The result of `breakMember`. */
export interface BrokenMember {
  /** Seconds from its start until it streamed; Infinity for never. */
  readonly healed: number;
  /** For how many of them it was in the Service for reads without streaming. */
  readonly stale: number;
  /** What the controller logged about it. */
  readonly reason?: string;
  readonly gap: Gap;
  readonly rows: Rows;
  /** Whether it still has the table of the forked timeline. */
  readonly hasForkedTable: boolean;
}

/** Removes the last member, causes a fault from which it can't rejoin, and adds it again. */
export async function breakMember(ledger: Ledger, label: string, fault: () => Promise<unknown>): Promise<BrokenMember> {
  await switchOver(ONE);
  await ledger.steady();
  await ledger.mark(label);
  let began = 0;
  try {
    await scale(MEMBERS - 1);
    await settled(MEMBERS - 1);
    await fault();
  } finally {
    began = Date.now();
    await scale(MEMBERS);
  }
  const { healed, stale } = await watched();
  const reason = await logged(began, BROKEN);
  // without automatic recovery, the test repairs the member for the next scenario
  if (healed === Infinity) await deleteWithClaim(BROKEN);
  await settled();
  const gap = await ledger.gap();
  const rows = await ledger.verify();
  return { healed, stale, reason, gap, rows, hasForkedTable: await isForked(BROKEN) };
}

/** Promotes the last member in isolation, and another one to a timeline with the same number. */
export async function forkTimeline(): Promise<void> {
  const timeline = await fork(BROKEN);
  const leading = await switchOver(TWO, MEMBERS - 1);
  // with different numbers, Patroni would use pg_rewind
  expect(leading.timeline).toBe(timeline);
}

/** Makes the primary remove the WAL that the last member needs. */
export const removeWal = (): Promise<void> => loseWal(ONE);

/** Guarantee: no acknowledged row is lost, and the member is reinitialised in time, with a logged reason and without serving stale reads for long. */
export function expectReinitialised({ healed, stale, reason, rows, hasForkedTable }: BrokenMember): void {
  expectNoLoss(rows);
  expect(healed).toBeLessThanOrEqual(REINITIALISED.budget);
  expect(stale).toBeLessThanOrEqual(UNREADY.budget);
  expect(reason).toBeDefined();
  expect(hasForkedTable).toBe(false);
}
