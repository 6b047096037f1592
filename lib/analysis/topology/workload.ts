import {
  KubeObject, ObjectSet, displayName, idOf, isController, isOfMembers, mapsIn, namespaceOf, podSpecOf,
} from '../objects';
import { productOf, settingsOf } from '../updates';
import { PodResources, podResources } from './pod-resources';
import { Replication, replicationOf } from './replication';
import { Domain, Spread, spreadOf } from './spread';
import { WorkloadVolumes, volumesOf } from './volumes';
import { TopologyError } from './wording';

/** The numbers of pods. For a DaemonSet, they are for each node. */
interface Scale {
  /** With an autoscaler, its minimum. */
  readonly replicas: number;
  readonly maxReplicas: number;
}

/** An object that runs pods. */
export interface Workload extends Scale, PodResources {
  readonly id: string;
  readonly namespace: string;
  readonly name: string;
  readonly kind: string;
  readonly object: KubeObject;
  readonly isJob: boolean;
  /** The additional pods of a rolling update at `maxReplicas`. */
  readonly surge: number;
  readonly spread: Record<Domain, Spread>;
  readonly volumes: WorkloadVolumes;
  readonly product?: string;
  /** Undefined if the pods have no data of their own. */
  readonly replication?: Replication;
}

const KEDA_MAX_REPLICAS = 100;

/** `pods`: its running pods, if the objects are from a cluster. */
export function workloadOf(object: KubeObject, objects: ObjectSet, pods: KubeObject[] = []): Workload {
  const { name, generateName, labels } = object.metadata;
  const isJob = ['Job', 'CronJob'].includes(object.kind) || ['Never', 'OnFailure'].includes(podSpecOf(object).restartPolicy);
  const scale = isJob ? jobScale(object) : scaleOf(object, objects);
  const volumes = volumesOf(object, objects, scale.replicas);
  // Jobs and controllers use the image of a server for its client programs. Later containers are sidecars, such as a local cache
  const isEngine = isOfMembers(object);
  const image = isEngine ? labels!['app.kubernetes.io/name'] : mapsIn(podSpecOf(object).containers)[0]?.image;
  const product = isJob || object.kind === 'DaemonSet' || isController(object) ? undefined : productOf(image);
  const hasData = product !== undefined || volumes.perPod.length > 0;
  return {
    ...scale, ...resourcesOf(object, objects, pods), object, isJob, volumes,
    id: idOf(object),
    namespace: namespaceOf(object),
    name: name ?? `${generateName}*`,
    kind: object.declaredBy ? `CloudNativePG ${object.declaredBy.kind}` : object.kind,
    surge: surgeOf(object, scale.maxReplicas),
    spread: { node: spreadOf(object, 'node'), zone: spreadOf(object, 'zone') },
    product: product?.name,
    replication: hasData ? replicationOf(object, scale.replicas, product, settingsOf(object, objects)) : undefined,
  };
}

/** Running pods show injected sidecars and resized containers. Each pod counts like the largest. */
function resourcesOf(object: KubeObject, objects: ObjectSet, pods: KubeObject[]): PodResources {
  const all = (pods.length > 0 ? pods : [object]).map((one) => podResources(one, objects));
  const [requests, limits] = (['requests', 'limits'] as const).map((field) =>
    all.map((one) => one[field]).reduce((a, b) => ({ cpu: Math.max(a.cpu, b.cpu), memory: Math.max(a.memory, b.memory) })));
  return { requests, limits };
}

function countIn(object: KubeObject, value: any): number {
  if (!Number.isSafeInteger(value) || value < 0) {
    throw new TopologyError(`${displayName(object.declaredBy ?? object)} has ${JSON.stringify(value)} as a number of pods: use a whole number from 0`);
  }
  return value;
}

function jobScale(object: KubeObject): Scale {
  const { parallelism, completions } = object.spec.jobTemplate?.spec ?? object.spec;
  const parallel = countIn(object, parallelism ?? 1);
  return { replicas: 0, maxReplicas: object.spec.suspend ? 0 : Math.min(parallel, countIn(object, completions ?? parallel)) };
}

function scaleOf(object: KubeObject, objects: ObjectSet): Scale {
  const scaler = objects.ofType('ScaledObject.keda.sh', 'HorizontalPodAutoscaler').find((one) => namespaceOf(one) === namespaceOf(object)
    && one.spec.scaleTargetRef?.name === object.metadata.name && (one.spec.scaleTargetRef?.kind ?? 'Deployment') === (object.declaredBy ?? object).kind);
  const declared = countIn(object, object.spec.replicas ?? 1);
  if (scaler?.kind === 'ScaledObject') {
    const { minReplicaCount, maxReplicaCount } = scaler.spec;
    return { replicas: countIn(scaler, minReplicaCount ?? 0), maxReplicas: countIn(scaler, maxReplicaCount ?? KEDA_MAX_REPLICAS) };
  }
  // a HorizontalPodAutoscaler leaves a workload without pods alone
  return scaler && declared > 0
    ? { replicas: countIn(scaler, scaler.spec.minReplicas ?? 1), maxReplicas: countIn(scaler, scaler.spec.maxReplicas) }
    : { replicas: declared, maxReplicas: declared };
}

function surgeOf(object: KubeObject, replicas: number): number {
  const { type, rollingUpdate, canary, blueGreen } = object.spec.strategy ?? {};
  if (!['Deployment', 'Rollout'].includes(object.kind) || type === 'Recreate') {
    return 0;
  }
  const surge = blueGreen || canary?.trafficRouting ? '100%' : (rollingUpdate ?? canary)?.maxSurge ?? '25%';
  return Math.min(replicas, /^\d+%$/.test(surge) ? Math.ceil(replicas * parseInt(surge, 10) / 100) : countIn(object, surge));
}
