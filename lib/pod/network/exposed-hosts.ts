import { Chart } from 'cdk8s';
import type { Construct } from 'constructs';
import { Slot } from '../../core';
import { isInTree } from '../../core/manifest';
import { Peer, PeerPolicy } from './peer';
import type { OpenPort } from './port-aliases';

/** A host name that an Ingress or a route of the app serves. */
interface Exposed {
  readonly scope: Construct;
  readonly host: string;
  /** The pods or the private addresses that requests for the host arrive at. */
  readonly controller: Peer;
}

/** A connection to a host name. */
interface Client {
  readonly scope: Construct;
  readonly host: string;
  readonly ports: OpenPort[];
  readonly policy: PeerPolicy;
}

const HOSTS = new Slot<ExposedHosts>('exposed-hosts');

/** The container ports that stand for 80 and 443, by the label `app.kubernetes.io/name` of a controller's pods. */
const CONTAINER_PORTS = new Map<unknown, { [port: number]: number }>([
  ['traefik', { 80: 8000, 443: 8443 }],
  ['envoy', { 80: 10080, 443: 10443 }],
]);

/**
 * Connects pods to the public host names of their own app. kube-proxy sends their requests straight to the pods of the
 * controller, so a rule for public addresses doesn't match. Exposures and connections can be declared in any order.
 */
export class ExposedHosts {
  public static of(scope: Construct): ExposedHosts {
    return HOSTS.ensure(scope.node.root, () => new ExposedHosts());
  }

  private readonly exposed: Exposed[] = [];
  private readonly clients: Client[] = [];
  private readonly names: Omit<Exposed, 'controller'>[] = [];

  /** `isInternal`: whether the CIDR blocks of a load balancer are those that clients connect to. */
  public addExposure(scope: Construct, host: string, controller: Peer, isInternal = false): void {
    this.names.push({ scope, host });
    if (!controller._selectsPods && controller._entity === undefined && !isInternal) {
      return;
    }
    this.exposed.push({ scope, host, controller });
    this.clients.forEach((client) => connect(client, { scope, host, controller }));
  }

  /** Whether the chart of a construct exposes a host. */
  public isOfChart(construct: Construct, name: string): boolean {
    return this.names.some(({ scope, host }) => Chart.of(scope) === Chart.of(construct) && covers(host, name));
  }

  public addClient(client: Client): void {
    this.clients.push(client);
    this.exposed.forEach((exposed) => connect(client, exposed));
  }
}

function connect(client: Client, { scope, host, controller }: Exposed): void {
  if (!(covers(host, client.host) || covers(client.host, host)) || !isInTree(scope)) {
    return;
  }
  const { podSelector, namespaceSelector } = (controller._selectsPods ? controller._render()?.[0] : undefined) ?? {};
  const [here, there] = [client.scope, scope].map((construct) => Chart.of(construct).namespace);
  const isBesideExposure = podSelector !== undefined && namespaceSelector === undefined && here !== there;
  const peer = isBesideExposure ? Peer.pods(podSelector.matchLabels!, there) : controller;
  const mapped = CONTAINER_PORTS.get(podSelector?.matchLabels?.['app.kubernetes.io/name']) ?? {};
  client.policy._allow('to', peer, client.ports.flatMap((open) => [open, { ...open, port: mapped[open.port] ?? open.port }]));
}

function covers(pattern: string, host: string): boolean {
  return pattern === host || (pattern.startsWith('*.') && host.endsWith(pattern.slice(1)));
}
