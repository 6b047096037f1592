import type { ApiObject } from 'cdk8s';
import type { Construct } from 'constructs';
import { Check, quote } from '../../core';
import { usesTls } from '../../pod';
import { ExposedHosts } from '../../pod/network';
import { Exposed, isHttp, warnOfPlainText } from './exposed';
import { Route, RouteOptions, checkRouteOptions } from './route';

/** Options of a TLSRoute (Gateway API). */
export interface TlsRouteExposure extends RouteOptions {
  /** The server name (SNI) that clients send. */
  readonly host: string;
}

/** The routes that forward connections without reading them. */
export type StreamKind = 'TLSRoute' | 'TCPRoute' | 'UDPRoute';
type StreamOptions = RouteOptions & { readonly host?: string };

export function checkStreamRoute(scope: Construct, kind: StreamKind, given: StreamOptions): void {
  const check = new Check(scope);
  const { host, listener } = check.props('expose', given, kind === 'TLSRoute' ? 'TlsRouteExposure' : 'RouteOptions');
  check.all(
    () => checkRouteOptions(scope, given),
    () => kind === 'TLSRoute' ? check.host('expose: host', host!) : check.given('expose: listener', listener, `a ${kind} gets all traffic of a listener, so name one`),
  );
}

/** @see https://gateway-api.sigs.k8s.io/guides/tcp/ */
export function emitStreamRoute(scope: Construct, app: Exposed, kind: StreamKind, given: StreamOptions): ApiObject {
  const check = new Check(scope);
  const { appProtocol, target: { name, protocol = 'TCP' } } = app.service;
  check.that((protocol === 'UDP') === (kind === 'UDPRoute'),
    `expose: a ${kind} can't forward to the ${protocol} port ${quote(name)}: use Expose.${protocol.toLowerCase()}Route(), or an Exposure for another port`);
  check.that(kind !== 'TLSRoute' || !isHttp(appProtocol) || usesTls(appProtocol),
    `expose: a TLSRoute passes TLS through to the pods, got the appProtocol ${quote(appProtocol)}: use AppProtocol.HTTPS, or Expose.gateway()`);
  if (kind === 'TCPRoute') {
    warnOfPlainText(check, app);
  }
  const route = new Route(scope, app, given, kind);
  route.claim([given.host, given.listener && `listener ${given.listener}`].filter(Boolean).join(', '));
  if (kind === 'TLSRoute') {
    ExposedHosts.of(scope).addExposure(scope, given.host!, route.backend.peer);
  }
  return route.emit(given.host);
}
