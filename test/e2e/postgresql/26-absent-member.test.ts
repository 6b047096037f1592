// @engines postgresql-18
// @needs readme postgresql-17
import { get, kubectl, waitFor } from '../helpers/cluster';
import { MEMBERS, settled } from '../helpers/engine';
import { cordon, uncordon } from '../helpers/faults';
import { expectNoLoss, rowSummary } from '../helpers/ledger';
import { print, scenario } from '../helpers/scenario';
import { REINITIALISED } from '../helpers/time-budgets';
import { underLoad } from '../helpers/under-load';
import { waitForNoReason, waitForReason } from '../helpers/wait-reason';
import { asSuperuser, valueOf } from './superuser';

/** Members measure their volumes every 30 seconds. */
const MEASURED_SECONDS = 90;
const LIMIT = "select setting::int from pg_settings where name = 'max_slot_wal_keep_size'";
const LOST = "select count(*) from pg_replication_slots where wal_status = 'lost'";

/** Stands in for a CSI driver, so that the test needn't write gigabytes. */
const reportCapacity = (member: string, storage: string): Promise<string> =>
  kubectl(['patch', `pvc/data-${member}`, '--subresource=status', '-p', JSON.stringify({ status: { capacity: { storage } } })]);

const waitForValue = (member: string, sql: string, value: number): Promise<boolean> =>
  waitFor(`${value} on ${member} from ${sql}`, MEASURED_SECONDS, async () => Number(await valueOf(member, sql)) === value);

const writeSegments = (primary: string, count: number): Promise<unknown> =>
  asSuperuser(primary, `select pg_logical_emit_message(false, 'e2e', 'next'), pg_switch_wal() from generate_series(1, ${count})`);

async function hasSegment(member: string, segment: string): Promise<boolean> {
  await asSuperuser(member, 'checkpoint');
  return Number(await valueOf(member, `select count(*) from pg_ls_waldir() where name = '${segment}'`)) > 0;
}

describe('the WAL for a member whose pod exists, but doesn\'t run', () => {
  const ledger = underLoad();

  scenario('is reported, and limited by the volume of each other member; the member is then copied again', async () => {
    const { primary: { metadata: { name: primary } }, members } = await settled();
    const [absent, larger] = members.filter((member) => member !== primary);
    const { nodeName } = (await get(`pod/${absent}`)).spec;
    const { storage } = (await get(`pvc/data-${primary}`)).status.capacity;
    await ledger().steady();
    try {
      await reportCapacity(primary, '400Mi');
      await reportCapacity(larger, '800Mi');
      await cordon(nodeName);
      await kubectl(['delete', `pod/${absent}`]);
      await waitForValue(primary, LIMIT, 200);
      await waitForValue(larger, LIMIT, 400);
      const needed = await valueOf(primary, 'select pg_walfile_name(pg_current_wal_lsn())');

      await writeSegments(primary, 10);
      await waitForReason(`at least 128 MiB of WAL for ${absent}`, 'beyond 200 MiB');
      expect(await hasSegment(primary, needed)).toBe(true);

      await writeSegments(primary, 6);
      expect(await hasSegment(primary, needed)).toBe(false);
      await writeSegments(primary, 12);
      await asSuperuser(primary, 'checkpoint');
      await waitFor(`${larger} to remove ${needed}`, MEASURED_SECONDS, async () => !await hasSegment(larger, needed));
    } finally {
      await uncordon(nodeName);
      await reportCapacity(primary, storage);
      await reportCapacity(larger, storage);
    }
    await settled(MEMBERS, REINITIALISED.budget);
    expect(await kubectl(['logs', absent, '-c', 'postgresql'])).toContain('replica has been created using base_backup');
    await Promise.all(members.map((member) => waitForValue(member, LOST, 0)));
    await waitFor('the limit to grow with the volume', MEASURED_SECONDS, async () => Number(await valueOf(primary, LIMIT)) > 400);
    await waitForNoReason();
    const rows = await ledger().verify();
    print(26, `${absent} was copied again after limits of 200 and 400 MiB; ${rowSummary(rows)}`);
    expectNoLoss(rows);
  });
});
