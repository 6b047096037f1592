// @engines postgresql-18
// @needs s3 test/e2e/pooler/pgbouncer.image readme
// @set-up deploy/set-up.ts
import { apply, kubectl, resetNamespaces } from '../helpers/cluster';
import {
  STORE_POD_PORT, deleteObjects, firstBackup, installStoreSecret, newPrefix, runBackupJob,
} from '../helpers/object-store';
import { print, scenario } from '../helpers/scenario';
import { capture, sum } from './capture';
import { MARK, Variant, install, secret, settled, sql, synth, writing } from './program';

/** PostgreSQL and its pooler, Patroni, pgBackRest, and the store. */
const PORTS = [5432, 8008, 8432, STORE_POD_PORT];

/** Counts the marked rows and the passwords in the packets of a deploy, a failover, a backup, a drill and a restore. */
async function exposed(variant: Variant): Promise<{ rows: number; passwords: number }> {
  const prefix = newPrefix();
  await resetNamespaces();
  await installStoreSecret();
  const search = await capture(PORTS);
  try {
    await install({ ...variant, prefix });
    await writing();
    await firstBackup();
    await kubectl(['delete', 'pod', '-l', 'role=primary']);
    await settled();
    await writing();
    expect(await runBackupJob('operations', 'backup')).toContain('backup succeeded');
    expect(await runBackupJob('operations', 'drill')).toContain('drill succeeded');
    await apply(synth({ ...variant, prefix, hasCopy: true }));
    await settled();
    expect(await sql('select distinct text from marks', 'copy')).toContain(MARK);
  } finally {
    await deleteObjects(prefix);
  }
  const systems = await Promise.all(['orders-system', 'copy-system'].map(secret));
  const logins = await Promise.all(['orders-db-orders', 'orders-pooler', 'copy-db-orders'].map(secret));
  const basic = systems.map((system) => Buffer.from(`patroni:${system['restapi-password']}`).toString('base64'));
  const texts = [MARK, ...basic, ...systems.flatMap(Object.values), ...logins.map(({ password }) => password)];
  const { bytes, found: [rows, ...passwords] } = await search(texts);
  const found = { rows, passwords: sum(passwords) };
  print('operations', `${JSON.stringify(found)} in ${(bytes / 2 ** 20).toFixed(0)} MiB of packets`);
  // two replicas have copied the primary
  expect(bytes).toBeGreaterThan(40 * 2 ** 20);
  return found;
}

describe('the traffic of PostgreSQL without tls', () => {
  scenario('has no row and no password', async () => {
    expect(await exposed({})).toEqual({ rows: 0, passwords: 0 });
  });

  scenario('had both in 0.6.0', async () => {
    const { rows, passwords } = await exposed({ isOld: true });

    expect(Math.min(rows, passwords)).toBeGreaterThan(0);
  });
});
