import type { k8s } from 'cdk8s-plus-28';
import { Check, quote } from '../../core';
import { fieldsOf } from '../../core/manifest';
import { Peer } from '../../pod/network';
import type { ServicePort } from '../../workload';
import type { Exposed } from './exposed';
import { servicePorts } from './service';

/** Which nodes accept connections from outside the cluster (`externalTrafficPolicy`). */
export enum ExternalTrafficPolicy {
  /** Only nodes with a ready pod. The pods see the addresses of the clients. */
  LOCAL = 'Local',
  /** All nodes. The pods see the addresses of nodes. */
  CLUSTER = 'Cluster',
}

/** Opens the ports with these names, by default the main port, to a peer, and returns them. */
export function openPorts(check: Check, app: Exposed, given: string[] | undefined, peer: Peer): ServicePort[] {
  // this Service is new, even if the app's Service is adopted
  const known = servicePorts({ ...app.service, adopted: undefined });
  const names = given ?? [known[0].name!];
  check.list('expose: ports', names, (item, name) => check.that(known.some((port) => port.name === name),
    `${item} must be the name of a port of the Service, got ${quote(name)}: use some of ${known.map((port) => port.name).join(', ')}`));
  check.that(names.length > 0 && new Set(names).size === names.length, `expose: ports must have at least one port, and each port only once, got ${quote(names)}`);
  const open = known.filter(({ name }) => names.some((one) => one === name));
  const inPods = open.map(({ target }) => app.service.ports.find(({ name }) => name === target)!);
  app.networkPolicy._allow('from', peer, inPods);
  return open.map((port, i) => ({ ...port, protocol: inPods[i].protocol, appProtocol: inPods[i].protocol === 'UDP' ? undefined : port.appProtocol }));
}

/** The fields that a second Service has in common with the app's Service. Its selector can include the role of a member. */
export function inheritedSpec({ serviceObject }: Exposed): k8s.ServiceSpec {
  const { selector, sessionAffinity, sessionAffinityConfig } = fieldsOf(serviceObject).spec;
  return { selector, sessionAffinity, sessionAffinityConfig };
}
