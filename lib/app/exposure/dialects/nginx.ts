import { Chart } from 'cdk8s';
import { AppProtocol } from '../../../pod';
import { HttpPath, IngressPathType } from '../ingress-path-type';
import { PlainHttp } from '../plain-http';
import type { IngressChanges, IngressDialect, IngressRequest } from './dialect';

const PREFIX = 'nginx.ingress.kubernetes.io';
const USE_REGEX = `${PREFIX}/use-regex`;
const REWRITE_TARGET = `${PREFIX}/rewrite-target`;

/** It redirects to HTTPS by default. @see https://kubernetes.github.io/ingress-nginx/user-guide/nginx-configuration/annotations/ */
export const NGINX: IngressDialect = {
  name: 'ingress-nginx',
  features: ['timeout', 'redirectFrom', 'stripPrefix', 'backendTls', 'maxBodySize', 'plainHttp: redirect', 'plainHttp: allow'],
  regexAnnotations: [USE_REGEX, REWRITE_TARGET],
  apply: (request) => {
    const { annotations, timeoutSeconds, maxBodyKibibytes, plainHttp } = request;
    addProtocol(request);
    addAffinity(request);
    warnOfSnippets(request);
    if (timeoutSeconds !== undefined) {
      ['read', 'send'].forEach((phase) => annotations.addFor('timeout', `${PREFIX}/proxy-${phase}-timeout`, String(timeoutSeconds)));
    }
    if (maxBodyKibibytes !== undefined) {
      annotations.addFor('maxBodySize', `${PREFIX}/proxy-body-size`, `${maxBodyKibibytes}k`);
    }
    if (plainHttp !== undefined) {
      annotations.addFor('plainHttp', `${PREFIX}/ssl-redirect`, String(plainHttp === PlainHttp.REDIRECT));
    }
    return { ...stripPrefix(request), ...redirect(request) };
  },
};

/** @see https://kubernetes.github.io/ingress-nginx/user-guide/nginx-configuration/configmap/#allow-snippet-annotations */
function warnOfSnippets({ backend: { check }, annotations }: IngressRequest): void {
  const snippet = Object.keys(annotations.all).find((key) => key.startsWith(`${PREFIX}/`) && key.endsWith('-snippet'));
  check.should(snippet === undefined, 'controller-setting-required',
    `expose: by default, ingress-nginx rejects an Ingress with ${snippet}: use another annotation, `
    + 'or set allow-snippet-annotations and annotations-risk-level in its ConfigMap');
}

function addProtocol({ backend, annotations, verification, tls }: IngressRequest): void {
  const { check, appProtocol } = backend;
  // GRPC is its only way to use HTTP/2 to the pods
  annotations.addDefault(`${PREFIX}/backend-protocol`, backend.hasTls ? 'HTTPS' : backend.isH2c ? 'GRPC' : undefined);
  if (appProtocol === AppProtocol.GRPC && tls === 'none') {
    throw check.error(
      'expose: ingress-nginx accepts gRPC only with TLS, got Tls.none(): give the Ingress a certificate');
  }
  if (verification?.isVerified) {
    const { namespace } = Chart.of(backend.scope);
    check.that(verification.ca?.kind === 'Secret', 'expose: ingress-nginx reads the CA of backendTls only from a Secret: use BackendTls.fromSecret()');
    check.that(namespace !== undefined, 'expose: ingress-nginx finds the Secret of backendTls by its namespace, but the chart has none: set the namespace of the chart');
    const values = { 'secret': `${namespace}/${verification.ca!.name}`, 'verify': 'on', 'name': verification.serverName!, 'server-name': 'on' };
    Object.entries(values).forEach(([key, value]) => annotations.addFor('backendTls', `${PREFIX}/proxy-ssl-${key}`, value));
  }
}

function addAffinity({ backend: { stickySeconds, service }, annotations }: IngressRequest): void {
  if (stickySeconds !== undefined && !annotations.has(`${PREFIX}/affinity`, `${PREFIX}/upstream-hash-by`, `${PREFIX}/service-upstream`)) {
    // the default path of the cookie is that of the Ingress, which can be a pattern
    const cookie = { 'name': `${service}-affinity`, 'max-age': String(stickySeconds), 'path': '/' };
    annotations.addDefault(`${PREFIX}/affinity`, 'cookie');
    annotations.addDefault(`${PREFIX}/affinity-mode`, 'persistent');
    Object.entries(cookie).forEach(([key, value]) => annotations.addDefault(`${PREFIX}/session-cookie-${key}`, value));
  }
}

function stripPrefix({ stripPrefix: isStripped, annotations, path }: IngressRequest): IngressChanges {
  if (!isStripped) {
    return {};
  }
  annotations.addFor('stripPrefix', USE_REGEX, 'true');
  annotations.addFor('stripPrefix', REWRITE_TARGET, '/$2');
  return { path: pattern(`/${literal(path)}(/|$)(.*)`) };
}

/** `permanent-redirect` can't keep the path. A rewrite to a URL can, with status 302. @see https://github.com/kubernetes/ingress-nginx/issues/11175 */
function redirect({ redirectFrom, host, path, tls, annotations }: IngressRequest): IngressChanges {
  if (redirectFrom.length === 0) {
    return {};
  }
  if (redirectFrom.length === 1 && redirectFrom[0] === (host.startsWith('www.') ? host.slice('www.'.length) : `www.${host}`)) {
    annotations.addFor('redirectFrom', `${PREFIX}/from-to-www-redirect`, 'true');
    return {};
  }
  return {
    redirectIngress: {
      annotations: { [USE_REGEX]: 'true', [REWRITE_TARGET]: `${tls === 'none' ? 'http' : 'https'}://${host}/$1` },
      path: pattern(path === '/' ? '/(.*)' : `/(${literal(path)}(/.*|$))`),
    },
  };
}

/** A path without its outer slashes, as part of a regular expression. */
function literal(path: string): string {
  return path.replace(/^\/|\/$/g, '').replace(/\./g, '[.]');
}

function pattern(path: string): HttpPath {
  return { path, pathType: IngressPathType.IMPLEMENTATION_SPECIFIC };
}
