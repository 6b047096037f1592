// Compares an address with the Services and the NetworkPolicies.
import { isIP } from 'net';
import { KubeObject, componentOf, idFor, namespaceOf } from '../../../../analysis/objects';
import { Endpoint, blockContains, decide, podsOf, reaches } from '../../../../analysis/reachability';
import { policiesOf } from '../dependencies';
import type { Solution } from '../diagnosis';
import type { Address } from '../logs/names';
import type { ContainerContext } from '../pods/pod-state';
import { constructName } from '../progress';
import { adviseProp, literal, variableFor } from '../solutions';
import { isServerPort } from './servers';
import type { Setting } from './settings';

const PRIVATE = ['10.0.0.0/8', '172.16.0.0/12', '192.168.0.0/16', '100.64.0.0/10', 'fc00::/7'];
/** It has the node's credentials, which SDKs try when they have none. */
const METADATA = /^169\.254\.|^fd00:ec2:|^metadata\./;
const MAY_BE_NAMESPACE = /^(?!(com|org|net|io)$)[a-z][a-z\d-]+$/;
const PRIVATE_NAME = /\.(internal|local|lan|corp|intra|home\.arpa)(\.|$)/;

/** Returns the Service that a host name would belong to, and requests its namespace. */
export function serviceNameOf(
  { view, pod }: ContainerContext, host: string,
): { readonly name: string; readonly namespace: string } | undefined {
  const qualified = /([^.]+)\.([^.]+)\.svc(\.|$)/.exec(host);
  if (qualified) {
    const [, name, namespace] = qualified;
    if (!view.snapshot.namespaces.includes(namespace)) {
      view.missingNamespaces.add(namespace);
    }
    return { name, namespace };
  }
  const [name, namespace = namespaceOf(pod), ...more] = host.split('.');
  if (isIP(host) || more.length > 0) {
    return undefined;
  }
  if (namespace === namespaceOf(pod) || view.live.ofType('Service').some((one) => namespaceOf(one) === namespace)) {
    return { name, namespace };
  }
  // a pod of a headless Service
  if (view.find('Service', namespace, pod)?.spec.clusterIP === 'None') {
    return { name: namespace, namespace: namespaceOf(pod) };
  }
  if (MAY_BE_NAMESPACE.test(namespace) && !view.snapshot.namespaces.includes(namespace)) {
    view.missingNamespaces.add(namespace);
  }
  return undefined;
}

/** Returns the Service with a name or an address, which may be that of one of its pods. */
export function serviceAt(context: ContainerContext, host: string): KubeObject | undefined {
  const { live } = context.view;
  if (isIP(host)) {
    return live.ofType('Service').find(({ spec }) => spec.clusterIP === host)
      ?? live.ofType('Service').find((service) => live.behind(service).some(({ status }) => status?.podIP === host));
  }
  const named = serviceNameOf(context, host);
  return named && live.get(idFor('Service', named.namespace, named.name));
}

/** Explains why a Service can't be reached. `setting`: the source of its address. */
export function toService(
  context: ContainerContext, service: KubeObject, address: Address, setting: Setting | undefined,
): Solution[] {
  const { view, workload, pod } = context;
  const { metadata: { name }, spec: { clusterIP, selector, ports = [] } } = service;
  const port: number = address.port ?? ports[0]?.port;
  const isDirect = clusterIP === 'None' || (isIP(address.host) && address.host !== clusterIP);
  const target = isDirect ? port : ports.find((one: any) => one.port === port)?.targetPort;
  if (target === undefined) {
    const known = ports.map((one: any) => `${name}:${one.port}`).join(' or ');
    const advice = `the Service ${name} has no port ${port}: use ${known}${setting ? ` in ${setting.source}` : ''}`;
    return ports.length > 0 ? [adviseProp(context, setting?.prop ?? 'env', advice)] : [];
  }
  const [from] = podsOf([pod], namespaceOf(pod));
  const [to] = podsOf(view.live.behind(service).filter(({ kind }) => kind === 'Pod'), namespaceOf(service));
  const podPort = to?.ports?.find((one) => one.name === target)?.port ?? target;
  const isOwn = constructName(service) === constructName(workload) && namespaceOf(service) === namespaceOf(pod);
  if (to === undefined || isOwn || reaches(view.network, from, to, { port: podPort })) {
    return [];
  }
  const client = variableFor(constructName(workload));
  const advice = `the NetworkPolicies deny ${name}:${port}: declare the connection`;
  if (componentOf(service)) {
    return [{ prop: 'connectTo', code: `${client}.connectTo(${variableFor(constructName(service))});`, advice }];
  }
  if (decide(view.network, 'egress', from, to, { port: podPort }) !== 'denied') {
    return [{ advice: `the NetworkPolicy of the pods behind ${name}:${port} denies this app: allow it there` }];
  }
  const peer = `Peer.pods(${JSON.stringify(selector)}, ${literal(namespaceOf(service))})`;
  return [allowTo(context, peer, podPort, advice)];
}

/** Explains why an address without a known Service can't be reached. */
export function toOutside(context: ContainerContext, { host, port }: Address): Solution[] {
  const { view, pod } = context;
  const [from] = podsOf([pod], namespaceOf(pod));
  const to: Endpoint = { id: host, ...isIP(host) ? { address: host } : { hostName: host } };
  if (port === undefined || METADATA.test(host) || decide(view.network, 'egress', from, to, { port }) !== 'denied') {
    return [];
  }
  const denial = `the NetworkPolicy denies ${host}:${port}`;
  const rangeOf = (address = ''): string => address.split('.', 2).join();
  if (view.live.ofType('Service').some(({ spec }) => rangeOf(spec.clusterIP) === rangeOf(host))) {
    // the API server has the first address of the range
    return host.endsWith('.0.1') && port === 443
      ? [{ prop: 'account', advice: `${denial}, the API server: declare what the app needs in Account.withRights()` }]
      : [allowTo(context, 'Peer.pods(<labels>, \'<namespace>\')', '<port of the pods>',
          `${denial}, which seems to be a Service of another namespace: allow its pods`)];
  }
  if (PRIVATE.some((cidr) => blockContains(cidr, host)) || (isIP(host) && isServerPort(port))) {
    const peer = `Peer.cidrs([${literal(`${host}/${isIP(host) === 4 ? 32 : 128}`)}])`;
    return [allowTo(context, peer, port, `${denial}: allow it`)];
  }
  if (!isIP(host) && hasRangeFor(context, port)) {
    return [];
  }
  return PRIVATE_NAME.test(host) || isServerPort(port)
    ? [allowTo(context, 'Peer.cidrs([\'<range>\'])', port, `${denial}: allow its addresses`)]
    : [allowTo(context, 'Peer.internet()', port, `${denial}: allow it, if the app is meant to call it`)];
}

/** The address of a host name is unknown here, so any range with its port may include it. */
function hasRangeFor({ view, workload }: ContainerContext, port: number): boolean {
  return policiesOf(view, workload).flatMap(({ spec }) => spec.egress ?? []).some(({ to = [], ports }) =>
    to.some(({ ipBlock }: any) => ipBlock) && (ports?.some((one: any) => one.port === port) ?? true));
}

function allowTo({ workload }: ContainerContext, peer: string, port: number | string, advice: string): Solution {
  const code = `${variableFor(constructName(workload))}.networkPolicy.allowTo(${peer}, [${port}]);`;
  return { prop: 'networkPolicy.allowTo', code, advice };
}
