import { LabelIndex } from '../objects';
import { blockContains, nameMatches } from './address';
import { readCiliumPolicy } from './cilium-policy';
import { Endpoint, EndpointPort, podsOf } from './endpoint';
import { Direction, NAMESPACE_NAME, Policy, PolicySpec, RulePeer, RulePort, readFqdnPolicy, readNetworkPolicy } from './policy';
import { LabelSet, itemsOf, meets, requiredLabels } from './selector';

/** The points in which network plugins differ. */
export interface PluginBehaviour {
  /** Whether an `ipBlock` matches the addresses of pods and nodes. */
  readonly ipBlocksMatchPods: boolean;
  /** The directions in which a named port is resolved for each pod. */
  readonly namedPorts: Direction[];
  /** Whether a rule allows all ports of a protocol for which it has no number. Beside a number, names are dropped. */
  readonly needsPortNumber?: boolean;
  /** Whether egress is filtered before a cluster IP is translated to the address of a pod. */
  readonly filtersBeforeServices?: boolean;
  /** Further ports of a rule are ignored. */
  readonly maxPortsPerRule?: number;
}

/** Network plugins by name. docs/reference/cluster-profiles.md has the sources. */
export const PLUGINS: { readonly [name in 'standard' | 'cilium' | 'eks' | 'ovn']: PluginBehaviour } = {
  standard: { ipBlocksMatchPods: true, namedPorts: ['ingress', 'egress'] },
  cilium: { ipBlocksMatchPods: false, namedPorts: ['ingress'] },
  eks: { ipBlocksMatchPods: true, namedPorts: [], maxPortsPerRule: 24, filtersBeforeServices: true },
  ovn: { ipBlocksMatchPods: true, namedPorts: [], needsPortNumber: true },
};

export interface NetworkOptions {
  /** Defaults to `PLUGINS.standard`. */
  readonly plugin?: PluginBehaviour;
  /** The namespace of objects without one. Defaults to `default`. */
  readonly namespace?: string;
  /** Additional pods, such as those that an operator creates. */
  readonly pods?: Endpoint[];
}

/** The pods and policies of a set of manifests. */
export interface Network {
  readonly plugin: PluginBehaviour;
  readonly pods: Endpoint[];
  readonly podIndex: LabelIndex<Endpoint>;
  /** The labels of the Namespace objects. */
  readonly namespaces: ReadonlyMap<string, LabelSet>;
  /** The manifests of the Services in each namespace. */
  readonly services: ReadonlyMap<string | undefined, any[]>;
  /** Returns the policies that select a pod. */
  readonly policiesOf: (pod: Endpoint) => Policy[];
}

/** `open`: no policy isolates the pod. `allowed`: a rule allows the traffic. */
export type Decision = 'open' | 'allowed' | 'denied';

const READERS = new Map<string, (spec: any, namespace: string) => PolicySpec>([
  ['networking.k8s.io/NetworkPolicy', readNetworkPolicy],
  ['networking.k8s.aws/ApplicationNetworkPolicy', readNetworkPolicy],
  ['networking.gke.io/FQDNNetworkPolicy', readFqdnPolicy],
  ['cilium.io/CiliumNetworkPolicy', readCiliumPolicy],
]);

/** Reads plain manifests from any source. Cluster-wide policies aren't evaluated. */
export function networkOf(manifests: readonly any[], { plugin = PLUGINS.standard, namespace = 'default', pods = [] }: NetworkOptions = {}): Network {
  const objects = itemsOf(manifests).filter(({ apiVersion }) => typeof apiVersion === 'string');
  const policies = objects.flatMap((object) => readPolicies(object, object.metadata?.namespace ?? namespace));
  const all = [...podsOf(objects, namespace), ...pods];
  const podIndex = new LabelIndex(all, ({ labels }) => labels);
  return {
    plugin,
    pods: all,
    podIndex,
    namespaces: new Map(objects.filter(({ kind }) => kind === 'Namespace').map(({ metadata }) => [metadata?.name, metadata?.labels ?? {}])),
    services: servicesOf(objects, namespace),
    policiesOf: searchIn(policies, podIndex),
  };
}

/** Files each policy under the rarest label that it requires, and tries only those under the labels of a pod. */
function searchIn(policies: Policy[], podIndex: LabelIndex<Endpoint>): Network['policiesOf'] {
  const filed = Map.groupBy(policies.keys(), (i) => podIndex.rarestOf(requiredLabels(policies[i].pods))?.join('='));
  const selecting = new WeakMap<Endpoint, Policy[]>();
  return (pod) => selecting.getOrInsertComputed(pod, ({ namespace, labels = {} }) =>
    [undefined, ...Object.entries(labels).map((label) => label.join('='))].flatMap((label) => filed.get(label) ?? [])
      .sort((a, b) => a - b).map((i) => policies[i])
      .filter((policy) => policy.namespace === namespace && meets(labels, policy.pods)));
}

/** Whether the policies at both ends allow a connection. */
export function reaches(network: Network, from: Endpoint, to: Endpoint, port: EndpointPort): boolean {
  return decide(network, 'egress', from, to, port) !== 'denied' && decide(network, 'ingress', from, to, port) !== 'denied';
}

/** Evaluates the policies at one end of a connection. */
export function decide(network: Network, direction: Direction, from: Endpoint, to: Endpoint, port: EndpointPort): Decision {
  const [pod, other] = direction === 'egress' ? [from, to] : [to, from];
  // a pod can't be isolated from its own node, where the kubelet's probes come from
  const policies = direction === 'ingress' && from.entities?.includes('host') ? [] : network.policiesOf(pod);
  const { namedPorts, needsPortNumber, maxPortsPerRule } = network.plugin;
  const named = namedPorts.includes(direction) ? to.ports ?? [] : [];
  const allows = (ports: RulePort[]): boolean =>
    (needsPortNumber ? byNumbers(ports) : ports).slice(0, maxPortsPerRule).some((one) => portMatches(one, port, named));
  const matching = policies.flatMap((policy) => policy[direction].filter(({ peers, ports }) =>
    (ports.length === 0 || allows(ports)) && peers.some((peer) => peerMatches(network, peer, other))));
  if (matching.length > 0) {
    return matching.some(({ denies }) => denies) ? 'denied' : 'allowed';
  }
  return policies.some(({ isolates }) => isolates.includes(direction)) ? 'denied' : 'open';
}

/** Whether the peer of a rule includes an endpoint. */
export function peerMatches(network: Network, peer: RulePeer, endpoint: Endpoint): boolean {
  const { namespace, labels = {}, namespaceLabels, address, hostName, entities = [] } = endpoint;
  const isInCluster = namespace !== undefined || entities.some((entity) => entity !== 'world');
  switch (peer.type) {
    case 'anywhere':
      return true;
    case 'pods':
      return namespace !== undefined && meets(labels, peer.pods)
        && meets({ ...network.namespaces.get(namespace), ...namespaceLabels, [NAMESPACE_NAME]: namespace }, peer.namespaces);
    case 'block':
      // an unknown address is certain to be only in the block of all addresses
      return (network.plugin.ipBlocksMatchPods || !isInCluster) && (address === undefined
        ? peer.cidr.endsWith('/0') && (peer.except.length === 0 || !isInCluster)
        : blockContains(peer.cidr, address) && !peer.except.some((cidr) => blockContains(cidr, address)));
    case 'name':
      return hostName !== undefined && nameMatches(peer.pattern, hostName);
    case 'entity':
      return entities.includes(peer.entity) || peer.entity === (isInCluster ? 'cluster' : 'world');
  }
}

/** @see https://github.com/ovn-kubernetes/ovn-kubernetes/blob/master/go-controller/pkg/libovsdb/util/acl.go */
function byNumbers(ports: RulePort[]): RulePort[] {
  const numbers = ports.filter(({ port }) => typeof port === 'number');
  const withoutNumber = ports.filter(({ protocol }) => !numbers.some((one) => one.protocol === protocol));
  return [...numbers, ...withoutNumber.map(({ protocol }) => ({ protocol }))];
}

function portMatches(rule: RulePort, { port, protocol = 'TCP' }: EndpointPort, named: EndpointPort[]): boolean {
  if (rule.protocol !== undefined && rule.protocol !== protocol) {
    return false;
  }
  return typeof rule.port === 'string'
    ? named.some((one) => one.name === rule.port && one.port === port && (one.protocol ?? 'TCP') === protocol)
    : rule.port === undefined || (port >= rule.port && port <= (rule.endPort ?? rule.port));
}

function servicesOf(objects: any[], defaultNamespace: string): Map<string, any[]> {
  const services = objects.filter(({ apiVersion, kind }) => apiVersion === 'v1' && kind === 'Service');
  return Map.groupBy(services, ({ metadata }) => metadata?.namespace ?? defaultNamespace);
}

function readPolicies({ apiVersion, kind, metadata, spec, specs }: any, namespace: string): Policy[] {
  const read = READERS.get(`${String(apiVersion).split('/')[0]}/${kind}`);
  return read === undefined ? [] : itemsOf([spec, ...itemsOf(specs)]).map((one) => ({ id: `${kind}/${metadata?.name}`, namespace, ...read(one, namespace) }));
}
