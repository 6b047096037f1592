// @engines mysql-9.7
// @needs s3
import { RecoveryTarget } from '../../../lib';
import { remountSecrets } from '../helpers/accounts';
import { apply, createNamespaces, get, kubectl, waitFor } from '../helpers/cluster';
import {
  HAS_STORE, STORE_SECRET, backupStore, deleteObject, deleteObjects, getObject, installStoreSecret, listObjects, newPrefix,
  putObject, scenarioWithStore,
} from '../helpers/object-store';
import { print } from '../helpers/scenario';
import { withOwnApp } from '../helpers/shared-app';
import { waitForReason } from '../helpers/wait-reason';
import { JOB_SECONDS, archived, now, result, runJob, withoutStoreAccess } from './backups';
import { BlogOptions, synth } from './blog-under-test';
import { asOwner } from './members';

const PREFIX = newPrefix();
const OWN = { store: backupStore(PREFIX), passphrase: STORE_SECRET, path: 'own' };
/** This `restoreFrom` would fail: its path is empty. */
const WAITING: BlogOptions = { backup: OWN, restoreFrom: { ...OWN, path: 'unused' } };
const RECOVERING: BlogOptions = { ...WAITING, backup: { ...OWN, autoRecover: true } };

/** Applies the database, without the pods of the web app. */
const deploy = ({ change, ...options }: BlogOptions): Promise<string> => apply(synth({
  members: 1,
  ...options,
  change: (object) => {
    if (object.kind === 'Deployment' && object.metadata.name === 'web') object.spec.replicas = 0;
    change?.(object);
  },
}));

const readyMembers = async (): Promise<number> => (await get('statefulset/posts')).status.readyReplicas ?? 0;
const keysOf = async (folder: string, suffix: string): Promise<string[]> =>
  (await listObjects(`${PREFIX}/own/${folder}/`)).map(({ key }) => key).filter((key) => key.endsWith(suffix));

async function loseNamespace(): Promise<void> {
  await createNamespaces();
  await installStoreSecret();
}

async function usePassphrase(passphrase?: string): Promise<void> {
  await (passphrase === undefined
    ? installStoreSecret()
    : kubectl(['patch', 'secret/object-store', '-p', JSON.stringify({ stringData: { passphrase } })]));
  await remountSecrets();
}

/** Returns the rows as soon as the member is ready. Only the connection is retried, for the Service to catch up. */
async function rowsWhenReady(): Promise<string> {
  await waitFor('a ready member', JOB_SECONDS, async () => await readyMembers() > 0);
  return waitFor('a connection', 60, async () => {
    const output = await asOwner('select id from steps');
    return !/^ERROR 20\d\d/.test(output) && output;
  });
}

const event = (reason: string): Promise<string> => waitFor(`the Event ${reason}`, 120, async () =>
  JSON.parse(await kubectl(['get', 'events', '--field-selector', `reason=${reason}`, '-o', 'json'])).items[0]?.message);

async function writeAndArchive(statements: string): Promise<void> {
  expect(await result(0, 'backup.success')).toMatch(/^backup.success/);
  expect(await asOwner(statements)).toBe('');
  await archived();
}

withOwnApp();

describe('a MySQL cluster whose backup path holds a history', () => {
  afterAll(async () => {
    if (HAS_STORE) await deleteObjects(PREFIX);
  });

  scenarioWithStore('writes nothing with another passphrase, and continues with the previous one', async () => {
    await loseNamespace();
    await deploy({ backup: OWN });
    await writeAndArchive('create table steps (id int primary key); insert into steps values (1)');
    const began = now();
    await usePassphrase('another');
    expect(await result(began, 'archive.failure')).toContain('is encrypted with another passphrase');
    await usePassphrase();
    await archived();
  });

  scenarioWithStore('waits after the loss of its namespace: for the store, the passphrase, and the prop', async () => {
    await loseNamespace();
    await deploy({ ...WAITING, change: withoutStoreAccess });
    await waitFor('the reason', JOB_SECONDS, () => waitForReason('may have newer data', 'can\'t reach the store'));
    await usePassphrase('another');
    await deploy(WAITING);
    print(62, await waitForReason('is encrypted with another passphrase'));
    await usePassphrase();
    print(62, await waitForReason('backup.autoRecover: true'));
    expect(await readyMembers()).toBe(0);
  });

  scenarioWithStore('recovers with autoRecover instead of restoreFrom, and continues the path', async () => {
    await deploy(RECOVERING);
    await remountSecrets();
    expect(await rowsWhenReady()).toBe('1');
    expect(await event('RestoreSucceeded')).toContain('restoreFrom wasn\'t used');
    await writeAndArchive('insert into steps values (2)');
  });

  scenarioWithStore('recovers again without its newest backup, through the archive of both groups', async () => {
    const backups = await keysOf('backups', '.gz');
    expect(backups).toHaveLength(2);
    await loseNamespace();
    await putObject(backups[1], (await getObject(backups[1])).subarray(0, -1));
    await deleteObject((await keysOf('binlogs', '.json')).at(-1)!);
    await deploy(RECOVERING);
    expect(await rowsWhenReady()).toBe('1\n2');
    const summary = await event('RestoreSucceeded');
    print(62, summary);
    expect(summary).toContain('is damaged');
    await writeAndArchive('insert into steps values (3)');
  });

  scenarioWithStore('reports another restoreFrom, which it doesn\'t apply', async () => {
    await deploy({ ...RECOVERING, restoreFrom: { ...WAITING.restoreFrom!, target: RecoveryTarget.time('2026-01-01T00:00:00Z') } });
    print(62, await event('RestoreSourceChanged'));
    await deploy(RECOVERING);
  });

  scenarioWithStore('doesn\'t serve volumes that are behind the path', async () => {
    await kubectl(['delete', 'statefulset/posts', '--cascade=foreground'], { seconds: JOB_SECONDS });
    await kubectl(['delete', 'configmap/posts-founded']);
    // the description of a segment that the group would have written after a snapshot of its volume
    const { number, after } = JSON.parse(String(await getObject((await keysOf('binlogs', '.json')).at(-1)!)));
    const later = `${PREFIX}/own/binlogs/${String(number + 1).padStart(12, '0')}-00000000.json`;
    await putObject(later, Buffer.from(JSON.stringify({ number: number + 1, before: after, after: `${after}:9000000`, gap: '' })));
    await deploy(RECOVERING);
    print(62, await waitFor('the reason', JOB_SECONDS, () => waitForReason('the volumes are older than the backups')));
    expect(await readyMembers()).toBe(0);
    await deleteObject(later);
    expect(await rowsWhenReady()).toBe('1\n2\n3');
  });

  scenarioWithStore('recovers three members after their claims are deleted', async () => {
    expect(await runJob('backup', 62)).toMatch(/^backup.success/);
    await kubectl(['delete', 'statefulset/posts', 'pvc/data-posts-0', '--cascade=foreground'], { seconds: JOB_SECONDS });
    await deploy({ ...RECOVERING, members: 3 });
    await waitFor('three ready members', JOB_SECONDS, async () => await readyMembers() === 3);
    expect(await rowsWhenReady()).toBe('1\n2\n3');
  });
});
