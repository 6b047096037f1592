// @engines postgresql-18
// @needs s3 test/e2e/drivers/haproxy.image readme postgresql-17
// @set-up real/set-up.ts
import { RecoveryTarget } from '../../../lib';
import { exec, find, resetNamespaces, waitFor } from '../helpers/cluster';
import { backupCommand, deletionOf } from '../helpers/backup-commands';
import { documentedCommands } from '../helpers/documented-commands';
import { STORE_SECRET, backupStore, deleteObjects, installStoreSecret, newPrefix, scenarioWithStore } from '../helpers/object-store';
import { ROLLED_SECONDS } from '../helpers/time-budgets';
import { applyDatabase, failing, follow } from './steps';

const steps = (heading: string): string[] => documentedCommands('how-to/restore.md', heading);
const sql = (statement: string): Promise<string> => exec('orders-0', ['psql', '-d', 'orders', '-U', 'postgres', '-Atc', statement]);

const prefix = newPrefix();
const backup = { store: backupStore(prefix), path: 'shop/orders', passphrase: STORE_SECRET };
const common = { members: 1, databases: [{ name: 'orders' }] };

beforeAll(() => jest.spyOn(console, 'warn').mockImplementation());
afterAll(() => deleteObjects(prefix).catch(() => {}));

describe('the steps of the manual', () => {
  scenarioWithStore('restore a dropped table beside its database', async () => {
    await resetNamespaces();
    await installStoreSecret();
    const manifests = await applyDatabase('orders', { ...common, backup });
    await waitFor('the first backup', ROLLED_SECONDS, async () => (await find('configmap/orders-backup-status'))?.data?.['backup.success']);
    await sql('set role orders; create table invoices (); create table customers ()');
    await follow([backupCommand('orders', '--now'), backupCommand('orders', '--drill')]);
    const target = RecoveryTarget.time((await sql('select date_trunc(\'second\', now())')).trim());
    await sql('drop table invoices');
    const segment = (await sql('select pg_walfile_name(pg_switch_wal())')).trim();
    await waitFor('the archive', ROLLED_SECONDS, async () => await sql('select last_archived_wal from pg_stat_archiver') >= segment);
    await follow(steps('List the backups'), manifests);

    await applyDatabase('orders-2', { ...common, restoreFrom: { ...backup, target } });

    expect(await follow(steps('Check the restored cluster'))).toContain('invoices');
  });

  scenarioWithStore('recover the latest state of a deleted database', async () => {
    await follow(deletionOf('orders'));
    await applyDatabase('orders', { ...common, backup });
    await waitFor('the reason', ROLLED_SECONDS, async () => (await find('statefulset/orders'))?.metadata.annotations?.['cdk8s-patterns/why']?.includes('autoRecover'));
    expect(await follow([failing('npx --no-install cdk8s-patterns status --name orders')])).toContain('has the backups of an earlier cluster');

    await applyDatabase('orders', { ...common, backup: { ...backup, autoRecover: true } });
    const output = await follow(steps('Check the restored cluster').map((block) => block.replace('orders-2', 'orders')));

    expect(output).toContain('customers');
    expect(output).not.toContain('invoices');
  });
});
