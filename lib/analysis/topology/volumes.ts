import { KubeObject, ObjectSet, expansionOf, idFor, idOf, mapsIn, namespaceOf, podSpecOf } from '../objects';
import { itemsOf } from '../reachability';
import { membersOf } from '../updates';
import { quantityIn } from './pod-resources';

/** A PersistentVolumeClaim, or a template of claims. */
export interface Claim {
  readonly id: string;
  readonly namespace: string;
  readonly name: string;
  /** Undefined for a claim that isn't in the manifests. */
  readonly bytes?: number;
  readonly storageClass?: string;
  /** Whether only one node can mount it. Such a volume is assumed to be in one zone. */
  readonly isSingleNode: boolean;
  /** For a template, the claim of each pod: that in the manifests, which may have been expanded, or else the template. */
  readonly members?: Claim[];
}

/** Where the pods of a workload keep files. */
export interface WorkloadVolumes {
  /** Claims of each pod that outlive it. */
  readonly perPod: Claim[];
  /** Claims of each pod that are deleted with it. */
  readonly ephemeral: Claim[];
  /** Claims that all pods mount. */
  readonly shared: Claim[];
  /** Descriptions of volumes without a claim. */
  readonly other: string[];
}

/** Reads a claim, or a template of its `owner`. */
export function claimOf(owner: KubeObject, { metadata, spec, status }: any = owner): Claim {
  const requested = quantityIn(owner, expansionOf(owner, metadata?.name)?.size ?? spec?.resources?.requests?.storage);
  const provided = quantityIn(owner, status?.capacity?.storage) ?? 0;
  const modes = itemsOf(spec?.accessModes);
  return {
    id: idOf(owner),
    namespace: namespaceOf(owner),
    name: String(metadata?.name),
    // a provisioner may round up, and a claim may bind a larger volume
    bytes: provided > (requested ?? 0) ? provided : requested,
    storageClass: spec?.storageClassName ? String(spec.storageClassName) : undefined,
    isSingleNode: modes.length > 0 && modes.every((mode) => String(mode).startsWith('ReadWriteOnce')),
  };
}

function withMembers(template: Claim, owner: KubeObject, objects: ObjectSet, replicas: number): Claim {
  const members = membersOf({ ...owner, spec: { ...owner.spec, replicas } })
    .map((pod) => objects.get(idFor('PersistentVolumeClaim', template.namespace, `${template.name}-${pod}`)));
  return members.some(Boolean) ? { ...template, members: members.map((claim) => claim ? claimOf(claim) : template) } : template;
}

export function volumesOf(object: KubeObject, objects: ObjectSet, replicas: number): WorkloadVolumes {
  const namespace = namespaceOf(object);
  const perPod = mapsIn(object.spec.volumeClaimTemplates).map((template) => withMembers(claimOf(object, template), object, objects, replicas));
  const volumes = mapsIn(podSpecOf(object).volumes).filter(({ name }) => !perPod.some((claim) => claim.name === name));
  const kind = 'PersistentVolumeClaim';
  return {
    perPod,
    ephemeral: volumes.flatMap(({ ephemeral }) => ephemeral?.volumeClaimTemplate ?? []).map((template) => claimOf(object, template)),
    shared: [...new Set<string>(volumes.flatMap(({ persistentVolumeClaim }) => persistentVolumeClaim?.claimName ?? []))]
      .map((name) => claimOf(objects.get(idFor(kind, namespace, name)) ?? { apiVersion: 'v1', kind, metadata: { name, namespace } })),
    other: volumes.flatMap(({ hostPath, nfs }) => hostPath ? `hostPath ${hostPath.path}` : nfs ? `NFS ${nfs.server}:${nfs.path}` : []),
  };
}
