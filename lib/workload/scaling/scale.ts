import type { Construct } from 'constructs';
import { Check, Defaults, Exemption, quote, warn } from '../../core';
import type { ResolvedResources } from '../../pod';
import { Autoscaling, ResolvedAutoscaling, resolveAutoscaling } from './autoscaling';
import { checkMaxUnavailable, checkSomeRemain, disruptionsOf } from '../disruption-budget';
import { EventScaling, ResolvedEventScaling, resolveEventScaling } from './event-scaling';
import { QueueScaling, ResolvedQueueScaling, resolveQueueScaling } from './queue-scaling';

/** The props that determine the number of pods. */
interface Scale {
  readonly replicas?: number;
  readonly autoscaling?: Autoscaling;
  readonly queueScaling?: QueueScaling;
  readonly maxUnavailable?: number;
  readonly eventScaling?: EventScaling;
  readonly externalScaling?: boolean;
}

/** The number of pods and their disruption budget. */
export interface ResolvedScale {
  /** Undefined with an autoscaler. */
  readonly replicas?: number;
  readonly autoscaling?: ResolvedAutoscaling;
  readonly queueScaling?: ResolvedQueueScaling;
  readonly eventScaling?: ResolvedEventScaling;
  /** The maximum number of pods. Unbounded with an autoscaler, whose new pod can start before the old pod has stopped. */
  readonly maxPods: number;
  /** `maxUnavailable` of the PodDisruptionBudget. Without it, none is created. */
  readonly disruptions?: number;
}

/** Two pods survive the loss of a node. */
const REPLICAS = 2;

/** Checks the number of pods and `maxUnavailable`, and applies the defaults. */
export function resolveScale(construct: Construct, given: Scale, resources?: ResolvedResources): ResolvedScale {
  const { replicas, autoscaling, queueScaling, eventScaling, externalScaling = false, maxUnavailable } = given;
  const [check, defaults] = [new Check(construct), Defaults.of(construct)];
  check.that(replicas === undefined || autoscaling === undefined,
    `replicas (${quote(replicas)}) and autoscaling would fight over the number of pods: leave one of them out`);
  check.boolean('externalScaling', externalScaling);
  const [first, second] = Object.entries({ replicas, autoscaling, queueScaling, eventScaling, externalScaling: externalScaling || undefined })
    .filter(([, value]) => value !== undefined).map(([prop]) => prop);
  check.that(second === undefined, `${first} and ${second} would fight over the number of pods: leave one of them out`);
  const [, byQueue, auto, byEvents] = check.all(
    () => check.integer('replicas', replicas ?? REPLICAS, 0),
    () => queueScaling && resolveQueueScaling(construct, queueScaling),
    () => autoscaling && resolveAutoscaling(construct, autoscaling, resources),
    () => eventScaling === undefined ? undefined : resolveEventScaling(construct, eventScaling),
    () => checkMaxUnavailable(check, maxUnavailable),
  );
  if (externalScaling) {
    return { maxPods: Infinity, disruptions: disruptionsOf(construct, Infinity, maxUnavailable) };
  }
  const scaler = auto ?? byQueue ?? byEvents;
  const minPods = scaler?.minReplicas ?? defaults.resolve('', { replicas }, { replicas: REPLICAS }, 'replicas').replicas;
  if (minPods === 1 && (maxUnavailable ?? 1) > 1) {
    // no error, because a single pod can be evicted with any value
    check.warn('drain-evicts-all-pods',
      `maxUnavailable is ${maxUnavailable}, so a node drain can evict all pods while there are at most ${maxUnavailable}: leave it out, or use more pods`);
  } else {
    checkSomeRemain(check, 'pods', minPods, maxUnavailable);
  }
  if (minPods === 1 && defaults.each<{ warns?: boolean }>('alone').warns) {
    warn(construct, 'single-pod', 'it has one pod in production: it is unavailable whenever that pod is');
  }
  const isFixed = scaler === undefined;
  return {
    replicas: isFixed ? minPods : undefined,
    autoscaling: auto,
    queueScaling: byQueue,
    eventScaling: byEvents,
    maxPods: isFixed ? minPods : Infinity,
    disruptions: disruptionsOf(construct, minPods, maxUnavailable),
  };
}

/** Linters recognise only a HorizontalPodAutoscaler in the same manifests as an autoscaler. */
export function scaleExemptions({ replicas, autoscaling }: ResolvedScale): Exemption[] {
  return (replicas ?? autoscaling) === undefined ? [{ kubeScore: 'deployment-replicas', reason: 'another controller sets them' }] : [];
}
