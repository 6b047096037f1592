import type { k8s } from 'cdk8s-plus-28';
import { Construct } from 'constructs';
import { Check, ProfileFact, Slot, copyOf, intOrString, quote } from '../../core';
import { ofClusterFamilies } from './cluster-addresses';
import { NAMESPACE_LABEL, NODE_RANGES, Peer } from './peer';
import type { OpenPort } from './port-aliases';

const RESOLVERS = new Slot<ClusterDns>('cluster-dns');
const DNS_PORT = 53;
/** The ports of the DNS pods in Gardener and OpenShift. */
const GARDENER_PORT = 8053;
const OPENSHIFT_PORT = 5353;
/** `NODE_RANGES` and their IPv6 counterpart, the unique local addresses. */
const NODE_CIDRS = [...NODE_RANGES, 'fc00::/7'];

/** A DNS server that pods query. @see https://kubernetes.io/docs/tasks/administer-cluster/nodelocaldns/ */
export interface DnsResolver {
  /** Its pods or addresses. */
  readonly peer: Peer;

  /**
   * The ports that it listens on, with UDP and TCP: those of its pods, not of its Service.
   *
   * @default [53]
   */
  readonly ports?: number[];

  /**
   * Whether it runs in the host network of each node. Cilium needs a rule for the entity `host` then.
   *
   * @default false
   */
  readonly onNode?: boolean;
}

export const DNS_RESOLVERS = new ProfileFact<DnsResolver[]>('dnsResolvers', [], (check, prop, resolvers) =>
  check.list(prop, resolvers, (item, resolver) => checkResolver(check, item, check.props(item, resolver))));

/**
 * The DNS servers that every NetworkPolicy allows: pods labelled `kube-dns`, `coredns` or `node-local-dns`, OpenShift's DNS, and NodeLocal
 * DNSCache, and the `dnsResolvers` of the `ClusterProfile`. To allow another one in an app or a part of it:
 *
 *     ClusterDns.of(chart).addResolver(Peer.pods({ app: 'unbound' }, 'dns'), [5300]);
 */
export class ClusterDns {
  /** Returns the DNS servers of a scope, which apply to all constructs in it. */
  public static of(scope: Construct): ClusterDns {
    if (!Construct.isConstruct(scope)) {
      throw new Error(`[] ClusterDns.of() needs an app, a chart or another construct, got ${quote(scope)}: pass the app`);
    }
    return RESOLVERS.ensure(scope, () => new ClusterDns(scope));
  }

  /**
   * The egress rules for DNS.
   *
   * @internal
   */
  public static _rules(scope: Construct): k8s.NetworkPolicyEgressRule[] {
    const added = scope.node.scopes.flatMap((one) => RESOLVERS.get(one)?.resolvers ?? []);
    const others = [...DNS_RESOLVERS.of(scope), ...added];
    const standard = standardRules(ofClusterFamilies(scope, NODE_CIDRS));
    return others.length === 0 ? standard
      : [...standard, ...uniqueSorted(others.map(({ peer, ports = [DNS_PORT] }) => ({ to: peer._render(), ports: udpAndTcp(ports) })))];
  }

  private readonly check: Check;
  private readonly resolvers: DnsResolver[] = [];

  private constructor(scope: Construct) {
    this.check = new Check(scope);
  }

  /**
   * Allows another DNS server, with UDP and TCP. `ports`: the ports of its pods, 53 by default.
   */
  public addResolver(peer: Peer, ports: number[] = [DNS_PORT]): void {
    const resolver = { peer, ports: copyOf(ports) };
    checkResolver(this.check, 'a resolver', resolver);
    this.resolvers.push(resolver);
  }
}

/** The ports of the DNS servers on the nodes. */
export function nodeDnsPorts(scope: Construct): OpenPort[] {
  return DNS_RESOLVERS.of(scope).flatMap(({ onNode, ports = [DNS_PORT] }) => onNode ? ports : [])
    .flatMap((port): OpenPort[] => [{ port, protocol: 'UDP' }, { port }]);
}

/** The rules for the usual DNS servers. `cidrs`: the address ranges of the nodes. */
function standardRules(cidrs: string[]): k8s.NetworkPolicyEgressRule[] {
  return [
    {
      to: [{
        namespaceSelector: {},
        podSelector: { matchExpressions: [{ key: 'k8s-app', operator: 'In', values: ['coredns', 'kube-dns', 'node-local-dns'] }] },
      }],
      ports: udpAndTcp([DNS_PORT, GARDENER_PORT]),
    },
    { to: [{ namespaceSelector: { matchLabels: { [NAMESPACE_LABEL]: 'openshift-dns' } } }], ports: udpAndTcp([OPENSHIFT_PORT]) },
    { to: cidrs.map((cidr) => ({ ipBlock: { cidr } })), ports: udpAndTcp([DNS_PORT]) },
  ];
}

function checkResolver(check: Check, what: string, { peer, ports = [DNS_PORT], onNode = false }: DnsResolver): void {
  Peer._checkStandard(check, what, peer);
  check.list(`${what}'s ports`, ports, (port, value) => check.port(port, value));
  check.that(ports.length > 0, `${what}'s ports is empty: name a port, or leave it out for 53`);
  check.boolean(`${what}'s onNode`, onNode);
}

function udpAndTcp(ports: number[]): k8s.NetworkPolicyPort[] {
  return ports.flatMap((port) => ['UDP', 'TCP'].map((protocol) => ({ protocol, port: intOrString(port) })));
}

/** Removes duplicates and sorts, so that the order of the calls doesn't change the manifest. */
function uniqueSorted(rules: k8s.NetworkPolicyEgressRule[]): k8s.NetworkPolicyEgressRule[] {
  return [...new Map(rules.map((rule) => [JSON.stringify(rule), rule]))].sort(([a], [b]) => a < b ? -1 : 1).map(([, rule]) => rule);
}
