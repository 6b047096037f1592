import { ApiObject, Chart } from 'cdk8s';
import { Construct } from 'constructs';
import { Check, checkScope, quote } from '../../core';
import { Connection, IConnectable } from '../../pod/network';
import { AppProtocol } from '../../pod';
import { Expose } from './expose';
import { isHttp } from './exposed';
import { PORT_NAME, ResolvedService } from './service';

/** Props of an `Exposure`. */
export interface ExposureProps {
  /**
   * The backend: a port of a Service in the same namespace. For example a `StatefulApp`, a database, an additional port of a web app
   * (`shop.port('admin')`), or the management UI of a broker (`events.additionalEndpoint('management')`).
   */
  readonly target: IConnectable;

  /** The Ingress, route or load balancer. */
  readonly expose: Expose;
}

/**
 * Exposes a port outside the cluster, for ports and constructs that no `expose` prop covers:
 *
 *     const wiki = new StatelessWebApp(chart, 'wiki', { image: 'ghcr.io/acme/wiki:1.4.2', port: 8080, ports: [Port.http('admin', 9090)] });
 *     new Exposure(chart, 'wiki-admin', {
 *       target: wiki.port('admin'),
 *       expose: Expose.ingress({ host: 'admin.example.com', controller: IngressController.traefik(), tls: Tls.certManager('letsencrypt') }),
 *     });
 *
 * It takes the same targets as `connectTo`. The NetworkPolicy of the target allows traffic from the ingress controller, the gateway or the source
 * ranges, only on that port.
 */
export class Exposure extends Construct {
  /** The Ingress, if there is one. */
  public readonly ingress?: ApiObject;
  /** The HTTPRoute or other route, if there is one. */
  public readonly route?: ApiObject;
  /** The Service of a load balancer, if there is one. */
  public readonly loadBalancer?: ApiObject;

  public constructor(scope: Construct, id: string, given: ExposureProps) {
    super(checkScope(scope, id), id);
    const check = new Check(this);
    const { target, expose } = check.constructProps(given, 'ExposureProps', new.target !== Exposure);
    const connection = typeof target === 'object' && target !== null ? target.endpoint : undefined;
    check.that(connection instanceof Connection, `target must be something to connect to, got ${quote(target)}: pass a construct of this library, or one of its ports`);
    check.given('expose', expose, 'use a factory such as Expose.ingress()');
    check.instance('expose', expose, Expose, 'a factory such as Expose.ingress()');
    const { name, _backend: served } = connection!;
    expose._check(this);
    const needsHttp = expose._httpExposures().length > 0;
    const appProtocol = (served?.appProtocol ?? AppProtocol.TCP) as AppProtocol;
    check.that(served !== undefined && (!needsHttp || isHttp(appProtocol)),
      () => `target ${quote(name)} isn't ${needsHttp ? 'an HTTP' : 'a'} port of a Service that this library creates: use another one of its ports`
      + (needsHttp || served ? '' : ', or with CloudNativePG, patch spec.managed.services of its Cluster'));
    const { scope: owner, labels, service, servicePort, networkPolicy, port, isUnencrypted } = served!;
    check.that(Chart.of(owner).namespace === Chart.of(this).namespace,
      `target '${name}' is in the namespace ${quote(Chart.of(owner).namespace)}, and the Exposure in ${quote(Chart.of(this).namespace)}: put both in the same namespace`);
    const resolved = { ...port, servicePort, appProtocol, internal: false };
    const backend: ResolvedService = {
      port: servicePort, appProtocol, headless: false, target: resolved,
      // the first port gives its name to that of a load balancer
      ports: [{ ...resolved, name: isHttp(appProtocol) ? PORT_NAME : port.name }, resolved],
      // the Service belongs to the target, and its port is referred to by number
      adopted: { name: service, portName: '' },
    };
    const serviceObject = owner.node.findAll().find((node): node is ApiObject => ApiObject.isApiObject(node) && node.kind === 'Service' && node.name === service);
    check.that(serviceObject !== undefined, `target ${quote(name)} has no Service in this app: use another one of its ports`);
    ({ ingress: this.ingress, route: this.route, loadBalancer: this.loadBalancer } = expose._emit(this, {
      name: service, labels, service: backend, serviceObject: serviceObject!, networkPolicy, isUnencrypted,
    }));
  }
}
