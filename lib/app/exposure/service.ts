import { Duration } from 'cdk8s';
import type { ApiObject } from 'cdk8s';
import type { k8s } from 'cdk8s-plus-28';
import type { Construct } from 'constructs';
import { Check, Labels, checkAnnotations, intOrString, quote } from '../../core';
import { Kube, emit } from '../../core/manifest';
import { AppProtocol, ResolvedPort } from '../../pod';
import { AdoptedService, ServicePort, adoptedAnnotation, checkServicePorts, emitPodService, toServicePort } from '../../workload';

/** Which pods a Service prefers. @see https://kubernetes.io/docs/concepts/services-networking/service/#traffic-distribution */
export enum TrafficDistribution {
  /** Pods in the zone of the client, which saves the cost of traffic between zones. */
  PREFER_SAME_ZONE = 'PreferSameZone',
  /** Pods on the node of the client, then those in its zone. */
  PREFER_SAME_NODE = 'PreferSameNode',
}

/** Options of the app's Service. */
export interface ServiceOptions {
  /**
   * The port of the Service, which forwards to the app's `port`.
   *
   * @default - 80; the app's `port` with `AppProtocol.TCP`
   */
  readonly port?: number;

  /**
   * The application protocol of `port`, for gateways, service meshes and load balancers.
   *
   * @default AppProtocol.HTTP
   */
  readonly appProtocol?: AppProtocol;

  /**
   * The name of another container port that the Service forwards to, such as that of a proxy sidecar. The app's `port` is then reachable only
   * inside the pod.
   *
   * @default - the app's `port`
   */
  readonly targetPort?: string;

  /**
   * Sticky sessions (`sessionAffinity: ClientIP`): how long connections from one client IP go to the same pod, from 1 second to a day. An ingress
   * controller uses a cookie instead.
   *
   * @default - no session affinity
   */
  readonly sessionAffinityTimeout?: Duration;

  /**
   * Whether to add a headless Service (`clusterIP: None`), `<name>-pods`, whose name resolves to the addresses of all ready pods: for client-side
   * load balancing, as with gRPC.
   *
   * @default - true if a port is `internal`
   */
  readonly headless?: boolean;

  /**
   * Topology-aware routing (`trafficDistribution`) for clients in the cluster.
   *
   * @default - all ready pods get the same share
   */
  readonly trafficDistribution?: TrafficDistribution;

  /**
   * Annotations of the Service.
   *
   * @default - none
   */
  readonly annotations?: { [key: string]: string };
}

/** Service options with all defaults applied. */
export interface ResolvedService extends ServiceOptions {
  readonly port: number;
  readonly appProtocol: AppProtocol;
  readonly headless: boolean;
  /** All ports of the pods, the app's main port first. */
  readonly ports: ResolvedPort[];
  /** The port that the Service forwards to. */
  readonly target: ResolvedPort;
  /** The existing Service, if it is adopted. */
  readonly adopted?: AdoptedService;
}

/** The name of the port: of the container, the Service and the Ingress's backend. */
export const PORT_NAME = 'http';
/** Service meshes derive the protocol from the name, too. */
const TCP_PORT_NAME = 'tcp';
/** The generated types spell the field `clusterIp`. */
const HEADLESS = { clusterIP: 'None' };
/** The default port of HTTP, so that URLs need no port. */
const SERVICE_PORT = 80;
const MAX_AFFINITY_SECONDS = 86_400;

/** The additional ports of the main container, and the ports of the sidecars. */
interface PodPorts {
  readonly own: ResolvedPort[];
  readonly helpers: ResolvedPort[];
}

/** Checks the options, and applies the defaults. */
export function resolveService(
  check: Check, port: number, given: ServiceOptions | undefined, { own, helpers }: PodPorts, adopted: AdoptedService | undefined,
): ResolvedService {
  const options = check.optionalProps('service', given);
  const { appProtocol = AppProtocol.HTTP, targetPort, sessionAffinityTimeout, annotations = {} } = options;
  const isTcp = appProtocol === AppProtocol.TCP;
  const { port: servicePort = isTcp ? port : SERVICE_PORT } = options;
  check.all(
    () => check.port('service.port', servicePort),
    () => check.oneOf('service.appProtocol', appProtocol, Object.values(AppProtocol)),
    () => checkAffinityTimeout(check, 'service.sessionAffinityTimeout', sessionAffinityTimeout),
    () => check.oneOf('service.trafficDistribution', options.trafficDistribution, Object.values(TrafficDistribution)),
    () => checkAnnotations(check, 'service.annotations', annotations),
  );
  const first: ResolvedPort = { name: isTcp ? TCP_PORT_NAME : PORT_NAME, port, servicePort, appProtocol, internal: false };
  const ports = [first, ...own, ...helpers];
  const names = ports.map(({ name }) => name);
  const target = targetPort === undefined ? first : ports.find(({ name }) => name === targetPort);
  check.that(target !== undefined, `service.targetPort must be the name of a port, got ${quote(targetPort)}: use one of ${names.join(', ')}`);
  check.that(target!.protocol !== 'UDP' && !target!.internal, `service.targetPort is '${targetPort}', which is internal or uses UDP: use another port`);
  const { headless = ports.some(({ internal }) => internal) } = options;
  check.boolean('service.headless', headless);
  check.that(headless || !ports.some(({ internal }) => internal), 'service.headless is false, but a port is internal: pods find each other by the headless Service');
  const service = { ...options, port: servicePort, appProtocol, headless, ports, target: target!, adopted };
  checkServicePorts(check, servicePorts(service));
  checkAdopted(check, service);
  return service;
}

function checkAffinityTimeout(check: Check, prop: string, timeout: Duration | undefined): void {
  if (timeout !== undefined) {
    check.integer(`${prop} in seconds`, check.seconds(prop, timeout), 1, MAX_AFFINITY_SECONDS);
  }
}

function checkAdopted(check: Check, service: ResolvedService): void {
  const { adopted, port, target } = service;
  check.that(adopted?.portName !== '' || servicePorts(service).length === 1,
    'adopt.service.portName is \'\', and a Service of more than one port needs a name for each: leave the other ports to another app, or give the port a name before');
  check.that(adopted?.headless !== true || port === target.port,
    `adopt.service is headless, so that clients reach the pods' own port (${target.port}), and service.port is ${port}: give service: { port: ${target.port} }`);
}

/** The ports of the Service. */
export function servicePorts({ ports, target, port, appProtocol, adopted }: ResolvedService): ServicePort[] {
  // a port behind a proxy is reachable only through the proxy
  const others = ports.filter(({ name, internal }) => name !== ports[0].name && name !== target.name && !internal);
  const [name, to] = adopted === undefined ? [ports[0].name, target.name] : [adopted.portName || undefined, target.port];
  return [{ name, port, target: to, appProtocol }, ...others.map((one) => toServicePort(one, adopted !== undefined))];
}

/** The port of the Service, as the backend of an Ingress refers to it. */
export function backendPort({ adopted, port }: ResolvedService): k8s.ServiceBackendPort {
  return adopted?.portName === '' ? { number: port } : { name: adopted?.portName ?? PORT_NAME };
}

/** The name of the app's Service. */
export function serviceName(name: string, { adopted }: ResolvedService): string {
  return adopted?.name ?? name;
}

/** Creates the Service of an app. */
export function emitService(scope: Construct, name: string, labels: Labels, service: ResolvedService): ApiObject {
  const { sessionAffinityTimeout, annotations: own, adopted } = service;
  const annotations = adopted === undefined ? own : { ...own, ...adoptedAnnotation(true, 'spec.clusterIP', 'the name of its port') };
  return emitPodService(scope, { name: serviceName(name, service), labels, annotations }, servicePorts(service), {
    ...(adopted?.headless ? HEADLESS : {}),
    // newer than the generated types
    ...{ trafficDistribution: service.trafficDistribution },
    sessionAffinity: sessionAffinityTimeout && 'ClientIP',
    sessionAffinityConfig: sessionAffinityTimeout && affinityConfig(sessionAffinityTimeout),
  });
}

/** Creates the headless Service. With an internal port it also publishes pods that aren't ready, so that they can discover each other. */
export function emitHeadlessService(scope: Construct, name: string, labels: Labels, { ports }: ResolvedService): ApiObject {
  return emit(scope, 'HeadlessService', Kube.Service, {
    metadata: { name: headlessName(name), labels: labels.all },
    props: {
      spec: {
        type: 'ClusterIP',
        ...HEADLESS,
        publishNotReadyAddresses: ports.some(({ internal }) => internal) || undefined,
        ipFamilyPolicy: 'PreferDualStack',
        selector: labels.selector,
        ports: ports.map((port) => ({
          name: port.name, port: port.port, targetPort: intOrString(port.name), protocol: port.protocol ?? 'TCP', appProtocol: port.appProtocol,
        })),
      },
    },
  });
}

/** The generated types spell the field `clientIp`. */
function affinityConfig(time: Duration): k8s.SessionAffinityConfig {
  const config: object = { clientIP: { timeoutSeconds: time.toSeconds() } };
  return config;
}

function headlessName(name: string): string {
  return `${name}-pods`;
}
