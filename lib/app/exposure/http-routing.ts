import type { Duration } from 'cdk8s';
import { Check, checkUnique, quote } from '../../core';
import type { Backend } from './backend';
import { BackendTls, Verification } from './backend-tls';
import { HttpPath, IngressPathType, REGEX, checkExposedPath } from './ingress-path-type';

/** Options that an Ingress and an HTTPRoute share. */
export interface HttpRouting {
  /**
   * The request timeout, in whole seconds up to a day (`timeouts.request`, `proxy-read-timeout`). Raise it if long requests end with status 504.
   *
   * @default - depends on the controller, mostly 15 to 60 seconds
   */
  readonly timeout?: Duration;

  /**
   * Other host names that redirect to `host`, with the same path and query: `['www.example.com']`.
   *
   * @default - none
   */
  readonly redirectFrom?: string[];

  /**
   * Whether `path` is removed from requests (`URLRewrite`, `rewrite-target`), so that the app receives `/api/orders` as `/orders`.
   *
   * @default false
   */
  readonly stripPrefix?: boolean;

  /**
   * How the controller verifies the certificate of the pods, if their port has TLS.
   *
   * @default - depends on the controller, with a warning if it needs this option
   */
  readonly backendTls?: BackendTls;

  /**
   * More paths that are routed like `path`, in the same object: `['/oauth', '/.well-known']`.
   *
   * @default - none
   */
  readonly additionalPaths?: string[];
}

/** Routing options with all defaults applied. */
export interface Routing extends HttpPath {
  readonly host: string;
  /** `path`, and the additional paths. */
  readonly paths: string[];
  readonly timeoutSeconds?: number;
  readonly redirectFrom: string[];
  readonly stripPrefix: boolean;
  readonly verification?: Verification;
}

export const MAX_TIMEOUT_SECONDS = 86_400;
/** The limit of `hostnames` in a route. */
const MAX_REDIRECTS = 16;
/** The limit of `matches` in a rule of a route. */
const MAX_PATHS = 64;

/** Checks the options. `host`, `path` and `pathType` must be valid. */
export function resolveRouting(check: Check, given: HttpRouting & HttpPath & { readonly host: string }): Routing {
  const { host, path, pathType, timeout, redirectFrom = [], stripPrefix = false, backendTls, additionalPaths = [] } = given;
  const [verification] = check.all(
    () => resolveBackendTls(check, backendTls),
    () => timeout === undefined || check.integer('expose: timeout in seconds', check.seconds('expose: timeout', timeout), 1, MAX_TIMEOUT_SECONDS),
    () => checkRedirects(check, host, redirectFrom),
    () => check.boolean('expose: stripPrefix', stripPrefix),
    () => check.list('expose: additionalPaths', additionalPaths, (_, other) => checkExposedPath(check, other, pathType)),
  );
  const paths = [path, ...additionalPaths];
  checkUnique(check, paths, (twice) => `expose: path and additionalPaths have ${quote(twice)} twice: leave one of them out`);
  check.integer('expose: the number of paths', paths.length, 1, MAX_PATHS);
  check.that(paths.length === 1 || (!stripPrefix && redirectFrom.length === 0),
    'expose: stripPrefix and redirectFrom apply to a single path, got additionalPaths: use Expose.several() with one for each');
  check.that(!stripPrefix || (path !== '/' && pathType === IngressPathType.PREFIX && !REGEX.test(path)),
    `expose: stripPrefix needs a path such as '/api' with pathType Prefix, got ${quote(path)} with ${pathType}: set path, or leave stripPrefix out`);
  check.that(redirectFrom.length === 0 || !REGEX.test(path), `expose: redirectFrom needs a plain path, got ${quote(path)}: set it on an exposure without a pattern`);
  return { host, path, paths, pathType, timeoutSeconds: timeout?.toSeconds(), redirectFrom, stripPrefix, verification };
}

export function resolveBackendTls(check: Check, backendTls: BackendTls | undefined): Verification | undefined {
  if (backendTls !== undefined) {
    check.instance('expose: backendTls', backendTls, BackendTls, 'a factory such as BackendTls.fromSecret()');
  }
  return backendTls?._resolve(check);
}

/** Checks that the port has TLS, and creates the source of the CA's Secret. */
export function checkBackendHasTls({ scope, check, hasTls, appProtocol }: Backend, verification: Verification | undefined): void {
  verification?.emit?.(scope);
  check.that(hasTls || verification === undefined,
    `expose: backendTls needs a port with TLS, got the appProtocol ${quote(appProtocol)}: use AppProtocol.HTTPS, or leave backendTls out`);
}

function checkRedirects(check: Check, host: string, hosts: string[]): void {
  check.list('expose: redirectFrom', hosts, (item, other) => check.host(item, other));
  checkUnique(check, [host, ...hosts], (twice) => `expose: host and redirectFrom have ${quote(twice)} twice: leave one of them out`);
  const wildcard = [host, ...hosts].find((one) => one.startsWith('*'));
  check.that(hosts.length === 0 || wildcard === undefined, `expose: redirectFrom can't redirect from or to a wildcard, got ${quote(wildcard)}: name each host`);
  check.that(hosts.length <= MAX_REDIRECTS, `expose: redirectFrom must have at most ${MAX_REDIRECTS} hosts, got ${hosts.length}: leave some out`);
}
