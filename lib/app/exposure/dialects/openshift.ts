import { IngressPathType } from '../ingress-path-type';
import type { IngressDialect } from './dialect';

const TERMINATION = 'route.openshift.io/termination';
const ROUTER = 'haproxy.router.openshift.io';

/**
 * OpenShift converts an Ingress to a Route, which redirects to HTTPS and has sticky sessions by default.
 *
 * @see https://github.com/openshift/route-controller-manager/blob/main/pkg/route/ingress/ingress.go
 */
export const OPENSHIFT_ROUTER: IngressDialect = {
  name: 'OpenShift\'s router',
  features: ['timeout', 'stripPrefix', 'plainHttp: redirect'],
  apply: ({ backend, annotations, tls, timeoutSeconds, stripPrefix, pathType }) => {
    if (pathType === IngressPathType.EXACT) {
      backend.check.warn('path-type-unsupported',
        'expose: OpenShift creates no Route for pathType Exact: use IngressPathType.PREFIX');
    }
    annotations.addDefault(TERMINATION, backend.hasTls ? 'reencrypt' : tls === 'controller' ? 'edge' : undefined);
    if (timeoutSeconds !== undefined) {
      annotations.addFor('timeout', `${ROUTER}/timeout`, `${timeoutSeconds}s`);
    }
    if (stripPrefix) {
      annotations.addFor('stripPrefix', `${ROUTER}/rewrite-target`, '/');
    }
    if (backend.isH2c) {
      backend.configure({ reader: ROUTER, values: {}, appProtocol: 'h2c', apply: () => undefined });
    }
    // no Route is created for a host in `tls` that has no Secret
    return tls === 'controller' ? { tls: [] } : {};
  },
};
