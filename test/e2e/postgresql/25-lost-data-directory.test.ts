import { REINITIALISED, FORCE_DELETED_GAP, LOCK_EXPIRY_GAP, TimeBudget } from '../helpers/time-budgets';
import { exec } from '../helpers/cluster';
import { MEMBERS, replaced, settled } from '../helpers/engine';
import { Settled } from '../helpers/engine-under-test';
import { deleteByForce } from '../helpers/faults';
import { expectNoLoss, rowSummary } from '../helpers/ledger';
import { gaps, print, scenario } from '../helpers/scenario';
import { databasePods } from '../helpers/shop';
import { underLoad } from '../helpers/under-load';
import { valueOf } from './superuser';

/** Deletes a running member's data files, and restarts the member with the same volume. */
async function wipe(member: string): Promise<void> {
  const pod = (await databasePods()).find(({ metadata }) => metadata.name === member)!;
  const data = await valueOf(member, 'show data_directory');
  await exec(member, ['find', data, '-ignore_readdir_race', '-mindepth', '1', '-delete'], { container: 'postgresql' });
  // a remaining file distinguishes the directory from that of a new member
  await exec(member, ['touch', `${data}/left-over`], { container: 'postgresql' });
  await deleteByForce(member);
  await replaced(pod);
}

describe('loss of a running member\'s data directory', () => {
  const ledger = underLoad();

  async function heals(name: string, pause: TimeBudget, choose: (before: Settled) => string): Promise<void> {
    const before = await settled();
    const victim = choose(before);
    await ledger().steady();
    await ledger().mark(name);
    await wipe(victim);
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

  // without postmaster.pid the preStop hook can't stop the server, so it doesn't release the leader lock
  scenario('a replica is promoted, and the old primary is reinitialised', () =>
    heals("the primary's files deleted", LOCK_EXPIRY_GAP, ({ primary }) => primary.metadata.name));
});
