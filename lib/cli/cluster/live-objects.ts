import {
  KubeObject, ObjectSet, displayName, idOf, inNamespace, isControllerConfig, isVersioned, namespaceOf, typeOf,
} from '../../analysis/objects';
import { hasUpgradeRecord, listed, wasApplied } from '../../analysis/updates';
import type { ClusterReader } from './reader';

/** The resources whose removal has a rule, and those that rules read as context. */
export const RELATED = [
  'ConfigMap', 'Secret', 'Service', 'ServiceAccount', 'PersistentVolumeClaim', 'DaemonSet.apps', 'Deployment.apps', 'StatefulSet.apps', 'CronJob.batch',
  'HorizontalPodAutoscaler.autoscaling', 'PodDisruptionBudget.policy', 'Ingress.networking.k8s.io', 'NetworkPolicy.networking.k8s.io',
  'Gateway.gateway.networking.k8s.io', 'HTTPRoute.gateway.networking.k8s.io', 'GRPCRoute.gateway.networking.k8s.io', 'Cluster.postgresql.cnpg.io',
  'Database.postgresql.cnpg.io', 'StorageClass.storage.k8s.io', 'MutatingWebhookConfiguration.admissionregistration.k8s.io',
  'ValidatingWebhookConfiguration.admissionregistration.k8s.io',
];
export const WITH_DATA = ['Cluster', 'PersistentVolumeClaim', 'StatefulSet'];
/** The labels that name an application. The first label that an object has counts. */
const APPLICATION_LABELS = ['app.kubernetes.io/part-of', 'app.kubernetes.io/instance', 'release', 'app.kubernetes.io/name', 'app'];

interface Scope {
  readonly namespace: string;
  readonly selector?: string;
  readonly warn: (line: string) => void;
}

/** Returns the objects of the cluster that the manifests replace, and the other objects in their namespaces. */
export async function liveObjects(
  cluster: ClusterReader, manifests: KubeObject[], scope: Scope,
): Promise<{ previous: KubeObject[]; others: KubeObject[] }> {
  const placed = manifests.map((object) => inNamespace(object, scope.namespace));
  const namespaces = new Set<string>(placed.length > 0 ? placed.flatMap(({ metadata }) => metadata.namespace ?? []) : [scope.namespace]);
  const declared = new Set(placed.map(idOf));
  const list = async (selector?: string) => (await Promise.all([...namespaces].map((namespace) =>
    listPermitted(cluster, { ...scope, namespace, selector })))).flat()
    .filter((object) => !declared.has(idOf(object)) && (!isVersioned(object) || isControllerConfig(object)));
  const [found, rest] = await Promise.all([cluster.find(manifests, scope.namespace), list()]);
  const removed = (scope.selector ? await list(scope.selector) : ofSameApplication(rest, placed, found))
    .filter((object) => object.metadata.namespace && wasApplied(object) && !isVersioned(object));
  const ids = new Set([...found, ...removed].map(idOf));
  const others = rest.filter((object) => !ids.has(idOf(object)) && isContext(object));
  warnAboutData(scope.selector ? [] : others, placed.filter((object) => !ids.has(idOf(object))), scope);
  return { previous: [...found, ...removed], others };
}

/** Whether rules may read an object beside the manifests. Controllers may add keys to their Secrets in the same update. */
export function isContext(object: KubeObject): boolean {
  return isControllerConfig(object) || hasUpgradeRecord(object) || !['ConfigMap', 'Secret'].includes(object.kind);
}

async function listPermitted(cluster: ClusterReader, { namespace, selector, warn }: Scope): Promise<KubeObject[]> {
  const { objects, refusals } = await cluster.listPermitted(RELATED, { namespace, labelSelector: selector });
  // the administrator of a namespace can't remove objects of the cluster either
  for (const resource of refusals.map((one) => cluster.resourceRefusedBy(one)).filter((one) => !cluster.isClusterWide(one))) {
    warn(`warning: listing ${resource} in ${namespace} is forbidden, so only those in the manifests are compared`);
  }
  return objects;
}

/** A cluster doesn't record which manifests an object is from. The evidence is the Helm release, a label, or the selector of a Service. */
export function ofSameApplication(candidates: KubeObject[], manifests: KubeObject[], found: KubeObject[]): KubeObject[] {
  const applications = new Set([...manifests, ...found].flatMap((object) => applicationOf(object) ?? []));
  const [outside, inside] = [new ObjectSet(candidates), new ObjectSet(found)];
  const [wasServed, isServed] = [inside, new ObjectSet(manifests)].map((side) => new Set(side.ofType('Service').flatMap((service) => outside.behind(service))));
  const servesManifests = (object: KubeObject) => typeOf(object) === 'Service' && !applicationOf(object) && inside.behind(object).length > 0;
  return candidates.filter((object) =>
    applications.has(applicationOf(object)!) || (wasServed.has(object) && !isServed.has(object)) || servesManifests(object));
}

/** Returns the objects with data that may have left the manifests: those without labels, and those of a kind that the manifests add. */
export function unclearData(others: KubeObject[], added: KubeObject[]): KubeObject[] {
  return others.filter((object) => WITH_DATA.includes(object.kind) && wasApplied(object)
    && (!applicationOf(object) || added.some(({ kind }) => kind === object.kind)));
}

function warnAboutData(others: KubeObject[], added: KubeObject[], { warn }: Scope): void {
  const unclear = unclearData(others, added);
  if (unclear.length > 0) {
    warn(`warning: no label links ${listed(unclear.map(displayName))} to the manifests: if the update removes or renames it, give --selector, or compare files`);
  }
}

function applicationOf(object: KubeObject): string | undefined {
  const labels = { ...object.spec?.template?.metadata?.labels, ...object.metadata.labels };
  const [release, key] = [object.metadata.annotations?.['meta.helm.sh/release-name'], APPLICATION_LABELS.find((label) => labels[label])];
  return release || key ? JSON.stringify([namespaceOf(object), release ?? [key, labels[key!]]]) : undefined;
}
