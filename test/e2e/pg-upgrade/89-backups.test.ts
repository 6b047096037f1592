// @engines postgresql-18
// @needs s3 test/e2e/pooler/pgbouncer.image readme postgresql-17
// @set-up real/set-up.ts
// @level round
import { AppSecret, PoolMode, PostgresVersion, ServerTls } from '../../../lib';
import { decoded, entries } from '../helpers/accounts';
import { putCertificate } from '../helpers/certificates';
import { NAMESPACE, apply, exec, resetNamespaces, waitFor } from '../helpers/cluster';
import { installPrograms } from '../helpers/load';
import { STORE_SECRET, backupStore, installStoreSecret, newPrefix, scenarioWithStore } from '../helpers/object-store';
import { print } from '../helpers/scenario';
import { archiveNow, deleteDatabase, firstBackup } from '../postgresql/backups';
import { TOOLS, startTools, synthDatabase } from '../postgresql/database-under-test';
import { NEW, OLD, SECONDS, documented, ended, removeColumnVersions, sql } from './orders';

const members = Number(process.env.E2E_MEMBERS ?? 1);
const location = { store: backupStore(), path: newPrefix(), passphrase: STORE_SECRET };
const props = { members, backup: location, pooler: { poolMode: PoolMode.TRANSACTION, replicas: 1 } };
const settings = {
  tls: ServerTls.fromSecret(AppSecret.existing('orders-tls', ['tls.crt', 'tls.key', 'ca.crt'])),
  initdb: { dataChecksums: false },
  extensions: [{ name: 'pg_stat_statements' }],
};

async function restoredBy(version: PostgresVersion): Promise<string> {
  await apply(synthDatabase({ version }, { members: 1, restoreFrom: location }, 'copy'));
  const steps = await waitFor('the copy', SECONDS, () =>
    exec('service/copy-primary', ['psql', '-At', 'orders', '-c', 'select array_agg(step order by step) from steps']));
  await deleteDatabase('copy');
  return steps.trim();
}

describe('an upgrade in place with backups, a pooler, TLS and a preloaded library, and without checksums', () => {
  beforeAll(async () => {
    // of a single member
    jest.spyOn(console, 'warn').mockImplementation();
    await resetNamespaces();
  });

  scenarioWithStore('is followed by a backup in the same path', async () => {
    await installStoreSecret();
    await putCertificate('orders-tls', ['orders-primary', `orders-primary.${NAMESPACE}.svc`]);
    await apply(synthDatabase({ ...OLD, ...settings }, props));
    const first = await firstBackup();
    await sql('create table steps as select 1 step');
    await removeColumnVersions();
    await apply(synthDatabase({ ...NEW, ...settings }, props));
    // only the upgrade itself archives the last of these rows
    await waitFor('the old server in its new pod', SECONDS, async () =>
      await sql("select setting ~ 'upgrade-from' from pg_config where name = 'BINDIR'") && sql('insert into steps values (2) returning step'));
    await ended('done');
    print(89, await documented('Change the version'));
    await waitFor('a backup of the new version', SECONDS, async () => await firstBackup() !== first);
    await sql('insert into steps values (3)');
    await archiveNow();

    expect(await sql('show data_checksums')).toBe('off');
    await installPrograms();
    await startTools();
    const uri = decoded((await entries('secret/orders-db-orders'))['pooler-uri']).replace(/\?.*/, '');
    expect(await exec(TOOLS, ['psql', uri, '-Atc', 'show server_version'])).toMatch(/^18/);
  });

  scenarioWithStore('leaves the last state of the old version restorable', async () => {
    expect(await restoredBy(OLD.version)).toBe('{1,2}');
  });

  scenarioWithStore('and that of the new version', async () => {
    expect(await restoredBy(NEW.version)).toBe('{1,2,3}');
  });
});
