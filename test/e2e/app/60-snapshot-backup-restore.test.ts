import { App, Chart, Size } from 'cdk8s';
import { BackupStore, FolderBackup, Health, PersistentFolder, SnapshotBackup, StatefulApp, StorageClass, Volume, Worker } from '../../../lib';
import { NAMESPACE, apply, exec, get, isReady, kubectl, list, waitFor } from '../cluster';
import { LOAD_IMAGE } from '../load';
import { print } from '../scenario';
import { BACKUP_LABEL, SNAPSHOT_CLASS, backUp, backupsOf, runBackup, scenarioWithSnapshots } from '../snapshots';
import { ROLLOUT_SECONDS } from '../time-budgets';

const MEMBERS = ['notes-0', 'notes-1'];
const HOSTNAME = 'kubernetes.io/hostname';
const size = Size.gibibytes(1);
const storageClass = StorageClass.existing(SNAPSHOT_CLASS);
const PROGRAM = {
  image: LOAD_IMAGE,
  command: ['sh', '-c', 'trap exit TERM; sleep 86400 & wait'],
  health: Health.none('it only holds the volume'),
  resources: { cpu: '10m', memory: Size.mebibytes(64) },
};
const BACKUP: SnapshotBackup = {
  store: BackupStore.snapshots({ snapshotClass: SNAPSHOT_CLASS }),
  suspend: true,
  retention: { count: 1 },
  before: ['sh', '-c', 'seq 50000; echo "frozen & synced" > /data/state; sync /data/*; [ ! -e /tmp/fail ] || exit 3'],
  after: ['sh', '-c', 'echo thawed > /data/state'],
};

const shell = async (pod: string, line: string): Promise<string> => (await exec(pod, ['sh', '-c', line])).trim();
const inMembers = (line: string): Promise<string[]> => Promise.all(MEMBERS.map((pod) => shell(pod, line)));
const instance = (name: string): string => `app.kubernetes.io/instance=${name}`;

/** Applies a chart, and returns the names of the pods of `name` when `count` are ready. */
async function deploy(name: string, count: number, build: (chart: Chart) => unknown): Promise<string[]> {
  const chart = new Chart(new App(), 'snapshots', { namespace: NAMESPACE });
  build(chart);
  await apply(App.of(chart).synthYaml());
  return waitFor(`the pods of ${name}`, ROLLOUT_SECONDS, async () => {
    const ready = (await list('pods', instance(name))).filter(isReady);
    return ready.length === count && ready.map(({ metadata }) => metadata.name);
  });
}

async function deployNotes(node: number, backup?: string): Promise<void> {
  const nodeSelector = { [HOSTNAME]: (await list('nodes')).at(node)!.metadata.labels![HOSTNAME] };
  await deploy('notes', MEMBERS.length, (chart) => new StatefulApp(chart, 'notes', {
    ...PROGRAM,
    members: MEMBERS.length,
    volumes: { '/data': Volume.perPod(size, { storageClass }) },
    scheduling: { nodeSelector },
    backup: BACKUP,
    restoreFrom: backup === undefined ? undefined : { backup },
  }));
}

const deployFolder = (name: string, backup?: string): Promise<string[]> => deploy(name, 1, (chart) => {
  const folder = new PersistentFolder(chart, 'folder', { name, size, storageClass, restoreFrom: backup === undefined ? undefined : { backup } });
  new Worker(chart, name, { ...PROGRAM, singleton: true, volumes: { '/data': Volume.claim(folder) } });
  new FolderBackup(chart, 'backup', { folder, backup: { ...BACKUP, store: BackupStore.snapshots() } });
});

describe('volume snapshots', () => {
  let backup: string;

  afterAll(() => kubectl(['delete', 'statefulsets,deployments,cronjobs,pvc', '-l', 'app.kubernetes.io/instance in (notes,files,copy)']));

  scenarioWithSnapshots('a backup replaces the expired one, and keeps one that is exempt', async () => {
    await deployNotes(-1);
    const exempt = await backUp('notes');
    await kubectl(['label', 'volumesnapshots', '-l', `${BACKUP_LABEL}=${exempt}`, 'cdk8s-patterns/backup-of-']);
    await backUp('notes');
    await inMembers('echo "$HOSTNAME" > /data/note');
    const started = Date.now();
    backup = await backUp('notes');
    print(60, `backup of 2 members: ${((Date.now() - started) / 1000).toFixed(0)} s`);
    expect(await backupsOf('notes')).toEqual([exempt, backup]);
    expect(await inMembers('cat /data/state')).toEqual(['thawed', 'thawed']);
    expect(await kubectl(['get', 'volumesnapshots', '-L', BACKUP_LABEL])).toContain(`${backup}-data-1`);
    await kubectl(['delete', 'volumesnapshots', '-l', `${BACKUP_LABEL}=${exempt}`]);
  });

  scenarioWithSnapshots('a failed hook is reported, and leaves no frozen member and no partial backup', async () => {
    await shell('notes-1', 'touch /tmp/fail');
    expect(await runBackup('notes')).toMatch(/`before` failed in notes-1: .*\b3\b/);
    expect(await inMembers('cat /data/state')).toEqual(['thawed', 'thawed']);
    expect(await backupsOf('notes')).toEqual([backup]);
    expect(await kubectl(['events', '--for', 'cronjob/notes-backup'])).toMatch(/BackupSucceeded[^]*BackupFailed/);
  });

  scenarioWithSnapshots('a restore into existing claims is rejected', async () => {
    await inMembers('echo later > /data/note');
    await expect(deployNotes(-1, backup)).rejects.toThrow('immutable');
    expect(await inMembers('cat /data/note')).toEqual(['later', 'later']);
  });

  scenarioWithSnapshots('each member is restored on another node, and the source doesn\'t expire', async () => {
    const before = await get('pod/notes-0');
    await kubectl(['delete', 'statefulsets,pvc', '-l', instance('notes')]);
    const started = Date.now();
    await deployNotes(-2, backup);
    print(60, `restore of 2 members on another node: ${((Date.now() - started) / 1000).toFixed(0)} s`);
    const restored = await get('pod/notes-0');
    expect(restored.spec.nodeName).not.toBe(before.spec.nodeName);
    expect(await inMembers('cat /data/note /data/state')).toEqual(MEMBERS.map((pod) => `${pod}\nfrozen & synced`));
    await deployNotes(-2, backup);
    await deployNotes(-2);
    const next = await backUp('notes');
    expect(await backupsOf('notes')).toEqual([backup, next]);
    expect((await get('pod/notes-0')).metadata.uid).toBe(restored.metadata.uid);
  });

  scenarioWithSnapshots('a PersistentFolder is restored under another name', async () => {
    const [pod] = await deployFolder('files');
    await shell(pod, 'echo upload > /data/note');
    const [copy] = await deployFolder('copy', await backUp('files'));
    expect(await shell(copy, 'cat /data/note /data/state')).toBe('upload\nfrozen & synced');
    expect(await shell(pod, 'cat /data/state')).toBe('thawed');
  });
});
