import { KubeObject, ObjectSet, idFor, mapsIn, namespaceOf } from '../../objects';
import type { Endpoint, EndpointPort, Network } from '../../reachability';

/** A destination of a Service. */
export interface Backend {
  readonly to: Endpoint;
  readonly port: EndpointPort;
}

/** A Service that a setting names. */
export interface NamedService {
  readonly service: KubeObject;
  readonly port?: number;
}

/** Labels that controllers add to running pods, so that no template has them. */
const RUN_TIME_LABEL = /role$|pod-name$|pod-index$|template-hash$|active$/i;
/** A host with an optional port, and what precedes it in a URL. The bounds keep the search linear. */
const ADDRESS = /(\/\/(?:[^\s/@]{0,200}@)?|@)?(?<![\w-])([a-z0-9][\w.-]{0,252})(?::(\d{1,5})\b)?/g;
/** The end of the text before a bare host name: `DB_HOST=`, `"server": "`, `-h `. */
const HOST_SETTING = /(host(name)?|addr(ess)?(es)?|server|endpoint|url|uri|broker|upstream|\s-h)s?["']?[ =:]+["'[]*$/i;
const HOST_SETTING_LENGTH = 30;

/** Returns the pods and container ports behind one port of a Service, or behind all. */
export function backendsOf(service: KubeObject, network: Network, wanted?: unknown): Backend[] {
  const { selector, externalName, clusterIP } = service.spec;
  const listed = mapsIn(service.spec.ports).filter(({ name, port }) => wanted === undefined || wanted === name || wanted === port);
  const ports = listed.length === 0 && (externalName || clusterIP === 'None') ? [{ port: Number(wanted) || 0 }] : listed;
  const labels = Object.entries(selector ?? {});
  const local = network.podIndex.candidates(labels.filter(([key]) => !RUN_TIME_LABEL.test(key)))
    .filter((pod) => pod.namespace === namespaceOf(service) && !pod.manifest.kind.endsWith('Job'));
  const exact = local.filter((pod) => labels.every(([key, value]) => pod.labels![key] === value));
  const selected = exact.length > 0 ? exact : local.filter((pod) => labels.some(([key]) => key in pod.labels!)
    && labels.every(([key, value]) => key in pod.labels! ? pod.labels![key] === value : RUN_TIME_LABEL.test(key)));
  const outside = externalName ? { id: String(externalName), hostName: String(externalName) } : { id: `Service ${service.metadata.name}` };
  const targets: Endpoint[] = externalName || labels.length === 0 || selected.length === 0 ? [outside] : selected;
  return targets.flatMap((to) => ports.map(({ port, targetPort, protocol }) =>
    ({ to, port: to.ports?.find(({ name }) => name && name === targetPort) ?? { port: Number(targetPort) || port, protocol } })));
}

/** Returns the Services that a setting names as a host. A word that only equals the name of a Service isn't enough. */
export function servicesIn(text: string, namespace: string, objects: ObjectSet): NamedService[] {
  // many pods mount the same large files
  return objects.remembered(`Services in ${namespace}`, text, () => search(text, namespace, objects));
}

function search(text: string, namespace: string, objects: ObjectSet): NamedService[] {
  const active = text.replace(/^[ \t]*#.*/gm, '');
  const found = new Map<string, NamedService>();
  for (const { 0: whole, 1: inUrl, 2: host, 3: port, index } of active.matchAll(ADDRESS)) {
    const service = resolve(host, namespace, objects);
    const isScheme = active.startsWith('://', index! + whole.length);
    if (service && !isScheme && (inUrl || port || host.includes('.svc') || HOST_SETTING.test(active.slice(Math.max(0, index! - HOST_SETTING_LENGTH), index)))) {
      found.set(`${host}:${port}`, { service, port: port ? Number(port) : undefined });
    }
  }
  return [...found.values()];
}

/** Resolves `name`, `name.namespace` and `pod.name.namespace`, as the search domains of a pod do. */
function resolve(host: string, namespace: string, objects: ObjectSet): KubeObject | undefined {
  const labels = host.replace(/\.svc(\..*)?$|\.$/, '').split('.');
  const lookUp = ([name, other = namespace, ...rest]: string[]) => rest.length > 0 ? undefined : objects.get(idFor('Service', other, name));
  return lookUp(labels) ?? (/-\d+$/.test(labels[0]) ? lookUp(labels.slice(1)) : undefined);
}
