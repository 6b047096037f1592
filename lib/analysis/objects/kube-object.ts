/** The object that Kubernetes deletes another one with. */
export interface OwnerReference {
  readonly apiVersion: string;
  readonly kind: string;
  readonly name: string;
  readonly uid: string;
  readonly controller?: boolean;
}

/** The fields that one client has written. */
export interface ManagedFieldsEntry {
  readonly manager: string;
  readonly operation: string;
  readonly subresource?: string;
  readonly time?: string;
  readonly fieldsV1?: any;
}

/** The metadata of an object. A manifest lacks the fields that the API server sets. */
export interface ObjectMeta {
  /** A manifest with `generateName` has none. */
  readonly name: string;
  readonly generateName?: string;
  readonly namespace?: string;
  readonly labels?: { readonly [key: string]: string };
  readonly annotations?: { readonly [key: string]: string };
  readonly uid?: string;
  readonly resourceVersion?: string;
  readonly generation?: number;
  readonly creationTimestamp?: string;
  readonly deletionTimestamp?: string;
  readonly deletionGracePeriodSeconds?: number;
  readonly finalizers?: string[];
  readonly ownerReferences?: OwnerReference[];
  readonly managedFields?: ManagedFieldsEntry[];
}

/** Any Kubernetes object, from a manifest or from the API server. */
export interface KubeObject {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: ObjectMeta;
  readonly [field: string]: any;
}

const BUILT_IN_GROUPS = ['', 'apps', 'autoscaling', 'batch', 'extensions', 'policy'];

/** Returns the API group, which is empty for the core group. */
export function groupOf({ apiVersion }: Pick<KubeObject, 'apiVersion'>): string {
  return apiVersion.includes('/') ? apiVersion.split('/')[0] : '';
}

/** Whether the Kubernetes project defines the kind. This includes the Gateway API and volume snapshots. */
export function isStandard(object: Pick<KubeObject, 'apiVersion'>): boolean {
  return BUILT_IN_GROUPS.includes(groupOf(object)) || groupOf(object).endsWith('.k8s.io');
}

/** Returns the kind, with the group for custom resources: `Service`, but `Service.serving.knative.dev`. */
export function typeOf(object: Pick<KubeObject, 'apiVersion' | 'kind'>): string {
  return isStandard(object) ? object.kind : `${object.kind}.${groupOf(object)}`;
}

/** Returns the name for messages, such as `Deployment shop/web`. */
export function displayName({ kind, metadata: { namespace, name, generateName } }: KubeObject): string {
  return `${kind} ${namespace ? `${namespace}/` : ''}${name ?? `${generateName}*`}`;
}

/** Whether a value is a JSON object. */
export function isMap(value: unknown): value is { [key: string]: any } {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

/** Returns the Helm or Argo CD phases in which an object is created, if it is a hook. */
export const hookOf = ({ metadata: { annotations } }: KubeObject): string | undefined =>
  annotations?.['argocd.argoproj.io/hook'] ?? annotations?.['helm.sh/hook'];
