// @engines postgresql-18
// @needs readme postgresql-17
// @set-up real/set-up.ts
// @level round
import { apply, kubectl, resetNamespaces, waitFor } from '../helpers/cluster';
import { SELECTOR, memberPods } from '../helpers/engine';
import { deleteByForce } from '../helpers/faults';
import { runOperation } from '../helpers/operation';
import { scenario } from '../helpers/scenario';
import { startManifests } from '../helpers/start-app';
import { underLoad } from '../helpers/under-load';
import { reportOf } from '../postgresql/backups';
import { synthDatabase } from '../postgresql/database-under-test';
import { NEW, OLD, SECONDS, documented, ended, expectMajor, record, removeColumnVersions, sql } from './orders';

/** An upgrade, and the replacement of a pod or the expiry of the leader lock. */
const PAUSE = { expected: 60, budget: 150 };

/** Runs a statement in the ANALYZE of the new server before clients return, which has a smaller sample. */
const inProof = (statement: string) => sql(`
  create or replace function hook(int) returns int immutable language plpgsql as $$
    begin if current_setting('default_statistics_target') = '10' then ${statement}; end if; return 1; end $$`);

async function retryAndKillIn(phase: string): Promise<void> {
  await documented('If the upgrade is interrupted or fails');
  await waitFor(`the phase ${phase}`, SECONDS, async () => (await record()).phase === phase);
  await deleteByForce((await record()).primary);
}

describe('an upgrade in place that is disturbed', () => {
  const ledger = underLoad({
    perSecond: 10,
    before: async () => {
      await resetNamespaces();
      await startManifests(synthDatabase(OLD));
      await inProof("raise data_corrupted using message = 'unfit'");
      await sql('create table hooked as select 1 id; create statistics hooked on hook(id) from hooked');
    },
  });
  beforeAll(removeColumnVersions);

  scenario('returns through a replica if the new server fails', () => runOperation(ledger(), 'a failed proof', PAUSE, async () => {
    await apply(synthDatabase(NEW));
    await kubectl(['delete', 'pods', '--selector', SELECTOR, '--wait=false']);
    await ended('returned');
    await expectMajor(17);
    return reportOf('orders', 'unfit');
  }));

  scenario('returns if the primary is killed in pg_upgrade', () => runOperation(ledger(), 'killed in pg_upgrade', PAUSE, async () => {
    await inProof('perform pg_sleep(5)');
    await retryAndKillIn('converting');
    await ended('returned');
    await expectMajor(17);
    return (await record()).reason;
  }));

  scenario('continues if the primary is killed in the proof', () => runOperation(ledger(), 'killed in the proof', PAUSE, async () => {
    await retryAndKillIn('proving');
    await ended('done');
    await expectMajor(18);
    return 'upgraded';
  }));

  scenario('keeps its pods if the change is reverted afterwards', async () => {
    const uids = async () => (await memberPods()).map(({ metadata }) => [metadata.uid, metadata.deletionTimestamp]);
    const before = await uids();
    await apply(synthDatabase(OLD));
    await reportOf('orders', 'the data is of PostgreSQL 18');

    expect(await uids()).toEqual(before);
  });
});
