import type { Duration, Size } from 'cdk8s';
import type { k8s } from 'cdk8s-plus-28';
import type { Construct } from 'constructs';
import { Check, ProfileFact, millicores, sizeQuantity, warnNow } from '../core';
import { parseQuantity } from '../analysis/objects';

/** Limits that the platform imposes on each pod. */
export interface PodLimits {
  /**
   * The most `ephemeral-storage` that a pod may request.
   *
   * @default - no limit
   * @see https://github.com/GoogleCloudPlatform/gcs-fuse-csi-driver/issues/21
   */
  readonly maxEphemeralStorage?: Size;

  /**
   * The least CPU that a pod with a required `podAntiAffinity` must request: `500m`.
   *
   * @default - no limit
   * @see https://github.com/replicatedhq/kots/issues/3434
   */
  readonly minCpuForAntiAffinity?: string;

  /**
   * The time that a pod gets to stop when its node is removed, such as a spot node. A longer `terminationGracePeriodSeconds` causes a warning.
   *
   * @default - no limit
   */
  readonly maxTerminationGrace?: Duration;
}

const MEBIBYTE = 1024 * 1024;

export const POD_LIMITS = new ProfileFact<PodLimits>('podLimits', {}, (check, prop, limits) => {
  const { maxEphemeralStorage, minCpuForAntiAffinity, maxTerminationGrace } = check.props(prop, limits);
  check.all(
    () => maxEphemeralStorage === undefined || check.size(`${prop}.maxEphemeralStorage`, maxEphemeralStorage),
    () => minCpuForAntiAffinity === undefined || check.cpu(`${prop}.minCpuForAntiAffinity`, minCpuForAntiAffinity),
    () => maxTerminationGrace === undefined || check.secondsFrom(`${prop}.maxTerminationGrace`, maxTerminationGrace, 1),
  );
});

/** Rejects a rendered pod that the platform would reject, or change silently. */
export function checkPodLimits(scope: Construct, pod: k8s.PodSpec): void {
  const check = new Check(scope);
  const { maxEphemeralStorage, minCpuForAntiAffinity, maxTerminationGrace } = POD_LIMITS.of(scope);
  if (maxEphemeralStorage !== undefined) {
    // such a platform sets the limits to the requests, so the pod needs a request of its limit
    const bytes = totalOf(pod, 'limits', 'ephemeral-storage');
    check.that(bytes <= maxEphemeralStorage.toKibibytes() * 1024,
      `a pod may have ${sizeQuantity(maxEphemeralStorage).value} of ephemeral storage in this cluster (podLimits), got ${Math.ceil(bytes / MEBIBYTE)}Mi: lower resources.ephemeralStorage and the sizes of scratch volumes, or use a persistent volume`);
  }
  if (minCpuForAntiAffinity !== undefined && pod.affinity?.podAntiAffinity?.requiredDuringSchedulingIgnoredDuringExecution !== undefined) {
    const requested = Math.round(totalOf(pod, 'requests', 'cpu') * 1000);
    check.that(requested >= millicores(minCpuForAntiAffinity),
      `a pod with HostSpread.REQUIRED must request ${minCpuForAntiAffinity} CPU in this cluster (podLimits), got ${requested}m: raise resources.cpu, or set scheduling.hostSpread to PREFERRED`);
  }
  if (maxTerminationGrace !== undefined && pod.terminationGracePeriodSeconds! > maxTerminationGrace.toSeconds()) {
    warnNow(scope, 'termination-grace-too-long',
      `its pods may need ${pod.terminationGracePeriodSeconds} s to stop, but are killed after ${maxTerminationGrace.toSeconds()} s when a node is removed (podLimits): shorten the times of lifecycle, or run them on other nodes`);
  }
}

/** The sum of the containers that run at the same time, at its peak. @see https://kubernetes.io/docs/concepts/workloads/pods/sidecar-containers/ */
function totalOf({ initContainers = [], containers }: k8s.PodSpec, field: 'requests' | 'limits', resource: string): number {
  const sidecarsOf = (some: k8s.Container[]) => some.filter(({ restartPolicy }) => restartPolicy === 'Always');
  const phases = [
    ...initContainers.map((one, i) => [...sidecarsOf(initContainers.slice(0, i)), one]),
    [...sidecarsOf(initContainers), ...containers],
  ];
  return Math.max(...phases.map((running) =>
    running.reduce((sum, { resources }) => sum + (parseQuantity(resources?.[field]?.[resource]?.value) ?? 0), 0)));
}
