import { Chart } from 'cdk8s';
import type { k8s } from 'cdk8s-plus-28';
import type { Construct } from 'constructs';
import { isIP, isIPv6 } from 'net';
import { blockContains, nameMatches } from '../analysis/reachability';
import { atSynthesis, warnNow } from '../core';
import { fieldsOf, isInTree } from '../core/manifest';
import type { ContainerOptions } from '../pod';
import { ExposedHosts, NAMESPACE_LABEL, NetworkPolicy, apiServerOf } from '../pod/network';
import { AppObjects } from '../workload';
import { DNS_PORTS } from './reference-warnings';
import { RemoteAddress, remoteAddressesIn } from './remote-addresses';

/** A Service, or one of its pods. Without `.svc`, it has two labels, and the second is no common top-level domain. */
const SERVICE =
  /(?:^|\.)([^.]+)\.([^.]+)\.svc(?:\.|$)|^([^.]+)\.(?!(?:com|org|net|dev|app|cloud|internal|..)$)([^.]+)$/;
/** Names that usually resolve to a private address. */
const PRIVATE = /\.((rds|cache|docdb|memorydb)\.(\S+\.)?amazonaws\.com|internal|local|lan|corp)$|\bprivate(link)?\./;
const CLOUD_SQL_PROXY = /\/(cloud-sql-proxy|gce-proxy)[:@]/;
const CLOUD_SQL_PORT = 3307;

/** At synthesis, warns of addresses outside of the app for which the NetworkPolicy has no rule. */
export function checkBlockedAddresses(
  scope: Construct, env: k8s.EnvVar[], containers: ContainerOptions[], policy: NetworkPolicy,
): void {
  const [objects, exposed] = [AppObjects.of(scope), ExposedHosts.of(scope)];
  for (const address of [...remoteAddressesIn(env), ...containers.flatMap(addressesOfProxy)]) {
    const { source, host, port } = address;
    const [service, namespace] = SERVICE.exec(host)?.slice(1).filter(Boolean) ?? [];
    atSynthesis(scope, () => {
      // the app's Services have warnings of their own, and its public names are meant for links
      const isOwn = (service && objects.in(namespace)('Service', service)) || exposed.isOfChart(scope, host);
      if (isOwn || !isInTree(policy.resource) || mayAllow(policy, address, namespace)) {
        return;
      }
      const line = service ? lineForPods(address, namespace) : lineForHost(address);
      const shown = isIPv6(host) ? `[${host}]` : host;
      warnNow(scope, 'blocked-address',
        `${source} needs ${shown}${port ? `:${port}` : ''}, which the NetworkPolicy blocks: call ${line}`);
    });
  }
}

/** @see https://cloud.google.com/sql/docs/postgres/sql-proxy#how-works */
function addressesOfProxy({ name, image }: ContainerOptions): RemoteAddress[] {
  const source = `the container '${name}'`;
  return !CLOUD_SQL_PROXY.test(image) ? [] : [
    { source, host: 'sqladmin.googleapis.com', port: 443 },
    { source, host: '<the address of the instance>', port: CLOUD_SQL_PORT },
  ];
}

function mayAllow(policy: NetworkPolicy, { host, port }: RemoteAddress, namespace?: string): boolean {
  const { egress = [], policyTypes }: k8s.NetworkPolicySpec = fieldsOf(policy.resource).spec;
  const rules = egress.filter(({ ports = [] }) => !ports.some((one) => DNS_PORTS.includes(Number(one.port))));
  if (!policyTypes?.includes('Egress') || host.startsWith('kubernetes.default')) {
    return true;
  }
  if (namespace !== undefined) {
    // the pods of a Service can have any labels and ports
    return rules.some(({ to, ports }) => to?.some((peer) => maySelect(policy, peer, namespace)) ?? opens(ports, port));
  }
  const ofApiServer = isIP(host) ? [] : apiServerOf(policy).cidrs ?? [];
  const mayContain = ({ ipBlock }: k8s.NetworkPolicyPeer): boolean =>
    ipBlock !== undefined && !ofApiServer.includes(ipBlock.cidr) && mayBeIn(ipBlock, host);
  return rules.some(({ to, ports }) => opens(ports, port) && (to?.some(mayContain) ?? true))
    || policy._names.some(({ name, ports }) => nameMatches(name.replace(/^\*\./, '**.'), host) && opens(ports, port));
}

function opens(ports: { port?: unknown; endPort?: number }[] | undefined, wanted?: number): boolean {
  return wanted === undefined || ports === undefined
    || ports.some(({ port = wanted, endPort = Number(port) }) => Number(port) <= wanted && wanted <= endPort);
}

function maySelect(policy: NetworkPolicy, peer: k8s.NetworkPolicyPeer, namespace: string): boolean {
  const { ipBlock, namespaceSelector } = peer;
  const selected = namespaceSelector ? namespaceSelector.matchLabels?.[NAMESPACE_LABEL] : Chart.of(policy).namespace;
  return ipBlock === undefined && (selected ?? namespace) === namespace;
}

function mayBeIn({ cidr, except = [] }: k8s.IpBlock, host: string): boolean {
  return isIP(host)
    ? blockContains(cidr, host) && !except.some((block) => blockContains(block, host))
    : !cidr.startsWith('169.254.') && !(PRIVATE.test(host) && except.length > 0);
}

function lineForPods({ port }: RemoteAddress, namespace: string): string {
  return `networkPolicy.allowTo(Peer.pods({}, '${namespace}'), [${port ?? '<port>'}]), with the port of the pods`;
}

function lineForHost({ host, port }: RemoteAddress): string {
  const cidrs = PRIVATE.test(host) ? ', cidrs: [\'<its network>\']' : '';
  return `connectTo(Connection.external({ host: '${host}', ports: [${port ?? '<port>'}]${cidrs} }))`;
}
