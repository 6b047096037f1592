import { AppSecret, BackupStore, Peer, ReplicatedDatabaseProps } from '../../../lib';
import { apply, find, get, kubectl, waitFor } from '../helpers/cluster';
import { deletionOf } from '../helpers/backup-commands';
import { documentedCommands, runDocumented } from '../helpers/documented-commands';
import { rolled } from '../helpers/engine';
import { STORE, STORE_POD_PORT, STORE_SECRET, backupStore, installStoreSecret, newPrefix } from '../helpers/object-store';
import { METRICS } from '../helpers/prometheus';
import { primaryOf, startTools, synthDatabase } from './database-under-test';
import { valueOf } from './superuser';

export const SECONDS = 420;

export interface Location {
  readonly store: ReturnType<typeof backupStore>;
  readonly path: string;
  readonly passphrase: AppSecret;
}

/** The same store, without egress to it: only the NetworkPolicies differ. */
export const blockedStore = (): BackupStore =>
  BackupStore.s3({ ...STORE, credentials: STORE_SECRET, ca: STORE_SECRET, pods: Peer.pods({ app: 'absent' }), podPort: STORE_POD_PORT });

export const withBackup = (location: Location, props: Partial<ReplicatedDatabaseProps> = {}, name = 'orders'): string =>
  synthDatabase({}, { metrics: METRICS, backup: { ...location, differentialSchedule: '0 12 * * *', incrementalSchedule: '0 18 * * *', retention: { count: 2 } }, ...props }, name);

export const backupStatus = async (cluster = 'orders'): Promise<Record<string, string>> => (await get(`configmap/${cluster}-backup-status`)).data ?? {};

export const firstBackup = (cluster = 'orders', path = ''): Promise<string> => waitFor('the first backup', SECONDS, async () => {
  const { location, message } = JSON.parse((await backupStatus(cluster))['backup.success']);
  return location.endsWith(path) && message;
});

/** Adds `backup` to the running database or changes its path, and waits for its first backup. */
export async function enableBackups(): Promise<Location> {
  const location = { store: backupStore(), path: newPrefix(), passphrase: STORE_SECRET };
  await installStoreSecret();
  await apply(withBackup(location));
  await rolled();
  await startTools();
  await firstBackup('orders', location.path);
  return location;
}

/** Runs the commands of a section of the docs, in which the restored cluster is `orders-2`. One context stands for both Kubernetes clusters. */
export function runForCopy(page: string, heading: string): Promise<string> {
  const blocks = documentedCommands(page, heading).map((block) => block.replace(/orders-2/g, 'copy').replace(/\bbackups\b/g, 'object-store'));
  return runDocumented(['OLD=$(kubectl config current-context); NEW=$OLD', ...blocks]);
}

/** Runs a CronJob now, and returns the last line of its log. */
export async function runJob(cronJob: string, outcome: 'succeeded' | 'failed' = 'succeeded'): Promise<string> {
  const name = `manual-${Date.now()}`;
  await kubectl(['create', 'job', `--from=cronjob/${cronJob}`, name]);
  const status = await waitFor(`the Job of ${cronJob}`, SECONDS, async () => {
    const job = await get(`job/${name}`);
    return (job.status.succeeded ?? job.status.failed) && job.status;
  });
  const log = await kubectl(['logs', `job/${name}`]);
  await kubectl(['delete', 'job', name]);
  if (!status[outcome]) throw new Error(`expected that ${cronJob} ${outcome}: ${log}`);
  return log.trim().split('\n').pop()!;
}

/** Completes the current WAL segment, and returns its name. */
export async function switchWal(primary: string): Promise<string> {
  await valueOf(primary, 'select txid_current()');
  return valueOf(primary, 'select pg_walfile_name(pg_switch_wal() - 1)');
}

/** Completes the current WAL segment, waits until it is archived, and returns its name. */
export async function archiveNow(): Promise<string> {
  const primary = await primaryOf();
  const segment = await switchWal(primary);
  await waitFor(`${segment} in the archive`, SECONDS, async () => await valueOf(primary, 'select last_archived_wal from pg_stat_archiver') >= segment);
  return segment;
}

/** Deletes a database with its data and Patroni's state. Its Secrets and the shared programs remain. */
export async function deleteDatabase(name: string): Promise<void> {
  await runDocumented(deletionOf(name));
}

export const reportOf = (cluster: string, text: string): Promise<string> => waitFor(`the report "${text}"`, SECONDS, async () => {
  const why = (await find(`statefulset/${cluster}`))?.metadata.annotations?.['cdk8s-patterns/why'];
  if (!why?.includes(text)) throw new Error(`the annotation is: ${why}`);
  return why;
});
