// @engines valkey-9.1
// @needs s3
// @set-up real/set-up.ts
// @level round
import { apply, exec, kubectl, resetNamespaces, sleep, waitFor } from '../helpers/cluster';
import { synthCluster } from '../helpers/cluster-under-test';
import { memberName, settled } from '../helpers/engine';
import {
  HAS_STORE, backupStore, beginUpload, deleteObjects, firstBackup, getObject, installStoreSecret, listObjects,
  listUploads, newPrefix, putObject, runBackupJob, scenarioWithStore,
} from '../helpers/object-store';
import { ROLLED_SECONDS } from '../helpers/time-budgets';
import { transformManifests } from '../helpers/transform';
import { command } from '../valkey/members';

const PREFIX = newPrefix();
const LOCATION = { store: backupStore(PREFIX), path: 'source' };
const MEMBER = memberName(0);
/** Instead of a week, because the store sets the time of an upload. A backup has to start within this time. */
const ABANDONED_SECONDS = 75;

function shortenWeek({ data = {} }: any): void {
  for (const name of Object.keys(data)) {
    data[name] = data[name].replace(/(?<=^ABANDONED_SECONDS ?=).*/m, ABANDONED_SECONDS);
  }
}

const files = () => exec(MEMBER, ['ls', '-R', '/data/valkey'], { container: 'valkey' });

describe('an interrupted transfer', () => {
  beforeAll(() => jest.spyOn(console, 'warn').mockImplementation());
  afterAll(async () => {
    await resetNamespaces();
    if (HAS_STORE) await deleteObjects(PREFIX);
  });

  scenarioWithStore('to the store is aborted by a later backup, unless it is recent or in another path', async () => {
    const [old, recent, foreign] = ['source/rdb/old', 'source/rdb/recent', 'source2/rdb/old']
      .map((key) => `${PREFIX}/${key}`);
    await Promise.all([old, foreign].map(beginUpload));
    expect(await listUploads(PREFIX)).toHaveLength(2);
    await installStoreSecret();
    await apply(transformManifests(synthCluster({ members: 1, backup: LOCATION }), shortenWeek));
    await Promise.all([firstBackup(), sleep(ABANDONED_SECONDS)]);
    await command(MEMBER, 'SET', 'note', 'kept');
    await beginUpload(recent);

    expect(await runBackupJob('operations', 'backup')).toContain('backup succeeded');
    expect((await listUploads(PREFIX)).map(({ key }) => key).sort()).toEqual([recent, foreign]);
  });

  scenarioWithStore('from the store is removed by the next attempt, which restores the keys', async () => {
    await resetNamespaces();
    const { key } = (await listObjects(`${PREFIX}/source/rdb/`)).at(-1)!;
    const backup = await getObject(key);
    // so that no attempt finishes before the pod is killed
    await putObject(key, backup.subarray(0, -20));
    await installStoreSecret();
    await apply(synthCluster({ members: 1, restoreFrom: LOCATION }));
    await waitFor('a partial restore', ROLLED_SECONDS, async () => /\.partial:\n.*base\.rdb/.test(await files()));
    await kubectl(['delete', 'pod', MEMBER, '--grace-period=1']);
    await putObject(key, backup);

    await settled(1, ROLLED_SECONDS);
    expect(await files()).not.toContain('.partial');
    expect(await command(MEMBER, 'GET', 'note')).toBe('kept');
  });
});
