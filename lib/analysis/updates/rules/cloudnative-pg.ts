import { KubeObject, differs, idFor, namespaceOf, typeOf } from '../../objects';
import { growth } from '../claims';
import { Finding, finding, kubectl, listed } from '../finding';
import { versionOf } from '../products';
import type { Change, Update } from '../update';

/** The type of a PostgreSQL cluster of CloudNativePG. */
export const CNPG_CLUSTER = 'Cluster.postgresql.cnpg.io';

/** The fields that are part of the pods. @see https://cloudnative-pg.io/documentation/current/rolling_update/ */
const IN_POD = [
  'imageName', 'imageCatalogRef', 'resources', 'affinity', 'topologySpreadConstraints', 'env', 'envFrom', 'stopDelay', 'plugins', 'monitoring.tls',
  'projectedVolumeTemplate', 'ephemeralVolumesSizeLimit', 'schedulerName', 'postgresql.shared_preload_libraries', 'postgresql.extensions',
];
/** Common parameters that PostgreSQL reads only at its start. */
const AT_START = [
  'shared_buffers', 'huge_pages', 'wal_buffers', 'wal_level', 'max_connections', 'max_wal_senders', 'max_replication_slots', 'max_worker_processes',
  'max_prepared_transactions', 'max_locks_per_transaction', 'track_commit_timestamp',
];

const invalid = (cluster: KubeObject, field: string, problem: string, solution: string) => finding('invalid-update', cluster, `${field} ${problem}`, { field, solution });

/** What the operator and the webhook of CloudNativePG do with a change. */
export function* cloudNativePg(change: Change): Iterable<Finding> {
  const { type, before, after } = change;
  if (type === 'Database.postgresql.cnpg.io' && after.spec.ensure === 'absent' && before.spec.ensure !== 'absent') {
    yield finding('data-removed', after, 'ensure: absent drops the database', { solution: 'take a backup first' });
  }
  if (type === 'Pooler.postgresql.cnpg.io' && differs(before, after, 'spec.template')) {
    yield finding('restart', after, 'the operator replaces the pods, which closes their connections');
  }
  if (type === CNPG_CLUSTER) {
    yield* storage(change, 'storage');
    yield* storage(change, 'walStorage');
    yield* instances(change);
    yield* restarts(change);
    const [old, next] = [before, after].map(({ spec }) => Object.values(spec.bootstrap ?? {})[0] as any);
    if (['database', 'owner'].some((name) => old?.[name] && next?.[name] && old[name] !== next[name])) {
      yield finding('reference-broken', after, 'the database or owner in spec.bootstrap changes, but the server and its Secret keep the previous names',
        { solution: 'keep both, and add a Database' });
    } else if (change.fields.some((field) => field.startsWith('spec.bootstrap'))) {
      yield finding('change-ignored', after, 'spec.bootstrap applies only to a new cluster', { solution: 'create a Cluster with another name, or make the change with SQL' });
    }
  }
}

/** New clusters that take the name of a StatefulSet. */
export function cloudNativePgNames({ added, before }: Update): Finding[] {
  return added.filter((object) => typeOf(object) === CNPG_CLUSTER && before.get(idFor('StatefulSet', namespaceOf(object), object.metadata.name)))
    .map((cluster) => finding('volume-replaced', cluster, 'it takes the Role and the pod names of the StatefulSet with its name, but not the data',
      { solution: 'give it another name, and import the data (docs/how-to/cloudnative-pg-migration.md)' }));
}

function* storage({ before, after }: Change, name: string): Iterable<Finding> {
  const volumes = [before.spec[name], after.spec[name]];
  if (!volumes[0] || !volumes[1]) {
    yield* volumes[0] ? [invalid(after, `spec.${name}`, 'can\'t be removed', 'keep it, or restore a backup into a new Cluster')] : [];
    return;
  }
  const [from, to] = volumes.map(({ size, pvcTemplate }) => size ?? pvcTemplate?.resources?.requests?.storage);
  if (growth(from, to) < 0) {
    yield invalid(after, `spec.${name}.size`, `can't shrink from ${from} to ${to}`, 'keep it, or restore a backup into a new Cluster');
  } else if (growth(from, to) > 0) {
    yield finding('volume-expanded', after, `spec.${name} grows from ${from} to ${to}, if its StorageClass has allowVolumeExpansion`);
  }
  if (new Set(volumes.map(({ storageClass, pvcTemplate }) => storageClass ?? pvcTemplate?.storageClassName)).size > 1) {
    yield finding('change-ignored', after, `existing volumes of spec.${name} keep their StorageClass`,
      { solution: 'after the apply, replace one replica after the other, then switch over', commands: [kubectl('describe', after)] });
  }
}

function* instances({ before, after }: Change): Iterable<Finding> {
  const [from, to] = [before.spec.instances, after.spec.instances];
  if (to <= (after.spec.postgresql?.synchronous?.number ?? after.spec.maxSyncReplicas) && to < from) {
    yield invalid(after, 'spec.instances', 'must be greater than the number of synchronous replicas', 'lower that number in the same apply');
  } else if (to < from) {
    yield finding('claims-deleted', after, `it is scaled from ${from} to ${to}, and the operator deletes the volumes of the removed replicas${to === 1 ? ', so one copy of the data remains' : ''}`,
      { severity: to === 1 ? 'error' : 'warning', solution: 'check that the remaining instances and the backups are healthy', commands: [kubectl('describe', after)] });
  } else if (to > from) {
    yield finding('scaled', after, `it is scaled from ${from} to ${to}`);
  }
  const [wasHibernated, isHibernated] = [before, after].map(({ metadata }) => metadata.annotations?.['cnpg.io/hibernation'] === 'on');
  if (isHibernated && !wasHibernated) {
    yield finding('pods-stopped', after, 'hibernation stops all instances, and keeps their volumes', { solution: 'stop its clients first' });
  } else if (wasHibernated && !isHibernated) {
    yield finding('scaled', after, `it wakes from hibernation with ${to} instances`);
  }
}

function* restarts({ before, after }: Change): Iterable<Finding> {
  const [from, to] = [before, after].map(({ spec }) => spec.imageCatalogRef?.major ?? versionOf(spec.imageName)?.[0]);
  const changes = (field: string) => differs(before.spec, after.spec, field);
  const changed = [
    ...[...IN_POD, ...AT_START.map((name) => `postgresql.parameters.${name}`)].filter(changes),
    ...!before.spec.walStorage && after.spec.walStorage ? ['walStorage'] : [],
  ];
  if (to < from) {
    yield invalid(after, after.spec.imageName ? 'spec.imageName' : 'spec.imageCatalogRef', `can't go back from PostgreSQL ${from} to ${to}`, 'import the data into a new Cluster');
  } else if (to > from) {
    yield finding('major-version', after, `the operator stops all instances, and runs pg_upgrade from PostgreSQL ${from} to ${to}, which can't be undone`,
      { solution: 'check that there is a recent backup, and apply in a maintenance window', commands: [kubectl('describe', after)] });
  } else if (after.spec.primaryUpdateMethod === 'switchover' && changes('imageName') && changes('postgresql.parameters')) {
    yield invalid(after, 'spec.imageName', 'can\'t change together with parameters, because primaryUpdateMethod is switchover', 'apply the image first, then the parameters');
  } else if (changed.length > 0) {
    yield finding('restart', after, `the operator restarts the instances, the primary last (changed: ${listed(changed)})`);
  } else if (changes('postgresql')) {
    yield finding('config-reloaded', after, 'the instances reload their configuration, and restart if a parameter requires it');
  }
}
