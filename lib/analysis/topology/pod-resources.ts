import {
  KubeObject, ObjectSet, displayName, idFor, mapsIn, namespaceOf, parseQuantity, podSpecOf,
} from '../objects';
import { TopologyError } from './wording';

/** CPU in millicores, and memory in bytes. */
export interface Amounts {
  readonly cpu: number;
  readonly memory: number;
}

/** What the scheduler reserves for a pod, and what it may use. A missing limit is Infinity. */
export interface PodResources {
  readonly requests: Amounts;
  readonly limits: Amounts;
}

/** Returns a quantity of an object, which may be missing. */
export function quantityIn(object: KubeObject, value: unknown): number | undefined {
  const amount = parseQuantity(value);
  if (value !== undefined && value !== null && !(Number.isFinite(amount) && amount! >= 0)) {
    throw new TopologyError(`${displayName(object)} has the invalid quantity ${JSON.stringify(value)}: use one such as 500m or 1Gi`);
  }
  return amount;
}

/** @see https://kubernetes.io/docs/concepts/workloads/pods/sidecar-containers/#resource-sharing-within-containers */
export function podResources(object: KubeObject, objects: ObjectSet): PodResources {
  const pod = podSpecOf(object);
  const overhead = pod.overhead ?? objects.get(idFor('RuntimeClass', '', pod.runtimeClassName))?.overhead?.podFixed;
  const range = objects.ofType('LimitRange').filter((one) => namespaceOf(one) === namespaceOf(object))
    .flatMap(({ spec }) => mapsIn(spec.limits)).find(({ type }) => type === 'Container') ?? {};
  const [cpu, memory] = ([['cpu', 1000], ['memory', 1]] as const).map(([resource, scale]) => {
    const first = (...lists: any[]) => lists.map((list) => quantityIn(object, list?.[resource])).find((amount) => amount !== undefined);
    const requested = effective(pod, (own) => first(own?.requests, own?.limits, range.defaultRequest, range.default, range.max, range.min) ?? 0);
    const request = first(pod.resources?.requests) ?? (requested || first(pod.resources?.limits) || 0);
    const limit = first(pod.resources?.limits) ?? effective(pod, (own) => first(own?.limits, range.default, range.max) || Infinity);
    return [request, limit].map((amount) => Math.round((amount + (first(overhead) ?? 0)) * scale));
  });
  return { requests: { cpu: cpu[0], memory: memory[0] }, limits: { cpu: cpu[1], memory: memory[1] } };
}

/** An init container runs beside the sidecars that precede it. If it has no limit, that doesn't make the running pod unlimited. */
function effective(pod: any, amountOf: (resources: any) => number): number {
  let [sidecars, atStart] = [0, 0];
  for (const { restartPolicy, resources } of mapsIn(pod.initContainers)) {
    if (restartPolicy === 'Always') {
      sidecars += amountOf(resources);
    } else if (amountOf(resources) < Infinity) {
      atStart = Math.max(atStart, sidecars + amountOf(resources));
    }
  }
  return Math.max(atStart, mapsIn(pod.containers).reduce((sum, { resources }) => sum + amountOf(resources), sidecars));
}
