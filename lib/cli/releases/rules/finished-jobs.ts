import { KubeObject, componentOf, idOf } from '../../../analysis/objects';
import { LAST_APPLIED, doSameWork, lastApplied } from '../../../analysis/updates';
import { isComplete } from './held-back';
import { isMigration } from './migrations';

/** Whether an object is the Job of a `OneOffJob`. */
export const isOneOff = (object: KubeObject): boolean =>
  object.kind === 'Job' && componentOf(object) === 'job' && !isMigration(object);

/**
 * Returns the manifest of a Job that has succeeded, if a new one would do the same work again.
 * It takes the place of the new one.
 */
export function finishedTwinOf(job: KubeObject, live: KubeObject[]): KubeObject | undefined {
  if (!isOneOff(job) || live.some((one) => idOf(one) === idOf(job))) {
    return undefined;
  }
  const twin = live.filter((one) => isOneOff(one) && isComplete(one) && !one.metadata.deletionTimestamp)
    .filter(({ metadata }) => metadata.namespace === job.metadata.namespace && metadata.annotations?.[LAST_APPLIED])
    .map(lastApplied)
    .find((one) => doSameWork(one, job));
  return twin && { ...job, metadata: { ...job.metadata, name: twin.metadata.name }, spec: twin.spec };
}
