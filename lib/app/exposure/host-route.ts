import type { Construct } from 'constructs';
import { Check } from '../../core';
import { emitShared } from '../../core/manifest';
import { ExposedHosts } from '../../pod/network';
import type { RouteKind, RouteRequest } from './dialects/dialect';
import { GATEWAY_GROUP } from './dialects/standard';
import { TRAEFIK_GATEWAY } from './dialects/traefik';
import type { Exposed } from './exposed';
import { Route, RouteOptions } from './route';
import { Tls } from './tls';

/** The options of a route for host names. */
interface HostOptions extends RouteOptions {
  readonly host: string;
  readonly redirectFrom?: string[];
  readonly listenerTls?: Tls;
}

const LISTENER = 'https';
const HTTPS_PORT = 443;

/** Checks the option `listenerTls` of a route. */
export function checkRouteTls(check: Check, { listenerTls: tls, listener }: HostOptions): void {
  if (tls !== undefined) {
    check.instance('expose: listenerTls', tls, Tls, 'a factory such as Tls.certManager(\'letsencrypt\')');
    check.that(['secret', 'issuer'].includes(tls._source),
      'expose: listenerTls needs a certificate: use Tls.certManager() or Tls.fromSecret(), or leave it out for that of the Gateway');
    check.that(listener === undefined, 'expose: listenerTls adds a listener for the host, so listener has no effect: leave one of them out');
  }
}

/**
 * A route for host names. With `listenerTls`, it attaches to a ListenerSet for each host instead of the listeners of the Gateway.
 * The routes of a namespace share that of their host.
 *
 * @see https://gateway-api.sigs.k8s.io/guides/user-guides/listener-set/
 */
export class HostRoute extends Route {
  public constructor(
    scope: Construct, app: Exposed, private readonly given: HostOptions, kind: RouteKind,
    request?: Pick<RouteRequest, 'timeoutSeconds' | 'verification'>,
  ) {
    super(scope, app, given, kind, request);
    const { host, redirectFrom = [], listenerTls: tls } = given;
    for (const one of [host, ...redirectFrom]) {
      ExposedHosts.of(scope).addExposure(scope, one, this.backend.peer);
      if (tls !== undefined) {
        this.emitListenerSet(one, tls);
      }
    }
    this.backend.check.should((given.listener ?? tls) !== undefined, 'route-on-all-listeners',
      `expose: without listener, ${host} is also served by the listeners of the Gateway that have no TLS: `
      + 'name its HTTPS listener, as in listener: \'https\'');
    this.backend.check.that(tls === undefined || this.dialect !== TRAEFIK_GATEWAY,
      'expose: Traefik 3.7 ignores the ListenerSet of listenerTls, so the route isn\'t served: use an Ingress, or a listener of the Gateway');
  }

  /** A named listener is one of the Gateway. Without a name, `hosts` selects the ListenerSets. */
  public override parentRefs(listener: string | undefined, hosts = [this.given.host]): object[] {
    return listener !== undefined || this.given.listenerTls === undefined ? super.parentRefs(listener)
      : hosts.map((host) => ({ group: GATEWAY_GROUP, kind: 'ListenerSet', name: this.nameOf(host), sectionName: LISTENER }));
  }

  private nameOf(host: string): string {
    return `${this.given.gateway}.${host.replace('*', 'wildcard')}`;
  }

  private emitListenerSet(host: string, tls: Tls): void {
    const [{ scope, check }, name] = [this.backend, this.nameOf(host)];
    check.objectName('expose: the name of the Secret for gateway and host', `${name}-tls`);
    const certificateRefs = [{ group: '', kind: 'Secret', name: tls._secretFor(scope, name, host) }];
    const listener = {
      name: LISTENER, hostname: host, port: HTTPS_PORT, protocol: 'HTTPS',
      tls: { mode: 'Terminate', certificateRefs }, allowedRoutes: { namespaces: { from: 'Same' } },
    };
    emitShared<{ spec: object }>(scope, {
      id: `ListenerSet-${name}`, what: 'expose: listenerTls of the ListenerSet', name, fields: ['spec'],
      kind: { GVK: { apiVersion: `${GATEWAY_GROUP}/v1`, kind: 'ListenerSet' } },
      props: { spec: { parentRef: super.parentRefs(undefined)[0], listeners: [listener] } },
    });
  }
}
