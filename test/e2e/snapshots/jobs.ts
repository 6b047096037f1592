import { spawnSync } from 'node:child_process';
import { KubeObject, apply, get, kubectl, list, waitFor } from '../helpers/cluster';
import { documentedCommands, runDocumented } from '../helpers/documented-commands';
import { scenarioIf } from '../helpers/scenario';
import { ROLLOUT_SECONDS } from '../helpers/time-budgets';

/** The name of a VolumeSnapshotClass, and of a StorageClass of the same driver whose volumes any node can mount. */
export const SNAPSHOT_CLASS = process.env.E2E_SNAPSHOT_CLASS ?? 'csi';
export const BACKUP_LABEL = 'cdk8s-patterns/backup';

export const HAS_SNAPSHOTS = spawnSync(process.env.KUBECTL ?? 'kubectl', ['get', `volumesnapshotclass/${SNAPSHOT_CLASS}`]).status === 0;

export const scenarioWithSnapshots = (name: string, body: () => Promise<void>): void =>
  scenarioIf(HAS_SNAPSHOTS, `there is no VolumeSnapshotClass ${SNAPSHOT_CLASS}`, name, body);

/** Runs the commands of a section of the docs, with the name of a backup or a database instead of the example's. */
export function runSection(heading: string, name = ''): Promise<string> {
  const blocks = documentedCommands('how-to/volume-snapshots.md', heading);
  expect(blocks).not.toEqual([]);
  return runDocumented(blocks.map((block) => block.replace(/queue-20261124-060000|stock/g, name)));
}

/** Applies the claims of a restore after the StatefulSet has created its own, as can happen with Flux. */
export async function applyClaimsLast(objects: any[]): Promise<void> {
  const applyAll = (items: any[]) => apply(JSON.stringify({ apiVersion: 'v1', kind: 'List', items }));
  const claims = objects.filter(({ kind }) => kind === 'PersistentVolumeClaim');
  await applyAll(objects.filter((object) => !claims.includes(object)));
  await waitFor('empty claims', ROLLOUT_SECONDS, () =>
    Promise.all(claims.map((one) => get(`pvc/${one.metadata.name}`))));
  await expect(applyAll(claims)).rejects.toThrow('Error from server (Invalid)');
}

/** Runs the backup or the drill until its first attempt has ended, and returns its log. */
export async function runJob(cronJob: string): Promise<string> {
  await kubectl(['create', 'job', `--from=cronjob/${cronJob}`, 'now']);
  try {
    await waitFor(`the end of ${cronJob}`, ROLLOUT_SECONDS, async () => {
      const { status } = await get('job/now');
      return Boolean(status.succeeded || status.failed);
    });
    return await kubectl(['logs', 'job/now']);
  } finally {
    await kubectl(['delete', 'job/now', '--cascade=foreground']);
  }
}

/** Takes a backup, and returns its name. */
export async function backUp(name: string): Promise<string> {
  const log = await runJob(`${name}-backup`);
  expect(log).toContain('is complete');
  return /(\S+) is complete/.exec(log)![1];
}

/** The backups that exist and aren't being deleted, the oldest first. */
export async function backupsOf(name: string): Promise<string[]> {
  const snapshots: KubeObject[] = await list('volumesnapshots', BACKUP_LABEL);
  const backups = snapshots.filter(({ metadata }) => !metadata.deletionTimestamp).map(({ metadata }) => metadata.labels![BACKUP_LABEL]);
  return [...new Set(backups)].filter((backup) => backup.startsWith(`${name}-`)).sort();
}
