import type { ApiObject } from 'cdk8s';
import type { Construct } from 'constructs';
import { Check } from '../../core';
import { emit } from '../../core/manifest';
import type { ProgramPodProps } from '../program-pod';
import { AUTHENTICATION, KedaScaling, KedaTrigger, ResolvedKeda, emitScaledObject, resolveKeda } from './keda';
import { measuredContainers } from './measured-containers';
import { ResolvedTrigger, ScalingTrigger } from './scaling-trigger';

/** Autoscaling by Kafka lag, Redis lists, Prometheus queries or any other scaler. Requires KEDA in the cluster. */
export interface EventScaling extends KedaScaling {
  /** The triggers. The one that calls for the most pods applies. */
  readonly triggers: ScalingTrigger[];
}

/** `EventScaling` with all defaults applied. */
export interface ResolvedEventScaling extends ResolvedKeda {
  readonly triggers: ResolvedTrigger[];
}

export function resolveEventScaling(construct: Construct, given: EventScaling): ResolvedEventScaling {
  const check = new Check(construct);
  const scaling = check.props('eventScaling', given);
  const [keda, triggers] = check.all(() => resolveKeda(check, 'eventScaling', scaling), () => resolveTriggers(construct, scaling.triggers));
  return { ...keda, triggers };
}

function resolveTriggers(construct: Construct, triggers: ScalingTrigger[]): ResolvedTrigger[] {
  const [check, prop] = [new Check(construct), 'eventScaling.triggers'];
  check.list(prop, triggers, (item, trigger) => check.instance(item, trigger, ScalingTrigger, 'a factory such as ScalingTrigger.kafka()'));
  check.that(triggers.length > 0, `${prop} is empty: add one such as ScalingTrigger.kafka()`);
  return check.each([...triggers.entries()], ([i, trigger]) => trigger._resolve(construct, `${prop}[${i}]`));
}

/** Creates KEDA's objects, and allows KEDA to connect to the targets. */
export function emitEventScaling(scope: Construct, workload: ProgramPodProps, scaling: ResolvedEventScaling): ApiObject {
  const isUtilization = ({ type }: KedaTrigger): boolean => ['cpu', 'memory'].includes(type);
  const measured = scaling.triggers.some(isUtilization) ? measuredContainers(scope, workload) : undefined;
  const withContainer = (trigger: KedaTrigger): KedaTrigger => {
    const containerName = isUtilization(trigger) ? measured?.()?.[0] : undefined;
    return containerName === undefined ? trigger : { ...trigger, metadata: { containerName, ...trigger.metadata } };
  };
  return emitScaledObject(scope, workload, scaling, scaling.triggers.map(({ parameters, target, ...trigger }, i) => {
    target?.targetSide?.networkPolicy._allow('from', scaling.keda, target.ports);
    if (parameters.length === 0) {
      return trigger;
    }
    const metadata = { name: `${workload.name}-trigger-${i}`, labels: workload.labels.all };
    emit(scope, `TriggerAccess-${i}`, AUTHENTICATION, { metadata, props: { spec: { secretTargetRef: parameters } } });
    return { ...trigger, authenticationRef: { name: metadata.name } };
  }), withContainer);
}
