import type { KubeObject } from '../../../analysis/objects';
import type { ClusterView } from './cluster-view';

/** Returns a workload with the `replicas` of its manifest if an autoscaler overrides this field after each apply. */
export function unscaled(view: ClusterView, declared: KubeObject, live: KubeObject): KubeObject {
  const isScaled = declared.spec?.replicas !== undefined && view.list('HorizontalPodAutoscaler', live)
    .some(({ spec: { scaleTargetRef: target } }) => target?.kind === live.kind && target.name === live.metadata.name);
  return isScaled ? { ...live, spec: { ...live.spec, replicas: declared.spec.replicas } } : live;
}
