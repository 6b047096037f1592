import { Peer } from '../../../pod/network';
import { AppProtocol } from '../../../pod';
import type { Backend } from '../backend';
import { MAX_TIMEOUT_SECONDS } from '../http-routing';
import { PlainHttp } from '../plain-http';
import { EDIT_IN_PLACE } from '../tls';
import { GatewayDialect, IngressChanges, IngressDialect, IngressRequest, checkUnverified } from './dialect';

const NAME = 'GKE\'s load balancer';
const ALLOW_HTTP = 'kubernetes.io/ingress.allow-http';
const FRONTEND_CONFIG = 'networking.gke.io/v1beta1.FrontendConfig';
const BACKEND_CONFIG = 'cloud.google.com/backend-config';
const MANAGED_CERTIFICATES = 'networking.gke.io/managed-certificates';
const PRE_SHARED_CERTIFICATE = 'ingress.gcp.kubernetes.io/pre-shared-cert';

/** The sources of health checks, and of requests of global load balancers. @see https://cloud.google.com/load-balancing/docs/firewall-rules */
const GOOGLE_RANGES = ['130.211.0.0/22', '35.191.0.0/16'];
export const GKE_CLASSES = ['gce', 'gce-internal', 'gce-regional-external'];

export function googlePeer(proxySubnet: string | undefined): Peer {
  return Peer.cidrs(proxySubnet === undefined ? GOOGLE_RANGES : [...GOOGLE_RANGES, proxySubnet]);
}

/** Whether a peer includes the addresses of Google's load balancers. */
export function isGoogle(peer: Peer): boolean {
  return (peer._render() ?? []).some(({ ipBlock }) => ipBlock !== undefined && GOOGLE_RANGES.includes(ipBlock.cidr));
}

/** @see https://cloud.google.com/kubernetes-engine/docs/how-to/ingress-configuration */
export const GKE_INGRESS: IngressDialect = {
  name: NAME,
  features: ['timeout', 'backendTls', 'plainHttp: redirect', 'plainHttp: deny', 'plainHttp: allow'],
  hasClassAnnotation: true,
  apply: (request) => {
    const { backend: { check, isH2c }, verification } = request;
    checkUnverified(check, NAME, verification);
    if (isH2c) {
      throw check.error('expose: an Ingress of GKE can\'t use gRPC or HTTP/2 without TLS to the pods: use Expose.gateway()');
    }
    configureService(request);
    addFrontend(request);
    return { ...certificate(request), ownLoadBalancer: 'use Expose.gateway()' };
  },
};

function configureService({ backend, timeoutSeconds }: IngressRequest): void {
  const { stickySeconds } = backend;
  const health = backend.useHealthCheck(['HTTP', 'HTTPS']);
  const protocols = backend.hasTls ? JSON.stringify({ [backend.portName ?? '']: 'HTTPS' }) : undefined;
  const spec = {
    timeoutSec: timeoutOf(backend, timeoutSeconds),
    connectionDraining: connectionDraining(backend),
    healthCheck: health && { type: health.protocol, requestPath: health.path, port: health.isServingPort ? undefined : health.port },
    sessionAffinity: stickySeconds && { affinityType: 'GENERATED_COOKIE', affinityCookieTtlSec: stickySeconds },
  };
  backend.configure({
    reader: 'cloud.google.com',
    values: { spec, protocols },
    apply: (annotations) => {
      // a ClusterIP Service needs network endpoint groups, which aren't the default in clusters with NetworkPolicies
      annotations.addDefault('cloud.google.com/neg', JSON.stringify({ ingress: true }));
      annotations.addDefault('cloud.google.com/app-protocols', protocols);
      if (timeoutSeconds === undefined && annotations.has(BACKEND_CONFIG, `beta.${BACKEND_CONFIG}`)) {
        return;
      }
      if (health === undefined) {
        backend.check.warn('load-balancer-health-check',
          `expose: ${NAME} can't repeat the readiness probe, so GET / must return status 200: use an HTTP probe without headers, or Expose.gateway()`);
      }
      if (Object.values(spec).some(Boolean)) {
        const { name } = backend.emit('cloud.google.com/v1', 'BackendConfig', `${backend.service}-settings`, spec);
        annotations.addFor('timeout', BACKEND_CONFIG, JSON.stringify({ default: name }));
      }
    },
  });
}

function addFrontend({ backend, annotations, tls, plainHttp: given, ingressClass }: IngressRequest): void {
  if (tls === 'none' || (given === undefined && annotations.has(ALLOW_HTTP, FRONTEND_CONFIG))) {
    return;
  }
  const isInternal = ingressClass === 'gce-internal';
  const plainHttp = given ?? (isInternal ? PlainHttp.DENY : PlainHttp.REDIRECT);
  if (plainHttp !== PlainHttp.REDIRECT) {
    annotations.addFor('plainHttp', ALLOW_HTTP, String(plainHttp === PlainHttp.ALLOW));
    return;
  }
  backend.check.that(!isInternal, 'expose: the class gce-internal can\'t redirect to HTTPS: use PlainHttp.DENY');
  const { name } = backend.emit('networking.gke.io/v1beta1', 'FrontendConfig', `${backend.name}-settings`, { redirectToHttps: { enabled: true } });
  annotations.addFor('plainHttp', FRONTEND_CONFIG, name);
}

/** GKE has no default certificate, and rejects an entry of `tls` without a Secret. */
function certificate({ backend, annotations, tls, host, ingressClass }: IngressRequest): IngressChanges {
  if (tls === 'issuer') {
    // a separate Ingress for the ACME challenge would get another address, and the load balancer isn't created before the Secret exists
    annotations.addDefault(EDIT_IN_PLACE, 'true');
    annotations.addDefault('cert-manager.io/issue-temporary-certificate', 'true');
  }
  if (tls !== 'controller') {
    return {};
  }
  if (annotations.has(MANAGED_CERTIFICATES, PRE_SHARED_CERTIFICATE)) {
    return { tls: [] };
  }
  if (ingressClass !== 'gce' || host.startsWith('*')) {
    throw backend.check.error(
      `expose: Google manages certificates only for the class gce and hosts without a wildcard: use Tls.fromSecret(), or the annotation ${PRE_SHARED_CERTIFICATE}`);
  }
  annotations.addDefault(MANAGED_CERTIFICATES, backend.emit('networking.gke.io/v1', 'ManagedCertificate', `${backend.name}-tls`, { domains: [host] }).name);
  return { tls: [] };
}

/** @see https://cloud.google.com/kubernetes-engine/docs/troubleshooting/load-balancing */
function connectionDraining(backend: Backend): object | undefined {
  const draining = backend.useDraining('gke');
  return draining && { drainingTimeoutSec: draining.timeoutSeconds };
}

/** The default of 30 seconds also ends WebSockets that are in use. */
function timeoutOf({ appProtocol }: Backend, given: number | undefined): number | undefined {
  return given ?? (appProtocol === AppProtocol.WS || appProtocol === AppProtocol.WSS ? MAX_TIMEOUT_SECONDS : undefined);
}

/** @see https://cloud.google.com/kubernetes-engine/docs/how-to/configure-gateway-resources */
export const GKE_GATEWAY: GatewayDialect = {
  name: NAME,
  kinds: ['HTTPRoute'],
  hasTimeoutPolicy: true,
  apply: ({ backend, timeoutSeconds, verification }) => {
    checkUnverified(backend.check, NAME, verification);
    const { stickySeconds } = backend;
    const policies = {
      HealthCheckPolicy: { config: healthCheckConfig(backend) },
      GCPBackendPolicy: {
        timeoutSec: timeoutOf(backend, timeoutSeconds),
        connectionDraining: connectionDraining(backend),
        sessionAffinity: stickySeconds && { type: 'GENERATED_COOKIE', cookieTtlSec: stickySeconds },
      },
    };
    backend.configure({
      reader: 'networking.gke.io',
      values: policies,
      appProtocol: backend.hasTls ? 'HTTPS' : backend.isH2c ? AppProtocol.H2C : undefined,
      apply: () => Object.entries(policies).filter(([, policy]) => Object.values(policy).some(Boolean)).forEach(([kind, policy]) =>
        backend.emit('networking.gke.io/v1', kind, backend.service, { default: policy, targetRef: { group: '', kind: 'Service', name: backend.service } })),
    });
  },
};

/** The readiness probe, or a TCP connection if the load balancer can't repeat it. */
function healthCheckConfig(backend: Backend): object {
  const { protocol = 'TCP', isServingPort = true, port, path, grpcService, headers } = backend.useHealthCheck(['HTTP', 'HTTPS', 'GRPC'], ['host']) ?? {};
  return {
    type: protocol,
    [`${protocol.toLowerCase()}HealthCheck`]: {
      ...isServingPort ? { portSpecification: 'USE_SERVING_PORT' } : { portSpecification: 'USE_FIXED_PORT', port },
      requestPath: path,
      // the schema allows neither a port in the host nor an empty service
      host: headers?.host?.toLowerCase().replace(/:\d+$/, ''),
      grpcServiceName: grpcService || undefined,
    },
  };
}
