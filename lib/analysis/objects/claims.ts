import type { KubeObject } from './kube-object';
import { FOR_ALL_FILES } from './library-containers';
import { containersOf } from './pod-template';

/** The user of a container. It is root if the image decides, and undefined if the platform does. */
export interface FileOwner {
  readonly runAsUser?: number;
  readonly runAsGroup?: number;
}

/** Returns the names of the claims in the `spec` of a pod. */
export function claimsOf(pod: any): string[] {
  return (pod?.volumes ?? []).flatMap((volume: any) => volume?.persistentVolumeClaim?.claimName ?? []);
}

/** Returns the name of the volume by which the pods of a workload have a claim. */
export function volumeOfClaim({ metadata, spec }: KubeObject, pod: any, claim: string): string | undefined {
  const isOfMember = (template: KubeObject): boolean =>
    claim.replace(/-\d+$/, '') === `${template.metadata.name}-${metadata.name}`;
  return pod.volumes?.find((volume: any) => volume.persistentVolumeClaim?.claimName === claim)?.name
    ?? spec.volumeClaimTemplates?.find(isOfMember)?.metadata.name;
}

/** Returns the users of the containers that write to these volumes of a pod, or with `readers` that mount them. */
export function ownersIn(pod: any, volumes: string[], readers = false): FileOwner[] {
  const mounts = ({ volumeMounts = [] }: any): boolean =>
    volumeMounts.some(({ name, readOnly }: any) => volumes.includes(name) && (readers || !readOnly));
  return containersOf(pod).filter(mounts).map(({ securityContext: own }) => {
    const { runAsNonRoot, runAsUser = runAsNonRoot ? undefined : 0, runAsGroup } = { ...pod.securityContext, ...own };
    return { runAsUser, runAsGroup };
  });
}

/**
 * Returns a pod that has the access of `owner` to the volumes of the pod `app`. With another `fsGroup` or SELinux
 * label, the kubelet would change all files.
 */
export function asOwner(pod: any, owner: FileOwner, app: any): any {
  const { fsGroup, fsGroupChangePolicy, supplementalGroups, seLinuxOptions } = app.securityContext ?? {};
  const isRoot = owner.runAsUser === 0;
  const forAll = (containers?: any[]): any[] | undefined =>
    containers?.map((one) => isRoot ? { ...one, securityContext: FOR_ALL_FILES } : one);
  return {
    ...pod,
    hostUsers: app.hostUsers,
    securityContext: {
      ...pod.securityContext, ...owner, runAsNonRoot: !isRoot,
      fsGroup, fsGroupChangePolicy, supplementalGroups, seLinuxOptions,
    },
    initContainers: forAll(pod.initContainers),
    containers: forAll(pod.containers),
  };
}
