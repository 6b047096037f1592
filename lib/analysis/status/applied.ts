import { KubeObject, containersOf, isMap, parseQuantity, podTemplateOf } from '../objects';
import { LAST_APPLIED, isCreatedOnly, lastApplied, remnantsOf } from '../updates';

/** GKE Autopilot changes the resources of a workload, and notes that in this annotation. */
const ADJUSTED = 'autopilot.gke.io/resource-adjustment';
/** Flux leaves no copy of the manifest, but owns and enforces all its fields. */
const FLUX = /^kustomize-controller$/;

/** Returns the path of a field in which an object in the cluster differs from its manifest. Defaults and additions of the cluster don't count. */
export function unappliedField(declared: KubeObject, live: KubeObject): string | undefined {
  const ignored = live.metadata.annotations?.[ADJUSTED] ? ['resources'] : [];
  const wanted = contentOf(declared);
  const recorded = live.metadata.annotations?.[LAST_APPLIED] && contentOf(lastApplied(live));
  const isOfFlux = !recorded && !isCreatedOnly(declared)
    && live.metadata.managedFields?.some(({ manager }: any) => FLUX.test(manager));
  const kinds = ['Service', 'NetworkPolicy', 'Ingress', ...isOfFlux ? ['ConfigMap', 'PersistentVolumeClaim'] : []];
  // other objects have fields that their controllers rewrite
  const isComparable = podTemplateOf(declared) || kinds.includes(declared.kind);
  return (isComparable ? missingField(wanted, live, '', ignored) : undefined)
    ?? (isOfFlux ? remnantsOf(declared, live, FLUX)[0] ?? shortenedList(declared, live) : undefined)
    ?? (recorded ? missingField(wanted, recorded, '', []) ?? missingField(recorded, wanted, '', []) : undefined);
}

/** Returns a list that has surplus items in the cluster, of those that an apply replaces as a whole. */
function shortenedList(declared: KubeObject, live: KubeObject): string | undefined {
  const [wanted, actual] = [declared, live].map((object) => new Map<string, unknown[] | undefined>([
    ...containersOf(podTemplateOf(object)?.spec).flatMap((container) => ['command', 'args']
      .map((field) => [`containers[${container.name}].${field}`, container[field]] as const)),
    ...['ingress', 'egress', 'rules'].map((field) => [`spec.${field}`, object.spec?.[field]] as const),
  ]));
  return [...wanted].find(([path, items]) => (actual.get(path)?.length ?? 0) > (items?.length ?? 0))?.[0];
}

function contentOf({ metadata, spec, data }: KubeObject): object {
  const annotations = Object.entries(metadata.annotations ?? {}).filter(([key]) => key.startsWith('cdk8s-patterns/'));
  return { spec, data, metadata: { annotations: Object.fromEntries(annotations) } };
}

function missingField(wanted: any, actual: any, path: string, ignored: string[]): string | undefined {
  if (isMap(wanted)) {
    return Object.keys(wanted).filter((key) => !ignored.includes(key))
      .map((key) => missingField(wanted[key], actual?.[key], path ? `${path}.${key}` : key, ignored)).find(Boolean);
  }
  if (Array.isArray(wanted)) {
    const items = Array.isArray(actual) ? actual : [];
    return wanted.map((item, i) => {
      const field = missingField(item, items[i], `${path}[${item?.name ?? i}]`, ignored);
      const hasMoved = field && isMap(item) && items.some((other) => !missingField(item, other, path, ignored));
      return hasMoved ? undefined : field;
    }).find(Boolean);
  }
  // the API server omits empty values, or replaces them with defaults
  const isUnset = wanted === undefined || wanted === null || (!wanted && actual === undefined);
  const isSameQuantity = /resources|sizeLimit|divisor/.test(path) && parseQuantity(wanted) !== undefined && parseQuantity(wanted) === parseQuantity(actual);
  return isUnset || wanted === actual || isSameQuantity ? undefined : path;
}
