import { isDeepStrictEqual } from 'util';
import type { KubeObject } from '../objects';
import { LAST_APPLIED, componentOf, differByEdition, idOf, lastApplied } from '../updates';
import { isComplete } from './held-back';
import { isMigration } from './migrations';

/** Whether an object is the Job of a `OneOffJob`. */
export const isOneOff = (object: KubeObject): boolean =>
  object.kind === 'Job' && componentOf(object) === 'job' && !isMigration(object);

/**
 * Returns the manifest of a Job that has succeeded, if a new one differs from it only by the defaults of an edition.
 * It takes the place of the new one, which would do the same work again.
 */
export function finishedTwinOf(job: KubeObject, live: KubeObject[]): KubeObject | undefined {
  if (!isOneOff(job) || live.some((one) => idOf(one) === idOf(job))) {
    return undefined;
  }
  const twin = live.filter((one) => isComplete(one) && !one.metadata.deletionTimestamp)
    .filter(({ metadata }) => metadata.namespace === job.metadata.namespace && metadata.annotations?.[LAST_APPLIED])
    .map(lastApplied)
    .find((one) => differByEdition(one, job) && isDeepStrictEqual(withoutPod(one), withoutPod(job)));
  return twin && { ...job, metadata: { ...job.metadata, name: twin.metadata.name }, spec: twin.spec };
}

const withoutPod = ({ spec }: KubeObject): object => ({ ...spec, template: spec.template.metadata?.labels });
