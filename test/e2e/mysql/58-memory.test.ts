// @engines mysql-9.7
import { exec, waitFor } from '../helpers/cluster';
import { engine, settled } from '../helpers/engine';
import { deleteGracefully } from '../helpers/faults';
import { expectNoLoss, rowSummary } from '../helpers/ledger';
import { CLIENT } from '../helpers/load';
import { print, scenario } from '../helpers/scenario';
import { underLoad } from '../helpers/under-load';
import { asOwner, asSuperuser } from './members';

const LIMIT_MEBIBYTES = 1024;
const SESSIONS = 40;
/** 200 MiB, which is more than the buffer pool or the cache of the group's messages holds. */
const IMPORT = `insert into filled (content)
  with recursive n (i) as (select 1 union all select i + 1 from n where i < 50) select random_bytes(1024) from n, n m;
`.repeat(80);
/** Each session sorts rows, and stays until the server closes it. */
const OPEN_SESSIONS = `process.env.CONNECT_MS = 30000;
(async () => {
  for (let i = 0; i < ${SESSIONS}; i++) {
    const client = await require('/load/mysql').connect('posts-primary');
    await client.query('select id from filled where id < 2000 order by content');
  }
})()`;
/** Prints the bytes that the kernel can't reclaim, with either version of cgroups, while the preStop hook runs. */
const SAMPLE = `in_hook() { grep -qs '[s]witchover.py' /proc/[0-9]*/cmdline; }
touch /tmp/sampling
until in_hook; do sleep 0.05; done
while in_hook; do
  echo $(grep -hsE '^(rss|anon|shmem) ' /sys/fs/cgroup/memory.stat /sys/fs/cgroup/memory/memory.stat)
  sleep 0.02
done`;

const mebibytesOf = (line: string): number => line.match(/\d+/g)!.reduce((sum, one) => sum + Number(one), 0) / 2 ** 20;

describe('a primary with full caches and many sessions', () => {
  const ledger = underLoad({
    before: async () => {
      await settled();
      expect(await asOwner(`create table filled (id serial, content blob); ${IMPORT}`)).toBe('');
      await settled();
    },
    after: () => asOwner('drop table if exists filled'),
  });

  scenario('has a fifth of its memory free during a switchover', async () => {
    const { name, uid } = (await settled()).primary.metadata;
    const inPrimary = (script: string) => exec(name, ['sh', '-c', script], { container: 'mysql', seconds: 300 });
    const sessions = exec(CLIENT, ['node', '-e', OPEN_SESSIONS], { seconds: 400 });
    const sorted = `select thread_id from performance_schema.events_statements_current
      where sql_text like 'select id from filled%'`;
    await waitFor('the sessions', 120, async () => (await asSuperuser(name, sorted)).length === SESSIONS);
    await ledger().steady();
    const sampling = inPrimary(SAMPLE);
    await inPrimary('until [ -e /tmp/sampling ]; do sleep 0.1; done');
    const since = new Date();

    await ledger().mark('switchover');
    await deleteGracefully(name);
    const samples = (await sampling).trim().split('\n').map(mebibytesOf);
    const peak = Math.max(...samples);
    print(58, `during the hook: at most ${peak.toFixed(0)} of ${LIMIT_MEBIBYTES} MiB in ${samples.length} samples`);
    await sessions;
    await ledger().waitForWrites();
    await ledger().gap();
    const { primary } = await settled();
    const rows = await ledger().verify();
    print(58, rowSummary(rows));

    expect(primary.metadata.uid).not.toBe(uid);
    expect(await engine.promotedBySwitchover!(primary, since)).toBe(true);
    expectNoLoss(rows);
    expect(peak).toBeLessThanOrEqual(0.8 * LIMIT_MEBIBYTES);
  });
});
