import { KubeObject, mapsIn, namespaceOf, podTemplateOf } from '../objects';
import { itemsOf, meets, requirementsOf } from '../reachability';

/** What fails as a whole. */
export type Domain = 'node' | 'zone';

export const DOMAINS: Domain[] = ['node', 'zone'];
export const TOPOLOGY_KEYS = { node: ['kubernetes.io/hostname'], zone: ['topology.kubernetes.io/zone', 'failure-domain.beta.kubernetes.io/zone'] };

/** How the pods of a workload are kept apart in nodes or zones. */
export interface Spread {
  /** Whether each pod needs a domain of its own. */
  readonly isExclusive: boolean;
  /** The skew of a constraint with `DoNotSchedule`, or Infinity. */
  readonly maxSkew: number;
  /** Whether the manifest has any rule, also one that is only preferred. */
  readonly hasRule: boolean;
  /** The names of the only domains in which the pods may run. */
  readonly only?: string[];
}

/** Reads the rules that select the workload's own pods. */
export function spreadOf(object: KubeObject, domain: Domain): Spread {
  const { metadata, spec: pod } = podTemplateOf(object)!;
  const applies = (rule: any): boolean => TOPOLOGY_KEYS[domain].includes(rule?.topologyKey) && Boolean(rule.labelSelector)
    && meets(metadata?.labels ?? {}, requirementsOf(rule.labelSelector))
    && (itemsOf(rule.namespaces).length === 0 || rule.namespaces.includes(namespaceOf(object)));
  const apart = pod.affinity?.podAntiAffinity;
  const constraints = mapsIn(pod.topologySpreadConstraints).filter(applies);
  const hasHostPort = mapsIn(pod.containers).flatMap(({ ports }) => mapsIn(ports)).some(({ hostPort }) => hostPort || pod.hostNetwork);
  const isExclusive = mapsIn(apart?.requiredDuringSchedulingIgnoredDuringExecution).some(applies)
    || (domain === 'node' && (hasHostPort || object.kind === 'DaemonSet'));
  const isPreferred = mapsIn(apart?.preferredDuringSchedulingIgnoredDuringExecution).some(({ podAffinityTerm }) => applies(podAffinityTerm));
  return {
    isExclusive,
    maxSkew: Math.min(...constraints.filter(({ whenUnsatisfiable }) => whenUnsatisfiable !== 'ScheduleAnyway').map(({ maxSkew }) => Number(maxSkew) || 1)),
    hasRule: isExclusive || isPreferred || constraints.length > 0,
    only: domain === 'node' && pod.nodeName ? [String(pod.nodeName)] : allowedValues(pod, TOPOLOGY_KEYS[domain]),
  };
}

/** A node has to match only one term of an affinity, so each term must restrict the label. */
function allowedValues(pod: any, keys: string[]): string[] | undefined {
  const selected = keys.map((key) => pod.nodeSelector?.[key]).find(Boolean);
  const terms = mapsIn(pod.affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution?.nodeSelectorTerms)
    .map((term) => requirementsOf(term).find(({ key, operator }) => keys.includes(key) && operator === 'In')?.values ?? []);
  if (selected) {
    return [String(selected)];
  }
  return terms.length > 0 && terms.every((values) => values.length > 0) ? [...new Set(terms.flat())] : undefined;
}
