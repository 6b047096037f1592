import {
  KubeObject, USAGE_SIDECAR, componentOf, displayName, namespaceOf, podTemplateOf, selects,
} from '../../objects';
import {
  ALL_PORTS, DIRECTIONS, Direction, Endpoint, EndpointPort, InterruptedFlow, NAMESPACE_NAME, Network, RulePeer, decide, exampleLabels,
  formatSelector, interruptedFlows, networkOf, requirementsOf,
} from '../../reachability';
import { Finding, finding, kubectlIn } from '../finding';
import type { Update } from '../update';
import { changesStore } from './backups';
import { DeniedClient, deniedClients } from './denied-clients';

/** The steps for manifests from other sources than this library. */
const TWO_STEPS = 'first apply policies that allow both the old and the new pods and ports, then remove the old rules when the rollout has finished';
const LAST_BACKUP = 'if this is the previous object store, and it should have the newest data, take a backup first';
/** Two peers that only a rule for everything selects. */
const ANY_PEERS: Endpoint[] = [{ id: 'anywhere' }, { id: 'any pod', namespace: '*', labels: {} }];
const [ANY_PORT, DNS_PORT] = [{ port: ALL_PORTS }, 53];
const [HTTPS_PORT, API_PORT] = [443, 6443];
/** The components with the user's programs, which may use the rule for the API server for other hosts. */
const APPS = ['job', 'stateful', 'web', 'worker'];

const isPolicy = ({ kind }: KubeObject) => kind.endsWith('NetworkPolicy');
const nameOf = ({ id, manifest }: Endpoint) => manifest && !isPolicy(manifest) ? displayName(manifest) : id;

/** Connections that the new NetworkPolicies deny, during the rollout or after it. */
export function* networkPolicies(update: Update): Iterable<Finding> {
  const isAffected = [...update.added, ...update.removed].some(isPolicy) || update.changes.some(({ after, fields }) =>
    fields.some((field) => isPolicy(after) || /metadata(\.labels|$)|\.ports|ontainers$/.test(field)));
  const mayHaveNewClients = update.after.all.some(isPolicy) && (update.added.length > 0 || update.changes.some(({ fields }) => fields.length > 0));
  if (!isAffected && !mayHaveNewClients) {
    return;
  }
  const pods = podsOutside(update);
  const [before, after] = [update.before, update.after].map(({ all }) => networkOf(all, { pods, plugin: update.networkPlugin }));
  // the pods of an existing Job have usually finished, and a controller can do without the usage of volumes
  const interrupted = withoutApiServer(isAffected ? interruptedFlows(before, after) : [])
    .filter(({ from, port }) => from.manifest?.kind !== 'Job' && port.name !== USAGE_SIDECAR);
  for (const { from, to, port, cause, steps } of interrupted) {
    const object: KubeObject = to.manifest ?? from.manifest;
    const target = `${nameOf(to)}${port.port === ALL_PORTS ? '' : ` on port ${port.port}/${port.protocol ?? 'TCP'}`}`;
    // the second step of removing a connection
    const isDeclared = cause === 'closed' && from.manifest && componentOf(from.manifest) && decide(after, 'egress', from, to, port) === 'denied';
    // unlike a connection, a store can't be removed in two steps
    const leavesStore = cause === 'old-client' && from.manifest && changesStore(from.manifest, update);
    const running = (side: string) => cause === side ? 'the running pods of ' : '';
    yield finding('traffic-denied', object, `${running('old-client')}${nameOf(from)} can no longer reach ${running('old-server')}${target}`, {
      severity: isDeclared || leavesStore ? 'warning' : 'error',
      solution: leavesStore ? LAST_BACKUP : cause === 'closed' || componentOf(object) ? steps : TWO_STEPS,
    });
  }
  // a client outside of the manifests has no identity in a flow
  const clients = deniedClients({ objects: update.before, network: before }, { objects: update.after, network: after })
    .filter(({ from, to }) => !interrupted.some((flow) => flow.to.id === to.id && (flow.from.id === from.id || !from.namespace)));
  for (const { from, to, port, direction, isNew } of clients) {
    const message = `${nameOf(from)} can${isNew ? 'not' : ' no longer'} reach ${nameOf(to)} on port ${port.port}/${port.protocol ?? 'TCP'}`;
    yield finding('traffic-denied', to.manifest, `${message}, although its ${from.namespace ? 'settings name the' : 'manifest names the'} Service`, {
      severity: isNew ? 'warning' : 'error',
      solution: `allow the connection in an ${direction} rule for ${nameOf(direction === 'egress' ? from : to)}`,
    });
  }
  yield* isolations(before, after, clients);
}

/** The library's own pods reach all addresses on both ports only until `apiServer` names those that they need. */
function withoutApiServer(flows: InterruptedFlow[]): InterruptedFlow[] {
  const isOwn = ({ manifest }: Endpoint) => manifest && ![undefined, ...APPS].includes(componentOf(manifest));
  const wide = flows.filter(({ from, to, port }) => to.id === 'anywhere' && [HTTPS_PORT, API_PORT].includes(port.port) && isOwn(from));
  const narrowed = wide.filter(({ port }) => port.port === API_PORT).map(({ from }) => from);
  return flows.filter((flow) => !(wide.includes(flow) && narrowed.includes(flow.from)));
}

/** Stands in for the pods of policies that select no workload of the manifests, such as the pods of an operator. */
function podsOutside({ before, changes }: Update): Endpoint[] {
  const hasPods = (policy: KubeObject) => before.workloads.some((workload) =>
    namespaceOf(workload) === namespaceOf(policy) && selects(policy.spec.podSelector, podTemplateOf(workload)!.metadata?.labels));
  const policies = changes.filter(({ type, fields }) => type === 'NetworkPolicy' && fields.length > 0).map((change) => change.before);
  return policies.filter((policy) => !hasPods(policy)).map((manifest) => {
    const labels = exampleLabels(requirementsOf(manifest.spec.podSelector));
    return { id: `the pods of ${displayName(manifest)}`, namespace: namespaceOf(manifest), labels, manifest };
  });
}

function allowsAll(network: Network, direction: Direction, pod: Endpoint, ports: EndpointPort[]): boolean {
  return ports.length > 0 && ports.every((port) => ANY_PEERS.every((peer) =>
    (direction === 'egress' ? decide(network, direction, pod, peer, port) : decide(network, direction, peer, pod, port)) !== 'denied'));
}

/** Whether an egress rule has a port of DNS servers or one that may be, or all ports of a peer that may be one. */
function mayAllowDns(network: Network, pod: Endpoint): boolean {
  const isNeighbour = (peer: RulePeer) => peer.type === 'pods' && pod.namespace !== 'kube-system'
    && formatSelector(peer.namespaces) === `${NAMESPACE_NAME}=${pod.namespace}`;
  return network.policiesOf(pod).flatMap(({ egress }) => egress).some(({ peers, ports }) =>
    ports.length === 0 ? !peers.every(isNeighbour) : ports.some(({ port, endPort }) =>
      typeof port !== 'number' || String(port).endsWith(`${DNS_PORT}`) || (port < DNS_PORT && endPort! >= DNS_PORT)));
}

function* isolations(before: Network, after: Network, clients: DeniedClient[]): Iterable<Finding> {
  const running = new Map(before.pods.map((pod) => [pod.id, pod]));
  for (const pod of after.pods.filter(({ id, manifest }) => manifest && running.has(id))) {
    const [old, next] = [before.policiesOf(running.get(pod.id)!), after.policiesOf(pod)];
    const [wasIsolated, isIsolated] = [old, next].map((policies) => policies.flatMap(({ isolates }) => isolates));
    for (const direction of DIRECTIONS.filter((side) => isIsolated.includes(side) && !wasIsolated.includes(side))) {
      const isExplained = clients.some((client) => !client.isNew && client.direction === direction && (direction === 'egress' ? client.from : client.to) === pod);
      if (allowsAll(after, direction, pod, [ANY_PORT])) {
        continue;
      }
      const details = {
        solution: `allow ${direction === 'egress' ? 'DNS and all its dependencies' : 'all its clients'} in the same apply`,
        commands: [kubectlIn(pod.manifest, 'describe', 'networkpolicies')],
      };
      const deniesAll = next.every((policy) => policy[direction].length === 0) && (direction === 'egress' || pod.ports?.length);
      const first = `its first NetworkPolicy for ${direction}`;
      if (deniesAll || (direction === 'egress' && !mayAllowDns(after, pod))) {
        yield finding('traffic-denied', pod.manifest, `${first} denies ${deniesAll ? 'all connections' : 'DNS'}`, details);
      } else if (direction === 'ingress' && allowsAll(after, direction, pod, pod.ports ?? []) && !isExplained) {
        yield finding('pods-isolated', pod.manifest, `${first} denies only ports that its containers don't declare`, { severity: 'note' });
      } else if (!isExplained) {
        yield finding('pods-isolated', pod.manifest, `${first} denies all connections that no rule allows`, details);
      }
    }
  }
}
