import { KubeObject, ObjectSet, namespaceOf, podTemplateOf, selects, typeOf } from '../../../analysis/objects';
import { isAutoscaler } from './order';

/**
 * Whether a new object can keep the workloads from running as they did before it. A rollback deletes it first.
 * A NetworkPolicy that only allows more doesn't count: the pods of the failed version may need it until they stop.
 */
export function restricts(added: KubeObject, before: ObjectSet): boolean {
  if (typeOf(added) !== 'NetworkPolicy') {
    return isAutoscaler(added) || ['LimitRange', 'ResourceQuota'].includes(typeOf(added));
  }
  return before.workloads.some((workload) => {
    const isolated = before.ofType('NetworkPolicy').flatMap((policy) => isolationOf(workload, policy));
    return isolationOf(workload, added).some((direction) => !isolated.includes(direction));
  });
}

/** Returns the directions in which a policy from the cluster isolates the pods of a workload. */
function isolationOf(workload: KubeObject, policy: KubeObject): string[] {
  const isSelected = namespaceOf(policy) === namespaceOf(workload)
    && selects(policy.spec.podSelector, podTemplateOf(workload)?.metadata?.labels);
  return isSelected ? policy.spec.policyTypes ?? ['Ingress'] : [];
}
