import type { k8s } from 'cdk8s-plus-28';
import type { Construct } from 'constructs';
import { intOrString } from '../../core';
import type { Direction } from '../../analysis/reachability';
import { ofClusterFamilies, renderPeer } from './cluster-addresses';
import { pluginOf } from './network-plugin';
import { Peer } from './peer';
import type { RulePort } from './plugin-policy';
import type { NamedPort, OpenPort, PortAliases } from './port-aliases';
import { SERVICE_MESH } from './service-mesh';

/** A rule of a NetworkPolicy. */
export interface PolicyRule {
  readonly peer: Peer;
  readonly ports: OpenPort[];
  /** Those of the destination, if it is a workload of this library. */
  readonly aliases?: PortAliases;
}

/** All TCP ports. */
export const ALL_PORTS: OpenPort = { port: 1, endPort: 65535 };

/** Renders a rule for the cluster of a construct. */
export function renderRule(scope: Construct, direction: Direction, rule: PolicyRule): k8s.NetworkPolicyIngressRule & k8s.NetworkPolicyEgressRule {
  const ports = portsOf(scope, direction, rule).map(({ protocol, port, endPort }) =>
    ({ protocol, port: intOrString(port), endPort }));
  // all ports without a range, which some plugins don't support
  const open = rule.ports[0] === ALL_PORTS ? [{ protocol: 'TCP' }] : ports;
  const peers = renderPeer(scope, rule.peer);
  return direction === 'ingress' ? { from: peers, ports: open } : { to: peers, ports: open };
}

/** The ports of a rule with their aliases, and the port of the service mesh's tunnel. */
export function portsOf(scope: Construct, direction: Direction, { peer, ports, aliases }: PolicyRule): RulePort[] {
  const tunnelPort = SERVICE_MESH.of(scope)?._resolved.tunnelPort;
  // only for selected pods, because the tunnel reaches all ports
  const isTunnelled = tunnelPort !== undefined && peer._selectsPods && ports.some(({ protocol }) => protocol !== 'UDP');
  const named = aliases?.namesOf(ports).filter((port) => needsName(scope, direction, port)) ?? [];
  return [
    ...uniquePorts([...isTunnelled ? [{ port: tunnelPort }] : [], ...aliases?.previousOf(ports) ?? [], ...ports]),
    ...named.map(({ name, protocol = 'TCP' }) => ({ protocol, port: name })),
  ];
}

/** EKS doesn't look into sidecars, so it finds the port of their Service only by the name in its `targetPort`. */
function needsName(scope: Construct, direction: Direction, { isOfSidecar = false }: NamedPort): boolean {
  const { namedPorts, filtersBeforeServices = false } = pluginOf(scope);
  return namedPorts.includes(direction) || (direction === 'egress' && filtersBeforeServices && isOfSidecar);
}

/** The rules that all pods of a service mesh need. */
export function meshRules(scope: Construct, direction: Direction): PolicyRule[] {
  const { tunnelPort, probeCidrs, controlPlane, sidecar, waypoints = [] } = SERVICE_MESH.of(scope)?._resolved ?? {};
  const own = direction === 'ingress'
    ? probeCidrs && { peer: Peer.cidrs(ofClusterFamilies(scope, probeCidrs)), ports: [ALL_PORTS] }
    : sidecar && { peer: controlPlane!, ports: sidecar.controlPlanePorts.map((port) => ({ port })) };
  return [...own ? [own] : [], ...waypoints.map((peer) => ({ peer, ports: [{ port: tunnelPort! }] }))];
}

/** Removes duplicates, and sorts by number and protocol. */
export function uniquePorts(open: OpenPort[]): (OpenPort & { readonly protocol: 'TCP' | 'UDP' })[] {
  const all = open.map(({ port, endPort, protocol = 'TCP' }) => ({ protocol, port, endPort }));
  if (all.length < 2) {
    return all;
  }
  const sorted = all.sort((a, b) => a.port - b.port || Number(a.protocol === 'UDP') - Number(b.protocol === 'UDP'));
  // the last one of a port wins
  return sorted.filter(({ port, protocol }, i) => sorted[i + 1]?.port !== port || sorted[i + 1].protocol !== protocol);
}
