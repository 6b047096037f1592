import type { KubeObject } from '../../objects';
import { differences } from '../differences';
import { Finding, finding } from '../finding';
import { componentOf, isOfMembers } from '../library-objects';
import { ObjectSet, idFor, namespaceOf } from '../object-set';
import { mapsIn } from '../references';
import type { Change, Update } from '../update';

/** Changes of `restoreFrom` and `backup.passphrase` that an existing database or broker doesn't follow. */
export function* backups({ type, before, after, status }: Change, update: Update): Iterable<Finding> {
  if (type !== 'StatefulSet') {
    return;
  }
  const [old, next] = [update.before, update.after].map((objects) => configOf(after, objects));
  // a restore that has failed uses the corrected source
  const mayHaveData = status === undefined || status.readyReplicas > 0;
  if (mayHaveData && isIgnored(old.restoreFrom, next.restoreFrom)) {
    yield finding('change-ignored', after, 'restoreFrom applies only to a cluster without data, so nothing is restored',
      { solution: 'restore into a cluster with another name (docs/how-to/restore.md)' });
  }
  const [from, to] = [old, next].map(({ backup }) => backup?.location);
  const isSamePath = from && to && ['endpoint', 'bucket', 'path'].every((field) => from[field] === to[field]);
  const hasHibernated = !mayHaveData && before.spec.replicas === 0;
  if (hasHibernated && isSamePath && isIgnored(old.restoreFrom, next.restoreFrom)) {
    yield finding('change-ignored', after, 'restoreFrom has no effect while backup.path has the backups of this cluster',
      { solution: 'to restore another state than the latest, also set a backup.path that is still empty' });
  }
  if (mayHaveData && from && to && !isSamePath) {
    yield finding('backup-missing', after, 'the backups move to another place, and autoRecover no longer finds the earlier backups',
      { severity: 'note', solution: 'keep the previous place until the new one has all the backups that you need' });
  }
  if ((mayHaveData || hasHibernated) && isSamePath && !from.passphraseFile !== !to.passphraseFile) {
    const change = to.passphraseFile ? 'added' : 'removed';
    yield finding('backups-stopped', after, `backup.passphrase is ${change}, and a path keeps its encryption, so backups stop`,
      { solution: 'set another backup.path, or another prefix of the store, in the same apply. Keep the old path as long as you may need its backups' });
  }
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
  const members = { ...workload, metadata: { ...workload.metadata, name: workload.metadata.labels['app.kubernetes.io/instance'] } };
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
