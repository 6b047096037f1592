import {
  KubeObject, ObjectSet, componentOf, differences, idFor, isOfMembers, mapsIn, namespaceOf, podTemplateOf,
} from '../../objects';
import { claimTemplatesOf } from '../claims';
import { Finding, finding } from '../finding';
import type { Change, Update } from '../update';

const INSTANCE = 'app.kubernetes.io/instance';

/** Changes of `restoreFrom` and `backup` that an existing database, broker or volume doesn't follow, or that cost backups. */
export function* backups(change: Change, update: Update): Iterable<Finding> {
  if (change.type === 'StatefulSet' || (change.type === 'PersistentVolumeClaim' && componentOf(change.after) === 'files')) {
    const [old, next] = [update.before, update.after].map((objects) => configOf(change.after, objects));
    yield* restoreSource(change, update, old, next);
    yield* backupPath(change, update, old.backup, next.backup);
  }
}

function* restoreSource({ before, after, status }: Change, update: Update, old: any, next: any): Iterable<Finding> {
  if (!isIgnored(old.restoreFrom, next.restoreFrom)) {
    return;
  }
  const isStopped = before.spec.replicas === 0;
  // a drill and a copy of the past also have claims with the label of the cluster
  const isOfMember = ({ metadata: { name, deletionTimestamp } }: KubeObject): boolean => !deletionTimestamp
    && claimTemplatesOf(before).some(({ metadata }) => name.startsWith(`${metadata.name}-${before.metadata.name}-`));
  const hasData = isStopped
    ? ofInstance(after, update.before, 'PersistentVolumeClaim').some(isOfMember)
    : status === undefined || status.readyReplicas > 0;
  // a restore that has failed uses the corrected source
  const isRestoring = !isStopped && old.restoreFrom !== undefined;
  if (hasData) {
    yield finding('restore-ignored', after, 'restoreFrom applies only to a cluster without data, so nothing is restored',
      { solution: 'restore into a cluster with another name (docs/how-to/restore.md)' });
  } else if (!isRestoring && isSamePath(old.backup, next.backup)) {
    yield finding('restore-ignored', after, 'restoreFrom has no effect while backup.path has the backups of this cluster',
      { solution: 'to restore another state than the latest, also set a backup.path that is still empty' });
  }
}

function* backupPath({ after, status }: Change, update: Update, old: any, next: any): Iterable<Finding> {
  const [wasRunning, isRunning] = [update.before, update.after].map((objects) => ofInstance(after, objects, 'CronJob')
    .some((job) => componentOf(job) === 'backup' && !job.spec.suspend));
  if (wasRunning && !isRunning && after.spec.replicas !== 0) {
    yield finding('backups-stopped', after, 'backup is removed or suspended, so later changes of the data have no backup',
      { solution: 'keep backup, unless the data can be rebuilt' });
  }
  if (!isSamePath(old, next)) {
    yield* old && next && (status === undefined || status.readyReplicas > 0 || status.phase === 'Bound') ? [
      finding('backup-missing', after, 'the backups move to another place, and autoRecover no longer finds the earlier backups',
        { severity: 'note', solution: 'keep the previous place until the new one has all the backups that you need' }),
    ] : [];
    return;
  }
  for (const [prop, key] of [['days', 'retentionDays'], ['count', 'retentionCount']].filter(([, one]) => (next[one] ?? 0) < old[one])) {
    yield finding('retention-weakened', after, `backup.retention.${prop} falls from ${old[key]} to ${next[key] ?? 0}, so older backups are deleted`,
      { solution: 'keep the retention, or set another backup.path, which leaves the old backups alone' });
  }
  const [from, to] = [old, next].map(({ location }, i) =>
    location.passphraseFile && secretAt(location.passphraseFile, after, [update.before, update.after][i]));
  if (from !== to) {
    const change = from === undefined ? 'is added' : to === undefined ? 'is removed' : 'names another Secret';
    yield finding('backups-stopped', after, `backup.passphrase ${change}, and a path keeps its encryption, so backups stop`,
      { solution: 'set another backup.path, or another prefix of the store, in the same apply. Keep the old path as long as you may need its backups' });
  }
}

function isSamePath(old: any, next: any): boolean {
  return Boolean(old && next) && ['endpoint', 'bucket', 'path'].every((field) => old.location[field] === next.location[field]);
}

function ofInstance(members: KubeObject, objects: ObjectSet, ...types: string[]): KubeObject[] {
  return objects.ofType(...types)
    .filter((object) => namespaceOf(object) === namespaceOf(members) && object.metadata.labels?.[INSTANCE] === members.metadata.name);
}

/** Returns the name of the Secret whose key the pods of a cluster have in a file. */
function secretAt(file: string, members: KubeObject, objects: ObjectSet): string {
  return ofInstance(members, objects, 'StatefulSet', 'Deployment', 'CronJob')
    .flatMap((workload) => mapsIn(podTemplateOf(workload)?.spec?.volumes)).flatMap(({ projected }) => mapsIn(projected?.sources))
    .find(({ secret }) => mapsIn(secret?.items).some(({ path }) => file.endsWith(`/${path}`)))?.secret.name ?? '';
}

/** Whether a ConfigMap changes only in a `restoreFrom` that running members don't read. */
export function changesOnlyRestore({ before, after }: Change): boolean {
  const [{ restoreFrom: from, ...old }, { restoreFrom: to, ...next }] = [before, after].map(configIn);
  return isIgnored(from, to) && differences(old, next).length === 0;
}

/** Whether members or their controller stop using a location in an object store. */
export function changesStore(workload: KubeObject, { before, after }: Update): boolean {
  if (!isOfMembers(workload) && componentOf(workload) !== 'controller') {
    return false;
  }
  const members = { ...workload, metadata: { ...workload.metadata, name: workload.metadata.labels!['app.kubernetes.io/instance'] } };
  const [old, next] = [before, after].map((objects) => configOf(members, objects));
  return ['backup', 'restoreFrom'].some((prop) => old[prop] && differences(old[prop].location, next[prop]?.location).length > 0);
}

/** Whether new members start with the data of a backup or a snapshot. */
export function hasRestoreSource(members: KubeObject, objects: ObjectSet): boolean {
  return configOf(members, objects).restoreFrom !== undefined
    || mapsIn(members.spec.volumeClaimTemplates).some(({ spec }) => spec?.dataSource);
}

/** A standby reads its source until it is promoted. */
function isIgnored(old: any, next: any): boolean {
  return Boolean(next) && !old?.standby && differences(old, next).length > 0;
}

function configOf(members: KubeObject, objects: ObjectSet): any {
  return configIn(objects.get(idFor('ConfigMap', namespaceOf(members), `${members.metadata.name}-backup-config`)));
}

function configIn(configMap: KubeObject | undefined): any {
  try {
    const isOfLibrary = componentOf(configMap!) && configMap!.metadata.name.endsWith('-backup-config');
    return isOfLibrary ? { ...JSON.parse(configMap!.data['config.json']) } : {};
  } catch {
    return {};
  }
}
