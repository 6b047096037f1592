import type { k8s } from 'cdk8s-plus-28';
import type { Exemption } from '../core';
import { unlessEmpty } from './container';
import { UNPRIVILEGED_PORTS } from './security';

const FOR_GROUP = 0o440;
const FOR_ALL = 0o444;
/** A writable root, privilege escalation, root, NET_RAW, other capabilities, and a low user ID. */
const CHECKOV = ['CKV_K8S_22', 'CKV_K8S_20', 'CKV_K8S_23', 'CKV_K8S_28', 'CKV_K8S_37', 'CKV_K8S_40'];
const KUBE_SCORE = ['container-security-context-readonlyrootfilesystem', 'container-security-context-user-group-id'];

/** Whether a rendered container has `asBuilt`. */
export function runsAsBuilt({ securityContext }: k8s.Container): boolean {
  return securityContext?.runAsNonRoot === false;
}

/** Returns the linter exemptions of a pod with such a container. */
export function asBuiltExemptions(reason: string): Exemption[] {
  return [...CHECKOV.map((checkov) => ({ checkov, reason })), ...KUBE_SCORE.map((kubeScore) => ({ kubeScore, reason }))];
}

/**
 * Adapts a pod to its containers with `asBuilt`. A container can't unset the IDs of its pod, so they move to the
 * restricted containers. `fsGroup` remains, because the user of an image couldn't write to a new claim without it.
 */
export function withImageUsers(pod: k8s.PodSpec): k8s.PodSpec {
  const { runAsUser, runAsGroup, runAsNonRoot: _, sysctls = [], ...shared } = pod.securityContext!;
  const withIds = (container: k8s.Container): k8s.Container => {
    const own = container.securityContext;
    const ids = { runAsUser: own?.runAsUser ?? runAsUser, runAsGroup: own?.runAsGroup ?? runAsGroup };
    return runsAsBuilt(container) ? container : { ...container, securityContext: { ...own, ...ids } };
  };
  // Docker opens all ports to every user
  const hasPorts = sysctls.some(({ name }) => name === UNPRIVILEGED_PORTS.name);
  return {
    ...pod,
    securityContext: { ...shared, sysctls: hasPorts ? sysctls : [UNPRIVILEGED_PORTS, ...sysctls] },
    initContainers: pod.initContainers?.map(withIds),
    containers: pod.containers.map(withIds),
    volumes: unlessEmpty((pod.volumes ?? []).map(readableByAll)),
  };
}

/** An entry point that changes from root to another user, as gosu and Apache do, leaves the group of `fsGroup`. */
function readableByAll(volume: k8s.Volume): k8s.Volume {
  const kind = (['secret', 'projected', 'configMap'] as const).find((one) => volume[one]?.defaultMode === FOR_GROUP);
  return kind === undefined ? volume : { ...volume, [kind]: { ...volume[kind], defaultMode: FOR_ALL } };
}
