// @engines postgresql-18
// @needs s3 readme postgresql-17
// @level round
import { Credentials, RecoveryTarget, ReplicatedDatabaseProps } from '../../../lib';
import { apply, exec, get, isReady, kubectl, sleep, waitFor } from '../helpers/cluster';
import { settled } from '../helpers/engine';
import { Ledger } from '../helpers/ledger';
import { HAS_STORE, listObjects, scenarioWithStore } from '../helpers/object-store';
import { print } from '../helpers/scenario';
import { restartApp } from '../helpers/start-app';
import { Location, SECONDS, deleteDatabase, enableBackups, firstBackup, reportOf, runForCopy, runJob, withBackup } from './backups';
import { primaryOf, psql, synthDatabase } from './database-under-test';
import { valueOf } from './superuser';

/** `archive_timeout`, and the time for the upload. */
const ARCHIVED_SECONDS = 60 + 10;
const STEPS = "select string_agg(step::text, ',' order by step) from steps";

describe('restores', () => {
  let location: Location;
  const targets: Record<string, RecoveryTarget> = {};

  const startCopy = (props: Partial<ReplicatedDatabaseProps>): Promise<string> => apply(synthDatabase({}, { members: 1, ...props }, 'copy'));
  const onCopy = (sql: string, secret = 'copy-db-orders'): Promise<string> => waitFor('the copy', SECONDS, () => psql(sql, secret));

  beforeAll(async () => {
    if (!HAS_STORE) return;
    location = await enableBackups();
    await psql('drop table if exists steps; create table steps (step int); insert into steps values (1)');
    targets.time = RecoveryTarget.time(await psql("select to_json(now()) #>> '{}'"));
    targets.transaction = RecoveryTarget.transaction(await psql('insert into steps values (2) returning pg_current_xact_id()'));
    await psql('insert into steps values (3)');
    await valueOf(await primaryOf(), "select pg_create_restore_point('it''s 3')");
    targets.name = RecoveryTarget.restorePoint("it's 3");
    await psql('insert into steps values (4)');
    // the newest backup is after all targets
    await runJob('orders-backup-incr');
  });
  afterEach(() => runForCopy('how-to/copies.md', 'Refresh or delete a clone'));
  afterAll(async () => HAS_STORE && (process.env.E2E_KEEP ?? restartApp()));

  for (const [kind, steps] of [['time', '1'], ['transaction', '1,2'], ['name', '1,2,3']]) {
    scenarioWithStore(`to a ${kind}`, async () => {
      const began = Date.now();
      await startCopy({ restoreFrom: { ...location, target: targets[kind] } });
      expect(await onCopy(STEPS)).toBe(steps);
      print(61, `restored to a ${kind} in ${((Date.now() - began) / 1000).toFixed(0)} s`);
    });
  }

  scenarioWithStore('a wrong source is reported, and a clone may not archive to the path of its source', async () => {
    await startCopy({ restoreFrom: { ...location, path: `${location.path}-absent` } });
    print(61, await reportOf('copy', 'check restoreFrom.path'));
    await deleteDatabase('copy');
    await startCopy({ restoreFrom: location });
    expect(await onCopy(STEPS)).toBe('1,2,3,4');
    await startCopy({ backup: location });
    print(61, await reportOf('copy', 'is in use by another cluster'));
  });

  scenarioWithStore('a new bootstrap waits at a used path, and gets a backup at a new path', async () => {
    const backUpTo = async (path: string): Promise<string> => {
      await startCopy({ backup: { ...location, path } });
      return firstBackup('copy', path);
    };
    await backUpTo(`${location.path}-first`);
    await kubectl(['delete', 'pvc/data-copy-0', 'pod/copy-0']);
    print(61, await reportOf('copy', 'set another backup.path to start without them'));
    expect(isReady(await get('pod/copy-0'))).toBe(false);
    const began = Date.now();
    print(61, `${await backUpTo(`${location.path}-second`)}, ${((Date.now() - began) / 1000).toFixed(0)} s after the change of the path`);
  });

  scenarioWithStore('a standby cluster follows the archive, and is promoted', async () => {
    const declare = (standby: boolean): Promise<string> => startCopy({
      members: 3, restoreFrom: { ...location, standby }, backup: { ...location, path: `${location.path}-${began}` },
      systemCredentials: Credentials.fromSecret('source-orders-system'),
    });
    const has = (step: number): Promise<true> => waitFor(`step ${step} on the standby`, SECONDS, async () =>
      (await exec('copy-0', ['psql', '-At', 'orders', '-c', STEPS])).includes(String(step)));
    const began = Date.now();
    await runForCopy('how-to/copies.md', 'Move from another cluster');
    await declare(true);
    await runForCopy('how-to/restore.md', 'Check the restored cluster');
    await has(4);
    await psql('insert into steps values (5)');
    await runForCopy('how-to/copies.md', 'Standby cluster and disaster recovery');
    expect(await exec('service/copy-primary', ['psql', '-At', 'orders', '-c', STEPS])).toContain('5');
    await has(5);
    const [{ uid }, promoted] = [(await get('pod/copy-0')).metadata, Date.now()];
    await declare(false);
    await onCopy('insert into steps values (6)');
    print(61, `the standby accepts writes ${((Date.now() - promoted) / 1000).toFixed(0)} s after the apply; its first backup: ${await firstBackup('copy')}`);
    expect((await get('pod/copy-0')).metadata.uid).toBe(uid);
  });

  scenarioWithStore('after the loss of all members and claims, under the same name', async () => {
    const ids = async (): Promise<string[]> => (await psql('select id from ledger')).split('\n');
    const ledger = await Ledger.open({ perSecond: 30 });
    await ledger.steady();
    const archived = await ids();
    expect(archived.length).toBeGreaterThan(1);
    await sleep(ARCHIVED_SECONDS);
    // a clean shutdown would archive the rest
    for (const member of (await settled()).members) {
      await exec(member, ['psql', '-c', "alter system set archive_command = 'false'", '-c', 'select pg_reload_conf()']);
    }
    await ledger.close();
    const written = await ids();
    await deleteDatabase('orders');
    const began = Date.now();
    await apply(withBackup({ ...location, path: `${location.path}-restored` }, { restoreFrom: location }));
    await settled(3, SECONDS);
    const seconds = (Date.now() - began) / 1000;
    const restored = new Set(await waitFor('the rows', SECONDS, ids));
    expect(archived.filter((id) => !restored.has(id))).toEqual([]);
    await firstBackup();
    expect((await listObjects(`${location.path}-restored/archive`)).filter(({ key }) => key.endsWith('.history'))).not.toEqual([]);
    print(61, `three members restored in ${seconds.toFixed(0)} s: 0 of ${archived.length} rows lost that were older than ${ARCHIVED_SECONDS} s, `
      + `${written.length - restored.size} of ${written.length} rows weren't archived yet; ${await runJob('orders-drill')}`);
  });
});
