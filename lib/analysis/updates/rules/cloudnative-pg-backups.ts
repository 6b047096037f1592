import { KubeObject, ObjectSet, commandLine, idFor, mapsIn, namespaceOf } from '../../objects';
import { Finding, finding } from '../finding';
import type { Change, Update } from '../update';
import { CNPG_CLUSTER } from './cloudnative-pg';

/**
 * A running cluster that archives to a new place. `immediate` of a ScheduledBackup applies only when that is created,
 * and doesn't wait until the instances have the sidecar of the plugin.
 *
 * @see https://github.com/cloudnative-pg/cloudnative-pg/pull/11032
 */
export function* cloudNativePgBackups({ type, before, after }: Change, update: Update): Iterable<Finding> {
  const archiver = type === CNPG_CLUSTER ? archiverOf(after) : undefined;
  if (archiver === undefined) {
    return;
  }
  const isNew = archiverOf(before) === undefined;
  const [from, to] = [archiveOf(before, update.before), archiveOf(after, update.after)];
  if (from === undefined || to!.some((part, i) => part && from[i] && part !== from[i])) {
    const { name, namespace } = after.metadata;
    // kubectl takes no options before the name of its plugin
    const command = commandLine('kubectl', 'cnpg', 'backup', name, '--method=plugin', `--plugin-name=${archiver.name}`,
      ...namespace ? ['-n', namespace] : []);
    yield finding('backup-missing', after, 'its new WAL archive may have no base backup to restore until the next scheduled one',
      { solution: `when all instances are updated, run ${command}` });
  }
  if (isNew && after.spec.primaryUpdateMethod === 'switchover' && after.spec.instances > 1) {
    yield finding('rollout-blocked', after, 'with a new WAL archiver, the switchover of CloudNativePG 1.29.0 and 1.29.1 never ends',
      { solution: 'update the operator to its latest patch release first' });
  }
}

function archiverOf({ spec }: KubeObject): any {
  return mapsIn(spec.plugins).find(({ enabled, isWALArchiver }) => isWALArchiver && enabled !== false);
}

/** Returns the parts of the archive's address. Those of an ObjectStore outside of the manifests are undefined. */
function archiveOf(cluster: KubeObject, objects: ObjectSet): unknown[] | undefined {
  const plugin = archiverOf(cluster);
  const store = plugin
    ? objects.get(idFor('ObjectStore.barmancloud.cnpg.io', namespaceOf(cluster), plugin.parameters?.barmanObjectName))?.spec?.configuration
    : cluster.spec.backup?.barmanObjectStore;
  const serverName = plugin?.parameters?.serverName ?? store?.serverName ?? cluster.metadata.name;
  return plugin || store ? [serverName, store?.destinationPath, store && `endpoint ${store.endpointURL}`] : undefined;
}
