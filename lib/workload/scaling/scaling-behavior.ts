import { Duration } from 'cdk8s';
import type { k8s } from 'cdk8s-plus-28';
import type { Check } from '../../core';

/** How fast an autoscaler scales in one direction (`behavior`). With both rates, the faster one applies. */
export interface ScalingRules {
  /**
   * How long the load must call for a change before it is made (`stabilizationWindowSeconds`), at most an hour.
   *
   * @default - no time for scaling up, and five minutes for scaling down
   */
  readonly stabilizationWindow?: Duration;

  /**
   * The largest change in a minute, in percent of the pods.
   *
   * @default - without `podsPerMinute`, the rate of Kubernetes for scaling up, and 25 for scaling down
   */
  readonly percentPerMinute?: number;

  /**
   * The largest change in a minute, in pods.
   *
   * @default - see `percentPerMinute`
   */
  readonly podsPerMinute?: number;

  /**
   * Whether the autoscaler never scales in this direction.
   *
   * @default false
   */
  readonly disabled?: boolean;
}

/** The `behavior` of a HorizontalPodAutoscaler. */
export interface ScalingBehavior {
  /**
   * How fast pods are added.
   *
   * @default - immediately
   */
  readonly scaleUp?: ScalingRules;

  /**
   * How fast pods are removed.
   *
   * @default - by 25 % a minute, after five minutes
   */
  readonly scaleDown?: ScalingRules;
}

/** A short lull doesn't remove pods before the next peak. */
const SCALE_DOWN = { stabilizationWindow: Duration.minutes(5), percentPerMinute: 25 };
/** The limit of the API server. */
const MAX_WINDOW_SECONDS = 3600;

/** Checks and renders the behavior. */
export function renderBehavior(check: Check, prop: string, { scaleUp, scaleDown }: ScalingBehavior): k8s.HorizontalPodAutoscalerBehaviorV2 {
  const [up, down] = check.all(
    () => scaleUp === undefined ? undefined : renderRules(check, `${prop}.scaleUp`, scaleUp, {}),
    () => renderRules(check, `${prop}.scaleDown`, scaleDown, SCALE_DOWN),
  );
  return { scaleUp: up, scaleDown: down };
}

function renderRules(check: Check, prop: string, given: ScalingRules | undefined, defaults: ScalingRules): k8s.HpaScalingRulesV2 {
  const rules = check.optionalProps(prop, given);
  const { stabilizationWindow = defaults.stabilizationWindow, podsPerMinute, disabled = false } = rules;
  const { percentPerMinute = podsPerMinute === undefined ? defaults.percentPerMinute : undefined } = rules;
  const seconds = stabilizationWindow === undefined ? undefined : check.seconds(`${prop}.stabilizationWindow`, stabilizationWindow);
  check.integer(`${prop}.stabilizationWindow in seconds`, seconds ?? 0, 0, MAX_WINDOW_SECONDS);
  check.each(Object.entries({ percentPerMinute, podsPerMinute }), ([field, value = 1]) => check.integer(`${prop}.${field}`, value, 1));
  check.boolean(`${prop}.disabled`, disabled);
  const policies = Object.entries({ Percent: percentPerMinute, Pods: podsPerMinute })
    .flatMap(([type, value]) => value === undefined ? [] : [{ type, value, periodSeconds: 60 }]);
  return { stabilizationWindowSeconds: seconds, policies: policies.length > 0 ? policies : undefined, selectPolicy: disabled ? 'Disabled' : undefined };
}
