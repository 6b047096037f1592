import type { KubeObject } from './kube-object';

const PREFIX = 'cdk8s-patterns/';
/** The annotation of a StatefulSet with the digest of what was applied. */
export const DECLARED = `${PREFIX}declared`;
/** Replaces `DECLARED` on a StatefulSet whose controller reports in a ConfigMap (reports.py). */
export const DECLARATION = `${PREFIX}declaration`;

/** Returns the name of that ConfigMap. */
export const reportsName = (statefulSet: string): string => `${statefulSet}-status`;

/** Returns the reports of a StatefulSet's controller as annotations, wherever they are stored. */
export function reportsOf({ metadata }: KubeObject, configMap?: KubeObject): { [annotation: string]: string } {
  const { annotations = {}, uid } = metadata;
  if (annotations[DECLARATION] === undefined) {
    return annotations;
  }
  const stored: { [key: string]: string } = configMap?.data ?? {};
  // a controller that has never read the StatefulSet reports only why, and without the UID
  const data = (stored['statefulset-uid'] ?? uid) === uid ? stored : {};
  const reports = Object.entries(data).map(([key, value]) => [`${PREFIX}${key}`, value]);
  return { ...Object.fromEntries(reports), [DECLARED]: annotations[DECLARATION] };
}
