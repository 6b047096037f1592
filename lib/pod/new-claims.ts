import type { k8s } from 'cdk8s-plus-28';
import { containersOf } from '../analysis/objects';
import { tidy } from '../core';
import { runsAsBuilt } from './as-built';

const NAME = 'prepare-claims';
/**
 * A folder with files, or with another owner, keeps its mode. The kubelet has already created the empty folder of each
 * `subPath`. A refusal, as by NFS, must not stop the app.
 */
const PROGRAM = `import os, sys
def is_new(folder):
  return os.stat(folder).st_uid == os.getuid() and all(
    entry.name.startswith(('lost+found', '.cdk8s-patterns-')) or entry.is_dir(follow_symlinks=False) and is_new(entry)
    for entry in os.scandir(folder))
for folder in sys.argv[1:]:
  try:
    if is_new(folder):
      os.chmod(folder, os.stat(folder).st_mode | 0o777)
  except OSError as error:
    print(error)
`;
/** The owner of a folder needs no capability to change its mode. */
const AS_OWNER: k8s.SecurityContext = {
  allowPrivilegeEscalation: false,
  capabilities: { drop: ['ALL'] },
  privileged: false,
  readOnlyRootFilesystem: true,
  runAsNonRoot: false,
  runAsUser: 0,
  seccompProfile: { type: 'RuntimeDefault' },
};

/**
 * Lets every user of an `asBuilt` container write to its empty claims, by an init container in the patched pod.
 *
 * Docker gives a new volume the owner of the image's folder. A new disk belongs to root and to `fsGroup`, which a
 * process leaves when it changes from root to another user. That user is unknown here, and the app's image may have no
 * `chmod`, so `pythonImage` returns the image to use. Returns whether the pod needs the container.
 */
export function prepareNewClaims(pod: any, pythonImage: () => string): boolean {
  const containers: k8s.Container[] = containersOf(pod);
  const { fsGroup, runAsUser } = pod.securityContext ?? {};
  const mounts = containers
    .filter((container) => runsAsBuilt(container) && !(container.securityContext!.runAsUser ?? runAsUser))
    .flatMap(({ volumeMounts = [] }) => volumeMounts.filter((mount) => isWritableClaim(pod, mount)));
  // without fsGroup, the modes are left to the image or to the platform
  if (mounts.length === 0 || fsGroup === undefined || containers.some(({ name }) => name === NAME)) {
    return false;
  }
  const volumeMounts = [...new Map(mounts.map((mount) => [`${mount.name}/${mount.subPath}`, mount])).values()]
    .map(({ name, subPath }, index) => ({ name, subPath, mountPath: `/claims/${index}` }));
  // the resources of the app fit its LimitRange, and an init container adds nothing to them
  const [{ imagePullPolicy, resources }] = pod.containers;
  const container = {
    name: NAME,
    image: pythonImage(),
    imagePullPolicy,
    command: ['python3', '-ISc', PROGRAM, ...volumeMounts.map(({ mountPath }) => mountPath)],
    resources,
    securityContext: AS_OWNER,
    volumeMounts,
  };
  pod.initContainers = [tidy(container), ...pod.initContainers ?? []];
  return true;
}

/** A mount without a volume in the pod is of a claim template. */
function isWritableClaim(pod: k8s.PodSpec, { name, readOnly, subPathExpr }: k8s.VolumeMount): boolean {
  const volume = pod.volumes?.find((one) => one.name === name);
  const isClaim = volume === undefined || (volume.persistentVolumeClaim ?? volume.ephemeral) !== undefined;
  return isClaim && !readOnly && subPathExpr === undefined;
}
