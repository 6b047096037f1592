import {
  KubeObject, ObjectSet, followsRollout, idFor, idOf, namespaceOf, podSpecOf, podTemplateOf,
} from '../../../analysis/objects';
import { Snapshot, conditionOf, constructName, gatesOf } from '../../progress/diagnosis';
import { constructOf, isAutoscaler } from './order';

/** The workloads that are applied only after a migration, and the Jobs that they wait for next. */
export interface HeldBack {
  readonly objects: KubeObject[];
  readonly jobs: KubeObject[];
}

/** Whether a Job in the cluster has succeeded. */
export const isComplete = (job?: KubeObject): boolean =>
  job !== undefined && conditionOf(job, 'Complete')?.status === 'True';

/**
 * Whether the apps of a Job can start although it isn't complete, which takes seconds more: it has opened their gate,
 * and no quota still counts its pod. A ReplicaSet whose pod is rejected retries with a growing delay.
 */
export function hasMadeWay(job: KubeObject, { live, unread }: Snapshot): boolean {
  const beside = live.filter(({ metadata }) => metadata.namespace === job.metadata.namespace);
  return !unread.includes('ResourceQuota') && !beside.some(({ kind }) => kind === 'ResourceQuota')
    && beside.some(({ kind, metadata, data }) =>
      kind === 'ConfigMap' && metadata.name === `${constructName(job)}-done` && data?.[job.metadata.name]);
}

/**
 * Returns what has to wait for migrations that aren't done. Pods that waited at their gate would take the room of the
 * migration, in a quota or on the nodes. An app with `Recreate` isn't held back, because its old pods have to stop.
 */
export function heldBack(manifests: KubeObject[], isDone: (job: KubeObject) => boolean): HeldBack {
  const declared = new ObjectSet(manifests);
  const awaitedBy = (workload: KubeObject): KubeObject[] => gatesOf(podSpecOf(workload))
    .flatMap(({ key }) => declared.get(idFor('Job', namespaceOf(workload), key)) ?? []).filter((job) => !isDone(job));
  const gated = declared.workloads.filter((one) => one.spec.strategy?.type !== 'Recreate' && awaitedBy(one).length > 0);
  const followers = declared.ofType('Job').filter((job) => gated.some((app) => follows(job, app)));
  const constructs = new Set([...gated, ...followers].map(constructOf));
  const objects = manifests.filter((one) => podTemplateOf(one) || isAutoscaler(one))
    .filter((one) => constructs.has(constructOf(one)));
  const held = new Set(objects.map(idOf));
  const jobs = [...new Set(gated.flatMap(awaitedBy))].filter((job) => !held.has(idOf(job)));
  // manifests that wait in a cycle are left to their gates
  return { objects: jobs.length > 0 ? objects : [], jobs };
}

/** An app names the Job that waits for its rollout in an annotation. */
function follows(job: KubeObject, app: KubeObject): boolean {
  return followsRollout(job) && namespaceOf(app) === namespaceOf(job)
    && Object.values(app.metadata.annotations ?? {}).includes(job.metadata.name);
}
