import type { KubeObject } from '../../objects';

/** The field manager with which a controller scales its StatefulSet. See `recall.py`. */
export const RECALL_MANAGER = 'cdk8s-patterns-recall';

/** Returns the index of the controller's entry in `managedFields` if it makes a server-side apply of the manifest fail. */
export function recallConflict(manifest: KubeObject, live?: KubeObject): number | undefined {
  const entries = live?.metadata.managedFields;
  const index = Array.isArray(entries) ? entries.findIndex((entry) => entry?.manager === RECALL_MANAGER) : -1;
  const replicas = manifest.spec?.replicas ?? live?.spec?.replicas;
  return index >= 0 && replicas !== live?.spec?.replicas ? index : undefined;
}
