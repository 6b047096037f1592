// @engines postgresql-18 mysql-9.7
// @needs s3
// @set-up real/set-up.ts
// @level round
import { apply, exec, get, kubectl, resetNamespaces, waitFor } from '../helpers/cluster';
import { synthCluster } from '../helpers/cluster-under-test';
import { engine, memberName, settled } from '../helpers/engine';
import {
  HAS_STORE, backupStore, deleteObjects, firstBackup, installStoreSecret, newPrefix, runBackupJob, scenarioWithStore,
} from '../helpers/object-store';
import { ROLLED_SECONDS } from '../helpers/time-budgets';

const PREFIX = newPrefix();
const LOCATION = { store: backupStore(PREFIX), path: 'source' };
const MEMBER = memberName(0);
const IS_MYSQL = engine.clients.driver === 'mysql';
const [DATA, RESTORING] = IS_MYSQL
  ? ['/data/mysql', '/data/restoring']
  : ['/var/lib/postgresql/pgdata', '/var/lib/postgresql/pgdata.restore'];

const shell = (input: string) => exec(MEMBER, ['sh', '-e'], { container: engine.clients.driver, input, seconds: 60 });
const sql = async (statement: string) => String(await engine.lifecycle!.asSuperuser(MEMBER, statement));

/** Freezes the programs that fill a folder, adds the file `leftover`, and kills the pod. */
async function interruptIn(folder: string): Promise<void> {
  // the brackets keep grep from finding itself
  const script = `for attempt in $(seq 150); do
      sleep 0.2
      [ -n "$(ls ${folder} 2> /dev/null)" ] || continue
      kill -STOP $(grep -ls '[/]${folder.slice(1)}' /proc/[0-9]*/cmdline | cut -d / -f 3) || true
      grep -qs '^State:.T' /proc/[0-9]*/status || continue
      touch ${folder}/leftover; echo frozen; break
    done`;
  await waitFor(`a program in ${folder}`, ROLLED_SECONDS, async () => (await shell(script)).includes('frozen'));
  await kubectl(['delete', 'pod', MEMBER, '--grace-period=1']);
}

async function expectCleanStart(folder: string): Promise<void> {
  await settled(1, ROLLED_SECONDS);
  const files = (await shell(`ls -d $(dirname ${DATA})/* ${DATA}/*`)).split('\n');
  expect(files).toContain(DATA);
  expect(files.filter((file) => file === folder || file.endsWith('/leftover'))).toEqual([]);
}

describe('a member that is killed before its data folder is complete', () => {
  beforeAll(() => jest.spyOn(console, 'warn').mockImplementation());
  afterAll(async () => {
    await resetNamespaces();
    if (HAS_STORE) await deleteObjects(PREFIX);
  });

  scenarioWithStore('removes what its initialisation has left, and starts', async () => {
    // with `backup`, PostgreSQL has one scratch folder for both
    const folder = IS_MYSQL ? '/data/making' : RESTORING;
    await installStoreSecret();
    await apply(synthCluster({ members: 1, backup: LOCATION }));
    await interruptIn(folder);
    await expectCleanStart(folder);
  });

  scenarioWithStore('removes what its restore has left, and serves the data of the backup', async () => {
    await firstBackup();
    await sql('create schema e2e; create table e2e.marks (id int primary key); insert into e2e.marks values (7)');
    expect(await runBackupJob('operations', 'backup')).toContain('backup succeeded');
    await resetNamespaces();

    await installStoreSecret();
    await apply(synthCluster({ members: 1, restoreFrom: LOCATION }));
    // MySQL restarts its container for the restore, and a command in the old one can hang for longer than that takes
    await waitFor('the container that restores', ROLLED_SECONDS, async () =>
      !IS_MYSQL || (await get(`pod/${MEMBER}`)).status.containerStatuses.some((one: any) => one.restartCount > 0));
    await interruptIn(RESTORING);
    await expectCleanStart(RESTORING);
    expect(await sql('select id from e2e.marks')).toBe('7');
  });
});
