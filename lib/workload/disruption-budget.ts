import type { ApiObject } from 'cdk8s';
import type { Construct, IConstruct } from 'constructs';
import { Check, Defaults, Labels, intOrString } from '../core';
import { Kube, emit } from '../core/manifest';

/** Checks that `maxUnavailable` allows evictions. */
export function checkMaxUnavailable(check: Check, maxUnavailable = 1): void {
  check.that(maxUnavailable !== 0, 'maxUnavailable must be at least 1, got 0: no node could ever be drained');
  check.integer('maxUnavailable', maxUnavailable, 1);
}

/** Checks that evictions leave a pod running. A single pod must remain evictable. */
export function checkSomeRemain(check: Check, noun: 'pods' | 'members', count: number, maxUnavailable = 1): void {
  check.that(maxUnavailable === 1 || maxUnavailable < count,
    `maxUnavailable must be less than the number of ${noun} (${count}), got ${maxUnavailable}: a node drain could evict all of them`);
}

/** Returns `maxUnavailable` of the PodDisruptionBudget. In a stage without budgets, a single pod has none: it can be evicted in any case. */
export function disruptionsOf(construct: IConstruct, pods: number, given: number | undefined): number | undefined {
  const { budgets = true } = Defaults.of(construct).each<{ budgets?: boolean }>('budgets');
  return given ?? (budgets || pods > 1 ? 1 : undefined);
}

/**
 * Creates the PodDisruptionBudget. It uses `maxUnavailable`, which is correct for any number of replicas. Pods that aren't ready can always be
 * evicted, so that a broken pod doesn't block a node drain.
 *
 * @see https://kubernetes.io/docs/tasks/run-application/configure-pdb/#unhealthy-pod-eviction-policy
 */
export function emitDisruptionBudget(scope: Construct, name: string, labels: Labels, maxUnavailable: number | string): ApiObject {
  return emit(scope, 'DisruptionBudget', Kube.PodDisruptionBudget, {
    metadata: { name, labels: labels.all },
    props: {
      spec: {
        maxUnavailable: intOrString(maxUnavailable),
        unhealthyPodEvictionPolicy: 'AlwaysAllow',
        selector: { matchLabels: labels.selector },
      },
    },
  });
}
