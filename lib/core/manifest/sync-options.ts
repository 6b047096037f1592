import type { ApiObjectMetadata } from 'cdk8s';

/** Argo CD has all options of an object in this one annotation. */
export const SYNC_OPTIONS = 'argocd.argoproj.io/sync-options';
/** The options with which an object outlives its removal, and its Application. */
export const PROTECTION = 'Prune=false,Delete=false';

/**
 * Restores the protection of data that a user has overwritten by setting an unrelated option.
 * A value with `Prune=` or `Delete=`, or none at all, is a decision, and remains.
 */
export function withProtection(manifest: any, original?: ApiObjectMetadata): any {
  const given = manifest.metadata?.annotations?.[SYNC_OPTIONS];
  if (!original?.annotations?.[SYNC_OPTIONS]?.includes(PROTECTION) || !given || /\b(Prune|Delete)=/.test(given)) {
    return manifest;
  }
  const annotations = { ...manifest.metadata.annotations, [SYNC_OPTIONS]: `${PROTECTION},${given}` };
  return { ...manifest, metadata: { ...manifest.metadata, annotations } };
}
