import type { ApiObject } from 'cdk8s';
import type { Construct } from 'constructs';
import { Check, strictCidr } from '../../core';
import { Peer } from '../../pod/network';
import { emitPodService } from '../../workload';
import { keepsUdpSources, loadBalancerAnnotations } from './dialects/load-balancers';
import { Exposed, checkExposedAnnotations, exposureId, warnOfPlainText } from './exposed';
import { ExternalTrafficPolicy, inheritedSpec, openPorts } from './external-service';

/** Options of a Service of type `LoadBalancer`. */
export interface LoadBalancerExposure {
  /** The CIDR blocks of the allowed clients (`loadBalancerSourceRanges`): `203.0.113.0/24`, or `0.0.0.0/0` for all. */
  readonly sourceRanges: string[];

  /**
   * The names of the ports to expose. They have the same numbers as in the app's Service.
   *
   * @default - the main port
   */
  readonly ports?: string[];

  /**
   * The source addresses that the pods see, for load balancers that don't preserve the client IP. On AWS, UDP
   * ports remain open to `sourceRanges`.
   *
   * @default - `sourceRanges`
   */
  readonly peer?: Peer;

  /**
   * The controller that creates the load balancer. Kubernetes rejects a change for a Service that exists: delete the Service before the apply.
   *
   * @default - the default implementation of the cluster
   */
  readonly loadBalancerClass?: string;

  /**
   * Whether the load balancer has a private address. It needs a cluster profile with `loadBalancerController`.
   *
   * @default - that of the cloud: internal on AWS, otherwise public
   */
  readonly internal?: boolean;

  /**
   * Which nodes accept connections. `CLUSTER` needs `peer`, because the pods then see the addresses of nodes.
   *
   * @default ExternalTrafficPolicy.LOCAL
   */
  readonly externalTrafficPolicy?: ExternalTrafficPolicy;

  /**
   * The name of the Service, if an app has several load balancers.
   *
   * @default - `<name>-lb`
   */
  readonly name?: string;

  /**
   * Annotations for the cloud, such as that for a static IP address.
   *
   * @default - none
   */
  readonly annotations?: { [key: string]: string };
}

/** The suffix of the Service's name. */
const SUFFIX = '-lb';

/** Checks the options that don't depend on the app. */
export function checkLoadBalancer(scope: Construct, given: LoadBalancerExposure): void {
  const check = new Check(scope);
  const options = check.props('expose', given, 'LoadBalancerExposure');
  const { sourceRanges, peer, loadBalancerClass, annotations = {}, internal = false, externalTrafficPolicy, name } = options;
  check.all(
    () => checkSourceRanges(check, sourceRanges),
    () => peer === undefined || check.instance('expose: peer', peer, Peer, 'Peer.cidrs()'),
    () => loadBalancerClass === undefined || check.qualifiedName('expose: loadBalancerClass', loadBalancerClass),
    () => checkExposedAnnotations(check, annotations),
    () => check.boolean('expose: internal', internal),
    () => check.oneOf('expose: externalTrafficPolicy', externalTrafficPolicy, Object.values(ExternalTrafficPolicy)),
    () => name === undefined || check.dnsLabel('expose: name', name),
  );
  peer?._check(check, 'expose: peer');
  check.that(externalTrafficPolicy !== ExternalTrafficPolicy.CLUSTER || peer !== undefined,
    'expose: with externalTrafficPolicy Cluster the pods see the addresses of nodes, which the NetworkPolicy must allow: set peer');
}

function checkSourceRanges(check: Check, sourceRanges: string[]): void {
  const hint = 'list the allowed clients, such as [\'203.0.113.0/24\']';
  check.given('expose: sourceRanges', sourceRanges, hint);
  check.that(!Array.isArray(sourceRanges) || sourceRanges.length > 0, `expose: sourceRanges is empty: ${hint}`);
  Peer.cidrs(sourceRanges)._check(check, 'expose: sourceRanges');
}

/**
 * Creates a second Service, so that the first one keeps its cluster IP. `externalTrafficPolicy: Local` preserves the client IP: only nodes with a
 * ready pod get requests.
 *
 * @see https://kubernetes.io/docs/tasks/access-application-cluster/create-external-load-balancer/#preserving-the-client-source-ip
 */
export function emitLoadBalancer(scope: Construct, app: Exposed, given: LoadBalancerExposure): ApiObject {
  const check = new Check(scope);
  const { sourceRanges, ports, peer, loadBalancerClass, externalTrafficPolicy = ExternalTrafficPolicy.LOCAL, name } = given;
  const open = openPorts(check, app, ports, peer ?? Peer.cidrs(sourceRanges));
  if (!given.internal) {
    warnOfPlainText(check, app, Peer.cidrs(sourceRanges));
  }
  const udp = open.filter(({ protocol }) => protocol === 'UDP').map((port) => port.name!);
  if (udp.length > 0 && keepsUdpSources(scope, given)) {
    openPorts(check, app, udp, Peer.cidrs(sourceRanges));
  }
  const id = exposureId(check, scope, 'LoadBalancer', name ?? app.name, app);
  const annotations = loadBalancerAnnotations(scope, {
    ...given,
    needsClientIp: peer === undefined && !sourceRanges.some((range) => range.endsWith('/0')),
    tcpPorts: open.filter(({ protocol }) => protocol !== 'UDP').map(({ port }) => port),
  });
  return emitPodService(scope, { id, name: name ?? `${app.name}${SUFFIX}`, labels: app.labels, annotations }, open, {
    ...inheritedSpec(app),
    type: 'LoadBalancer',
    loadBalancerClass,
    externalTrafficPolicy,
    loadBalancerSourceRanges: [...new Set(sourceRanges.map(strictCidr))].sort(),
  });
}
