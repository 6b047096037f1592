import type { Construct } from 'constructs';
import { Check, Slot, copyOf, quote } from '../../core';
import { Exposed, ExposedObjects, isHttp } from './exposed';
import { GatewayExposure, checkRoute, emitRoute } from './gateway-exposure';
import { GrpcRouteExposure, checkGrpcRoute, emitGrpcRoute } from './grpc-route';
import { CheckedIngress, IngressExposure, checkIngress, emitIngress } from './ingress-exposure';
import { LoadBalancerExposure, checkLoadBalancer, emitLoadBalancer } from './load-balancer-exposure';
import { NodePortExposure, checkNodePort, emitNodePort } from './node-port-exposure';
import type { RouteOptions } from './route';
import { StreamKind, TlsRouteExposure, checkStreamRoute, emitStreamRoute } from './stream-route';

/** The checks of an Ingress record the sources of its values, so they run once for each app. */
const CHECKED = new Slot<Map<IngressExposure, CheckedIngress>>('checked-ingresses');

/** Exposes an app outside the cluster: with an Ingress, the Gateway API, a load balancer or a node port. */
export class Expose {
  /** An Ingress. @see https://kubernetes.io/docs/concepts/services-networking/ingress/ */
  public static ingress(exposure: IngressExposure): Expose {
    const given = copyOf(exposure);
    const check = (scope: Construct): CheckedIngress => {
      const checked = CHECKED.ensure(scope, () => new Map());
      return checked.get(given) ?? checked.set(given, checkIngress(scope, given)).get(given)!;
    };
    return new Expose(check, (scope, app) => ({ ingress: emitIngress(scope, app, given, check(scope)) }), () => [given]);
  }

  /** An HTTPRoute for an existing Gateway. @see https://gateway-api.sigs.k8s.io */
  public static gateway(exposure: GatewayExposure): Expose {
    const given = copyOf(exposure);
    return new Expose((scope) => checkRoute(scope, given), (scope, app) => ({ route: emitRoute(scope, app, given) }), () => [given]);
  }

  /** A GRPCRoute for an existing Gateway. */
  public static grpcRoute(exposure: GrpcRouteExposure): Expose {
    const given = copyOf(exposure);
    return new Expose((scope) => checkGrpcRoute(scope, given), (scope, app) => ({ route: emitGrpcRoute(scope, app, given) }));
  }

  /** A TLSRoute, for TLS passthrough: the gateway selects the app by the server name. It needs a Gateway API with TLSRoute `v1`, such as 1.6. */
  public static tlsRoute(exposure: TlsRouteExposure): Expose {
    return Expose.streamRoute('TLSRoute', copyOf(exposure));
  }

  /** A TCPRoute, which gets all connections of one listener. It needs Gateway API 1.6. */
  public static tcpRoute(exposure: RouteOptions): Expose {
    return Expose.streamRoute('TCPRoute', copyOf(exposure));
  }

  /** A UDPRoute, for the `Exposure` of a UDP port. It needs Gateway API 1.6. */
  public static udpRoute(exposure: RouteOptions): Expose {
    return Expose.streamRoute('UDPRoute', copyOf(exposure));
  }

  /** A second Service, `<name>-lb`, of type `LoadBalancer`: for other protocols than HTTP, or for clusters without a gateway. */
  public static loadBalancer(exposure: LoadBalancerExposure): Expose {
    const given = copyOf(exposure);
    return new Expose((scope) => checkLoadBalancer(scope, given), (scope, app) => ({ loadBalancer: emitLoadBalancer(scope, app, given) }));
  }

  /** A second Service of type `NodePort`, for clusters without load balancers. */
  public static nodePort(exposure: NodePortExposure): Expose {
    const given = copyOf(exposure);
    return new Expose((scope) => checkNodePort(scope, given), (scope, app) => {
      emitNodePort(scope, app, given);
      return {};
    });
  }

  /** Several exposures at the same time. Two of the same kind need different names. */
  public static several(exposures: Expose[]): Expose {
    const given = copyOf(exposures);
    return new Expose(
      (scope) => Expose.checkSeveral(scope, given),
      (scope, app) => given.reduce((earlier, exposure) => ({ ...exposure.emit(scope, app), ...earlier }), {}),
      () => given.flatMap((exposure) => exposure._httpExposures()),
    );
  }

  private static streamRoute(kind: StreamKind, given: RouteOptions): Expose {
    return new Expose((scope) => checkStreamRoute(scope, kind, given), (scope, app) => ({ route: emitStreamRoute(scope, app, kind, given) }));
  }

  private static checkSeveral(scope: Construct, exposures: Expose[]): void {
    const check = new Check(scope);
    check.list('expose', exposures, (item, exposure) => check.instance(item, exposure, Expose, 'a factory such as Expose.ingress()'));
    check.that(exposures.length > 0, 'expose is an empty list: add an exposure such as Expose.ingress(), or leave it out');
    check.each(exposures, (exposure) => exposure._check(scope));
  }

  private constructor(
    /**
     * Checks the options that don't depend on the app, and creates nothing.
     *
     * @internal
     */
    public readonly _check: (scope: Construct) => void,
    private readonly emit: (scope: Construct, app: Exposed) => ExposedObjects,
    /**
     * Returns the options of the Ingresses and HTTPRoutes. Requires options that have been checked.
     *
     * @internal
     */
    public readonly _httpExposures: () => (IngressExposure | GatewayExposure)[] = () => [],
  ) {}

  /**
   * Checks the exposure, and creates its objects.
   *
   * @internal
   */
  public _emit(scope: Construct, app: Exposed): ExposedObjects {
    this._check(scope);
    const { appProtocol } = app.service;
    new Check(scope).that(isHttp(appProtocol) || this._httpExposures().length === 0,
      `expose: an Ingress or an HTTPRoute forwards only HTTP, got the appProtocol ${quote(appProtocol)}: use Expose.loadBalancer() or Expose.tcpRoute()`);
    return this.emit(scope, app);
  }
}
