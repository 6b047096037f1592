// @engines mysql-9.7
// @needs s3
// @level round
import { RecoveryTarget } from '../../../lib';
import { apply, resetNamespaces, sleep, waitFor } from '../helpers/cluster';
import { backupCommand } from '../helpers/backup-commands';
import { documentedCommands, runDocumented } from '../helpers/documented-commands';
import { engine, rolled, settled } from '../helpers/engine';
import { Ledger, expectNoLoss, rowSummary } from '../helpers/ledger';
import { HAS_STORE, STORE_SECRET, backupStore, deleteObjects, installStoreSecret, listObjects, newPrefix, scenarioWithStore } from '../helpers/object-store';
import { print } from '../helpers/scenario';
import { withOwnApp } from '../helpers/shared-app';
import { start } from '../helpers/start-app';
import { waitForReason } from '../helpers/wait-reason';
import { JOB_SECONDS, archived, now, result, runJob, since, withoutStoreAccess } from './backups';
import { BlogOptions, synth } from './blog-under-test';
import { asOwner, asSuperuser, killServer } from './members';

const PREFIX = newPrefix();
const SOURCE = { store: backupStore(PREFIX), passphrase: STORE_SECRET, path: 'first' };
const OUTAGE_SECONDS = Number(process.env.E2E_STORE_OUTAGE_SECONDS ?? 600);

const ids = async (): Promise<string[]> => (await asOwner('select id from ledger')).split('\n');

/** Inserts rows with one client as fast as possible, until the work is done; returns the rows per second. */
async function writesDuring(work: Promise<unknown>): Promise<string> {
  let [done, rows, seconds] = [false, 0, 0];
  const insert = async () => {
    for (; !done; rows += 500) {
      seconds += Number(await asOwner(`set @began = now(6); ${'insert into bulk values ();'.repeat(500)} select timestampdiff(microsecond, @began, now(6)) / 1e6`));
    }
  };
  await Promise.all([insert(), work.finally(() => { done = true; })]);
  return (rows / seconds).toFixed(0);
}

async function emptyNamespace(): Promise<void> {
  await resetNamespaces();
  await installStoreSecret();
}

withOwnApp();

describe('backups of three members under load', () => {
  let ledger: Ledger;
  let time: string;
  let gtid: string;

  afterAll(async () => HAS_STORE && deleteObjects(PREFIX));

  scenarioWithStore('begin after the bootstrap', async () => {
    await emptyNamespace();
    await start<BlogOptions>({ backup: SOURCE });
    ledger = await Ledger.open();
    expect(await result(0, 'backup.success', 'backup.failure')).toMatch(/^backup.success/);
    await asOwner('create table steps (id int primary key); insert into steps values (1)');
    time = new Date().toISOString();
    const [[group]] = await asSuperuser((await settled()).primary.metadata.name,
      "set gtid_next = 'AUTOMATIC:target'; insert into blog.steps values (2); select @@group_replication_group_name");
    gtid = `${group}:target:1`;
    await asOwner('drop table steps');
    await archived();
  });

  scenarioWithStore('delay neither writes nor a failover while the store is unavailable, and catch up', async () => {
    const began = now();
    await apply(synth({ backup: SOURCE, change: withoutStoreAccess }));
    await result(began, 'archive.failure');
    await ledger.mark('failover without the store');
    await killServer((await settled()).primary.metadata.name);
    await sleep(10);
    await settled();
    await ledger.waitForWrites();
    const { service } = await ledger.gap();
    await ledger.steady();
    await sleep(Math.max(began + OUTAGE_SECONDS - now(), 0));
    await apply(synth({ backup: SOURCE }));
    const [outage, back] = [since(began), now()];
    await archived();
    const caughtUp = since(back);
    const rows = await ledger.verify();
    print(61, `store unavailable for ${outage}: a failover paused writes ${service.toFixed(1)} s, caught up in ${caughtUp}, ${rowSummary(rows)}`);
    expectNoLoss(rows);
    expect(service).toBeLessThanOrEqual(engine.pauses.crash.budget);
  });

  scenarioWithStore('pass the drill across the outage and the failover, by the documented commands', async () => {
    const status = documentedCommands('how-to/backup.md', 'Status and alerts').map((block) => block.replace(/orders/g, 'posts'));
    expect(await runDocumented([backupCommand('posts', '--drill'), ...status])).toContain('drill succeeded');
  });

  scenarioWithStore('restore every archived row after all members and claims are deleted under load', async () => {
    const before = await ids();
    await archived();
    // only the upload of the terminating primary has this
    await asOwner('create table last_write (id int primary key) select 1 id');
    await runDocumented(['kubectl delete statefulset posts --cascade=foreground', 'kubectl delete pvc data-posts-0 data-posts-1 data-posts-2']);
    const began = now();
    await apply(synth({ restoreFrom: SOURCE, backup: { ...SOURCE, path: 'second', retention: { count: 1 } } }));
    await rolled();
    const duration = since(began);
    await ledger.waitForWrites();
    const restored = new Set(await ids());
    const { lost, unexpected } = await ledger.verify();
    await ledger.close();
    const missing = before.filter((id) => !restored.has(id));
    print(61, `three members restored in ${duration}: ${missing.length} of ${before.length} archived rows lost, ${lost} rows weren't archived yet`);
    expect(before.length).toBeGreaterThan(100);
    expect([missing, unexpected]).toEqual([[], 0]);
    await result(began, 'backup.success');
    expect(await asOwner('table last_write')).toBe('1');
  });

  scenarioWithStore('of the restored cluster grow with the data, and expire', async () => {
    await asOwner('create table bulk (id serial, content blob)');
    const tenMebibytes = 'insert into bulk (content) with recursive n (i) as (select 1 union all select i + 1 from n where i < 100) '
      + 'select random_bytes(1024) from n, n m;';
    for (const [added, total] of [[2, 20], [18, 200]]) {
      expect(await asOwner(tenMebibytes.repeat(added))).toBe('');
      await settled();
      const without = await writesDuring(sleep(10));
      const [began, backup] = [now(), runDocumented([backupCommand('posts', '--now')])];
      const during = await writesDuring(backup);
      const summary = await result(began, 'backup.success');
      print(61, `${total} MiB of random rows: ${summary} (${since(began)}); ${during} writes per second, ${without} without a backup`);
      expect(summary).toContain(' 1 expired');
    }
    expect(await listObjects(`${PREFIX}/second/backups/`)).toHaveLength(2);
    expect(await runJob('drill', 61)).toMatch(/^drill.success/);
  });

  scenarioWithStore('report a target that they don\'t cover, and restore to a time with new passwords', async () => {
    await emptyNamespace();
    await apply(synth({ members: 1, restoreFrom: { ...SOURCE, target: RecoveryTarget.time('2020-01-01T00:00:00Z') } }));
    await waitFor('the failure', JOB_SECONDS, () => waitForReason('before the oldest full backup'));
    await start<BlogOptions>({ members: 1, restoreFrom: { ...SOURCE, target: RecoveryTarget.time(time) } });
    expect(await asOwner('select id from steps')).toBe('1');
  });

  scenarioWithStore('restore to a GTID, and refuse the path of another cluster', async () => {
    await emptyNamespace();
    const options = { members: 1, restoreFrom: { ...SOURCE, target: RecoveryTarget.transaction(gtid) } };
    const seconds = await start<BlogOptions>(options);
    print(61, `one member restored to a GTID in ${seconds.toFixed(0)} s`);
    expect(await asOwner('select id from steps')).toBe('1\n2');
    await apply(synth({ ...options, backup: { ...SOURCE, path: 'second', suspend: true } }));
    expect(await result(0, 'archive.failure', 'archive.success')).toContain('is in use');
  });
});
