import { KubeObject, containersOf, parseQuantity, podTemplateOf, typeOf } from '../objects';
import { kubectlIn } from './finding';

/** Limits the memory for an absurd number of replicas. */
const MAX_MEMBERS = 1000;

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
export const claimTemplatesOf = (object: KubeObject): any[] => typeOf(object) === 'StatefulSet' ? object.spec.volumeClaimTemplates : [];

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

/** Returns the mounts of claims in the containers and sidecars of a workload. */
export function dataMounts(workload: KubeObject): DataMount[] {
  const pod = podTemplateOf(workload)?.spec;
  const sources = new Map<string, string>([
    ...(pod?.volumes ?? []).map(({ name, persistentVolumeClaim: claim }: any) => [name, claim && `claim ${claim.claimName}`]),
    ...claimTemplatesOf(workload).map(({ metadata: { name } }) => [name, `claim template ${name}`]),
  ]);
  return containersOf(pod).filter((container) => container.restartPolicy === 'Always' || pod.containers?.includes(container)).flatMap((container) =>
    (container.volumeMounts ?? []).filter(({ name }: any) => sources.get(name)).map(({ name, mountPath = '', subPath }: any) =>
      ({ container, source: `${subPath ? `folder ${subPath} of the ` : ''}${sources.get(name)}`, path: mountPath.replace(/\/$/, '') })));
}
