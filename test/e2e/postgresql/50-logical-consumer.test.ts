// @engines postgresql-17
import { DatabasePrivileges } from '../../../lib';
import { apply, exec, waitFor } from '../helpers/cluster';
import { replaced, rolled, rollout, settled, switchOver } from '../helpers/engine';
import { deleteByForce } from '../helpers/faults';
import { expectNoLoss, rowSummary } from '../helpers/ledger';
import { print, scenario } from '../helpers/scenario';
import { discardApp } from '../helpers/shared-app';
import { underLoad } from '../helpers/under-load';
import { TOOLS, psql, startTools, synthDatabase, uriOf } from './database-under-test';
import { valueOf } from './superuser';

const SECONDS = 240;
const CDC = 'orders-user-cdc';

const manifests = (parameters = {}): string => synthDatabase({
  parameters,
  extensions: [{ name: 'pg_cron' }],
  logicalSlots: [{ name: 'live', database: 'orders', plugin: 'wal2json' }, { name: 'idle', database: 'orders', allTables: true }],
}, { databases: [{ name: 'orders', users: [{ name: 'cdc', privileges: DatabasePrivileges.REPLICATION }] }] });

async function slotsOnAllMembers(): Promise<void> {
  const sql = "select count(*) from pg_replication_slots where slot_name in ('live', 'idle') and not temporary and failover and (synced or not pg_is_in_recovery())";
  for (const member of (await settled()).members) await waitFor(`the slots on ${member}`, SECONDS, async () => Number(await valueOf(member, sql)) === 2);
}

const ledgerIds = async (): Promise<string[]> => (await psql('select id from ledger')).split('\n');

describe('a connected logical consumer, an idle slot and a pg_cron job under constant writes', () => {
  // slots are never dropped, so the next scenario needs a new database
  const ledger = underLoad({ perSecond: 30, after: async () => process.env.E2E_KEEP ?? discardApp() });
  let earlier: Set<string>;

  async function survive(name: string, event: () => Promise<unknown>): Promise<void> {
    await ledger().steady();
    await ledger().mark(name);
    await event();
    await slotsOnAllMembers();
    await ledger().waitForWrites();
    const gap = await ledger().gap();
    const now = await psql('select now()');
    await waitFor('the next run of the job', SECONDS, async () => await psql(`select max(at) > '${now}' from ticks`) === 't');
    const written = (await ledgerIds()).filter((id) => !earlier.has(id));
    const duplicates = await waitFor('the consumer to have every row', SECONDS, async () => {
      const received = (await exec(TOOLS, ['cat', '/dev/shm/changes'])).match(/\d+(?=\}\]\})/g) ?? [];
      const distinct = new Set(received);
      return written.every((id) => distinct.has(id)) && received.length - distinct.size;
    });
    const retained = new Set((await psql(`select substring(encode(substr(data, 14), 'escape') from '^\\d+$')
      from pg_logical_slot_peek_binary_changes('idle', null, null, 'proto_version', '1', 'publication_names', 'idle')`, CDC)).split('\n'));
    expect(written.length).toBeGreaterThan(0);
    expect(written.filter((id) => !retained.has(id))).toEqual([]);
    const rows = await ledger().verify();
    const pause = await psql('select round(extract(epoch from max(pause))) from (select at - lag(at) over (order by at) as pause from ticks) t; truncate ticks');
    print(50, `${name}: both slots have all ${written.length} rows, ${duplicates} duplicates so far; at most ${pause} s between runs of the job; `
      + `writes paused for ${gap.service.toFixed(1)} s; ${rowSummary(rows)}`);
    expectNoLoss(rows);
  }

  scenario('are added to a running database', () => survive('declaration', async () => {
    await apply(manifests());
    await rolled();
    await rollout('orders-controller');
    await startTools();
    await slotsOnAllMembers();
    await waitFor('pg_cron', SECONDS, () =>
      psql("create table if not exists ticks (at timestamptz); select cron.schedule('tick', '2 seconds', 'insert into ticks values (now())')"));
    earlier = new Set(await ledgerIds());
    await exec(TOOLS, ['sh', '-c', 'while :; do pg_recvlogical -d "$0" -S live --start -n -F 1 -s 1 -o format-version=2 -o include-transaction=false \
      -o add-tables=public.ledger -f /dev/shm/changes; sleep 1; done >/dev/shm/log 2>&1 &', `${await uriOf(CDC)}?tcp_user_timeout=5000`]);
  }));

  scenario('survive a forced failover', () => survive('forced failover', async () => {
    const { primary } = await settled();
    await deleteByForce(primary.metadata.name);
    await replaced(primary);
  }));

  scenario('survive a switchover', () => survive('switchover', async () => {
    const { primary, members } = await settled();
    await switchOver(members.find((name) => name !== primary.metadata.name)!);
  }));

  scenario('survive a rolling update', () => survive('rolling update', async () => {
    await apply(manifests({ work_mem: '3MB' }));
    await rolled();
  }));
});
