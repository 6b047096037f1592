import { KubeObject, isMap, parseQuantity, podTemplateOf, typeOf } from '../../../analysis/objects';
import {
  LAST_APPLIED, appliedServerSide, compact, isCreatedOnly, lastApplied, remnantsOfHandover, stored, writtenBy,
} from '../../../analysis/updates';

/** The start of the labels by which `deploy` marks the objects of a chart. */
export const MARK_PREFIX = 'deploy.cdk8s-patterns/';
/** GKE Autopilot changes the resources and tolerations of a workload, and notes that in this annotation. */
const ADJUSTED = 'autopilot.gke.io/resource-adjustment';
/** The labels that Helm and Argo CD overwrite. */
const TOOL_LABEL = /^app\.kubernetes\.io\/(managed-by|instance)$/;
const BY_HAND = /^(kubectl-(edit|patch|replace|set)|argocd-server)$/;
/** The kinds of which the API server keeps each declared field. */
const STORED_WHOLE = ['ConfigMap', 'Role', 'RoleBinding'];
const ASSIGNED = ['clusterIP', 'nodePort'];
const WITH_KNOWN_DEFAULTS = /^(v1$|(apps|batch|policy|(networking|rbac\.authorization)\.k8s\.io)\/)/;
const QUANTITY = /^spec\.(hard|limits|metrics|(.*\.)?(resources\.(limits|requests)\.|(sizeLimit|divisor)$))/;

/** Whether a value may differ from the one in the other object, which is `undefined` if that lacks the field. */
type Tolerance = (path: string, value: unknown, other: unknown) => boolean;

/**
 * Returns the path of a field in which an object in the cluster differs from its manifest.
 * Defaults and additions of the cluster don't count.
 */
export function unappliedField(manifest: KubeObject, live: KubeObject): string | undefined {
  // an object of several charts has the metadata of the one that was deployed last
  const isShared = Object.keys(live.metadata.labels ?? {}).filter((key) => key.startsWith(MARK_PREFIX)).length > 1;
  const declared = isShared ? { ...manifest, metadata: lastApplied(live).metadata } : manifest;
  const isAdjusted: Tolerance = (path) =>
    live.metadata.annotations?.[ADJUSTED] !== undefined && /\.(resources|tolerations)$/.test(path);
  // the API server omits empty values, or replaces them with defaults
  const isOmitted: Tolerance = (path, value, other) =>
    (other === undefined && (!value || JSON.stringify(value) === '{}')) || isAdjusted(path, value, other);
  // other objects have fields that their controllers rewrite
  const isComparable = podTemplateOf(declared) || ['Service', 'NetworkPolicy', 'Ingress'].includes(declared.kind);
  const meant = isComparable ? withBlanksFilled(declared, stored(declared), live) : declared;
  return (isComparable ? missingField(contentOf(meant), live, isOmitted) : changedByHand(declared, live))
    ?? appendedByHand(declared, live)
    ?? (live.metadata.annotations?.[LAST_APPLIED]
      ? sinceClientSideApply(declared, lastApplied(live))
      : sinceServerSideApply(meant, live, isAdjusted))
    ?? (isCreatedOnly(declared) ? undefined : remnantsOfHandover(declared, live)[0] ?? keptAccount(declared, live));
}

/** Replaces each `''` and 0 that stands for a default, or for a value that the API server assigns. */
function withBlanksFilled(value: any, defaults: any, live: any): any {
  if (Array.isArray(value)) {
    return value.map((item, i) => withBlanksFilled(item, defaults?.[i], live?.[i]));
  }
  if (isMap(value)) {
    return Object.fromEntries(Object.entries(value).map(([key, item]) =>
      [key, withBlanksFilled(item, (ASSIGNED.includes(key) ? live : defaults)?.[key], live?.[key])]));
  }
  return value === '' || value === 0 ? defaults ?? value : value;
}

function changedByHand(declared: KubeObject, live: KubeObject): string | undefined {
  if (isCreatedOnly(declared)) {
    return undefined;
  }
  const content = compact(contentOf(declared));
  const edited = pathsIn(writtenBy(live, BY_HAND) ?? {});
  // a removal leaves no field manager, so any field may have been edited
  const managers: string[] = (live.metadata.managedFields ?? []).map(({ manager }: any) => manager);
  const isArgoCdOnly = managers.includes('argocd-controller') && managers.every((one) => /^(argocd|kubectl)/.test(one));
  return isArgoCdOnly && STORED_WHOLE.includes(typeOf(declared))
    ? missingField(content, live)
    : missingField(content, live, (path) => !edited.some((one) => one.startsWith(path)));
}

/** A further argument changes a declared command line, and isn't an added field. */
function appendedByHand(declared: KubeObject, live: KubeObject): string | undefined {
  const written = writtenBy(live, BY_HAND);
  if (written === undefined) {
    return undefined;
  }
  const [wanted, edited] = [declared, written]
    .map((object) => pathsIn(object).filter((path) => /\.(command|args)\[\d+\]$/.test(path)));
  return edited.find((path) => !wanted.includes(path) && wanted.includes(path.replace(/\d+\]$/, '0]')));
}

/** The API server restores a removed `serviceAccountName` from its deprecated alias. */
function keptAccount(declared: KubeObject, live: KubeObject): string | undefined {
  const [wanted, actual] = [declared, live].map((object) => podTemplateOf(object)?.spec)
    .map((pod) => pod?.serviceAccountName || pod?.serviceAccount || 'default');
  return wanted === actual ? undefined : 'serviceAccountName';
}

function sinceClientSideApply(declared: KubeObject, applied: KubeObject): string | undefined {
  return missingField(compact(withMetadata(declared)), applied) ?? missingField(compact(contentOf(applied)), declared);
}

/** This apply leaves no copy of the manifest, but its field manager owns exactly the fields that the manifest had. */
function sinceServerSideApply(declared: KubeObject, live: KubeObject, isAdjusted: Tolerance): string | undefined {
  const { applied, foreign } = appliedServerSide(live) ?? {};
  if (applied === undefined || isCreatedOnly(declared)) {
    return undefined;
  }
  const rewritten = new Set(pathsIn(foreign));
  const isRewritten: Tolerance = (path, ...values) => rewritten.has(path) || isAdjusted(path, ...values);
  // a list can be owned as a whole, including the defaults in its items
  const isDefault: Tolerance = (path, value, other) =>
    (!WITH_KNOWN_DEFAULTS.test(live.apiVersion) && path.includes('].') && other === undefined)
    // Flux owns an omitted strategy as a whole, and only some clusters have this default
    || (path === 'spec.updateStrategy.rollingUpdate.maxUnavailable' && value === 1 && other === undefined)
    || (live.kind === 'Namespace' && path === 'spec.finalizers')
    || /^spec\.volumeClaimTemplates\[\d+\]\.(apiVersion|kind|status)$/.test(path) || isAdjusted(path, value, other);
  return missingField(compact(withMetadata(declared)), live, isRewritten)
    ?? missingField(compact(contentOf(applied)), stored(declared), isDefault);
}

/** Returns an object without the labels and annotations that tools can add. */
function contentOf({ apiVersion: _, status: __, metadata, ...fields }: KubeObject): object {
  const annotations = Object.entries(metadata.annotations ?? {}).filter(([key]) => key.startsWith('cdk8s-patterns/'));
  return { ...fields, metadata: { annotations: Object.fromEntries(annotations) } };
}

function withMetadata(object: KubeObject): object {
  const labels = Object.entries(object.metadata.labels ?? {}).filter(([key]) => !TOOL_LABEL.test(key));
  const annotations = { ...object.metadata.annotations, [LAST_APPLIED]: undefined };
  return { ...contentOf(object), metadata: { annotations, labels: Object.fromEntries(labels) } };
}

const fieldPath = (path: string, key: string): string => path ? `${path}.${key}` : key;
const itemPath = (path: string, item: any, index: number): string => `${path}[${item?.name ?? index}]`;

function pathsIn(value: any, path = ''): string[] {
  if (Array.isArray(value)) {
    return value.flatMap((item, i) => pathsIn(item, itemPath(path, item, i)));
  }
  return isMap(value) ? Object.keys(value).flatMap((key) => pathsIn(value[key], fieldPath(path, key))) : [path];
}

function missingField(wanted: any, actual: any, isTolerated?: Tolerance, path = ''): string | undefined {
  if (wanted === undefined || wanted === null || isTolerated?.(path, wanted, actual)) {
    return undefined;
  }
  if (isMap(wanted)) {
    const keys = Object.keys(wanted);
    // an empty selector selects everything
    return keys.length === 0 && actual === undefined && path.endsWith('Selector') ? path
      : keys.map((key) => missingField(wanted[key], actual?.[key], isTolerated, fieldPath(path, key))).find(Boolean);
  }
  if (Array.isArray(wanted)) {
    const items = Array.isArray(actual) ? actual : [];
    return wanted.map((item, i) => {
      const missingIn = (other: unknown): string | undefined =>
        missingField(item, other, isTolerated, itemPath(path, item, i));
      const field = missingIn(items[i]);
      return field && isMap(item) && items.some((other) => !missingIn(other)) ? undefined : field;
    }).find(Boolean) ?? (wanted.length > items.length && !wanted.every((item) => item?.name) ? path : undefined);
  }
  const quantity = QUANTITY.test(path) ? parseQuantity(wanted) : undefined;
  return wanted === actual || (quantity !== undefined && quantity === parseQuantity(actual)) ? undefined : path;
}
