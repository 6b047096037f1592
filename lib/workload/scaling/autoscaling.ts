import type { ApiObject } from 'cdk8s';
import type { k8s } from 'cdk8s-plus-28';
import type { Construct } from 'constructs';
import { Check, Defaults, millicores, quantity, quote } from '../../core';
import { Kube, emit } from '../../core/manifest';
import type { ResolvedResources } from '../../pod';
import type { ProgramPodProps } from '../program-pod';
import { measuredContainers } from './measured-containers';
import { ScalingBehavior, renderBehavior } from './scaling-behavior';

/**
 * Settings of a HorizontalPodAutoscaler (HPA). When you switch from `replicas`, apply removes that field, which leaves one pod until the autoscaler
 * reacts. To avoid this, first remove `replicas` with `kubectl apply edit-last-applied deployment/<name>`.
 */
export interface Autoscaling extends ScalingBehavior {
  /**
   * The minimum number of pods.
   *
   * @default - 2; 1 in `Stage.DEVELOPMENT`; 3 in `Stage.PRODUCTION`, but less than `maxReplicas`
   */
  readonly minReplicas?: number;

  /** The maximum number of pods. */
  readonly maxReplicas: number;

  /**
   * The target CPU `averageUtilization`, in percent of `resources.cpu`, which you should set. It must be reachable within the limit: at most 181 with
   * a `cpuLimit` of twice the request.
   *
   * @default 70
   */
  readonly cpuUtilization?: number;

  /**
   * The target average memory utilization in percent: at most 90, because a container is OOM-killed at 100. Only useful for apps that release
   * memory.
   *
   * @default - no scaling by memory
   */
  readonly memoryUtilization?: number;

  /**
   * Custom metrics of the pods and their target averages: `{ queue_length: '30' }`. Requires a metrics adapter, such as the Prometheus Adapter.
   *
   * @default - none
   */
  readonly podMetrics?: { [name: string]: string };

  /**
   * Metrics from outside the cluster, such as the length of a cloud queue. Requires an adapter for the external metrics API.
   *
   * @default - none
   */
  readonly externalMetrics?: ExternalMetric[];
}

/** A metric of the type `External`. */
export interface ExternalMetric {
  /** The name of the metric. */
  readonly name: string;

  /** The target value for each pod: `30`, `500m`. */
  readonly averageValue: string;

  /**
   * The labels that select the series of the metric.
   *
   * @default - none
   */
  readonly labels?: { [label: string]: string };
}

/** `Autoscaling` with the default of `minReplicas` applied. */
export type ResolvedAutoscaling = Autoscaling & { readonly minReplicas: number };

/** Two pods survive the loss of a node. */
const MIN_REPLICAS = 2;
const CPU_UTILIZATION = 70;
/** With a higher target, the autoscaler's tolerance would exceed the memory limit. */
const MAX_MEMORY_UTILIZATION = 90;
/** A Kubernetes quantity, in the unit of the metric. */
const QUANTITY = /^\d+(\.\d+)?(m|k|M|G|Ki|Mi|Gi)?$/;
/** A name in the custom metrics API. */
const METRIC = /^[a-zA-Z_:][a-zA-Z0-9_:.-]*$/;
/** The autoscaler ignores a load of up to 10 % above the target. @see https://kubernetes.io/docs/tasks/run-application/horizontal-pod-autoscale/ */
const TOLERANCE = 1.1;

/** Checks the settings and applies the default of `minReplicas`. The default of a stage is capped below `maxReplicas`. */
export function resolveAutoscaling(construct: Construct, given: Autoscaling, resources?: ResolvedResources): ResolvedAutoscaling {
  const [check, { replicas = MIN_REPLICAS }] = [new Check(construct), Defaults.of(construct).each<{ replicas?: number }>('replicas')];
  const autoscaling = check.props('autoscaling', given);
  const { maxReplicas, cpuUtilization = CPU_UTILIZATION, memoryUtilization, podMetrics = {} } = autoscaling;
  check.all(
    () => check.integer('autoscaling.maxReplicas', maxReplicas, 1),
    () => check.integer('autoscaling.minReplicas', autoscaling.minReplicas ?? MIN_REPLICAS, 1),
    () => check.integer('autoscaling.cpuUtilization in percent', cpuUtilization, 1, 1000),
    () => check.integer('autoscaling.memoryUtilization in percent', memoryUtilization ?? MAX_MEMORY_UTILIZATION, 1, MAX_MEMORY_UTILIZATION),
    () => checkPodMetrics(check, podMetrics),
    () => check.list('autoscaling.externalMetrics', autoscaling.externalMetrics ?? [], (item, metric) => checkExternalMetric(check, item, metric)),
    () => renderBehavior(check, 'autoscaling', autoscaling),
  );
  const minReplicas = autoscaling.minReplicas ?? (replicas === MIN_REPLICAS ? MIN_REPLICAS : Math.max(1, Math.min(replicas, maxReplicas - 1)));
  check.that(maxReplicas > minReplicas, `autoscaling.maxReplicas must be more than minReplicas (${minReplicas}), got ${maxReplicas}: raise it, or use replicas`);
  if (resources !== undefined) {
    warnOfCpuTarget(check, cpuUtilization, resources);
  }
  return { ...autoscaling, minReplicas };
}

function checkPodMetrics(check: Check, podMetrics: { [name: string]: string }): void {
  check.map('autoscaling.podMetrics', podMetrics);
  for (const [name, average] of Object.entries(podMetrics)) {
    check.that(METRIC.test(name), `autoscaling.podMetrics: a name must be that of a metric such as 'queue_length', got ${quote(name)}`);
    checkAverage(check, `autoscaling.podMetrics: ${name}`, average);
  }
}

function checkExternalMetric(check: Check, prop: string, metric: ExternalMetric): void {
  const { name, averageValue, labels = {} } = check.props(prop, metric);
  check.that(typeof name === 'string' && /^\w[\w:.|@-]*$/.test(name), `${prop}.name must be that of a metric such as 'queue_length', got ${quote(name)}`);
  checkAverage(check, `${prop}.averageValue`, averageValue);
  check.labels(`${prop}.labels`, labels);
}

function checkAverage(check: Check, prop: string, average: string): void {
  check.that(typeof average === 'string' && QUANTITY.test(average) && parseFloat(average) > 0,
    `${prop} must be a number above 0 such as '30' or '500m', got ${quote(average)}`);
}

function warnOfCpuTarget(check: Check, cpuUtilization: number, { cpu, cpuLimit, isCpuChosen, isCpuUnlimited }: ResolvedResources): void {
  if (!isCpuChosen) {
    check.warn('autoscaling-without-cpu-request',
      `autoscaling has no resources.cpu, so pods are added at ${cpuUtilization} % of the default request (${cpu}): set what a pod uses under load`);
  }
  const most = Math.ceil(100 * millicores(cpuLimit) / millicores(cpu) / TOLERANCE) - 1;
  if (!isCpuUnlimited && cpuUtilization > most) {
    throw check.error(
      `autoscaling.cpuUtilization (${cpuUtilization}) is more than pods can use with resources.cpuLimit ${cpuLimit}, so no load adds a pod: use at most ${most}, or raise the limit`);
  }
}

/** @see https://kubernetes.io/docs/tasks/run-application/horizontal-pod-autoscale/ */
export function emitAutoscaler(scope: Construct, pods: ProgramPodProps, autoscaling: ResolvedAutoscaling): ApiObject {
  const { name, labels } = pods;
  const measured = measuredContainers(scope, pods);
  const behavior = renderBehavior(new Check(scope), 'autoscaling', autoscaling);
  const { cpuUtilization = CPU_UTILIZATION, memoryUtilization, podMetrics = {} } = autoscaling;
  const others = [
    ...Object.keys(podMetrics).sort().map((metric): k8s.MetricSpecV2 => ({
      type: 'Pods', pods: { metric: { name: metric }, target: { type: 'AverageValue', averageValue: quantity(podMetrics[metric]) } },
    })),
    ...(autoscaling.externalMetrics ?? []).map(externalMetric),
  ];
  return emit(scope, 'Autoscaler', Kube.HorizontalPodAutoscaler, {
    metadata: { name, labels: labels.all },
    props: () => ({
      spec: {
        minReplicas: autoscaling.minReplicas,
        maxReplicas: autoscaling.maxReplicas,
        scaleTargetRef: { apiVersion: 'apps/v1', kind: 'Deployment', name },
        metrics: [
          ...(measured() ?? [undefined]).map((container) => utilizationMetric('cpu', cpuUtilization, container)),
          ...(memoryUtilization === undefined ? [] : [utilizationMetric('memory', memoryUtilization, measured()?.[0])]),
          ...others,
        ],
        behavior,
      },
    }),
  });
}

function utilizationMetric(name: string, averageUtilization: number, container?: string): k8s.MetricSpecV2 {
  const resource = { name, target: { type: 'Utilization', averageUtilization } };
  return container === undefined ? { type: 'Resource', resource } : { type: 'ContainerResource', containerResource: { ...resource, container } };
}

function externalMetric({ name, averageValue, labels = {} }: ExternalMetric): k8s.MetricSpecV2 {
  const metric = { name, selector: Object.keys(labels).length > 0 ? { matchLabels: labels } : undefined };
  return { type: 'External', external: { metric, target: { type: 'AverageValue', averageValue: quantity(averageValue) } } };
}
