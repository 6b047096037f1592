// @engines postgresql-18
// @needs readme postgresql-17
import { REINITIALISED, FORCE_DELETED_GAP, GRACEFUL_GAP, LOCK_EXPIRY_GAP, TimeBudget } from '../helpers/time-budgets';
import { KubeObject, exec } from '../helpers/cluster';
import { MEMBERS, replaced, settled } from '../helpers/engine';
import { Settled } from '../helpers/engine-under-test';
import { deleteByForce, deleteGracefully } from '../helpers/faults';
import { expectNoLoss, rowSummary } from '../helpers/ledger';
import { PodSignaller } from '../helpers/pod-signaller';
import { gaps, print, scenario } from '../helpers/scenario';
import { databasePods } from '../helpers/shop';
import { underLoad } from '../helpers/under-load';
import { valueOf } from './superuser';

/** How a pod ends around the deletion of its files. */
type End = (pod: KubeObject, deleteFiles: () => Promise<unknown>) => Promise<unknown>;

const graceful: End = (pod, deleteFiles) => deleteFiles().then(() => deleteGracefully(pod.metadata.name));
const forced: End = (pod, deleteFiles) => deleteFiles().then(() => deleteByForce(pod.metadata.name));
const frozen: End = async (pod, deleteFiles) => {
  const signaller = await PodSignaller.prepare([pod]);
  await signaller.send([pod], { signal: 'SIGSTOP' });
  await forced(pod, deleteFiles);
  await signaller.remove();
};

const thePrimary = ({ primary }: Settled): string => primary.metadata.name;

/** Deletes a running member's data files, and restarts the member with the same volume. */
async function wipe(member: string, end: End): Promise<void> {
  const pod = (await databasePods()).find(({ metadata }) => metadata.name === member)!;
  const data = await valueOf(member, 'show data_directory');
  // a member has this file until its first restart. With it, the next pod removes the directory as an interrupted copy, and releases the lock
  await exec(member, ['rm', '-f', `${data}.begun`], { container: 'postgresql' });
  await end(pod, async () => {
    await exec(member, ['find', data, '-ignore_readdir_race', '-mindepth', '1', '-delete'], { container: 'postgresql' });
    // a remaining file distinguishes the directory from that of a new member
    await exec(member, ['touch', `${data}/left-over`], { container: 'postgresql' });
  });
  await replaced(pod);
}

describe('loss of a running member\'s data directory', () => {
  const ledger = underLoad();

  async function heals(name: string, pause: TimeBudget, choose: (before: Settled) => string, end = forced): Promise<void> {
    const before = await settled();
    const victim = choose(before);
    await ledger().steady();
    await ledger().mark(name);
    await wipe(victim, end);
    const wiped = Date.now();
    const after = await settled(MEMBERS, REINITIALISED.budget);
    const copied = (Date.now() - wiped) / 1000;
    await ledger().waitForWrites();
    const gap = await ledger().gap();
    const rows = await ledger().verify();
    print(25, `${name}: writes through the Service ${gaps([gap.service], pause)}, by member names ${gaps([gap.members], pause)}, `
      + `all members stream after ${copied.toFixed(0)} s (expected ${REINITIALISED.expected} s), timelines ${before.timeline} and ${after.timeline}, ${rowSummary(rows)}`);
    expectNoLoss(rows);
    expect(Math.max(gap.service, gap.members)).toBeLessThanOrEqual(pause.budget);
  }

  scenario('a replica is reinitialised, and writes continue', () =>
    heals("a replica's files deleted", FORCE_DELETED_GAP, ({ members, primary }) => members.find((member) => member !== primary.metadata.name)!));

  // The preStop hook can't stop a server without its files, and the next Patroni ignores the leader lock until its directory is valid.
  // So only the old Patroni can release the lock. After a force deletion, it races with its SIGKILL and with the end of its token.
  scenario('a replica is promoted at once if the old primary\'s Patroni stops', () =>
    heals("the primary's files deleted, and its pod", GRACEFUL_GAP, thePrimary, graceful));

  scenario('a replica is promoted when the lock expires if that Patroni is frozen', () =>
    heals("a frozen primary's files deleted", LOCK_EXPIRY_GAP, thePrimary, frozen));

  scenario('a replica is promoted in either way after a force deletion', () =>
    heals("the primary's files deleted, and its pod by force", LOCK_EXPIRY_GAP, thePrimary));
});
