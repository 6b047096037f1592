import type { KubeObject } from './kube-object';

const PREFIX = 'cdk8s-patterns/';
/** The annotation of a StatefulSet with the digest of what was applied. */
export const DECLARED = `${PREFIX}declared`;
/** Replaces `DECLARED` on a StatefulSet whose controller reports in a ConfigMap (reports.py). */
export const DECLARATION = `${PREFIX}declaration`;

/** Returns the name of that ConfigMap. */
export const reportsName = (statefulSet: string): string => `${statefulSet}-status`;

/** What a controller reports about its StatefulSet. */
export interface Reports {
  /** The digest of the last apply. Without it, there is no controller. */
  readonly 'declared'?: string;
  /** The digest and the generation that the controller has finished. */
  readonly 'applied'?: string;
  /** JSON with the reason why an apply can't finish. */
  readonly 'apply-failed'?: string;
  readonly 'import'?: string;
  readonly 'import-status'?: string;
  /** Why it waits. */
  readonly 'why'?: string;
}

/** Returns the reports of a StatefulSet's controller. In the format 826254f0, they can be annotations. */
export function reportsOf({ metadata }: KubeObject, configMap?: KubeObject): Reports {
  const { annotations = {}, uid } = metadata;
  if (annotations[DECLARATION] === undefined) {
    return Object.fromEntries(Object.entries(annotations).filter(([key]) => key.startsWith(PREFIX))
      .map(([key, value]) => [key.slice(PREFIX.length), value]));
  }
  const stored: { [key: string]: string } = configMap?.data ?? {};
  // a controller that has never read the StatefulSet reports only why, and without the UID
  return { ...(stored['statefulset-uid'] ?? uid) === uid && stored, declared: annotations[DECLARATION] };
}
