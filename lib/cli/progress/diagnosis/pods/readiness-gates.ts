import { conditionOf } from '../cluster-view';
import { Diagnosis, Solution, failedIf } from '../diagnosis';
import type { PodContext } from './pod-state';

/** The gates of the load balancers of AWS, and of GKE. */
const OF_LOAD_BALANCER = /^target-health\.|^cloud\.google\.com\/load-balancer-neg-ready$/;
const UNHEALTHY_TARGET: Solution = {
  prop: 'expose',
  advice: 'the load balancer must reach the pod: check that the cidrs of its controller have the subnets of the load '
    + 'balancer, and that its health check gets the status 200',
};

/** Diagnoses a pod whose containers are ready, and that waits for a condition which a controller sets. */
export function readinessGateProblem({ view, workload, pod }: PodContext): Diagnosis | undefined {
  const containers = conditionOf(pod, 'ContainersReady');
  const gates: { conditionType: string }[] = pod.spec.readinessGates ?? [];
  const gate = gates.map(({ conditionType }) => conditionType).find((one) => conditionOf(pod, one)?.status !== 'True');
  if (containers?.status !== 'True' || gate === undefined) {
    return undefined;
  }
  const { reason, message } = conditionOf(pod, gate) ?? {};
  const isLate = view.secondsSince(containers.lastTransitionTime) > workload.spec.progressDeadlineSeconds;
  return {
    state: failedIf(isLate),
    cause: 'readiness-gate',
    message: `a pod's containers are ready, but not its readiness gate ${gate}`,
    evidence: [[reason, message].filter(Boolean).join(': ') || 'no controller has set this condition'],
    solutions: isLate && OF_LOAD_BALANCER.test(gate) ? [UNHEALTHY_TARGET] : [],
  };
}
