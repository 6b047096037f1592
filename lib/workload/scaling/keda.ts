import { Duration } from 'cdk8s';
import type { ApiObject } from 'cdk8s';
import type { Construct } from 'constructs';
import { Check, Labels } from '../../core';
import { EmittedKind, Names, emit } from '../../core/manifest';
import { BindingContent, Peer } from '../../pod/network';
import { ScalingBehavior, renderBehavior } from './scaling-behavior';

/** The settings that all ScaledObjects of KEDA have. */
export interface KedaScaling extends ScalingBehavior {
  /**
   * The minimum number of pods. With 0, the workload scales to zero while there is no work.
   *
   * @default 2
   */
  readonly minReplicas?: number;

  /** The maximum number of pods. */
  readonly maxReplicas: number;

  /**
   * How often KEDA polls (`pollingInterval`). Only with `minReplicas: 0` does it determine how long the first message waits for a pod.
   *
   * @default Duration.seconds(30)
   */
  readonly interval?: Duration;

  /**
   * How long there must be no work before the workload scales to zero (`cooldownPeriod`).
   *
   * @default Duration.minutes(5)
   */
  readonly cooldown?: Duration;

  /**
   * The pods of the KEDA operator. The NetworkPolicy of the broker or target allows them to connect.
   *
   * @default - pods labelled `app: keda-operator` in the namespace `keda`
   */
  readonly keda?: Peer;
}

/** `KedaScaling` with all defaults applied. */
export interface ResolvedKeda extends Required<Omit<KedaScaling, keyof ScalingBehavior>> {
  readonly behavior: object;
}

/** The workload that KEDA scales. */
export interface ScaleTarget {
  readonly name: string;
  readonly labels: Labels;
}

/** A trigger of a ScaledObject. */
export interface KedaTrigger {
  readonly type: string;
  readonly metadata: { readonly [key: string]: string };
  readonly authenticationRef?: { readonly name: string; readonly kind?: string };
}

/** The fields of KEDA's resources that are set here. @see https://keda.sh/docs/latest/reference/scaledobject-spec/ */
interface ScaledObjectFields {
  readonly metadata?: unknown;
  readonly spec: {
    readonly scaleTargetRef: { readonly name: string };
    readonly minReplicaCount: number;
    readonly maxReplicaCount: number;
    readonly pollingInterval?: number;
    readonly cooldownPeriod?: number;
    readonly advanced: { readonly horizontalPodAutoscalerConfig: { readonly behavior: object } };
    readonly triggers: KedaTrigger[];
  };
}

/** A parameter of the scaler, from a key of a Secret or ConfigMap. */
export interface Parameter {
  readonly parameter: string;
  readonly name: string;
  readonly key: string;
}

interface TriggerAuthenticationFields {
  readonly metadata?: unknown;
  readonly spec: { readonly secretTargetRef: Parameter[]; readonly configMapTargetRef?: Parameter[] };
}

const GROUP = 'keda.sh/v1alpha1';
const SCALED_OBJECT: EmittedKind<ScaledObjectFields> = { GVK: { apiVersion: GROUP, kind: 'ScaledObject' } };
export const AUTHENTICATION: EmittedKind<TriggerAuthenticationFields> = { GVK: { apiVersion: GROUP, kind: 'TriggerAuthentication' } };
/** The label and the namespace that KEDA's Helm chart uses. */
const KEDA = Peer.pods({ app: 'keda-operator' }, 'keda');
/** Two pods survive the loss of a node. */
const MIN_REPLICAS = 2;
/** KEDA's own defaults. */
const [INTERVAL, COOLDOWN] = [Duration.seconds(30), Duration.minutes(5)];
/** The key of the CA in the Secrets of cert-manager. */
export const CA = 'ca.crt';

/** The key of a Secret that holds an entry of a binding. */
export function secretEntry({ secrets }: BindingContent, entry: string): Omit<Parameter, 'parameter'> | undefined {
  return secrets.map(({ name, keys, optional }) => ({ name, key: { ...keys, ...optional }[entry] })).find(({ key }) => key !== undefined);
}

/** The key of a Secret with the CA that verifies the server of a binding. */
export function caOf(facts: BindingContent): Omit<Parameter, 'parameter'> | undefined {
  return secretEntry(facts, CA) ?? (facts.caSecret === undefined ? undefined : { name: facts.caSecret, key: CA });
}

/** Checks the settings and applies the defaults. */
export function resolveKeda(check: Check, prop: string, scaling: KedaScaling): ResolvedKeda {
  const { maxReplicas, minReplicas = MIN_REPLICAS, keda = KEDA, interval = INTERVAL, cooldown = COOLDOWN } = scaling;
  const [behavior] = check.all(
    () => renderBehavior(check, prop, scaling),
    () => check.integer(`${prop}.minReplicas`, minReplicas, 0),
    () => check.integer(`${prop}.maxReplicas`, maxReplicas, 1),
    () => check.secondsFrom(`${prop}.interval`, interval, 1),
    () => check.secondsFrom(`${prop}.cooldown`, cooldown, 1),
    () => {
      check.instance(`${prop}.keda`, keda, Peer, 'Peer.pods()');
      keda._check(check, `${prop}.keda`);
    },
  );
  check.that(maxReplicas > minReplicas, `${prop}.maxReplicas must be more than minReplicas (${minReplicas}), got ${maxReplicas}: raise it, or use replicas`);
  return { minReplicas, maxReplicas, interval, cooldown, keda, behavior };
}

export function emitScaledObject(
  scope: Construct, { name, labels }: ScaleTarget, scaling: ResolvedKeda, triggers: KedaTrigger[],
  atSynthesis = (trigger: KedaTrigger): KedaTrigger => trigger,
): ApiObject {
  Names.of(scope).claim(scope, { kind: 'autoscaling/HorizontalPodAutoscaler', name: `keda-hpa-${name}`, creator: 'KEDA creates' });
  const metadata = { name, labels: labels.all };
  // KEDA's webhook warns of these fields unless the workload scales to zero
  const seconds = (time: Duration, byDefault: Duration) =>
    scaling.minReplicas > 0 && time.toSeconds() === byDefault.toSeconds() ? undefined : time.toSeconds();
  return emit(scope, 'Autoscaler', SCALED_OBJECT, {
    metadata,
    props: () => ({
      spec: {
        scaleTargetRef: { name },
        minReplicaCount: scaling.minReplicas,
        maxReplicaCount: scaling.maxReplicas,
        pollingInterval: seconds(scaling.interval, INTERVAL),
        cooldownPeriod: seconds(scaling.cooldown, COOLDOWN),
        advanced: { horizontalPodAutoscalerConfig: { behavior: scaling.behavior } },
        triggers: triggers.map(atSynthesis),
      },
    }),
  });
}
