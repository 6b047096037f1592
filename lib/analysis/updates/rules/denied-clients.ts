import {
  CALLED_BY_API_SERVER, KubeObject, ObjectSet, dependenciesOf, displayName, idFor, idOf, namespaceOf,
} from '../../objects';
import { ALL_PORTS, Direction, Endpoint, EndpointPort, Network, decide, reaches } from '../../reachability';
import { servicesNamedBy } from '../clients/calls';
import { entriesOf } from '../clients/entries';
import { Backend, backendsOf } from '../clients/services';

/** The objects and their policies at one time. */
export interface State {
  readonly objects: ObjectSet;
  readonly network: Network;
}

/** A connection that the manifests show, and that the new policies deny. */
export interface DeniedClient extends Backend {
  /** A pod, or the object of an Ingress, a route, a load balancer or a webhook. */
  readonly from: Endpoint;
  readonly direction: Direction;
  /** Whether the previous manifests didn't have the connection. */
  readonly isNew: boolean;
}

interface Call {
  readonly from: Endpoint;
  /** One of them must be reachable. */
  readonly backends: Backend[];
  readonly isOpen: boolean;
}

/** Returns the clients that lose a Service, whether or not an old rule names them. */
export function deniedClients(before: State, after: State): DeniedClient[] {
  const closed = [...callsIn(after)].filter(([, { isOpen }]) => !isOpen);
  const old = closed.length > 0 ? callsIn(before) : new Map<string, Call>();
  // the pods of an existing Job have usually finished
  return closed.filter(([key, { from }]) => old.get(key)?.isOpen !== false && !(old.has(key) && from.manifest.kind === 'Job'))
    .map(([key, { from, backends: [{ to, port }] }]) => ({
      from, to, port, isNew: !old.has(key), direction: decide(after.network, 'egress', from, to, port) === 'denied' ? 'egress' : 'ingress',
    }));
}

function callsIn({ objects, network }: State): Map<string, Call> {
  const calls = new Map<string, Call>();
  const add = (from: Endpoint, target: string, all: Backend[], isOpen: (backend: Backend) => boolean) => {
    const backends = all.filter(({ to, port }) => to.manifest && port.port !== ALL_PORTS);
    calls.set(`${from.id} ${target}`, { from, backends, isOpen: backends.length === 0 || backends.some(isOpen) });
  };
  for (const from of network.pods.filter(({ manifest }) => manifest && objects.get(idOf(manifest)) && manifest.kind !== 'NetworkPolicy')) {
    for (const { service, port } of servicesNamedBy(from.manifest, objects)) {
      // a single pod that names its own Service has no peer
      const backends = backendsOf(service, network, port).filter(({ to }) => to !== from || from.manifest.spec.replicas > 1);
      add(from, `${idOf(service)} ${port}`, backends, (backend) => reaches(network, from, backend.to, backend.port));
    }
  }
  const fromOutside = (manifest: KubeObject, backends: Backend[]) => backends.forEach((backend) =>
    add({ id: displayName(manifest), manifest }, `${backend.to.id} ${backend.port.port}`, [backend], () => mayAdmit(network, backend.to, backend.port)));
  entriesOf(objects, network).forEach(({ object, backends }) => fromOutside(object, backends));
  for (const object of objects.ofType(...CALLED_BY_API_SERVER)) {
    for (const { name, namespace = namespaceOf(object), part } of dependenciesOf(object).filter(({ isDeferred }) => !isDeferred)) {
      const service = objects.get(idFor('Service', namespace, name));
      fromOutside(object, service ? backendsOf(service, network, Number(part!.split(' ')[1])) : []);
    }
  }
  return calls;
}

/** The address and the labels of a proxy or the API server are unknown, so any rule for the port may be meant for them. */
function mayAdmit(network: Network, to: Endpoint, port: EndpointPort): boolean {
  const policies = network.policiesOf(to).map((policy) => ({
    ...policy,
    ingress: policy.ingress.filter(({ denies }) => !denies).map((rule) => ({ ...rule, peers: [{ type: 'anywhere' as const }] })),
  }));
  return decide({ ...network, policiesOf: () => policies }, 'ingress', { id: 'anywhere' }, to, port) !== 'denied';
}
