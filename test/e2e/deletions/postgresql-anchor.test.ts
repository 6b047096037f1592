// @engines postgresql-18
// @set-up real/set-up.ts
// @level round
import { apply, waitFor } from '../helpers/cluster';
import { withoutController } from '../helpers/controller-outage';
import { MEMBERS, settled, switchOver } from '../helpers/engine';
import { scenario } from '../helpers/scenario';
import { ROLLED_SECONDS, SETTLED_SECONDS } from '../helpers/time-budgets';
import { waitForNoReason } from '../helpers/wait-reason';
import { synthDatabase } from '../postgresql/database-under-test';
import { asSuperuser } from '../postgresql/superuser';
import { controllerLog } from './claims';

const CHANGES = `select encode(data, 'escape')
  from pg_logical_slot_peek_binary_changes('feed', null, null, 'proto_version', '1', 'publication_names', 'feed')`;

const sql = async (member: string, statement: string) => String(await asSuperuser(member, statement, 'orders'));
const validSlots = (member: string) => sql(member,
  "select slot_name from pg_replication_slots where slot_type = 'logical' and wal_status <> 'lost' order by 1");
const anchorOn = (member: string) => waitFor(`a valid anchor on ${member}`, SETTLED_SECONDS, async () =>
  (await validSlots(member)).includes('feed_anchor'));

describe('an anchor slot that is invalidated while the controller is down', () => {
  scenario('is replaced on all members, and the consumer misses no change', async () => {
    await apply(synthDatabase({
      logicalSlots: [{ name: 'feed', database: 'orders', allTables: true }],
      parameters: { max_slot_wal_keep_size: '96MB', wal_keep_size: '16MB' },
    }, { resources: { cpu: '50m' } }));
    const { primary: { metadata: { name: primary } }, members } = await settled(MEMBERS, ROLLED_SECONDS);
    const replica = members.find((member) => member !== primary)!;
    for (const member of members) await anchorOn(member);
    await waitForNoReason();
    await sql(primary, 'create table notes (note text primary key)');

    await withoutController(async () => {
      await waitFor('the loss of the anchor alone', SETTLED_SECONDS, async () => {
        await sql(primary, 'select pg_switch_wal(); checkpoint');
        // the consumer keeps up
        await sql(primary, "select pg_replication_slot_advance('feed', pg_current_wal_lsn())");
        await sql(replica, 'checkpoint');
        return await validSlots(primary) === 'feed' && !(await validSlots(replica)).includes('feed_anchor');
      });
      await sql(primary, "insert into notes values ('unread')");
    });

    await anchorOn(primary);
    expect(await controllerLog()).toContain('replace anchor');
    for (const member of members) await anchorOn(member);
    await switchOver(replica);
    expect(await waitFor('the slot', SETTLED_SECONDS, () => sql(replica, CHANGES))).toContain('unread');
  });
});
