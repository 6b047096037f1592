import { KubeObject, ROUTES, idOf, typeOf } from '../../../analysis/objects';
import type { ClusterView } from './cluster-view';

/** Jobs, claims and ConfigMaps are left out, because the library has them kept. */
const PRUNED = [
  'CronJob', 'DaemonSet', 'Deployment', 'Ingress', 'NetworkPolicy', 'Service', 'StatefulSet', ...ROUTES,
];

/**
 * Returns the objects that Argo CD or Flux has applied together with the source, and that the source lacks.
 * They may await their pruning, or the source may be only a part of the repository, so they decide no state.
 */
export function unpruned({ live, snapshot: { declared = [] } }: ClusterView): KubeObject[] {
  const applied = new Set(declared.flatMap((object) => live.get(idOf(object)) ?? []));
  const deliveries = new Set([...applied].flatMap(deliveriesOf));
  return live.all.filter((object) => PRUNED.includes(typeOf(object)) && !object.metadata.ownerReferences)
    .filter((object) => !applied.has(object) && deliveriesOf(object).some((one) => deliveries.has(one)));
}

/** Returns what identifies an object's Application and Kustomization. After a handover, it has both. */
function deliveriesOf({ metadata: { annotations, labels } }: KubeObject): string[] {
  const [namespace, name] = ['namespace', 'name'].map((key) => labels?.[`kustomize.toolkit.fluxcd.io/${key}`]);
  return [name && `${namespace}/${name}`, annotations?.['argocd.argoproj.io/tracking-id']?.split(':')[0]]
    .flatMap((one) => one || []);
}
