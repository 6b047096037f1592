import type { k8s } from 'cdk8s-plus-28';
import { quantity } from '../core';

/** The name of the volume and of the init container. */
const NAME = 'etc-passwd';
const FOLDER = '/run/etc-passwd';
/** Its argument is the name of the user. With backticks, because Kubernetes expands `$(…)`. */
const SCRIPT = `printf 'root:x:0:0::/root:/sbin/nologin\\n%s:x:%s:%s::/tmp:/bin/sh\\n' "$1" \`id -u\` \`id -g\` > ${FOLDER}/passwd`;

/**
 * Gives a name to an assigned user ID: an init container writes an `/etc/passwd` for all containers with the main container's image. containerd
 * adds no entry for an unknown ID, and CRI-O's has the number as its name.
 */
export function withPasswdFile(pod: k8s.PodSpec, userName: string): k8s.PodSpec {
  const [{ image, imagePullPolicy, resources, securityContext }] = pod.containers;
  const mount = { name: NAME, mountPath: '/etc/passwd', subPath: 'passwd', readOnly: true };
  const mounted = (container: k8s.Container): k8s.Container =>
    container.image === image ? { ...container, volumeMounts: [...container.volumeMounts ?? [], mount] } : container;
  // with the resources of the main container, it doesn't change those of the pod
  const writer = {
    name: NAME, image, imagePullPolicy, command: ['sh', '-c', SCRIPT, 'sh', userName], resources, securityContext, volumeMounts: [{ name: NAME, mountPath: FOLDER }],
  };
  return {
    ...pod,
    initContainers: [writer, ...(pod.initContainers ?? []).map(mounted)],
    containers: pod.containers.map(mounted),
    volumes: [...pod.volumes ?? [], { name: NAME, emptyDir: { medium: 'Memory', sizeLimit: quantity('1Mi') } }],
  };
}
