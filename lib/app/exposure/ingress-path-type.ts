import { Check, quote } from '../../core';

/** How the path of a request is matched (`pathType`). @see https://kubernetes.io/docs/concepts/services-networking/ingress/#path-types */
export enum IngressPathType {
  /** By path elements: `/shop` matches `/shop/cart`, and not `/shopping`. Traefik needs `strictPrefixMatching: true` for that. */
  PREFIX = 'Prefix',
  /** Only the exact path. */
  EXACT = 'Exact',
  /** Depends on the ingress controller, which may treat the path as a regular expression. */
  IMPLEMENTATION_SPECIFIC = 'ImplementationSpecific',
}

/** The path of an Ingress or an HTTPRoute, with the defaults applied. */
export interface HttpPath {
  readonly path: string;
  readonly pathType: IngressPathType;
}

/** Characters that mark a path as a regular expression. */
export const REGEX = /[()[\]{}|*^$\\+?<>"`#]/;

/** Without a `pathType`, a pattern is only a warning: some ingress controllers accept one with `Prefix`, which is the default. */
export function checkExposedPath(check: Check, path: string, pathType: IngressPathType | undefined): void {
  check.oneOf('expose: pathType', pathType, Object.values(IngressPathType));
  if (pathType === IngressPathType.IMPLEMENTATION_SPECIFIC) {
    check.path('expose: path', path);
    return;
  }
  check.normalizedPath('expose: path', path);
  if (pathType === undefined && REGEX.test(path)) {
    check.warn('path-is-pattern',
      `expose: path ${quote(path)} is a pattern, which an ingress controller may reject or match literally with pathType Prefix: use IngressPathType.IMPLEMENTATION_SPECIFIC`);
    return;
  }
  check.that(!REGEX.test(path),
    `expose: path must be a plain path with pathType ${pathType}, got ${quote(path)}, which is a pattern: use IngressPathType.IMPLEMENTATION_SPECIFIC`);
}
