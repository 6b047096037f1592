import { KubeObject, isMap } from '../../objects';

/** The annotation in which a client-side apply records the manifest. */
export const LAST_APPLIED = 'kubectl.kubernetes.io/last-applied-configuration';

/** The field managers of tools that deploy manifests. Controllers use server-side apply too, but their fields remain. */
export const DEPLOYMENT_TOOL = /^(kubectl|helm|helm-controller|kustomize-controller|argocd-.*|kapp|pulumi-kubernetes.*|terraform.*)$/i;
/** Keys that the cluster and `kubectl rollout restart` add to templates. */
const ASSIGNED_KEY = /^((batch\.kubernetes\.io\/)?(controller-uid|job-name)|kubectl\.kubernetes\.io\/restartedAt)$/;
const ASSIGNED_FIELDS = new Map([['Job', ['selector']], ['PersistentVolumeClaim', ['volumeName', 'storageClassName']], ['Service', ['nodePort']]]);

/** Whether an object was read from a cluster. */
export const isLive = ({ metadata }: KubeObject): boolean => Boolean(metadata.uid);

/** Whether a live object is from a manifest, and not from a controller. */
export function wasApplied(object: KubeObject): boolean {
  return !object.metadata.ownerReferences?.length && (recorded(object) !== undefined || appliers(object).length > 0);
}

/** Returns the fields of an object that its previous manifest had. */
export function lastApplied(object: KubeObject): KubeObject {
  if (!isLive(object)) {
    return object;
  }
  const { apiVersion, kind, metadata: { managedFields } } = object;
  const fields = recorded(object) ?? (managedFields ? owned(object, appliers(object).map(({ fieldsV1 }) => fieldsV1 ?? {})) : unassigned(object));
  return { apiVersion, kind, metadata: {}, ...fields };
}

/** Returns the fields of a live object that some field managers own, if it has any of these. */
export function writtenBy(object: KubeObject, managers: RegExp): KubeObject | undefined {
  const { apiVersion, kind, metadata: { managedFields = [] } } = object;
  const sets = managedFields.filter(({ manager, fieldsV1 }: any) => managers.test(manager) && fieldsV1).map(({ fieldsV1 }: any) => fieldsV1);
  return sets.length === 0 ? undefined : { apiVersion, kind, metadata: {}, ...owned(object, sets, true) };
}

/** Returns the fields that a deployment tool has applied server-side, if one has, and those that controllers have set. */
export function appliedServerSide(object: KubeObject): { applied: KubeObject; foreign: KubeObject } | undefined {
  const { apiVersion, kind, metadata: { managedFields = [] } } = object;
  const entries: any[] = managedFields.filter(({ fieldsV1 }: any) => Object.keys(fieldsV1 ?? {}).length > 0);
  const applies = entries.filter(({ manager, operation }) => operation === 'Apply' && DEPLOYMENT_TOOL.test(manager));
  // Flux takes each field back
  const others = applies.some(({ manager }) => manager === 'kustomize-controller') ? []
    : entries.filter(({ manager }) => !DEPLOYMENT_TOOL.test(manager) && !/^kubectl/.test(manager));
  const [applied, foreign] = [applies, others]
    .map((some) => ({ apiVersion, kind, metadata: {}, ...owned(object, some.map(({ fieldsV1 }) => fieldsV1), true) }));
  return applies.length === 0 ? undefined : { applied, foreign };
}

function recorded({ metadata }: KubeObject): object | undefined {
  try {
    return { ...JSON.parse(metadata.annotations![LAST_APPLIED]) };
  } catch {
    return undefined;
  }
}

function appliers({ metadata: { managedFields } }: KubeObject): any[] {
  const entries = (Array.isArray(managedFields) ? managedFields : []).filter((entry) => entry && !entry.subresource);
  const tools = entries.filter(({ manager }) => DEPLOYMENT_TOOL.test(manager));
  return tools.length > 0 ? tools : entries.filter(({ operation }) => operation === 'Apply');
}

/** Returns the part of a value that is in field sets. @see https://kubernetes.io/docs/reference/using-api/server-side-apply/#field-management */
function owned(value: any, sets: any[], withNames = false): any {
  const entries = sets.flatMap((set) => Object.entries(set));
  const within = (matches: (key: string) => boolean) => entries.filter(([key]) => matches(key)).map(([, set]) => set);
  if (sets.length === 0 || entries.length === 0) {
    return sets.length === 0 ? undefined : value;
  }
  if (Array.isArray(value)) {
    return value.flatMap((item) => {
      const matches = (key: string): boolean => key.startsWith('k:')
        ? Object.entries(JSON.parse(key.slice(2))).every(([field, wanted]) => item[field] === wanted)
        : key === `v:${JSON.stringify(item)}`;
      const part = owned(item, within(matches), withNames);
      // a manager may own a field of an item without its name
      return isMap(part) && item.name !== undefined && withNames ? { ...part, name: item.name } : part ?? [];
    });
  }
  return !isMap(value) ? value : Object.fromEntries(Object.entries(value)
    .map(([field, item]) => [field, owned(item, within((key) => key === `f:${field}`), withNames)]).filter(([, item]) => item !== undefined));
}

/** For the output of `kubectl get`, which has no `managedFields`. */
function unassigned(object: KubeObject): object {
  return JSON.parse(JSON.stringify(object), (key, value) =>
    ASSIGNED_KEY.test(key) || ASSIGNED_FIELDS.get(object.kind)?.includes(key)
    || (isMap(value) && Object.keys(value).length === 0) ? undefined : value);
}
