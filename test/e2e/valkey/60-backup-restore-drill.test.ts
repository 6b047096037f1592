// @engines valkey-9.1
// @needs s3
// @level round
import { join } from 'node:path';
import { KeyValueStoreProps, RecoveryTarget } from '../../../lib';
import { NAMESPACE, apply, resetNamespaces, run, sleep, waitFor } from '../helpers/cluster';
import { MEMBERS, memberPods, noPods, scale, settled } from '../helpers/engine';
import {
  HAS_STORE, STORE_SECRET, backupStore, deleteObject, deleteObjects, getObject, installStoreSecret, listObjects,
  newPrefix, putObject,
  runBackupJob, scenarioWithStore,
} from '../helpers/object-store';
import { print } from '../helpers/scenario';
import { withOwnApp } from '../helpers/shared-app';
import { waitForReason } from '../helpers/wait-reason';
import { synthStore } from './jobs-under-test';
import { command } from './members';

const PREFIX = newPrefix();
const SOURCE = { store: backupStore(PREFIX), path: 'jobs', passphrase: STORE_SECRET };
const BACKUP = { ...SOURCE, retention: { count: 2 } };
/** More than the time by which a volume may be older than a backup. */
const MARGIN_SECONDS = 63;
const OBSERVED_SECONDS = 10;
/** A tenth of more than one part of an upload. On a busy node, a script for all would last until a failover. */
const pages = (tenth: number) => `for i = ${60 * tenth + 1}, ${60 * tenth + 60} do
    local parts = {}
    for j = 1, 1000 do parts[j] = server.sha1hex(i .. ':' .. j) end
    server.call('SET', 'page:' .. i, table.concat(parts))
  end`;
/** A field with a TTL, which needs the newest format, and another database. */
const FILL = `server.call('HSETEX', 'session', 'EX', 86400, 'FIELDS', 1, 'user', 'ann')
  server.call('SELECT', 3)
  return server.call('RPUSH', 'queue', 'first', 'second')`;
const DIGEST = `local sum = ''
  for i = 1, 600 do sum = server.sha1hex(sum .. server.call('GET', 'page:' .. i)) end
  local expires = server.call('HEXPIRETIME', 'session', 'FIELDS', 1, 'user')
  server.call('SELECT', 3)
  return {sum, expires, server.call('LRANGE', 'queue', 0, -1)}`;

const backups = async () => (await listObjects(`${PREFIX}/jobs/rdb/`)).map(({ key }) => key);
const runJob = (task: string) => runBackupJob(60, task);
const declare = (props: Partial<KeyValueStoreProps>) => apply(synthStore({}, props));
const onPrimary = async (script: string) => command((await settled()).primary.metadata.name, 'EVAL', script, '0');
const digests = async (members?: number) =>
  Promise.all((await settled(members)).members.map((one) => command(one, 'EVAL', DIGEST, '0')));

async function loseNamespace(): Promise<void> {
  await resetNamespaces();
  await installStoreSecret();
}

if (HAS_STORE) withOwnApp();

describe('backups of Valkey', () => {
  let [earlier, latest, time] = ['', '', ''];
  let intact: Buffer;

  afterAll(async () => HAS_STORE && deleteObjects(PREFIX));

  scenarioWithStore('start right after the bootstrap, and pass the drill', async () => {
    await loseNamespace();
    await declare({ backup: BACKUP });
    await waitFor('the first backup', 180, async () => (await backups()).length > 0);
    for (let tenth = 0; tenth < 10; tenth++) await onPrimary(pages(tenth));
    expect(await onPrimary(FILL)).toBe('2');
    expect(await runJob('backup')).toContain('backup succeeded');
    [[earlier], time] = [await digests(), new Date().toISOString()];
    expect(earlier).toMatch(/^\w{40}\n\d+\nfirst\nsecond$/);
    expect(await runJob('drill')).toMatch(/drill succeeded.* 602 keys/);
  });

  scenarioWithStore('expire, are listed, and fail the drill if the newest one is damaged', async () => {
    await onPrimary('return server.call("APPEND", "page:1", "changed")');
    await runJob('backup');
    const keys = await backups();
    [[latest], intact] = [await digests(), await getObject(keys[1])];
    const cli = ['-r', 'ts-node/register', join(__dirname, '../../../lib/cli/main.ts'), 'backups', '--cluster', '-n',
      NAMESPACE];
    const { code, stdout, stderr } = await run(process.execPath, cli, { seconds: 300 });
    print(60, stdout + stderr);
    expect([code, stdout.match(/\d{8}T\d{6}Z/g)]).toEqual([0, keys.map((key) => /\d{8}T\d{6}Z/.exec(key)![0])]);
    expect(keys).toHaveLength(2);
    await putObject(keys[1], intact.subarray(0, -1));
    expect(await runJob('drill')).toContain('drill failed');
    await waitForReason('drill');
  });

  scenarioWithStore('make a new store on their path wait, until it may recover and continue the path', async () => {
    await loseNamespace();
    await declare({ backup: BACKUP });
    print(60, await waitForReason('backup.autoRecover: true'));
    await declare({ backup: { ...BACKUP, autoRecover: true } });
    print(60, await waitFor('the reason', 240, () => waitForReason('is damaged', 'restoreFrom.backup')));
    const [older, newest] = await backups();
    const [kept, started] = [await getObject(older), Date.now()];
    await putObject(newest, intact);
    expect(await digests()).toEqual([latest, latest, latest]);
    print(60, `${intact.length} bytes restored ${((Date.now() - started) / 1000).toFixed(0)} s after the repair`);
    await waitFor('the next backup, and the expiry of the oldest', 180, async () => (await backups())[0] === newest);
    await putObject(older, kept);
  });

  scenarioWithStore('keep volumes from serving while the path has a newer state', async () => {
    await scale(0);
    await noPods();
    await sleep(MARGIN_SECONDS);
    // as if the cluster had continued on other volumes
    const later = `${PREFIX}/jobs/rdb/${new Date().toISOString().replace(/[-:]|\.\d+/g, '')}.rdb.gz`;
    await putObject(later, intact);
    await scale(MEMBERS);
    print(60, await waitForReason('the volumes are older than the backups'));
    await sleep(OBSERVED_SECONDS);
    expect((await memberPods()).map(({ metadata }) => metadata.labels?.role)).not.toContain('primary');
    await deleteObject(later);
    expect(await digests()).toEqual([latest, latest, latest]);
  });

  scenarioWithStore('are restored to a time, and the restored store can\'t use the path of the original', async () => {
    await loseNamespace();
    await declare({ members: 1, restoreFrom: { ...SOURCE, target: RecoveryTarget.time(time) } });
    expect([await digests(1), earlier === latest]).toEqual([[earlier], false]);
    const before = await backups();
    await declare({ members: 1, restoreFrom: SOURCE });
    print(60, await waitForReason('isn\'t restored over existing data'));
    await declare({ members: 1, backup: BACKUP });
    print(60, await waitForReason('is in use by another cluster'));
    expect(await backups()).toEqual(before);
  });
});
