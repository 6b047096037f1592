// @engines postgresql-18
// @needs snapshots readme postgresql-17
// @set-up real/set-up.ts
import { Chart, Size } from 'cdk8s';
import { BackupStore, FolderBackup, Health, Metrics, PersistentFolder, SnapshotBackup, StatefulApp, StorageClass, Volume, Worker } from '../../../lib';
import { NAMESPACE, apply, exec, get, isReady, kubectl, list, waitFor } from '../helpers/cluster';
import { LOAD_IMAGE } from '../helpers/load';
import { newApp, objectsIn } from '../helpers/new-app';
import { print } from '../helpers/scenario';
import { SNAPSHOT_CLASS, applyClaimsLast, backUp, backupsOf, runJob, runSection, scenarioWithSnapshots } from './jobs';
import { ROLLOUT_SECONDS } from '../helpers/time-budgets';

const MEMBERS = ['queue-0', 'queue-1'];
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

const SCRAPE = 'import urllib.request; print(urllib.request.urlopen("http://localhost:9090/metrics").read().decode())';

const shell = async (pod: string, line: string): Promise<string> => (await exec(pod, ['sh', '-c', line])).trim();
const inMembers = (line: string): Promise<string[]> => Promise.all(MEMBERS.map((pod) => shell(pod, line)));
const rolledOut = (): Promise<string> => kubectl(['rollout', 'status', 'statefulset/queue', `--timeout=${ROLLOUT_SECONDS}s`]);
const instance = (name: string): string => `app.kubernetes.io/instance=${name}`;

type Build = (chart: Chart) => unknown;

function objectsOf(build: Build): any[] {
  const chart = new Chart(newApp(), 'snapshots', { namespace: NAMESPACE });
  build(chart);
  // the test scrapes the metrics itself, and needs no Prometheus Operator
  return objectsIn(chart).filter(({ apiVersion }) => !apiVersion.startsWith('monitoring.'));
}

/** Applies a chart, and returns the names of the pods of `name` when `count` are ready. */
async function deploy(name: string, count: number, build: Build): Promise<string[]> {
  await apply(JSON.stringify({ apiVersion: 'v1', kind: 'List', items: objectsOf(build) }));
  return waitFor(`the pods of ${name}`, ROLLOUT_SECONDS, async () => {
    const ready = (await list('pods', `${instance(name)},app.kubernetes.io/component in (stateful,worker)`)).filter(isReady);
    return ready.length === count && ready.map(({ metadata }) => metadata.name);
  });
}

async function queueOn(node: number, backup?: string): Promise<Build> {
  const nodeSelector = { [HOSTNAME]: (await list('nodes')).at(node)!.metadata.labels![HOSTNAME] };
  return (chart) => new StatefulApp(chart, 'queue', {
    ...PROGRAM,
    members: MEMBERS.length,
    volumes: { '/data': Volume.perPod(size, { storageClass }) },
    scheduling: { nodeSelector },
    backup: { ...BACKUP, metrics: Metrics.prometheus(), drill: { command: ['grep', 'queue-', '/restore/data/note'], storageClass } },
    restoreFrom: backup === undefined ? undefined : { backup },
  });
}

const deployQueue = async (node: number, backup?: string) => deploy('queue', MEMBERS.length, await queueOn(node, backup));

const deployFolder = (name: string, backup?: string): Promise<string[]> => deploy(name, 1, (chart) => {
  const folder = new PersistentFolder(chart, 'folder', { name, size, storageClass, restoreFrom: backup === undefined ? undefined : { backup } });
  new Worker(chart, name, { ...PROGRAM, singleton: true, volumes: { '/data': Volume.claim(folder) } });
  const drill = { image: LOAD_IMAGE, command: ['test', '!', '-e', '/restore/damaged'], storageClass };
  new FolderBackup(chart, 'backup', { folder, backup: { ...BACKUP, drill, store: BackupStore.snapshots() } });
});

describe('volume snapshots', () => {
  let backup: string;

  afterAll(() => kubectl(['delete', 'statefulsets,deployments,cronjobs,jobs,pvc', '-l', 'app.kubernetes.io/instance in (queue,files,copy)']));

  scenarioWithSnapshots('a backup replaces the expired one, and keeps one that is exempt', async () => {
    await deployQueue(-1);
    expect(await runSection('Back up now')).toContain('-data-1');
    const [exempt] = await backupsOf('queue');
    await runSection('Retention', exempt);
    await backUp('queue');
    await inMembers('echo "$HOSTNAME" > /data/note');
    const started = Date.now();
    backup = await backUp('queue');
    print(70, `backup of 2 members: ${((Date.now() - started) / 1000).toFixed(0)} s`);
    expect(await backupsOf('queue')).toEqual([exempt, backup]);
    expect(await inMembers('cat /data/state')).toEqual(['thawed', 'thawed']);
    await runSection('Delete a backup', exempt);
  });

  scenarioWithSnapshots('the drill verifies each member, and leaves no volumes', async () => {
    const started = Date.now();
    expect(await runSection('Test a restore: the drill')).toMatch(new RegExp(`-data-0[^]*-data-1[^]*${backup} is restored and verified`));
    print(70, `drill of 2 members: ${((Date.now() - started) / 1000).toFixed(0)} s`);
    await waitFor('the deletion of its claims', ROLLOUT_SECONDS, async () => (await list('pvc')).length === MEMBERS.length);
  });

  scenarioWithSnapshots('a failed hook is reported, and leaves no frozen member and no partial backup', async () => {
    await shell('queue-1', 'touch /tmp/fail');
    expect(await runJob('queue-backup')).toMatch(/`before` failed in queue-1: .*\b3\b/);
    expect(await inMembers('cat /data/state')).toEqual(['thawed', 'thawed']);
    expect(await backupsOf('queue')).toEqual([backup]);
    expect(await runSection('Status and alerts')).toMatch(/backup\.failure[^]*BackupSucceeded[^]*BackupFailed/);
    expect(await exec('deployment/queue-backup-metrics', ['python3', '-c', SCRAPE])).toMatch(/backup_failed 1[^]*drill_failed 0/);
  });

  scenarioWithSnapshots('a restore into existing claims is rejected', async () => {
    await inMembers('echo later > /data/note');
    await expect(deployQueue(-1, backup)).rejects.toThrow(/\(Invalid\)[^]*PersistentVolumeClaim/);
    await rolledOut();
    expect(await inMembers('cat /data/note')).toEqual(['later', 'later']);
  });

  scenarioWithSnapshots('no member starts if the restored claims are applied after the StatefulSet', async () => {
    await runSection('Restore');
    await applyClaimsLast(objectsOf(await queueOn(-1, backup)));
    for (const pod of MEMBERS) {
      await waitFor(`the refusal of ${pod}`, ROLLOUT_SECONDS, async () =>
        (await kubectl(['logs', pod, '-c', 'check-restored-claims'])).includes('has no files'));
      expect((await get(`pod/${pod}`)).status.phase).toBe('Pending');
    }
  });

  scenarioWithSnapshots('each member is restored on another node, and the source doesn\'t expire', async () => {
    const before = await get('pod/queue-0');
    await runSection('Restore');
    const started = Date.now();
    await deployQueue(-2, backup);
    print(70, `restore of 2 members on another node: ${((Date.now() - started) / 1000).toFixed(0)} s`);
    const restored = await get('pod/queue-0');
    expect(restored.spec.nodeName).not.toBe(before.spec.nodeName);
    expect(await inMembers('cat /data/note /data/state')).toEqual(MEMBERS.map((pod) => `${pod}\nfrozen & synced`));
    await deployQueue(-2, backup);
    await deployQueue(-2);
    await rolledOut();
    const next = await backUp('queue');
    expect(await backupsOf('queue')).toEqual([backup, next]);
    expect(await inMembers('cat /data/note')).toEqual(MEMBERS);
  });

  scenarioWithSnapshots('a PersistentFolder is restored under another name, and its drill finds damaged data', async () => {
    const [pod] = await deployFolder('files');
    await shell(pod, 'echo upload > /data/note; touch /data/damaged');
    const [copy] = await deployFolder('copy', await backUp('files'));
    expect(await shell(copy, 'cat /data/note /data/state')).toBe('upload\nfrozen & synced');
    expect(await shell(pod, 'cat /data/state')).toBe('thawed');
    expect(await runJob('files-drill')).toContain('drill failed: the verification of files-');
  });
});
