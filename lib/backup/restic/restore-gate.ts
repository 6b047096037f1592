import type { Construct } from 'constructs';
import { AWAIT_FILES, FOR_ALL_FILES, RESTRICTED, ownersIn, podTemplateOf, volumeOfClaim } from '../../analysis/objects';
import { Defaults, addExemptions, mirrored, tidy } from '../../core';
import { digestExemptions } from '../../pod';
import { pythonOf } from '../../workload';

/** The files are those of volume.py. */
const PROGRAM = `import os, signal, sys, time
signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))
shown = None
for folder in sys.argv[1:]:
  while not os.path.exists(folder + '/.cdk8s-patterns-backup'):
    try:
      reason = open(folder + '/.cdk8s-patterns-wait').read()
    except OSError:
      reason = 'the volume has to be compared with its backups'
    if reason != shown:
      print('waiting: ' + reason, flush=True)
    shown = reason
    time.sleep(0.5)
`;

/**
 * Adds the init container that keeps the pods of a patched workload from starting on claims that may need a restore.
 * It only looks at their files, so the pods need neither the store nor the API server.
 */
export function addRestoreGate(scope: Construct, manifest: any, claims: string[]): void {
  const pod = podTemplateOf(manifest)?.spec;
  const added = pod ? claims.flatMap((claim) => volumeOfClaim(manifest, pod, claim) ?? []) : [];
  if (!pod || added.length === 0) {
    return;
  }
  // a member may have a folder beside its own volumes
  const earlier = pod.initContainers?.find(({ name }) => name === AWAIT_FILES);
  const volumes: string[] = [...earlier?.volumeMounts!.map(({ name }) => name) ?? [], ...added];
  const volumeMounts = volumes.map((name, index) => ({ name, mountPath: `/volumes/${index}`, readOnly: true }));
  const { image } = mirrored(pythonOf(scope).image, Defaults.of(scope).each('registryMirrors'));
  const owners = [...ownersIn(pod, volumes), ...ownersIn(pod, volumes, true)];
  // the resources of the app fit its LimitRange, and an init container adds nothing to them
  const [{ imagePullPolicy, resources }] = pod.containers;
  const container = {
    name: AWAIT_FILES, image, imagePullPolicy, resources, volumeMounts,
    command: ['python3', '-ISc', PROGRAM, ...volumeMounts.map(({ mountPath }) => mountPath)],
    securityContext: owners.some(({ runAsUser }) => runAsUser === 0) ? FOR_ALL_FILES
      : { ...RESTRICTED, ...!pod.securityContext?.runAsNonRoot && owners[0] },
  };
  pod.initContainers = [tidy(container), ...pod.initContainers?.filter((one) => one !== earlier) ?? []];
  const annotations = addExemptions(manifest.metadata.annotations, digestExemptions(image));
  manifest.metadata = tidy({ ...manifest.metadata, annotations }, true);
}
