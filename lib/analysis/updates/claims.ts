import { KubeObject, USAGE_SIDECAR, componentOf, containersOf, parseQuantity, podTemplateOf, typeOf } from '../objects';
import { kubectlIn } from './finding';

/** Limits the memory for an absurd number of replicas. */
const MAX_MEMBERS = 1000;
/** Folders of a node that have no data of a workload. */
const SYSTEM_PATH = /^\/($|(boot|dev|etc|lib|proc|run|sys|tmp|usr|var\/(log|run|lib\/(containerd|docker|kubelet)))(\/|$))/;

/** A mount of a volume that outlives its pod. */
export interface DataMount {
  readonly container: any;
  /** Identifies the data, in words for a message. */
  readonly source: string;
  readonly path: string;
}

/** Returns the pod names of a StatefulSet. */
export function membersOf({ metadata, spec }: KubeObject): string[] {
  return Array.from({ length: Math.min(spec.replicas, MAX_MEMBERS) }, (_, i) => `${metadata.name}-${(spec.ordinals?.start ?? 0) + i}`);
}

/** Returns the claim templates of a StatefulSet, and none for other objects. */
export const claimTemplatesOf = (object: KubeObject): any[] =>
  typeOf(object) === 'StatefulSet' ? object.spec.volumeClaimTemplates ?? [] : [];

/** Returns the names of the claims that a StatefulSet creates. */
export function claimNames(statefulSet: KubeObject, templates = claimTemplatesOf(statefulSet)): string[] {
  return templates.flatMap(({ metadata }) => membersOf(statefulSet).map((member) => `${metadata.name}-${member}`));
}

/** Returns the old and the new version of a claim, or of each claim template that remains. */
export function claimPairs(before: KubeObject, after: KubeObject): any[][] {
  return typeOf(before) === 'PersistentVolumeClaim' ? [[before, after]] : claimTemplatesOf(before).flatMap((old) =>
    claimTemplatesOf(after).filter(({ metadata }) => metadata.name === old.metadata.name).map((next) => [old, next]));
}

/** Returns the requested size of a claim as it is written. */
export const sizeOf = (claim: any): string => claim.spec.resources?.requests?.storage;

/** Returns by how many bytes a size grows, or NaN. */
export const growth = (before: unknown, after: unknown): number => (parseQuantity(after) ?? NaN) - (parseQuantity(before) ?? NaN);

/** Returns the command that keeps the volumes of claims when the claims are deleted. `claims` are names or a selector. */
export function retainVolumes(owner: KubeObject, claims: string[]): string {
  const volumes = kubectlIn(owner, 'get', 'pvc', ...claims, '-o', 'custom-columns=:.spec.volumeName', '--no-headers');
  return `kubectl patch pv $(${volumes}) -p '{"spec":{"persistentVolumeReclaimPolicy":"Retain"}}'`;
}

/** Identifies the storage of a volume that outlives its pod without a claim. The host paths of a DaemonSet belong to the node. */
function inlineSource(volume: any, { kind }: KubeObject): string | undefined {
  const { hostPath, nfs, awsElasticBlockStore, azureDisk, azureFile, gcePersistentDisk } = volume;
  if (hostPath) {
    const isData = kind !== 'DaemonSet' && !SYSTEM_PATH.test(hostPath.path) && !/File|Socket|CharDevice/.test(hostPath.type);
    return isData ? `hostPath ${folderOf(hostPath.path)}` : undefined;
  }
  const disk = awsElasticBlockStore?.volumeID ?? azureDisk?.diskName ?? azureFile?.shareName ?? gcePersistentDisk?.pdName;
  return nfs ? `NFS share ${nfs.server}:${folderOf(nfs.path)}` : disk && `volume ${disk}`;
}

/** Returns a path without a trailing slash. */
export const folderOf = (path: unknown): string => String(path ?? '').replace(/\/$/, '');

/** Returns the mounts of persistent volumes in the containers and sidecars of a workload. */
export function dataMounts(workload: KubeObject): DataMount[] {
  const pod = podTemplateOf(workload)?.spec;
  const sources = new Map([
    ...(pod?.volumes ?? []).map(({ name, persistentVolumeClaim: claim, ...volume }) =>
      [name, claim ? `claim ${claim.claimName}` : inlineSource(volume, workload)] as const),
    ...claimTemplatesOf(workload).map(({ metadata: { name } }) => [name, `claim template ${name}`] as const),
  ]);
  const containers = containersOf(pod).filter(({ name }) => name !== USAGE_SIDECAR || !componentOf(workload));
  return containers.filter((container) => container.restartPolicy === 'Always' || pod!.containers?.includes(container)).flatMap((container) =>
    (container.volumeMounts ?? []).filter(({ name }) => sources.get(name)).map(({ name, mountPath, subPathExpr, subPath = subPathExpr }) =>
      ({ container, source: `${subPath ? `folder ${subPath} of the ` : ''}${sources.get(name)}`, path: folderOf(mountPath) })));
}
