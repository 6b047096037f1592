import { Chart } from 'cdk8s';
import { Check, Defaults, quote } from '../../../core';
import { AppProtocol } from '../../../pod';
import type { Annotations } from '../annotations';
import type { Backend } from '../backend';
import type { TraefikOptions } from '../controller-options';
import { PlainHttp } from '../plain-http';
import { EDIT_IN_PLACE } from '../tls';
import type { GatewayDialect, IngressChanges, IngressDialect, IngressFeature, IngressRequest } from './dialect';
import { standardGateway } from './standard';

const PREFIX = 'traefik.ingress.kubernetes.io';
const ENTRY_POINTS = `${PREFIX}/router.entrypoints`;
const MIDDLEWARES = `${PREFIX}/router.middlewares`;
const PRIORITY = `${PREFIX}/router.priority`;
const TRANSPORT = `${PREFIX}/service.serverstransport`;
const COOKIE = `${PREFIX}/service.sticky.cookie`;
const HTTPS_PORT = 443;

/** @see https://doc.traefik.io/traefik/reference/routing-configuration/kubernetes/ingress/ */
export class TraefikDialect implements IngressDialect {
  public readonly name = 'Traefik';
  public readonly regexAnnotations = [`${PREFIX}/router.pathmatcher`];
  public readonly features: IngressFeature[] = [
    'timeout', 'redirectFrom', 'stripPrefix', 'backendTls', 'maxBodySize', 'plainHttp: redirect', 'plainHttp: deny', 'plainHttp: allow',
  ];

  public constructor(private readonly options: TraefikOptions = {}) {}

  public check(check: Check): void {
    const { httpsEntryPoint, safeNaming = false } = check.props('expose: controller', this.options, 'TraefikOptions');
    check.boolean('expose: controller.safeNaming', safeNaming);
    check.that(httpsEntryPoint === undefined || (typeof httpsEntryPoint === 'string' && /^[\w-]+$/.test(httpsEntryPoint)),
      `expose: controller.httpsEntryPoint must be a name such as 'websecure', got ${quote(httpsEntryPoint)}`);
  }

  public apply(given: IngressRequest): IngressChanges {
    const request = { ...given, plainHttp: given.plainHttp ?? defaultRedirect(given) };
    const { backend, annotations, plainHttp, stripPrefix, maxBodyKibibytes, path, host, tls } = request;
    const middleware = (prop: string, suffix: string, spec: object) => [this.emit(backend, prop, 'Middleware', `${backend.name}-${suffix}`, spec)];
    this.denyPlainHttp(request);
    this.configureService(request);
    backend.check.that(maxBodyKibibytes === undefined || backend.appProtocol !== AppProtocol.GRPC,
      'expose: Traefik buffers requests and responses for maxBodySize, which breaks gRPC: leave it out');
    // the redirect precedes the user's middlewares, so that none of them requests a password without TLS
    annotations.addItems(MIDDLEWARES, plainHttp === PlainHttp.REDIRECT ? middleware('plainHttp', 'https', { redirectScheme: { scheme: 'https', permanent: true } }) : [], [
      ...maxBodyKibibytes === undefined ? [] : middleware('maxBodySize', 'body-size', { buffering: { maxRequestBodyBytes: maxBodyKibibytes * 1024 } }),
      ...stripPrefix ? middleware('stripPrefix', 'strip-prefix', { stripPrefix: { prefixes: [path.replace(/\/$/, '')] } }) : [],
    ]);
    const exactAnnotations = (paths: string[]) => ({ [PRIORITY]: String(priorityOfPrefix(host, paths)) });
    if (request.redirectFrom.length === 0) {
      return { exactAnnotations };
    }
    // no braces around the group, because Flux would substitute them
    const redirectRegex = { regex: '^(https?)://[^/]+', replacement: `${tls === 'none' ? '$1' : 'https'}://${host}`, permanent: true };
    const [redirect] = middleware('redirectFrom', 'redirect', { redirectRegex });
    const router = Object.entries(annotations.all).filter(([key]) => annotations.has(key) && (key === ENTRY_POINTS || key.startsWith(`${PREFIX}/router.tls`)));
    return { exactAnnotations, redirectIngress: { annotations: { ...Object.fromEntries(router), [MIDDLEWARES]: redirect } } };
  }

  /** Selects the entry point. `router.tls` would discard the entry point's certificate resolver and TLS options. */
  private denyPlainHttp({ backend, annotations, tls, plainHttp }: IngressRequest): void {
    const { httpsEntryPoint = 'websecure' } = this.options;
    const isTlsOnly = hasRouterTls(annotations);
    if (plainHttp === PlainHttp.DENY) {
      annotations.addFor('plainHttp', ENTRY_POINTS, httpsEntryPoint);
    } else if (plainHttp !== undefined) {
      backend.check.that(!isTlsOnly && annotations.all[ENTRY_POINTS] !== httpsEntryPoint,
        `expose: plainHttp is '${plainHttp}', but the annotation router.tls or router.entrypoints allows only HTTPS: leave one of them out`);
    } else if (tls !== 'none' && !isTlsOnly && !annotations.has(ENTRY_POINTS)) {
      if (annotations.has(MIDDLEWARES, EDIT_IN_PLACE)) {
        backend.check.warn('plain-http-served',
          'expose: Traefik serves this Ingress without TLS too, because its annotations may need that for a redirect or an ACME challenge: set plainHttp');
      } else {
        annotations.addDefault(ENTRY_POINTS, httpsEntryPoint);
      }
    }
  }

  private configureService(request: IngressRequest): void {
    const { backend, timeoutSeconds, verification, tls, plainHttp } = request;
    const { stickySeconds } = backend;
    // Traefik ignores appProtocol, and guesses from the number and the name of the port
    const isGuessedWrong = backend.port === HTTPS_PORT || backend.portName?.startsWith('https');
    const scheme = backend.hasTls ? 'https' : backend.isH2c ? 'h2c' : isGuessedWrong ? 'http' : undefined;
    const isSecureCookie = stickySeconds !== undefined && tls !== 'none' && plainHttp !== PlainHttp.ALLOW;
    backend.configure({
      reader: PREFIX,
      values: { scheme, timeoutSeconds, verification, isSecureCookie },
      apply: (annotations) => {
        annotations.addDefault(`${PREFIX}/service.serversscheme`, scheme);
        if (stickySeconds !== undefined && !annotations.has(COOKIE)) {
          annotations.addDefault(COOKIE, 'true');
          annotations.addDefault(`${COOKIE}.maxage`, String(stickySeconds));
          annotations.addDefault(`${COOKIE}.httponly`, 'true');
          annotations.addDefault(`${COOKIE}.secure`, isSecureCookie ? 'true' : undefined);
        }
        this.addTransport(request, annotations);
      },
    });
  }

  private addTransport({ backend, timeoutSeconds, verification }: IngressRequest, annotations: Annotations): void {
    if (backend.hasTls && verification === undefined && !annotations.has(TRANSPORT)) {
      backend.check.warn('backend-tls',
        'expose: Traefik verifies the certificate of a pod against its IP address, and responds with status 500 if that fails: set backendTls');
    }
    if (timeoutSeconds === undefined && verification === undefined) {
      return;
    }
    const { isVerified = true, serverName, ca } = verification ?? {};
    const prop = verification === undefined ? 'timeout' : 'backendTls';
    annotations.addFor(prop, TRANSPORT, this.emit(backend, prop, 'ServersTransport', backend.service, {
      serverName,
      insecureSkipVerify: isVerified ? undefined : true,
      rootCAs: ca && [{ [ca.kind === 'Secret' ? 'secret' : 'configMap']: ca.name }],
      forwardingTimeouts: timeoutSeconds && { responseHeaderTimeout: `${timeoutSeconds}s` },
    }));
  }

  /** Creates a custom resource, and returns the name by which annotations refer to it. */
  private emit(backend: Backend, prop: string, kind: string, name: string, spec: object): string {
    const { namespace } = Chart.of(backend.scope);
    backend.check.that(namespace !== undefined, `expose: ${prop} needs a ${kind}, which Traefik finds by its namespace, but the chart has none: set the namespace of the chart`);
    backend.emit('traefik.io/v1alpha1', kind, name, spec);
    return `${this.options.safeNaming ? `${namespace}_${name}` : `${namespace}-${name}`.replace(/-+/g, '-')}@kubernetescrd`;
  }
}

/**
 * Traefik prefers the longer rule, and the rule for exactly `/api` is shorter than that for the prefix `/`. So exact
 * paths get the priority that the longest of them would have as a prefix.
 *
 * @see https://doc.traefik.io/traefik/reference/routing-configuration/http/routing/rules-and-priority/
 */
function priorityOfPrefix(host: string, paths: string[]): number {
  const pattern = host.replaceAll('.', '\\.').replace('*', '[a-zA-Z0-9-]+');
  const ofHost = host.startsWith('*') ? `HostRegexp(\`^${pattern}$\`)` : `Host(\`${host}\`)`;
  return Math.max(...paths.map((path) => `${ofHost} && PathPrefix(\`${path}\`)`.length));
}

function hasRouterTls(annotations: Annotations): boolean {
  return Object.keys(annotations.all).some((key) => key.startsWith(`${PREFIX}/router.tls`));
}

/** The user's annotations may already decide about plain HTTP, and a Middleware needs a namespace. */
function defaultRedirect({ backend: { scope }, annotations, tls }: IngressRequest): PlainHttp | undefined {
  const isDecided = tls === 'none' || hasRouterTls(annotations) || annotations.has(ENTRY_POINTS, MIDDLEWARES, EDIT_IN_PLACE);
  if (isDecided || Chart.of(scope).namespace === undefined) {
    return undefined;
  }
  Defaults.noteChoice(scope, 'expose.plainHttp', PlainHttp.REDIRECT);
  return PlainHttp.REDIRECT;
}

/** @see https://doc.traefik.io/traefik/reference/routing-configuration/kubernetes/gateway-api/ */
export const TRAEFIK_GATEWAY: GatewayDialect = {
  name: 'Traefik',
  kinds: ['HTTPRoute', 'GRPCRoute', 'TLSRoute', 'TCPRoute'],
  apply: (request) => {
    if (request.timeoutSeconds !== undefined) {
      throw request.backend.check.error(
        'expose: Traefik 3.7 ignores the timeout of an HTTPRoute, and waits for responses without a limit: use an Ingress to limit them');
    }
    standardGateway(TRAEFIK_GATEWAY.name).apply(request);
  },
};
