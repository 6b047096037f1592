import { KubeObject, typeOf } from '../objects';
import { idOf } from '../updates';
import type { ClusterView } from './cluster-view';

/** Jobs, claims and ConfigMaps are left out, because the library has them kept. */
const PRUNED = [
  'CronJob', 'DaemonSet', 'Deployment', 'HTTPRoute', 'Ingress', 'NetworkPolicy', 'Service', 'StatefulSet',
];

/**
 * Returns the objects that Argo CD or Flux has applied together with the source, and that the source lacks.
 * They may await their pruning, or the source may be only a part of the repository, so they decide no state.
 */
export function unpruned({ live, snapshot: { declared = [] } }: ClusterView): KubeObject[] {
  const applied = new Set(declared.flatMap((object) => live.get(idOf(object)) ?? []));
  const deliveries = new Set([...applied].flatMap((object) => deliveryOf(object) ?? []));
  return live.all.filter((object) => PRUNED.includes(typeOf(object)) && !object.metadata.ownerReferences)
    .filter((object) => !applied.has(object) && deliveries.has(deliveryOf(object)!));
}

/** Returns the name of an object's Application or Kustomization. */
function deliveryOf({ metadata: { annotations, labels } }: KubeObject): string | undefined {
  return labels?.['kustomize.toolkit.fluxcd.io/name'] ?? annotations?.['argocd.argoproj.io/tracking-id']?.split(':')[0];
}
