import { DNS_LABEL, DNS_NAME, TEXT, custom, list, strict } from './custom-resources';

const [BOOLEAN, INTEGER] = [{ type: 'boolean' }, { type: 'integer', minimum: 0 }];
const PORT = { type: 'integer', minimum: 1, maximum: 65535 };
const REFERENCE = { group: TEXT, kind: TEXT, name: DNS_NAME };
const TARGET = strict(REFERENCE, ['group', 'kind', 'name']);
const DURATION = { type: 'string', pattern: '^([0-9]{1,5}(h|m|s|ms)){1,4}$' };
const HOSTS = { hostnames: list({ type: 'string', maxLength: 253, pattern: '^(\\*\\.)?[a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$' }) };
const HEADERS = strict({ set: list(strict({ name: TEXT, value: TEXT }, ['name', 'value'])) });

const route = (fields: object = {}, rule: object = {}) => custom(strict({
  ...fields,
  parentRefs: list(strict({ ...REFERENCE, namespace: DNS_LABEL, sectionName: DNS_NAME }, ['name'])),
  rules: list(strict({ ...rule, backendRefs: list(strict({ ...REFERENCE, port: PORT, weight: INTEGER }, ['name'])) })),
}));
const gkePolicy = (fields: object) => custom(strict({ default: strict(fields), targetRef: TARGET }, ['targetRef']));
const gkeCheck = (fields: object = {}) => strict({ ...fields, port: PORT, portSpecification: { enum: ['USE_FIXED_PORT', 'USE_SERVING_PORT'] } });

/** The fields that the library uses of the custom resources of gateways, ingress controllers and cert-manager. */
export const EXPOSURE_RESOURCES: { [kind: string]: any } = {
  // https://github.com/kubernetes-sigs/gateway-api/tree/main/config/crd/standard
  'gateway.networking.k8s.io/v1/HTTPRoute': route(HOSTS, {
    matches: list(strict({ path: strict({ type: { enum: ['Exact', 'PathPrefix', 'RegularExpression'] }, value: { type: 'string', maxLength: 1024 } }) })),
    timeouts: strict({ request: DURATION }),
    filters: list(strict({
      type: { enum: ['RequestHeaderModifier', 'ResponseHeaderModifier', 'RequestRedirect', 'URLRewrite'] },
      requestHeaderModifier: HEADERS,
      responseHeaderModifier: HEADERS,
      requestRedirect: strict({ scheme: { enum: ['http', 'https'] }, hostname: DNS_NAME, statusCode: { enum: [301, 302] } }),
      urlRewrite: strict({ path: strict({ type: { enum: ['ReplacePrefixMatch'] }, replacePrefixMatch: TEXT }) }),
    }, ['type'])),
  }),
  'gateway.networking.k8s.io/v1/GRPCRoute': route(HOSTS, { matches: list(strict({ method: strict({ type: { enum: ['Exact'] }, service: TEXT, method: TEXT }) })) }),
  'gateway.networking.k8s.io/v1/TLSRoute': route(HOSTS),
  'gateway.networking.k8s.io/v1/TCPRoute': route(),
  'gateway.networking.k8s.io/v1/UDPRoute': route(),
  'gateway.networking.k8s.io/v1/ListenerSet': custom(strict({
    parentRef: strict({ ...REFERENCE, namespace: DNS_LABEL }, ['name']),
    listeners: list(strict({
      name: DNS_NAME, hostname: HOSTS.hostnames.items, port: PORT, protocol: { enum: ['HTTPS'] },
      tls: strict({ mode: { enum: ['Terminate'] }, certificateRefs: list(TARGET) }),
      allowedRoutes: strict({ namespaces: strict({ from: { enum: ['All', 'Same', 'Selector'] } }) }),
    }, ['name', 'port', 'protocol'])),
  }, ['parentRef', 'listeners'])),
  'gateway.networking.k8s.io/v1/BackendTLSPolicy': custom(strict({
    targetRefs: list(strict({ ...REFERENCE, sectionName: DNS_NAME })),
    validation: strict({ hostname: DNS_NAME, caCertificateRefs: list(TARGET), wellKnownCACertificates: { enum: ['System'] } }, ['hostname']),
  }, ['targetRefs', 'validation'])),
  // https://doc.traefik.io/traefik/reference/dynamic-configuration/kubernetes-crd/
  'traefik.io/v1alpha1/Middleware': custom(strict({
    buffering: strict({ maxRequestBodyBytes: INTEGER }),
    redirectRegex: strict({ regex: TEXT, replacement: TEXT, permanent: BOOLEAN }),
    redirectScheme: strict({ scheme: TEXT, permanent: BOOLEAN }),
    stripPrefix: strict({ prefixes: list(TEXT) }),
  })),
  'traefik.io/v1alpha1/ServersTransport': custom(strict({
    serverName: TEXT, insecureSkipVerify: BOOLEAN, rootCAs: list(strict({ secret: TEXT, configMap: TEXT })),
    forwardingTimeouts: strict({ responseHeaderTimeout: DURATION }),
  })),
  // https://cert-manager.io/docs/reference/api-docs/
  'cert-manager.io/v1/Certificate': custom(strict({
    secretName: DNS_NAME, dnsNames: list(TEXT), issuerRef: TARGET, commonName: { type: 'string', maxLength: 64 },
    usages: list({ enum: ['digital signature', 'key encipherment', 'server auth', 'client auth'] }),
    privateKey: strict({ rotationPolicy: { enum: ['Always', 'Never'] } }),
    secretTemplate: strict({ labels: { type: 'object', additionalProperties: TEXT } }),
  }, ['secretName', 'issuerRef'])),
  // https://cloud.google.com/kubernetes-engine/docs/how-to/ingress-configuration
  'cloud.google.com/v1/BackendConfig': custom(strict({
    timeoutSec: INTEGER,
    connectionDraining: strict({ drainingTimeoutSec: INTEGER }),
    healthCheck: strict({ type: { enum: ['HTTP', 'HTTPS', 'HTTP2'] }, requestPath: TEXT, port: PORT }),
    sessionAffinity: strict({ affinityType: { enum: ['CLIENT_IP', 'GENERATED_COOKIE'] }, affinityCookieTtlSec: INTEGER }),
  })),
  'networking.gke.io/v1beta1/FrontendConfig': custom(strict({ redirectToHttps: strict({ enabled: BOOLEAN }) })),
  'networking.gke.io/v1/ManagedCertificate': custom(strict({ domains: list(DNS_NAME) })),
  // https://cloud.google.com/kubernetes-engine/docs/how-to/configure-gateway-resources
  'networking.gke.io/v1/GCPBackendPolicy': gkePolicy({
    timeoutSec: INTEGER,
    connectionDraining: strict({ drainingTimeoutSec: INTEGER }),
    sessionAffinity: strict({ type: TEXT, cookieTtlSec: INTEGER }),
  }),
  'networking.gke.io/v1/HealthCheckPolicy': gkePolicy({
    config: strict({
      type: { enum: ['TCP', 'HTTP', 'HTTPS', 'HTTP2', 'GRPC'] },
      tcpHealthCheck: gkeCheck(),
      httpHealthCheck: gkeCheck({ requestPath: TEXT, host: TEXT }),
      httpsHealthCheck: gkeCheck({ requestPath: TEXT, host: TEXT }),
      grpcHealthCheck: gkeCheck({ grpcServiceName: TEXT }),
    }),
  }),
  // https://kubernetes-sigs.github.io/aws-load-balancer-controller/latest/guide/gateway/targetgroupconfig/
  'gateway.k8s.aws/v1beta1/TargetGroupConfiguration': custom(strict({
    targetReference: TARGET,
    defaultConfiguration: strict({
      targetType: { enum: ['instance', 'ip'] },
      protocol: { enum: ['HTTP', 'HTTPS'] },
      protocolVersion: { enum: ['HTTP1', 'HTTP2', 'GRPC'] },
      healthCheckConfig: strict({
        healthCheckPath: TEXT, healthCheckPort: TEXT, healthCheckProtocol: { enum: ['HTTP', 'HTTPS', 'TCP'] }, matcher: strict({ httpCode: TEXT, grpcCode: TEXT }),
      }),
      targetGroupAttributes: list(strict({ key: TEXT, value: TEXT })),
    }),
  })),
};
