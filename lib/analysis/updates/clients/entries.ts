import { KubeObject, ObjectSet, ROUTES, idFor, mapsIn, namespaceOf } from '../../objects';
import { Network, itemsOf } from '../../reachability';
import { Backend, backendsOf } from './services';

/** A way into the cluster: an Ingress, a route, a load balancer or a node port. */
export interface Entry {
  readonly object: KubeObject;
  readonly kind: string;
  readonly hosts: string[];
  readonly backends: Backend[];
}

export function entriesOf(objects: ObjectSet, network: Network): Entry[] {
  const entry = (object: KubeObject, hosts: unknown[], targets: any[], kind = object.kind): Entry => ({
    object,
    kind,
    hosts: [...new Set(hosts.filter(Boolean).map(String))],
    backends: targets.filter((target) => target?.name).flatMap(({ name, namespace = namespaceOf(object), port }) => {
      const [service, wanted] = [objects.get(idFor('Service', namespace, name)), port?.number ?? port?.name ?? port];
      return service ? backendsOf(service, network, wanted) : [{ to: { id: `Service ${name}` }, port: { port: Number(wanted) || 0 } }];
    }),
  });
  return [
    ...objects.ofType('Ingress').map((one) => entry(one, mapsIn(one.spec.rules).map(({ host }) => host), ingressTargets(one.spec))),
    ...objects.ofType(...ROUTES)
      .map((one) => entry(one, itemsOf(one.spec.hostnames), mapsIn(one.spec.rules).flatMap(({ backendRefs }) => mapsIn(backendRefs)))),
    ...objects.ofType('Route.route.openshift.io').map((one) => entry(one, [one.spec.host], [one.spec.to, ...mapsIn(one.spec.alternateBackends)])),
    ...objects.ofType('Service').filter(({ spec }) => ['LoadBalancer', 'NodePort'].includes(spec.type))
      .map((one) => entry(one, [], [one.metadata], one.spec.type)),
  ];
}

function ingressTargets(spec: any): object[] {
  const paths = mapsIn(spec.rules).flatMap(({ http }) => mapsIn(http?.paths));
  return mapsIn([spec.defaultBackend, spec.backend, ...paths.map(({ backend }) => backend)])
    .map(({ service, serviceName, servicePort }) => service ?? { name: serviceName, port: servicePort });
}
