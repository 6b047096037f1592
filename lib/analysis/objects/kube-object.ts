/** Any Kubernetes object, from a manifest or from the API server. */
export interface KubeObject {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: any;
  readonly [field: string]: any;
}

const BUILT_IN_GROUPS = ['', 'apps', 'autoscaling', 'batch', 'extensions', 'policy'];

/** Returns the API group, which is empty for the core group. */
export function groupOf({ apiVersion }: KubeObject): string {
  return apiVersion.includes('/') ? apiVersion.split('/')[0] : '';
}

/** Whether the Kubernetes project defines the kind. This includes the Gateway API and volume snapshots. */
export function isStandard(object: KubeObject): boolean {
  return BUILT_IN_GROUPS.includes(groupOf(object)) || groupOf(object).endsWith('.k8s.io');
}

/** Returns the kind, with the group for custom resources: `Service`, but `Service.serving.knative.dev`. */
export function typeOf(object: KubeObject): string {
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
