import type { ApiObjectMetadata } from 'cdk8s';

/** Argo CD has all options of an object in this one annotation. */
export const SYNC_OPTIONS = 'argocd.argoproj.io/sync-options';
/** The options with which an object outlives its removal, and its Application. */
export const PROTECTION = 'Prune=false,Delete=false';

/**
 * Restores the protection that a user has overwritten by setting another option.
 * A value with `Prune=`, or none at all, is a decision, and remains.
 */
export function withProtection(manifest: any, original?: ApiObjectMetadata): any {
  const given = manifest.metadata?.annotations?.[SYNC_OPTIONS];
  const declared = original?.annotations?.[SYNC_OPTIONS];
  if (!declared?.includes('Prune=false') || !given || /\bPrune=/.test(given)) {
    return manifest;
  }
  const lost = declared.includes(PROTECTION) && !/\bDelete=/.test(given) ? PROTECTION : 'Prune=false';
  const annotations = { ...manifest.metadata.annotations, [SYNC_OPTIONS]: `${lost},${given}` };
  return { ...manifest, metadata: { ...manifest.metadata, annotations } };
}
