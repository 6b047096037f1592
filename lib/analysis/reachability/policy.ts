import { Requirement, itemsOf, requirementsOf } from './selector';

/** The label with the name of a namespace, which Kubernetes sets. */
export const NAMESPACE_NAME = 'kubernetes.io/metadata.name';

export type Direction = 'ingress' | 'egress';

/** The other end in a rule. */
export type RulePeer =
  | { readonly type: 'anywhere' }
  | { readonly type: 'pods'; readonly namespaces: Requirement[]; readonly pods: Requirement[] }
  | { readonly type: 'block'; readonly cidr: string; readonly except: string[] }
  /** `*` matches within one label, `**.` one or more labels. */
  | { readonly type: 'name'; readonly pattern: string }
  | { readonly type: 'entity'; readonly entity: string };

/** A port in a rule. A missing `port` or `protocol` matches all. */
export interface RulePort {
  readonly port?: number | string;
  readonly endPort?: number;
  readonly protocol?: string;
}

export interface Rule {
  readonly peers: RulePeer[];
  /** Empty for all ports. */
  readonly ports: RulePort[];
  /** A deny rule of Cilium, which overrides all others. */
  readonly denies?: boolean;
}

/** A NetworkPolicy, or a policy of a network plugin. */
export interface Policy {
  /** `NetworkPolicy/api` */
  readonly id: string;
  readonly namespace: string;
  readonly pods: Requirement[];
  /** The directions in which the pods are isolated. */
  readonly isolates: Direction[];
  readonly ingress: Rule[];
  readonly egress: Rule[];
}

/** The part of a policy that its `spec` defines. */
export type PolicySpec = Omit<Policy, 'id' | 'namespace'>;

export const DIRECTIONS: Direction[] = ['ingress', 'egress'];

export function inNamespace(namespace: string): Requirement[] {
  return [{ key: NAMESPACE_NAME, operator: 'In', values: [namespace] }];
}

/**
 * Reads a NetworkPolicy, or an ApplicationNetworkPolicy of EKS, which adds `domainNames`.
 *
 * @see https://kubernetes.io/docs/reference/kubernetes-api/policy-resources/network-policy-v1/
 */
export function readNetworkPolicy(spec: any, namespace: string): PolicySpec {
  const types = itemsOf(spec.policyTypes).map((type) => String(type).toLowerCase());
  const isolates = DIRECTIONS.filter((direction) => types.length > 0 ? types.includes(direction) : direction === 'ingress' || itemsOf(spec.egress).length > 0);
  const rules = (direction: Direction, side: string): Rule[] => itemsOf(isolates.includes(direction) && spec[direction]).map((rule) => ({
    peers: itemsOf(rule[side]).length === 0 ? [{ type: 'anywhere' }] : itemsOf(rule[side]).flatMap((peer) => readPeer(peer, namespace)),
    ports: readPorts(rule.ports),
  }));
  return { pods: requirementsOf(spec.podSelector), isolates, ingress: rules('ingress', 'from'), egress: rules('egress', 'to') };
}

/** Reads an FQDNNetworkPolicy of GKE. */
export function readFqdnPolicy(spec: any): PolicySpec {
  const egress = itemsOf(spec.egress).map(({ matches, ports }): Rule => ({
    peers: itemsOf(matches).map(({ name, pattern }) => ({ type: 'name', pattern: String(name ?? pattern) })),
    ports: readPorts(ports),
  }));
  return { pods: requirementsOf(spec.podSelector), isolates: ['egress'], ingress: [], egress };
}

function readPeer({ ipBlock, domainNames, podSelector, namespaceSelector }: any, namespace: string): RulePeer[] {
  if (ipBlock) {
    return [{ type: 'block', cidr: String(ipBlock.cidr), except: itemsOf(ipBlock.except).map(String) }];
  }
  if (podSelector || namespaceSelector) {
    return [{ type: 'pods', namespaces: namespaceSelector ? requirementsOf(namespaceSelector) : inNamespace(namespace), pods: requirementsOf(podSelector) }];
  }
  return itemsOf(domainNames).map((name) => ({ type: 'name', pattern: String(name).replace(/^\*\./, '**.') }));
}

function readPorts(ports: unknown): RulePort[] {
  return itemsOf(ports).map(({ port, endPort, protocol }) => ({ port: port ?? undefined, endPort: endPort ?? undefined, protocol: protocol ?? 'TCP' }));
}
