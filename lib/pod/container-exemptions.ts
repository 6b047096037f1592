import { Exemption } from '../core';
import type { ContainerOptions } from './container';

/** The optional settings of a container that linters report. */
const FINDINGS: [applies: (container: ContainerOptions) => boolean | undefined, exemptions: Exemption[]][] = [
  [({ resources }) => resources.isCpuUnlimited, [{ kubeScore: 'container-resources', checkov: 'CKV_K8S_11', reason: 'a CPU limit would throttle the program' }]],
  [({ securityContext }) => securityContext?.capabilities !== undefined, [{ checkov: 'CKV_K8S_25', reason: 'the restricted Pod Security Standard allows it' }]],
  [({ securityContext }) => securityContext?.seccompProfile !== undefined, [{ checkov: 'CKV_K8S_31', reason: 'it has a seccomp profile of its own' }]],
  [
    ({ readiness, liveness, ports = [] }) => readiness?._isTcp && readiness._describe(ports) === liveness?._describe(ports),
    ['pod-probes', 'pod-probes-identical'].map((kubeScore) => ({ kubeScore, reason: 'a TCP connection depends on nothing outside the pod' })),
  ],
];

/** Returns the linter exemptions for the optional settings of a pod's containers. */
export function containerExemptions(containers: ContainerOptions[]): Exemption[] {
  return FINDINGS.flatMap(([applies, exemptions]) => containers.some(applies) ? exemptions : []);
}
