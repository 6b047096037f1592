import { ALL_PORTS, Endpoint, EndpointPort, Flow, Network, decide, flowsOf, networkOf, reaches } from '../reachability';
import { ObjectSet, idOf } from '../objects';
import { Entry, backendsOf, entriesOf, servicesNamedBy } from '../updates';

/** `declared`: by a NetworkPolicy or a route. `inferred`: the client's settings name the Service. `blocked`: they do, and a policy denies it. */
export type Evidence = 'declared' | 'inferred' | 'blocked';

/** Traffic in one direction. An end without a `manifest` isn't in the manifests. */
export interface Link {
  readonly from: Endpoint;
  readonly to: Endpoint;
  readonly ports: string[];
  readonly evidence: Evidence;
}

const DNS_PORTS = [53, 5353, 8053];
const API_SERVER_PORTS = [443, 6443];
const OBSERVERS = /prometheus|monitoring|cnpg-system|cloudnative-pg|keda|istio-system|linkerd|kube-apiserver/;
const INGRESS_CONTROLLERS = /ingress|traefik|gateway|envoy|^anywhere$|\/0$/;

/** Returns the entries and the links. `withPlatform` includes DNS, the API server, monitoring, operators and ingress controllers. */
export function connectionsOf(objects: ObjectSet, withPlatform: boolean): { entries: Entry[]; links: Link[] } {
  const network = networkOf(objects.all);
  const entries = entriesOf(objects, network);
  const routed = entries.flatMap(({ object, backends }) => backends.map((backend) => ({ ...backend, from: { id: idOf(object), manifest: object } })));
  const allowed = flowsOf(network).filter((flow) => isSpecific(network, flow));
  const named = network.pods.flatMap((pod) => namedBy(pod, network, objects));
  const isOpen = ({ from, to, port }: Flow) => !to.manifest || reaches(network, from, to, port);
  const links = [
    ...merge(named.filter((flow) => !isOpen(flow)), 'blocked'),
    ...merge(named.filter(isOpen), 'inferred'),
    ...merge([...routed, ...withPlatform ? allowed : withoutPlatform(allowed, routed)], 'declared'),
  ];
  return { entries, links: [...new Map(links.map((link) => [pairOf(link), link])).values()].filter(({ from, to }) => from !== to) };
}

const pairOf = ({ from, to }: Flow | Link): string => JSON.stringify([from.id, to.id]);

/** A rule for a whole namespace doesn't show which of its pods communicate. */
function isSpecific(network: Network, { from, to, port }: Flow): boolean {
  return !from.manifest || !to.manifest || decide(network, 'ingress', { ...from, labels: {} }, to, port) === 'denied'
    || decide(network, 'egress', from, { ...to, labels: {} }, port) === 'denied';
}

function withoutPlatform(flows: Flow[], routed: Flow[]): Flow[] {
  const toApiServer = new Set(flows.filter(({ port }) => port.port === API_SERVER_PORTS[1]).map(pairOf));
  const exposed = new Set(routed.map(({ to }) => to));
  return flows.filter((flow) => {
    const { from, to, port: { port } } = flow;
    if (!to.manifest) {
      const isUnrestricted = to.id === 'anywhere' && port === ALL_PORTS;
      return !(isUnrestricted || DNS_PORTS.includes(port) || OBSERVERS.test(to.id)
        || (API_SERVER_PORTS.includes(port) && toApiServer.has(pairOf(flow))));
    }
    return from.manifest || !(OBSERVERS.test(from.id) || (exposed.has(to) && INGRESS_CONTROLLERS.test(from.id)));
  });
}

function namedBy(from: Endpoint, network: Network, objects: ObjectSet): Flow[] {
  return servicesNamedBy(from.manifest, objects)
    .flatMap(({ service, port }) => backendsOf(service, network, port)).map((backend) => ({ from, ...backend }));
}

function merge(flows: Flow[], evidence: Evidence): Link[] {
  const links = new Map<string, Link>();
  for (const flow of [...flows].sort((a, b) => a.port.port - b.port.port)) {
    const ports = new Set(links.get(pairOf(flow))?.ports).add(formatPort(flow.port));
    links.set(pairOf(flow), { from: flow.from, to: flow.to, evidence, ports: [...ports] });
  }
  return [...links.values()];
}

function formatPort({ port, protocol }: EndpointPort): string {
  return `${port || 'any'}${(protocol ?? 'TCP') === 'TCP' ? '' : `/${protocol}`}`;
}
