import { ApiObject } from 'cdk8s';
import type { k8s } from 'cdk8s-plus-28';
import type { IConstruct } from 'constructs';
import type { KubeObject } from '../analysis/objects';
import { Slot, atSynthesis, warnNow } from '../core';
import { isEmitted } from '../core/manifest';
import type { NetworkPolicy } from '../pod/network';

/** Ingress, the routes of the Gateway API and of OpenShift, and Traefik's IngressRoute. */
const ROUTE = /^Ingress$|Route(TCP|UDP)?$/;

/** A web app without `expose`. */
interface UnexposedApp {
  readonly app: IConstruct;
  readonly service: ApiObject;
  readonly policy: NetworkPolicy;
}

/** One search of the tree serves all of them. */
const UNEXPOSED = new Slot<UnexposedApp[]>('unexposed-apps');

/** Returns the objects of some kinds that the library didn't create, in the whole app. */
export function ownObjects(scope: IConstruct, kind: RegExp): ApiObject[] {
  return scope.node.root.node.findAll().filter(ApiObject.isApiObject)
    .filter((one) => kind.test(one.kind) && !isEmitted(one));
}

/** Returns the user's own Ingresses and routes. */
export const ownRoutes = (scope: IConstruct): ApiObject[] => ownObjects(scope, ROUTE);

/** Whether a route points to a port of a Service. */
export function leadsTo(route: ApiObject, { metadata }: KubeObject, port: k8s.ServicePort): boolean {
  return backendsIn(route.toJson().spec).some((backend) => {
    const named = backend.port?.number ?? backend.port?.name ?? backend.port ?? port.port;
    return backend.name === metadata.name && (backend.namespace ?? route.metadata.namespace) === metadata.namespace
      && [port.port, port.name].includes(named);
  });
}

/** At synthesis, warns if a route of the user points to a web app whose policy admits no controller. */
export function checkOwnRoutes(unexposed: UnexposedApp): void {
  const all: UnexposedApp[] = UNEXPOSED.ensure(unexposed.app.node.root, () => {
    atSynthesis(unexposed.app, () => warnOfClosed(all, ownRoutes(unexposed.app)));
    return [];
  });
  all.push(unexposed);
}

function warnOfClosed(apps: UnexposedApp[], routes: ApiObject[]): void {
  const closed = apps.filter(({ policy }) => !policy._declared.some(({ direction }) => direction === 'from'));
  for (const { app, service } of routes.length > 0 ? closed : []) {
    const manifest: KubeObject = service.toJson();
    const route = routes
      .find((one) => manifest.spec.ports.some((port: k8s.ServicePort) => leadsTo(one, manifest, port)));
    if (route !== undefined) {
      warnNow(app, 'blocked-address', `your ${route.kind} ${route.name} points to it, but its NetworkPolicy admits no `
        + 'ingress controller: use expose instead, or allow the controller with networkPolicy.allowFrom()');
    }
  }
}

/** Returns the references to Services in the `spec` of an Ingress or a route. */
function backendsIn(value: unknown): any[] {
  return Object.entries(typeof value === 'object' ? value ?? {} : {}).flatMap(([key, inner]) =>
    ['service', 'services', 'backendRefs', 'to', 'alternateBackends'].includes(key) ? inner : backendsIn(inner));
}
