import { Duration } from 'cdk8s';
import type { Construct } from 'constructs';
import { Probe, resolveSecurity } from '../pod';
import { AwaitedApply, WITHOUT_DEADLINE, annotateDeclaration, withApplyProbe } from './apply-status';
import type { ProgramPodProps } from './program-pod';
import { emitReports } from './reports';
import { StatelessWorkload } from './stateless-workload';
import type { ToolPod } from './tool-pod';

export interface ControllerWorkloadProps extends Pick<ProgramPodProps, 'container' | 'pod' | 'permissions' | 'account'> {
  readonly tool: ToolPod;
  /** Whether it has no pod, as during hibernation. */
  readonly isStopped?: boolean;
  /** Without it, the pod is ready after its first loop. */
  readonly awaits?: AwaitedApply;
  /** For a container with a preStop hook. */
  readonly terminationGrace?: Duration;
}

/** A busy node takes seconds to start an exec probe. */
const timeout = Duration.seconds(10);
/** Rare, because an exec probe costs as much CPU time as three loops. */
const period = Duration.seconds(60);
const HAS_LOOPED = ['test', '-e', '/tmp/beat'];

const PROBES = {
  // allows the first loop as long as the liveness probe allows any. The kubelet runs the readiness probe at once after it
  startup: Probe.exec(HAS_LOOPED, { period: Duration.seconds(5), failureThreshold: 36, timeout }),
  liveness: Probe.exec(['sh', '-c', 'find /tmp/beat -mmin -3 | grep -q .'], { period, timeout, failureThreshold: 2 }),
  readiness: Probe.exec(HAS_LOOPED, { period, timeout }),
};

/** Creates the Deployment of a reconcile loop, which touches /tmp/beat after each run. */
export function controllerWorkload(scope: Construct, given: ControllerWorkloadProps): StatelessWorkload {
  const { tool, tool: { props: { name, labels } }, isStopped, awaits, permissions = [], ...props } = given;
  const { user, ...groups } = resolveSecurity(scope, 'security', undefined, tool.tools.user);
  const container = { ...props.container, ...PROBES };
  const workload = new StatelessWorkload(scope, 'Workload', {
    account: { permissions, annotations: {}, callsApiServer: true },
    ...props,
    name, labels, user,
    replicas: isStopped ? 0 : 1,
    singleton: true,
    pod: { ...props.pod, ...groups },
    terminationGrace: props.terminationGrace ?? Duration.seconds(5),
    // recovery may depend on it, and a second pod would only repeat its steps
    lostNodeTimeout: Duration.seconds(30),
    rollout: awaits && WITHOUT_DEADLINE,
    container: awaits ? withApplyProbe(container) : container,
  });
  tool.mountIn(workload.pod);
  if (awaits) {
    annotateDeclaration(workload.deployment, awaits);
    emitReports(scope, awaits.statefulSet.name, labels);
  }
  return workload;
}
