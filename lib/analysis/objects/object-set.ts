import { KubeObject, typeOf } from './kube-object';
import { LabelIndex } from './label-index';
import { podTemplateOf } from './pod-template';

const CLUSTER_SCOPED = new Set([
  'APIService', 'ClusterRole', 'ClusterRoleBinding', 'CSIDriver', 'CustomResourceDefinition', 'GatewayClass', 'IngressClass', 'Namespace', 'Node',
  'MutatingWebhookConfiguration', 'PersistentVolume', 'PriorityClass', 'RuntimeClass', 'StorageClass', 'ValidatingAdmissionPolicy',
  'ValidatingAdmissionPolicyBinding', 'ValidatingWebhookConfiguration', 'VolumeAttributesClass', 'VolumeSnapshotClass', 'VolumeSnapshotContent',
  'ClusterIssuer.cert-manager.io', 'ClusterSecretStore.external-secrets.io', 'ClusterTriggerAuthentication.keda.sh',
]);

/** Returns an object with the namespace that the apply gives it. */
export function inNamespace(object: KubeObject, fallback: string | undefined): KubeObject {
  const namespace = CLUSTER_SCOPED.has(typeOf(object)) ? undefined : object.metadata.namespace || fallback;
  return { ...object, metadata: { ...object.metadata, namespace } };
}

/** Returns the namespace, or `default`. */
export const namespaceOf = ({ metadata }: KubeObject): string => metadata.namespace || 'default';

/** Returns the identity of the object with a type and a name. The API version is no part of it. */
export const idFor = (type: string, namespace: string, name: string): string => `${type}/${CLUSTER_SCOPED.has(type) ? '' : namespace}/${name}`;

/** Returns the identity of an object. */
export const idOf = (object: KubeObject): string => idFor(typeOf(object), namespaceOf(object), object.metadata.name ?? `${object.metadata.generateName}*`);

/** The objects of a cluster at one time. */
export class ObjectSet {
  /** The objects with a pod template. */
  public readonly workloads: KubeObject[];
  private readonly byId: Map<string, KubeObject>;
  private readonly byType = new Map<string, KubeObject[]>();
  private readonly results = new Map<string, Map<string, any>>();
  private byPodLabel?: LabelIndex<KubeObject>;

  constructor(public readonly all: KubeObject[]) {
    this.byId = new Map(all.map((object) => [idOf(object), object]));
    this.workloads = all.filter(podTemplateOf);
  }

  public get(id: string): KubeObject | undefined {
    return this.byId.get(id);
  }

  public ofType(...types: string[]): KubeObject[] {
    return types.flatMap((type) => {
      if (!this.byType.has(type)) {
        this.byType.set(type, this.all.filter((object) => typeOf(object) === type));
      }
      return this.byType.get(type)!;
    });
  }

  /** Returns the result of a search in these objects, which runs once for each input. */
  public remembered<T>(search: string, input: string, run: () => T): T {
    return this.results.getOrInsertComputed(search, () => new Map()).getOrInsertComputed(input, run);
  }

  /** Returns the workloads whose pods a Service selects. */
  public behind(service: KubeObject): KubeObject[] {
    const selector = Object.entries(service.spec?.selector ?? {});
    const labelsOf = (workload: KubeObject): any => (workload.spec.template ?? workload).metadata?.labels;
    this.byPodLabel ??= new LabelIndex(this.workloads, labelsOf);
    return selector.length === 0 ? [] : this.byPodLabel.candidates(selector)
      .filter((workload) => namespaceOf(workload) === namespaceOf(service))
      .filter((workload) => selector.every(([key, value]) => labelsOf(workload)?.[key] === value));
  }
}
