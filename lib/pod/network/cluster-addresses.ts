import type { k8s } from 'cdk8s-plus-28';
import type { IConstruct } from 'constructs';
import { Check, ProfileFact, quote, strictCidr } from '../../core';
import { blockContains } from '../../analysis/reachability';
import { IP_FAMILIES, IpFamily } from './ip-family';
import { pluginOf } from './network-plugin';
import { Peer } from './peer';

/** An endpoint on the nodes that provides the credentials of a workload identity. */
export interface MetadataServer {
  /** Its addresses, as CIDR blocks: `169.254.169.254/32`. */
  readonly cidrs: string[];

  /** Its TCP ports. */
  readonly ports: number[];
}

/** Global unicast addresses: neither unique local nor link-local. @see https://www.rfc-editor.org/rfc/rfc6890 */
const PUBLIC_IPV6 = '2000::/3';

export const CLUSTER_CIDRS = new ProfileFact<string[]>('clusterCidrs', [], checkCidrs);

export const METADATA_SERVERS = new ProfileFact<MetadataServer[]>('metadataServers', [], (check, prop, servers) =>
  check.list(prop, servers, (item, server: MetadataServer) => {
    const { cidrs, ports } = check.props(item, server);
    checkCidrs(check, `${item}.cidrs`, cidrs);
    check.list(`${item}.ports`, ports, (one, port) => check.port(one, port));
    check.that(ports.length > 0, `${item}.ports is empty: name a port`);
  }));

/** Returns the IP families of the blocks that the library chooses. If the cluster's are unknown, IPv6 is included only where it is harmless. */
export function familiesOf(construct: IConstruct): IpFamily[] {
  return IP_FAMILIES.of(construct) ?? (pluginOf(construct).ignoresOtherFamily ? Object.values(IpFamily) : [IpFamily.IPV4]);
}

/** Returns the blocks of these families. */
export function ofClusterFamilies(construct: IConstruct, cidrs: string[]): string[] {
  const families = familiesOf(construct);
  return cidrs.filter((cidr) => families.includes(familyOf(cidr)));
}

/** Whether the cluster is known to lack the IP family of a block. */
export function lacksFamily(construct: IConstruct, cidr: string): boolean {
  return IP_FAMILIES.of(construct)?.includes(familyOf(cidr)) === false;
}

/** Renders a peer. `Peer.internet()` gets the cluster's IP families, and excludes its own addresses. */
export function renderPeer(construct: IConstruct, peer: Peer): k8s.NetworkPolicyPeer[] | undefined {
  if (!peer._isInternet) {
    return peer._render();
  }
  const own = [...CLUSTER_CIDRS.of(construct), ...METADATA_SERVERS.of(construct).flatMap(({ cidrs }) => cidrs)].map(strictCidr);
  const blocks: k8s.IpBlock[] = [peer._render()![0].ipBlock!, { cidr: PUBLIC_IPV6 }];
  return blocks.filter(({ cidr }) => ofClusterFamilies(construct, [cidr]).length > 0).map(({ cidr, except = [] }) => {
    const more = own.filter((block) => block !== cidr && includes(cidr, block) && !except.some((other) => includes(other, block)));
    const all = [...new Set([...except, ...more.sort()])];
    return { ipBlock: { cidr, except: all.length > 0 ? all : undefined } };
  });
}

/** Warns of blocks that can't match in this cluster. */
export function warnOfBlocks(construct: IConstruct, cidrs: string[]): void {
  const check = new Check(construct);
  if (cidrs.length > 0 && cidrs.every((cidr) => lacksFamily(construct, cidr))) {
    throw check.error(
      `a rule for ${quote(cidrs)} has no effect, because the cluster has only ${IP_FAMILIES.of(construct)} (ipFamilies): add a block of this family`);
  }
  const inside = cidrs.find((cidr) => CLUSTER_CIDRS.of(construct).some((own) => includes(own, cidr)));
  if (inside !== undefined && !pluginOf(construct).ipBlocksMatchPods) {
    check.warn('cidr-inside-cluster',
      `${quote(inside)} is in clusterCidrs, but an ipBlock matches neither pods nor nodes with this networkPlugin: use Peer.pods() or Peer.ciliumEntity()`);
  }
}

function checkCidrs(check: Check, prop: string, cidrs: string[]): void {
  check.that(!Array.isArray(cidrs) || cidrs.length > 0, `${prop} is empty: name a block such as '10.244.0.0/16'`);
  Peer.cidrs(cidrs)._check(check, prop);
}

function familyOf(cidr: string): IpFamily {
  return cidr.includes(':') && strictCidr(cidr).includes(':') ? IpFamily.IPV6 : IpFamily.IPV4;
}

/** Whether a block contains another one. */
export function includes(outer: string, inner: string): boolean {
  const [address, prefix] = inner.split('/');
  return Number(prefix) >= Number(outer.split('/')[1]) && blockContains(outer, address);
}
