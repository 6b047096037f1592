import { selects } from './label-selector';

/**
 * Whether the pods of a template must run on the node of the pods of `others`. By default, that is the template itself:
 * its first pod starts on any node, and the others follow it.
 */
export function followsPodsOf(template: any, others: any = template): boolean {
  const terms: any[] = template.spec.affinity?.podAffinity?.requiredDuringSchedulingIgnoredDuringExecution ?? [];
  return terms.some(({ topologyKey, labelSelector }) =>
    topologyKey === 'kubernetes.io/hostname' && labelSelector && selects(labelSelector, others.metadata?.labels));
}
