import type { ApiObject, Size } from 'cdk8s';
import type { k8s } from 'cdk8s-plus-28';
import type { Construct } from 'constructs';
import { Check, pickBy, quote } from '../../core';
import { ADDRESS, Kube, Names, address, emit } from '../../core/manifest';
import { ExposedHosts } from '../../pod/network';
import { Annotations } from './annotations';
import { Backend } from './backend';
import type { IngressDialect, IngressFeature } from './dialects/dialect';
import { Exposed, checkExposedAnnotations, exposureId } from './exposed';
import { HttpRouting, Routing, checkBackendHasTls, resolveRouting } from './http-routing';
import { CLASS_ANNOTATION, INGRESS_CONTROLLER, IngressController } from './ingress-controller';
import { HttpPath, IngressPathType, REGEX, checkExposedPath } from './ingress-path-type';
import { PlainHttp } from './plain-http';
import { checkSharedHost } from './shared-hosts';
import { Tls } from './tls';
import { makeUploadRoom } from './upload-room';

/** Options of an Ingress. */
export interface IngressExposure extends HttpRouting {
  /** The host name: `shop.example.com`, or `*.example.com`. */
  readonly host: string;

  /**
   * The ingress controller (`ingressClassName`).
   *
   * @default - `ingressController` of the cluster profile
   */
  readonly controller?: IngressController;

  /** The source of the TLS certificate. */
  readonly tls: Tls;

  /**
   * The path that is routed to this app.
   *
   * @default '/'
   */
  readonly path?: string;

  /**
   * How the path of a request is matched.
   *
   * @default IngressPathType.PREFIX
   */
  readonly pathType?: IngressPathType;

  /**
   * What happens to requests without TLS, if the Ingress has a certificate.
   *
   * @default - they are redirected to HTTPS; GKE's internal load balancer doesn't serve them
   */
  readonly plainHttp?: PlainHttp;

  /**
   * The largest request body (`proxy-body-size`). Larger uploads get status 413. The default `/tmp` of the pods grows to twice this size.
   *
   * @default - depends on the controller: 1 MiB with ingress-nginx, otherwise no limit
   */
  readonly maxBodySize?: Size;

  /**
   * Annotations for the controller: at most 256 KiB. They take precedence over those that follow from the app's port, probe and session affinity.
   *
   * @default - none
   */
  readonly annotations?: { [key: string]: string };

  /**
   * The name of the Ingress, if an app has several.
   *
   * @default - the name of the app
   */
  readonly name?: string;
}

const ALB_SCHEME = 'alb.ingress.kubernetes.io/scheme';
/** The annotations of cert-manager. Only one Ingress can own a Certificate. */
const REQUESTS_CERTIFICATE = /cert-manager\.io\/|^kubernetes\.io\/tls-acme$/;

export interface CheckedIngress {
  readonly controller: IngressController;
  readonly routing: Routing;
}

/** Checks the options, and applies the defaults that don't depend on the app. */
export function checkIngress(scope: Construct, given: IngressExposure): CheckedIngress {
  const check = new Check(scope);
  const options = check.props('expose', given, 'IngressExposure');
  const { host, tls, path = '/', pathType, annotations = {}, name, plainHttp, maxBodySize } = options;
  const [, , controller] = check.all(
    () => name === undefined || check.dnsLabel('expose: name', name),
    () => check.host('expose: host', host),
    () => IngressController._resolve(scope, options.controller),
    () => check.instance('expose: tls', tls, Tls, 'a factory such as Tls.certManager(\'letsencrypt\')'),
    () => checkExposedAnnotations(check, annotations),
    () => checkExposedPath(check, path, pathType),
    () => check.oneOf('expose: plainHttp', plainHttp, Object.values(PlainHttp)),
    () => maxBodySize === undefined || check.size('expose: maxBodySize', maxBodySize),
  );
  check.that([undefined, controller.ingressClass].includes(annotations[CLASS_ANNOTATION]),
    () => `expose: the annotation ${CLASS_ANNOTATION} is set by the prop controller, got ${quote(annotations[CLASS_ANNOTATION])}: use IngressController.of()`);
  check.that(plainHttp === undefined || tls._source !== 'none', `expose: plainHttp is '${plainHttp}', but tls is Tls.none(): give the Ingress a certificate, or leave plainHttp out`);
  tls._checkAnnotations(check, annotations);
  if (pathType === IngressPathType.IMPLEMENTATION_SPECIFIC && REGEX.test(path)) {
    controller._checkRegex(check, path, annotations);
  }
  const routing = resolveRouting(check, { ...options, path, pathType: pathType ?? IngressPathType.PREFIX });
  checkFeatures(check, controller._dialect, options);
  return { controller, routing };
}

/** Rejects options that the controller would ignore. */
function checkFeatures(check: Check, { name, features }: IngressDialect, options: IngressExposure): void {
  const { timeout, redirectFrom, stripPrefix, backendTls, maxBodySize, plainHttp } = options;
  const used = { timeout, redirectFrom: redirectFrom?.length, stripPrefix, backendTls, maxBodySize, [`plainHttp: ${plainHttp}`]: plainHttp };
  check.each(Object.entries(used), ([feature, value]) => check.that(!value || features.includes(feature as IngressFeature),
    `expose: ${feature} isn't available for ${name}: leave it out, and use the controller's annotations or Expose.gateway()`));
}

/** @see https://kubernetes.io/docs/concepts/services-networking/ingress/ */
export function emitIngress(scope: Construct, app: Exposed, given: IngressExposure, { controller, routing }: CheckedIngress): ApiObject {
  const check = new Check(scope);
  const { host, paths, pathType, redirectFrom } = routing;
  const { ingressClass, _classFields: { ingressClassName, annotations: classAnnotations } } = controller;
  const { name = app.name, plainHttp, maxBodySize, tls: { _source: source } } = given;
  const id = exposureId(check, scope, 'Ingress', name, app);
  const tlsFields = given.tls._resolve(scope, name, [host, ...redirectFrom]);
  if (controller !== given.controller) {
    INGRESS_CONTROLLER.note(scope, 'expose.controller', ingressClass);
  }
  [host, ...redirectFrom].forEach((one) => paths.forEach((path) => Names.of(scope).claim(scope, {
    kind: ADDRESS, name: address(one, path, pathType, ingressClass), creator: 'an Ingress serves', clusterWide: true,
  })));

  const backend = new Backend(scope, app, name, 'Ingress', controller.peer);
  checkBackendHasTls(backend, routing.verification);
  makeUploadRoom(app.networkPolicy, given);
  const annotations = new Annotations(check, given.annotations);
  const {
    tls = tlsFields.tls, path: rewritten = routing, redirectBackend, redirectIngress, exactAnnotations, ...sharing
  } = controller._dialect.apply({
    backend, annotations, ingressClass, tls: source, plainHttp, maxBodyKibibytes: maxBodySize?.toKibibytes(), ...routing,
  });
  checkSharedHost(host, ingressClass, { scope, tls: source, ...sharing });
  const isInternal = annotations.all[ALB_SCHEME] === 'internal';
  [host, ...redirectFrom].forEach((one) => ExposedHosts.of(scope).addExposure(scope, one, controller.peer, isInternal));

  // with a trailing slash, `/api` doesn't match `/api-internal`. A second Ingress then serves the path itself
  const isByCharacters = exactAnnotations !== undefined && pathType === IngressPathType.PREFIX;
  const exact = paths.filter((one) => isByCharacters && !one.endsWith('/') && !REGEX.test(one));
  const [first, ...more] = [rewritten.path, ...paths.slice(1)].map((one) => exact.includes(one) ? `${one}/` : one);
  const rules = [
    ...rulesOf([host], { ...rewritten, path: first }, backend.ingressBackend, more),
    ...redirectBackend ? rulesOf(redirectFrom, routing, redirectBackend) : [],
  ];
  const ingress = emit(scope, id, Kube.Ingress, {
    metadata: { name, labels: app.labels.all, annotations: { ...tlsFields.annotations, ...classAnnotations, ...annotations.all } },
    props: { spec: { ingressClassName, tls: tls?.length ? tls : undefined, rules } },
  });
  if (exact.length > 0) {
    const shared = pickBy(annotations.all, (key) => !REQUESTS_CERTIFICATE.test(key));
    backend.emit(ingress.apiVersion, ingress.kind, `${name}-exact`, {
      ingressClassName,
      tls: tls?.length ? tls.map((entry) => ({ ...entry, hosts: [host] })) : undefined,
      rules: rulesOf([host], { path: exact[0], pathType: IngressPathType.EXACT }, backend.ingressBackend, exact.slice(1)),
    }, { ...exactAnnotations!(exact), ...classAnnotations, ...shared });
  }
  if (redirectIngress !== undefined) {
    backend.emit(ingress.apiVersion, ingress.kind, `${name}-redirect`, {
      ingressClassName,
      tls: tls?.map((entry) => ({ ...entry, hosts: redirectFrom })),
      rules: rulesOf(redirectFrom, redirectIngress.path ?? routing, backend.ingressBackend),
    }, redirectIngress.annotations);
  }
  return ingress;
}

function rulesOf(hosts: string[], first: HttpPath, backend: k8s.IngressBackend, more: string[] = []): k8s.IngressRule[] {
  const paths = [first.path, ...more].map((path) => ({ path, pathType: first.pathType, backend }));
  return hosts.map((host) => ({ host, http: { paths } }));
}
