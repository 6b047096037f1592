import {
  AWAIT_ROLLOUT, AWAIT_SERVERS, KubeObject, ObjectSet, RECORD_MIGRATION, componentOf, containersOf, idOf, podTemplateOf,
} from '../../../analysis/objects';
import { hasEnded, isRunningJob, mainContainerOf, statusesOf } from '../../progress/diagnosis';
import type { Inventory } from './inventory';
import { isOwnedBy } from './leftovers';
import { constructOf } from './order';
import { hasRun } from './started';

const TOOLS = [AWAIT_ROLLOUT, AWAIT_SERVERS, RECORD_MIGRATION];

/** The unfinished versions of migrations that the manifests replace. */
export interface Replaced {
  readonly jobs: KubeObject[];
  /** Their pods that haven't ended, also those whose Job has failed or was deleted. */
  readonly pods: KubeObject[];
}

/** Whether a Job or a pod is that of a `Migration`. */
export function isMigration(object: KubeObject): boolean {
  return ['Job', 'Pod'].includes(object.kind) && componentOf(object) === 'job'
    && containersOf(podTemplateOf(object)?.spec).some(({ name }) => TOOLS.includes(name));
}

/** Whether the command of a migration's pod is running or has run. */
export function hasCommandStarted(pod: KubeObject): boolean {
  return statusesOf(pod).some((status) => status.name === mainContainerOf(pod)?.name && hasRun(status));
}

/** Finds what may still run of other versions of the manifests' migrations, and of those that they no longer have. */
export function replacedMigrations({ manifests, own, elsewhere, live }: Inventory): Replaced {
  const declared = manifests.filter(isMigration);
  const current = declared.flatMap((job) => live.get(idOf(job)) ?? []);
  const recorded = own.flatMap(({ entries }) => entries).filter(({ object }) => !elsewhere.has(idOf(object)))
    .flatMap(({ object, uid }) => [live.get(idOf(object)) ?? []].flat().filter(({ metadata }) => metadata.uid === uid));
  const constructs = new Set([...declared, ...recorded.filter(isMigration)].map(constructOf));
  const found = live.ofType('Job', 'Pod').filter((one) => isMigration(one) && constructs.has(constructOf(one)));
  return {
    jobs: found.filter((job) => job.kind === 'Job' && isRunningJob(job) && !current.includes(job)),
    pods: found.filter((pod) => pod.kind === 'Pod' && !hasEnded(pod) && !current.some((job) => isOwnedBy(pod, job))),
  };
}

/**
 * Returns the `backoffLimit` with which a Job starts no further command, or nothing if only its deletion ensures that.
 * A limit below the number of failures fails a Job and deletes its pods, so a running command keeps the last attempt.
 */
export function lastAttemptOf(job: KubeObject, live: ObjectSet): number | undefined {
  const { failed = 0, succeeded = 0, uncountedTerminatedPods: uncounted } = job.status ?? {};
  const pods = live.ofType('Pod').filter((pod) => isOwnedBy(pod, job) && !pod.metadata.deletionTimestamp);
  const failures = failed + (uncounted?.failed?.length ?? 0);
  if (succeeded > 0 || pods.some((pod) => hasCommandStarted(pod) && pod.status.phase !== 'Failed')) {
    return failures;
  }
  return failures > 0 ? 0 : undefined;
}
