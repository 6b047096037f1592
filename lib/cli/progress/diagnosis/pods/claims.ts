import { Container, KubeObject, PodTemplate, PodVolume, VolumeMount, componentOf, isOfMembers, parseQuantity } from '../../../../analysis/objects';
import { Diagnosis, Solution, failedIf } from '../diagnosis';
import { literal, propSolution, setProp, sizeCode } from '../solutions';
import type { PodContext } from './pod-state';
import { APPLY_SECONDS } from './references';

const NO_CLASS = /storageclass\S* ".*" not found|no storage class is set/;
const NOT_SHARED = /ReadWriteOnce|access ?modes?|MULTI_NODE|multi writer|volume capabilities/i;
/** A driver that runs creates a disk in less time. */
const PROVISIONING_SECONDS = 30;
const EXISTING = 'StorageClass.existing(\'<name>\')';

/** Diagnoses the first claim of a pod that is missing, or can't get a volume. */
export function claimProblem(context: PodContext): Diagnosis | undefined {
  const { pod } = context;
  return (pod.spec.volumes ?? []).map((volume: any) => {
    const name = volume.ephemeral ? `${pod.metadata.name}-${volume.name}` : volume.persistentVolumeClaim?.claimName;
    return name && problemOf(context, name, volume);
  }).find(Boolean);
}

function problemOf(context: PodContext, name: string, volume: any): Diagnosis | undefined {
  const { view, pod } = context;
  const claim = view.find('PersistentVolumeClaim', name, pod);
  const isApplied = view.secondsSince(pod.metadata.creationTimestamp) >= APPLY_SECONDS;
  if (claim === undefined) {
    return view.snapshot.unread.includes('PersistentVolumeClaim') ? undefined : {
      state: failedIf(isApplied && !view.providerOf('PersistentVolumeClaim', name, pod)),
      cause: 'claim-missing',
      message: `the claim ${name} doesn't exist`,
      solutions: [mounted(context, volume, 'Volume.existingClaim(\'<name>\')', 'create the claim, or correct its name')],
    };
  }
  const [event] = view.eventsOf(claim, 'ProvisioningFailed', 'FailedBinding', 'WaitForFirstConsumer');
  if (claim.status?.phase !== 'Pending') {
    return undefined;
  }
  if (event === undefined || event.reason === 'WaitForFirstConsumer') {
    return slowProvisioning(context, claim);
  }
  const isClassUnfit = NO_CLASS.test(event.message) || NOT_SHARED.test(event.message);
  return {
    state: failedIf(isApplied && isClassUnfit && view.isCurrent(event)),
    cause: 'claim-pending',
    message: `the claim ${name} gets no volume`,
    evidence: [event.message],
    solutions: isClassUnfit ? [otherClass(context, claim, volume)] : [],
  };
}

/** Without its driver, a claim gets no error, only the Event that it waits for the driver. */
function slowProvisioning({ view }: PodContext, claim: KubeObject): Diagnosis | undefined {
  const [event] = view.eventsOf(claim);
  // these claims wait for the scheduler, whose message has the cause
  if (event === undefined || ['WaitForFirstConsumer', 'WaitForPodScheduled'].includes(event.reason)
    || view.secondsSince(claim.metadata.creationTimestamp) < PROVISIONING_SECONDS) {
    return undefined;
  }
  const driver = claim.metadata.annotations?.['volume.kubernetes.io/storage-provisioner'] ?? 'of its StorageClass';
  const advice = `check that the driver ${driver} is installed and runs. On EKS, it is an add-on`;
  return {
    state: 'waiting',
    cause: 'claim-pending',
    message: `the claim ${claim.metadata.name} has no volume yet`,
    evidence: [event.message],
    solutions: event.reason === 'ExternalProvisioning' ? [{ advice }] : [],
  };
}

function otherClass(context: PodContext, claim: KubeObject, volume: any): Solution {
  const advice = `name a class of "kubectl get storageclass" that has ${claim.spec.accessModes} volumes`;
  const recreate = `${advice}. The class can't change, so first delete the claims that are Pending`;
  if (isOfMembers(context.workload)) {
    return propSolution('storage.storageClass', EXISTING, `${recreate}, and the StatefulSet`);
  }
  if (componentOf(claim) === 'files') {
    return propSolution('storageClass', EXISTING, `in the PersistentFolder ${claim.metadata.name}, ${recreate}`);
  }
  const size = sizeCode(parseQuantity(claim.spec.resources.requests.storage)!);
  if (volume.ephemeral) {
    return mounted(context, volume, `Volume.ephemeral(${size}, ${EXISTING})`, advice);
  }
  return context.workload.kind === 'StatefulSet'
    ? mounted(context, volume, `Volume.perPod(${size}, { storageClass: ${EXISTING} })`, `${recreate}, and the StatefulSet`)
    : { advice: recreate };
}

/** Returns the solution that mounts another volume in place of one. */
export function mounted(
  { workload, pod }: { workload: KubeObject; pod: KubeObject | PodTemplate }, volume: PodVolume, code: string, advice: string,
): Solution {
  const mountIn = ({ volumeMounts }: Container): VolumeMount | undefined => volumeMounts?.find(({ name }) => name === volume.name);
  const container = [...pod.spec.containers, ...pod.spec.initContainers ?? []].find(mountIn);
  return container ? setProp({ workload, container }, 'volumes', `{ ${literal(mountIn(container)!.mountPath)}: ${code} }`, advice) : { advice };
}
