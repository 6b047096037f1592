import type { Endpoint, EndpointPort } from './endpoint';
import { Network, decide, peerMatches, reaches } from './network';
import { DIRECTIONS, Direction, NAMESPACE_NAME, Rule, RulePeer } from './policy';
import { exampleLabels, formatSelector, requiredLabels } from './selector';

/** Traffic that a rule allows, and that no policy denies. */
export interface Flow {
  readonly from: Endpoint;
  readonly to: Endpoint;
  /** The number is `ALL_PORTS` if neither the rule nor the destination names a port. */
  readonly port: EndpointPort;
}

export const ALL_PORTS = 0;

/**
 * Returns the flows between the pods of a network, and to and from other peers that its rules name. Pods without any policy reach each other too,
 * but have no flows, because the manifests don't show that they communicate.
 */
export function flowsOf(network: Network): Flow[] {
  // many rules have the same peer, such as the namespace of an ingress controller
  const known = new Map<string, Endpoint[]>();
  const othersOf = ({ peers }: Rule): Endpoint[] =>
    peers.flatMap((peer) => known.getOrInsertComputed(JSON.stringify(peer), () => endpointsOf(network, peer)));
  const flows = network.pods.flatMap((pod) => DIRECTIONS.flatMap((direction) => network.policiesOf(pod).flatMap((policy) =>
    policy[direction].filter(({ denies }) => !denies).flatMap((rule) => flowsOfRule(network, pod, direction, rule, othersOf(rule))))));
  const unique = new Map(flows.map((flow) => [JSON.stringify([flow.from.id, flow.to.id, flow.port.port, flow.port.protocol]), flow]));
  return [...unique].sort(([a], [b]) => a < b ? -1 : 1).map(([, flow]) => flow);
}

function flowsOfRule(network: Network, pod: Endpoint, direction: Direction, rule: Rule, others: Endpoint[]): Flow[] {
  // without the other rules of the pod
  const alone: Network = { ...network, policiesOf: () => [{ ...network.policiesOf(pod)[0], isolates: [direction], [direction]: [rule] }] };
  return others.flatMap((other) => {
    const [from, to] = direction === 'egress' ? [pod, other] : [other, pod];
    return candidatePorts(rule, to).filter((port) => decide(alone, direction, from, to, port) !== 'denied' && reaches(network, from, to, port))
      .map((port) => ({ from, to, port }));
  });
}

/** The container ports, or the ports of the rule if the destination declares none. */
function candidatePorts({ ports }: Rule, { ports: declared = [] }: Endpoint): EndpointPort[] {
  if (declared.length > 0) {
    return declared;
  }
  return (ports.length > 0 ? ports : [{}]).flatMap(({ port = ALL_PORTS, protocol = 'TCP' }) => typeof port === 'number' ? [{ port, protocol }] : []);
}

/** The pods that a peer selects, or one endpoint that stands for the peer. */
function endpointsOf(network: Network, peer: RulePeer): Endpoint[] {
  switch (peer.type) {
    case 'anywhere':
      return [{ id: 'anywhere' }];
    case 'block':
      return [{ id: peer.cidr, address: peer.cidr.endsWith('/0') ? undefined : peer.cidr.split('/')[0] }];
    case 'name':
      return [{ id: peer.pattern, hostName: peer.pattern.replace(/\*+/g, 'any') }];
    case 'entity':
      return [{ id: peer.entity, entities: [peer.entity] }];
    case 'pods': {
      const known = network.podIndex.candidates(requiredLabels(peer.pods))
        .filter((pod) => peerMatches(network, peer, pod));
      const namespaceLabels = exampleLabels(peer.namespaces);
      const namespace = namespaceLabels[NAMESPACE_NAME] || formatSelector(peer.namespaces) || '*';
      return known.length > 0 ? known : [{ id: `${namespace}/${formatSelector(peer.pods) || '*'}`, namespace, namespaceLabels, labels: exampleLabels(peer.pods) }];
    }
  }
}
