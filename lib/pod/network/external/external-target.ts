import { Chart } from 'cdk8s';
import type { Construct } from 'constructs';
import { isIP } from 'net';
import { Check, isPort, quote } from '../../../core';
import { Peer } from '../peer';
import type { OpenPort } from '../port-aliases';
import type { ResolvedTarget } from '../target';
import { checkServiceSelector } from './service-selector';

/** The client of a connection, and the name of the factory in error messages. */
export interface ConnectionContext {
  readonly check: Check;
  readonly client: Construct;
  /** `Connection.redis()` */
  readonly what: string;
}

const KIND = /^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$/;

/** Checks the value of the entry `type`. @see https://servicebinding.io/spec/core/1.1.0/#well-known-secret-entries */
export function checkKind({ check, what }: ConnectionContext, kind: string): void {
  check.that(typeof kind === 'string' && KIND.test(kind), `${what}: kind must be a word such as 'kafka', got ${quote(kind)}`);
}

/** Rejects the props of a binding for a connection without one. */
export function checkNoBinding({ check, what }: ConnectionContext, props: object): void {
  const unused = ['name', 'secret', 'keys', 'entries', 'servicePort'].find((prop) => (props as any)[prop] !== undefined);
  check.that(unused === undefined, `${what}: ${unused} is for a binding, which requires a kind: set one, such as { kind: 'kafka' }`);
}

/** Checks port numbers, and returns them as the ports of a rule. */
export function openPorts({ check, what }: ConnectionContext, ports: number[]): OpenPort[] {
  check.given(`${what}: ports`, ports, 'name the ports');
  check.list(`${what}: ports`, ports, (_, port) => check.that(isPort(port), `${what}: ports must be ports from 1 to 65535, got ${quote(port)}`));
  check.that(ports.length > 0, `${what}: ports is empty: name the ports`);
  const twice = ports.find((port, i) => ports.indexOf(port) !== i);
  check.that(twice === undefined, `${what}: port ${twice} is given twice: leave one of them out`);
  return ports.map((port) => ({ port }));
}

/** The location of a service that this library doesn't manage. */
export interface Location {
  readonly host: string;
  readonly cidrs?: string[];
  readonly pods?: Peer;
}

const NAME = /^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$/;
const MAX_NAME_LENGTH = 253;
const MAX_LABEL_LENGTH = 63;
/** The short and long DNS names of Services. */
const CLUSTER_NAME = /^[^.]+$|\.svc$|\.svc\.|\.cluster\.local$/;

/** Checks a location, and returns its peer and its policy, if any. `wildcard`: whether the host may begin with `*.`. */
export function resolveLocation(context: ConnectionContext, { host, cidrs, pods }: Location, wildcard = false): Pick<ResolvedTarget, 'destination' | 'targetSide'> {
  const { check, what } = context;
  checkHost(context, host, wildcard);
  check.that(cidrs === undefined || pods === undefined, `${what}: cidrs and pods contradict each other: use pods inside the cluster, and cidrs outside`);
  if (pods !== undefined) {
    checkPods(context, host, pods);
    checkServiceSelector(context.client, what, host, pods);
    return resolvePods(context, pods);
  }
  if (cidrs !== undefined) {
    const blocks = Peer.cidrs(cidrs);
    check.that(!Array.isArray(cidrs) || cidrs.length > 0, `${what}: cidrs is empty: name a block such as '203.0.113.0/24', or leave it out`);
    blocks._check(check, `${what}: cidrs`);
    return { destination: blocks };
  }
  check.that(isIP(host) !== 0 || !CLUSTER_NAME.test(host),
    `${what}: host is a name inside the cluster, got ${quote(host)}, where NetworkPolicies select pods by labels: use Connection.pods(), or give pods or cidrs`);
  return { destination: isIP(host) === 0 ? { hostName: host } : Peer.cidrs([`${host}/${isIP(host) === 4 ? 32 : 128}`]) };
}

function resolvePods({ check, client, what }: ConnectionContext, pods: Peer): Pick<ResolvedTarget, 'destination' | 'targetSide'> {
  const { _policy: networkPolicy, _namespace: there } = pods;
  if (networkPolicy === undefined) {
    return { destination: pods };
  }
  const here = Chart.of(client).namespace;
  check.that(here === there || (here !== undefined && there !== undefined), `${what}: pods connects two charts, but only one has a namespace: set a namespace for both`);
  const from = (labels: { [key: string]: string }): Peer => Peer.pods(labels, here === there ? undefined : here);
  return { destination: pods._relativeTo(here), targetSide: { networkPolicy, from } };
}

export function isHostName(name: string): boolean {
  return NAME.test(name) && name.length <= MAX_NAME_LENGTH && name.split('.').every((label) => label.length <= MAX_LABEL_LENGTH);
}

function checkHost({ check, what }: ConnectionContext, host: string, wildcard: boolean): void {
  check.given(`${what}: host`, host, 'set a host name or an IP address');
  check.string(`${what}: host`, host);
  check.that(host !== '*', `${what}: host is '*', but a wildcard needs a domain: open the port with networkPolicy.allowTo(Peer.internet(), [443])`);
  const name = wildcard ? host.replace(/^\*\./, '') : host;
  const isName = isHostName(name) && host.length <= MAX_NAME_LENGTH;
  check.that(isIP(host) !== 0 ? !host.includes('%') : isName && !/^[\d.]+$/.test(host),
    `${what}: host must be a host name such as 'db.example.com' in lower case, or an address, got ${quote(host)}`);
}

function checkPods({ check, client, what }: ConnectionContext, host: string, pods: Peer): void {
  check.instance(`${what}: pods`, pods, Peer, 'Peer.pods()');
  pods._check(check, `${what}: pods`);
  check.that(pods._selectsPods, `${what}: pods must be made by Peer.pods() or Peer.namespaces(): give addresses as cidrs`);
  const namespace = pods._namespace;
  check.that(namespace === undefined || namespace === Chart.of(client).namespace || host.includes('.') || isIP(host) !== 0,
    `${what}: host is ${quote(host)}, which resolves in the client's namespace, but the pods are in '${namespace}': use '${host}.${namespace}.svc'`);
}
