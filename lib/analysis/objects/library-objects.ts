import { KubeObject } from './kube-object';
import { LIBRARY_MARK, MANAGED_BY } from './library-mark';
import { ObjectSet, idFor, namespaceOf } from './object-set';
import { parseQuantity } from './parse-quantity';
import { containersOf, podTemplateOf } from './pod-template';

/** The annotation of a StatefulSet with the `size` and the `maxSize` of the claims of each template, as JSON. */
export const EXPANSION = 'cdk8s-patterns/expansion';
/** The sidecar that measures the volumes. */
export const USAGE_SIDECAR = 'volume-usage';
/** The annotation of a hibernated StatefulSet, with its number of members. */
export const HIBERNATED = 'cdk8s-patterns/hibernated';
/** The annotation of a StatefulSet whose controller deletes the claims of removed members, with the value `Delete`. */
export const WHEN_SCALED = 'cdk8s-patterns/when-scaled';
/** The annotation of a StatefulSet with several databases, with the first declared one. Its configuration sorts them. */
export const FIRST_DATABASE = 'cdk8s-patterns/first-database';
/** The annotation of a workload with the keys that it needs of each `AppSecret.existing`, as JSON. */
export const DECLARED_SECRETS = 'cdk8s-patterns/secret-keys';
/** The init container in which a `Migration` with `after` waits. */
export const AWAIT_ROLLOUT = 'await-rollout';
/** The init container in which a `Migration` waits. */
export const AWAIT_SERVERS = 'await-servers';
/** The container that opens the gate after a `Migration` with `before`. */
export const RECORD_MIGRATION = 'record-migration';
/** The names of the volumes by which a Job mounts the Secrets that it backs up begin with it. */
export const SECRET_VOLUME = 'backed-up';

/** Returns the sizes to which the claims of a template are expanded. */
export function expansionOf({ metadata }: KubeObject, template: string): { size: string; maxSize?: string } | undefined {
  try {
    const declared = JSON.parse(metadata.annotations?.[EXPANSION] ?? '{}')[template];
    return parseQuantity(declared?.size) === undefined ? undefined : declared;
  } catch {
    return undefined;
  }
}

/** Returns the role of a workload that this library has rendered: `web`, `database`, `controller`, … */
export function componentOf(object: KubeObject): string | undefined {
  return isOfLibrary(object) ? object.metadata.labels!['app.kubernetes.io/component'] : undefined;
}

/**
 * Pods lack the mark, and so do stored objects in the format of d211080. Helm overwrites `managed-by` of an object, but
 * not that of its pods.
 */
function isOfLibrary(object: KubeObject): boolean {
  const manager = object.metadata.labels?.[MANAGED_BY];
  const ofPods = podTemplateOf(object)?.metadata?.labels?.[MANAGED_BY];
  return object.metadata.labels?.[LIBRARY_MARK] !== undefined || manager === 'cdk8s'
    || (manager === 'Helm' && (isVersioned(object) || ofPods === 'cdk8s'));
}

/** Whether a workload is one of this library's reconcile loops, which have no data and serve no client. */
export function isController(object: KubeObject): boolean {
  return ['backups', 'controller', 'expansion', 'import'].includes(componentOf(object)!);
}

/** Whether this library has rendered an object for the members of a database, a broker or a key-value store. */
export function isOfMembers(object: KubeObject): boolean {
  return ['database', 'broker', 'key-value-store'].includes(componentOf(object)!);
}

/** Whether the controller of this library restarts and removes the members of a StatefulSet. */
export function hasController(object: KubeObject, objects: ObjectSet): boolean {
  const controller = objects.get(idFor('Deployment', namespaceOf(object), `${object.metadata.name}-controller`));
  return object.kind === 'StatefulSet' && controller !== undefined && componentOf(controller) === 'controller';
}

/** Whether a ConfigMap is named by its content, and remains for rollbacks. */
export function isVersioned({ metadata }: KubeObject): boolean {
  return metadata.labels?.['cdk8s-patterns/versioned'] !== undefined;
}

/** Whether a ConfigMap has one version of the configuration of a controller. */
export function isControllerConfig(object: KubeObject): boolean {
  return isVersioned(object) && componentOf(object) === 'controller';
}

/** Whether a Job is a `Migration` that starts after a rollout. */
export function followsRollout({ spec }: KubeObject): boolean {
  return containersOf(spec.template?.spec).some(({ name }) => name === AWAIT_ROLLOUT);
}

/** Returns a pod template as the controller compares it. See `revisions.py`. */
export function withoutHookPrograms(template: unknown): unknown {
  return JSON.parse(JSON.stringify(template).replace(/-(member|python)-programs-d[0-9a-f]{9}-d[0-9a-f]{9}"/g, '"'));
}

/** Returns the names of the Secrets that a Job or a controller generates from a ConfigMap. */
export function generatedSecretNames(configMap: KubeObject): string[] {
  try {
    const { 'secrets.json': ofJob = '[]', 'want.json': ofController = '{}' } = (componentOf(configMap) && configMap.data) ?? {};
    const { certificate } = JSON.parse(ofController);
    const names = JSON.parse(ofJob).map(({ name }: any) => name);
    return [...names, ...certificate ? [certificate.secretName, certificate.authority] : []].map(String);
  } catch {
    return [];
  }
}

/** Whether an object is the ReplicaSet that runs a first backup, or restores a volume. It repeats a CronJob, and serves no client. */
export function isBackupPod({ kind, metadata }: KubeObject): boolean {
  return kind === 'ReplicaSet' && /-backup(-\d+)?-now$/.test(metadata.name);
}

/** Returns the Secrets that a workload mounts only to back them up. */
export function backedUpSecrets(workload: KubeObject): string[] {
  const volumes: any[] = componentOf(workload) === 'backup' ? podTemplateOf(workload)?.spec?.volumes ?? [] : [];
  return volumes.filter(({ name }) => name.startsWith(SECRET_VOLUME)).flatMap(({ secret }) => secret?.secretName ?? []);
}
