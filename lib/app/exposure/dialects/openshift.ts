import { AppProtocol } from '../../../pod';
import { IngressPathType } from '../ingress-path-type';
import type { IngressDialect, IngressRequest } from './dialect';

const TERMINATION = 'route.openshift.io/termination';
const DESTINATION_CA = 'route.openshift.io/destination-ca-certificate-secret';
const SERVING_CERTIFICATE = 'service.beta.openshift.io/serving-cert-secret-name';
const ROUTER = 'haproxy.router.openshift.io';

/**
 * OpenShift converts an Ingress to a Route, which redirects to HTTPS and has sticky sessions by default.
 *
 * @see https://github.com/openshift/route-controller-manager/blob/main/pkg/route/ingress/ingress.go
 */
export const OPENSHIFT_ROUTER: IngressDialect = {
  name: 'OpenShift\'s router',
  features: ['timeout', 'stripPrefix', 'backendTls', 'plainHttp: redirect'],
  apply: (request) => {
    const { backend, annotations, tls, timeoutSeconds, stripPrefix, pathType } = request;
    if (pathType === IngressPathType.EXACT) {
      throw backend.check.error(
        'expose: OpenShift creates no Route for pathType Exact: use IngressPathType.PREFIX');
    }
    annotations.addDefault(TERMINATION, backend.hasTls ? 'reencrypt' : tls === 'controller' ? 'edge' : undefined);
    addDestinationCa(request);
    warnOfDisabledFeatures(request);
    if (timeoutSeconds !== undefined) {
      annotations.addFor('timeout', `${ROUTER}/timeout`, `${timeoutSeconds}s`);
    }
    if (stripPrefix) {
      annotations.addFor('stripPrefix', `${ROUTER}/rewrite-target`, '/');
    }
    if (backend.isH2c) {
      backend.configure({ reader: ROUTER, values: {}, appProtocol: 'h2c', apply: () => undefined });
    }
    return {
      // no Route is created for a host in `tls` that has no Secret
      tls: tls === 'controller' ? [] : undefined,
      ownNamespace: 'set routeAdmission.namespaceOwnership to InterNamespaceAllowed in OpenShift\'s IngressController',
    };
  },
};

/** Without a destination CA, the router accepts only the serving certificates that OpenShift issues for Services. */
function addDestinationCa({ backend, annotations, verification }: IngressRequest): void {
  if (verification !== undefined) {
    backend.check.that(verification.ca?.kind === 'Secret',
      'expose: OpenShift\'s router always verifies pods, and reads the CA only from a Secret: use BackendTls.fromSecret()');
    annotations.addFor('backendTls', TERMINATION, 'reencrypt');
    annotations.addFor('backendTls', DESTINATION_CA, verification.ca!.name);
  } else if (annotations.all[TERMINATION] === 'reencrypt' && !annotations.has(DESTINATION_CA)
    && !backend.isAnnotated(SERVING_CERTIFICATE)) {
    backend.check.warn('backend-tls',
      'expose: OpenShift\'s router responds with status 503 unless the pods have a certificate of its service CA: '
      + `set backendTls to a Secret with your CA in tls.crt, or ${SERVING_CERTIFICATE} in service.annotations`);
  }
}

/** @see https://docs.okd.io/latest/networking/networking_operators/ingress-operator.html */
function warnOfDisabledFeatures({ backend: { check, appProtocol }, host }: IngressRequest): void {
  if (host.startsWith('*')) {
    check.warn('controller-setting-required',
      `expose: by default, OpenShift's router doesn't admit the wildcard ${host}: `
      + 'set routeAdmission.wildcardPolicy to WildcardsAllowed in its IngressController, or name each host');
  }
  if (appProtocol === AppProtocol.GRPC) {
    check.warn('controller-setting-required',
      'expose: by default, OpenShift\'s router doesn\'t accept HTTP/2, which gRPC needs: enable it in its '
      + 'IngressController, and give the Ingress a certificate of its own');
  }
}
