import type { ApiObject, Size } from 'cdk8s';
import type { Construct } from 'constructs';
import { Check, Labels, cpuQuantity, millicores, quote, sizeQuantity } from '../../core';
import { EmittedKind, emit } from '../../core/manifest';
import type { Autoscaling } from './autoscaling';

/** When a VerticalPodAutoscaler applies its recommendations (`updateMode`). */
export enum VerticalUpdateMode {
  /** Never: it only reports them in its status. */
  OFF = 'Off',
  /** When a pod is created. */
  INITIAL = 'Initial',
  /** Also to running pods, which it evicts. */
  RECREATE = 'Recreate',
  /** Also to running pods, which it resizes without a restart if possible. */
  IN_PLACE_OR_RECREATE = 'InPlaceOrRecreate',
}

/** Settings of a VerticalPodAutoscaler (VPA). Requires its controller in the cluster. */
export interface VerticalScaling {
  /**
   * When the recommended requests are applied.
   *
   * @default VerticalUpdateMode.OFF
   */
  readonly updateMode?: VerticalUpdateMode;

  /**
   * The lowest CPU request that it recommends (`minAllowed`).
   *
   * @default - no bound
   */
  readonly minCpu?: string;

  /**
   * The highest CPU request that it recommends (`maxAllowed`).
   *
   * @default - no bound
   */
  readonly maxCpu?: string;

  /**
   * The lowest memory request that it recommends (`minAllowed`).
   *
   * @default - no bound
   */
  readonly minMemory?: Size;

  /**
   * The highest memory request that it recommends (`maxAllowed`).
   *
   * @default - no bound
   */
  readonly maxMemory?: Size;
}

interface ScalingProps {
  readonly verticalScaling?: VerticalScaling;
  readonly autoscaling?: Autoscaling;
}

const PROP = 'verticalScaling';
/** @see https://github.com/kubernetes/autoscaler/tree/master/vertical-pod-autoscaler */
const VPA: EmittedKind<{ readonly spec: object }> = { GVK: { apiVersion: 'autoscaling.k8s.io/v1', kind: 'VerticalPodAutoscaler' } };

export function checkVerticalScaling(check: Check, { verticalScaling, autoscaling }: ScalingProps): void {
  const { updateMode = VerticalUpdateMode.OFF, minCpu, maxCpu, minMemory, maxMemory } = check.optionalProps(PROP, verticalScaling);
  check.all(
    () => check.oneOf(`${PROP}.updateMode`, updateMode, Object.values(VerticalUpdateMode)),
    () => check.each(Object.entries({ minCpu, maxCpu }), ([field, cpu]) => cpu === undefined || check.cpu(`${PROP}.${field}`, cpu)),
    () => minMemory === undefined || check.size(`${PROP}.minMemory`, minMemory),
  );
  if (maxMemory !== undefined) {
    check.size(`${PROP}.maxMemory`, maxMemory, minMemory);
  }
  check.that(!minCpu || !maxCpu || millicores(minCpu) <= millicores(maxCpu), `${PROP}.maxCpu must be at least minCpu (${minCpu}), got ${quote(maxCpu)}: raise it`);
  check.that(updateMode === VerticalUpdateMode.OFF || autoscaling === undefined,
    `${PROP}.updateMode is ${updateMode}, which changes the requests that autoscaling measures against: use VerticalUpdateMode.OFF, or eventScaling`);
}

/** Creates the VerticalPodAutoscaler of a Deployment or StatefulSet, if the props have one. */
export function emitVerticalScaling(scope: Construct, workload: ApiObject, labels: Labels, { verticalScaling }: ScalingProps): void {
  if (verticalScaling === undefined) {
    return;
  }
  const { apiVersion, kind, name } = workload;
  const { updateMode = VerticalUpdateMode.OFF, minCpu, maxCpu, minMemory, maxMemory } = verticalScaling;
  const bound = (cpu?: string, memory?: Size) => (cpu ?? memory) && { cpu: cpu && cpuQuantity(cpu), memory: memory && sizeQuantity(memory) };
  const [minAllowed, maxAllowed] = [bound(minCpu, minMemory), bound(maxCpu, maxMemory)];
  const resourcePolicy = (minAllowed ?? maxAllowed) && { containerPolicies: [{ containerName: '*', minAllowed, maxAllowed }] };
  emit(scope, 'VerticalAutoscaler', VPA, {
    metadata: { name, labels: labels.all },
    props: { spec: { targetRef: { apiVersion, kind, name }, updatePolicy: { updateMode }, resourcePolicy } },
  });
}
