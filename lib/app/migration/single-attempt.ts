import type { k8s } from 'cdk8s-plus-28';
import { RECORD_MIGRATION } from '../../analysis/objects';
import type { RunProps } from '../../workload';

/** The default of Kubernetes, for pods that end before the command has started, as by an eviction while they wait. */
const REPLACEMENTS = 6;

/**
 * Fails the Job with each pod in which the command may have started, and replaces only the others. The first rule that
 * matches decides, so the user's rules come last. `isRecorded`: whether the pod has the gate's container.
 */
export function withSingleAttempt(run: RunProps, container: string, isRecorded: boolean): RunProps {
  const hasEnded = (containerName: string): object =>
    ({ action: 'FailJob', onExitCodes: { containerName, operator: 'NotIn', values: [0] } });
  const rules = [
    hasEnded(container),
    // no rule can match the command's exit code 0, but this container has an exit code only after it
    ...isRecorded ? [hasEnded(RECORD_MIGRATION)] : [],
    // a kubelet resets this condition with its last report, so the node was lost, and nothing is known
    { action: 'FailJob', onPodConditions: [{ type: 'PodReadyToStartContainers', status: 'True' }] },
    ...run.policy?.podFailurePolicy?.rules ?? [],
  ] as k8s.PodFailurePolicyRule[];
  return { ...run, retries: REPLACEMENTS, policy: { ...run.policy, podFailurePolicy: { rules } } };
}
