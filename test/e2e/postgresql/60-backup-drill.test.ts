// @engines postgresql-18
// @needs s3 prometheus readme postgresql-17
// @level round
import { encoded, patch, remountSecrets } from '../helpers/accounts';
import { apply, exec, kubectl, sleep, waitFor } from '../helpers/cluster';
import { backupCommand } from '../helpers/backup-commands';
import { documentedCommands, runDocumented } from '../helpers/documented-commands';
import { engine, memberPods, replaced, settled } from '../helpers/engine';
import { deleteByForce, deleteGracefully } from '../helpers/faults';
import { HAS_STORE, deleteObject, installStoreSecret, listObjects, scenarioWithStore } from '../helpers/object-store';
import { runOperation } from '../helpers/operation';
import { HAS_PROMETHEUS, alertState, metric, unhealthyRules } from '../helpers/prometheus';
import { print, scenarioIf } from '../helpers/scenario';
import { underLoad } from '../helpers/under-load';
import { waitForNoReason } from '../helpers/wait-reason';
import { Location, archiveNow, backupStatus, blockedStore, enableBackups, firstBackup, reportOf, runJob, switchWal, withBackup } from './backups';
import { TOOLS, primaryOf, psql, uriOf } from './database-under-test';
import { asSuperuser, valueOf } from './superuser';

const WAITING = "select count(*) from pg_ls_archive_statusdir() where name ~ 'ready'";
const SEGMENT = /\/[0-9A-F]{24}-/;
const OUTAGE_SECONDS = Number(process.env.E2E_STORE_OUTAGE_SECONDS ?? 600);

describe('backups under constant writes', () => {
  let location: Location;
  const ledger = underLoad({ perSecond: 30, before: async () => HAS_STORE && (location = await enableBackups()) });

  scenarioWithStore('all types are taken from a replica, and pass the drill', async () => {
    print(60, `first backup: ${await firstBackup()}`);
    // the drill checks all databases, whatever their settings
    await asSuperuser(await primaryOf(), 'alter database template1 set default_transaction_read_only = on');
    for (const [job, type] of [['backup-diff', 'D'], ['backup-incr', 'I']]) {
      const summary = await runJob(`orders-${job}`);
      print(60, summary);
      expect(summary).toMatch(new RegExp(`${type} from (?!${await primaryOf()})`));
    }
    await runDocumented([backupCommand('orders', '--now'), backupCommand('orders', '--drill')]);
    await runDocumented(documentedCommands('how-to/backup.md', 'Status and alerts'));
    await runDocumented(documentedCommands('how-to/postgresql-backup.md', 'Restore points and transaction IDs'));
  });

  scenarioIf(HAS_STORE && HAS_PROMETHEUS, 'the cluster has no object store or no Prometheus', 'Prometheus has the metrics and the rules', async () => {
    for (const task of ['backup', 'archive', 'drill']) {
      await waitFor(`a recent ${task}`, 120, async () => Date.now() / 1000 - await metric(`${task}_last_success_timestamp_seconds`) < 600);
      expect(await metric(`${task}_failed`)).toBe(0);
    }
    expect(await unhealthyRules()).toEqual([]);
  });

  scenarioWithStore('changed keys are used without a restart', async () => {
    const uids = async (): Promise<string[]> => (await memberPods()).map(({ metadata }) => metadata.uid);
    const before = await uids();
    await patch('secret/object-store', { 'secret-access-key': encoded('revoked') });
    await remountSecrets();
    await switchWal(await primaryOf());
    print(60, await reportOf('orders', '403').finally(installStoreSecret));
    await remountSecrets();
    await archiveNow();
    await waitForNoReason();
    expect(await uids()).toEqual(before);
  });

  scenarioWithStore('an outage of the store blocks nothing, and leaves no gap', async () => {
    const began = Date.now();
    await apply(withBackup({ ...location, store: blockedStore() }));
    await switchWal(await primaryOf());
    print(60, `"${await reportOf('orders', 'log archiving failed')}" after ${((Date.now() - began) / 1000).toFixed(0)} s`);
    for (const [name, fault] of [['switchover', deleteGracefully], ['forced failover', deleteByForce]] as const) {
      await runOperation(ledger(), `${name} without the store`, engine.pauses.lockExpiry, async () => {
        const { primary } = await settled();
        // its WAL is lost too, and a new replica has to be created
        if (fault === deleteByForce) await kubectl(['delete', 'pvc', `data-${primary.metadata.name}`, '--wait=false']);
        await fault(primary.metadata.name);
        await replaced(primary);
        return `${(await settled()).primary.metadata.name} is the primary`;
      });
    }
    await sleep(Math.max(0, OUTAGE_SECONDS - (Date.now() - began) / 1000));
    const waiting = await valueOf(await primaryOf(), WAITING);
    expect(Number(waiting)).toBeGreaterThan(0);
    await reportOf('orders', 'log archiving failed');
    expect(await kubectl(['get', 'events'])).toContain('ArchiveFailed');
    print(60, await alertState('BackupArchiveFailed', 'firing'));
    const seconds = (Date.now() - began) / 1000;
    await apply(withBackup(location));
    await archiveNow();
    for (const member of (await settled()).members) {
      await waitFor(`${member} to archive its WAL`, 180, async () => Number(await valueOf(member, WAITING)) === 0);
    }
    print(60, `${waiting} WAL files waited after ${seconds.toFixed(0)} s without the store; then ${await runJob('orders-drill')}`);
  });

  scenarioWithStore('the drill finds a hole in the archive', async () => {
    const segment = await archiveNow();
    await archiveNow();
    // a replica would upload it again
    await sleep(20);
    await deleteObject((await listObjects(`${location.path}/archive`)).find(({ key }) => key.includes(`${segment}-`))!.key);
    expect(await runJob('orders-drill', 'failed')).toContain(`has a gap: the recovery ended at ${segment}`);
    print(60, await reportOf('orders', 'has a gap'));
    print(60, await alertState('RestoreDrillFailed', 'pending'));
    print(60, await runJob('orders-backup'));
  });

  scenarioWithStore('ten times the data is backed up, and old backups expire', async () => {
    const uri = await uriOf('orders-db-orders');
    const rate = async (): Promise<string> => /tps = (\d+)/.exec(await exec(TOOLS, ['pgbench', '-nN', '-c2', '-T10', uri]))![1];
    const stored = async (pattern: RegExp): Promise<string[]> =>
      (await listObjects(location.path)).map(({ key }) => key).filter((key) => pattern.test(key));
    const [oldestSegment] = await stored(SEGMENT);
    await exec(TOOLS, ['pgbench', '-i', '-IdtGp', '-s20', uri], { seconds: 300 });
    await archiveNow();
    const without = await rate();
    const started = waitFor('the start of the backup', 120, async () => 'backup.running' in await backupStatus());
    const [summary, during] = await Promise.all([runJob('orders-backup'), started.then(rate)]);
    print(60, `${summary}; ${without} transactions/s before, ${during} during it; ${await runJob('orders-drill')}`);
    expect((await listObjects(`${location.path}/backup`)).filter(({ key }) => key.endsWith('F/backup.manifest'))).toHaveLength(2);
    expect(await stored(/[DI]\/backup.manifest$/)).toEqual([]);
    expect(oldestSegment).toBeDefined();
    expect(await stored(SEGMENT)).not.toContain(oldestSegment);
    await psql('drop table pgbench_accounts');
  });
});
