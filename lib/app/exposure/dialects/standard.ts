import { AppProtocol } from '../../../pod';
import { GatewayDialect, IngressDialect, RouteRequest, warnOfAffinity } from './dialect';

export const GATEWAY_GROUP = 'gateway.networking.k8s.io';

/** The default classes of controllers that don't redirect to HTTPS by default. */
const WITHOUT_REDIRECT = ['apisix', 'azure-application-gateway', 'contour', 'kong'];
/** An annotation that may redirect or deny requests without TLS. */
const ABOUT_TLS = /redirect|https|allow-http|secure/i;

/** A controller whose annotations are unknown. */
export const STANDARD_INGRESS: IngressDialect = {
  name: 'an unknown ingress controller',
  features: [],
  apply: ({ backend, ingressClass, tls, annotations }) => {
    const controller = `the ingress controller '${ingressClass}'`;
    warnOfAffinity(backend, controller);
    const isConfigured = Object.entries(annotations.all).some((entry) => ABOUT_TLS.test(entry.join()));
    if (tls !== 'none' && WITHOUT_REDIRECT.includes(ingressClass) && !isConfigured) {
      backend.check.warn('plain-http-served',
        `expose: ${controller} serves requests without TLS too by default: set its annotation for a redirect to HTTPS`);
    }
    if (backend.hasTls || backend.isH2c) {
      backend.check.warn('backend-protocol',
        `expose: the appProtocol is ${backend.appProtocol}, but ${controller} may send HTTP/1.1 without TLS to the pods: `
        + 'set its annotation for the backend protocol, or use a factory such as IngressController.traefik()');
    }
    return {};
  },
};

/** A gateway that needs only the objects of the Gateway API. `grpc` isn't one of the standard values of `appProtocol`. */
export function standardGateway(name: string): GatewayDialect {
  return { name, apply: (request) => applyStandard(request, name, request.backend.isH2c) };
}

/** A standard gateway without the optional support for a Secret in `caCertificateRefs`. */
export function gatewayWithoutCaSecrets(name: string): GatewayDialect {
  return {
    name,
    apply: (request) => {
      if (request.verification?.ca?.kind === 'Secret') {
        throw request.backend.check.error(
          `expose: ${name} rejects a BackendTLSPolicy whose CA is in a Secret: use BackendTls.fromConfigMap()`);
      }
      standardGateway(name).apply(request);
    },
  };
}

/** A gateway of which only the peer is known. Its HTTPRoute refers to the app's Service, because policies of the user may refer to that. */
export const UNKNOWN_GATEWAY: GatewayDialect = {
  name: 'the gateway',
  apply: (request) => {
    const { kind, backend } = request;
    if (kind === 'HTTPRoute' && backend.appProtocol === AppProtocol.GRPC) {
      backend.check.warn('backend-protocol',
        'expose: not all gateways use HTTP/2 for an HTTPRoute to the appProtocol grpc: use Expose.grpcRoute(), or set controller');
    }
    applyStandard(request, UNKNOWN_GATEWAY.name, kind === 'GRPCRoute' && backend.isH2c);
  },
};

/** @see https://gateway-api.sigs.k8s.io/api-types/backendtlspolicy/ */
function applyStandard({ kind, backend, verification }: RouteRequest, controller: string, isH2c: boolean): void {
  warnOfAffinity(backend, controller);
  if (kind !== 'HTTPRoute' && kind !== 'GRPCRoute') {
    return;
  }
  const { check, appProtocol, portName } = backend;
  check.that(verification?.isVerified !== false, 'expose: a BackendTLSPolicy always verifies the certificate, got BackendTls.unverified(): use BackendTls.fromConfigMap()');
  if (backend.hasTls && verification === undefined) {
    check.warn('backend-tls',
      `expose: a gateway connects to the pods without TLS unless it has a BackendTLSPolicy, but service.appProtocol is ${appProtocol}: `
      + `set backendTls, or add one for the Service '${backend.service}'`);
  }
  backend.configure({
    reader: `${GATEWAY_GROUP}/${backend.port}`,
    values: verification,
    appProtocol: isH2c ? AppProtocol.H2C : undefined,
    apply: () => verification && backend.emit(`${GATEWAY_GROUP}/v1`, 'BackendTLSPolicy', `${backend.service}-${portName ?? backend.port}`, {
      targetRefs: [{ group: '', kind: 'Service', name: backend.service, sectionName: portName }],
      validation: {
        hostname: verification.serverName,
        ...(verification.ca === undefined ? { wellKnownCACertificates: 'System' } : { caCertificateRefs: [{ group: '', ...verification.ca }] }),
      },
    }),
  });
}
