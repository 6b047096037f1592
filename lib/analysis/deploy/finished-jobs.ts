import { isDeepStrictEqual } from 'util';
import type { KubeObject } from '../objects';
import { LAST_APPLIED, componentOf, idOf, lastApplied } from '../updates';
import { isComplete } from './held-back';
import { isMigration } from './migrations';

/** What an edition adds to the pod of a `OneOffJob`: variables with their values, and its /etc/passwd. */
const VARIABLES = new Map([['HOME', '/tmp'], ['TMP', '/dev/shm'], ['TMPDIR', '/tmp']]);
const PASSWD = /^(cdk8s-patterns\/)?passwd(-\d+)?$/;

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
    .find(({ spec }) => isDeepStrictEqual(workOf(spec), workOf(job.spec)) && !isDeepStrictEqual(spec, job.spec));
  return twin && { ...job, metadata: { ...job.metadata, name: twin.metadata.name }, spec: twin.spec };
}

function workOf({ template: { metadata = {}, spec }, ...rest }: any): object {
  const withoutPasswd = (list: any[] = []): any[] => list.filter(({ name }) => !PASSWD.test(name));
  const work = ({ env = [], volumeMounts, ...container }: any): object => ({
    ...container,
    env: env.filter(({ name, value }: any) => !VARIABLES.has(name) || VARIABLES.get(name) !== value),
    volumeMounts: withoutPasswd(volumeMounts),
  });
  return {
    ...rest,
    labels: metadata.labels,
    annotations: Object.entries(metadata.annotations ?? {}).filter(([key]) => !PASSWD.test(key)),
    pod: {
      ...spec,
      containers: spec.containers.map(work),
      initContainers: spec.initContainers?.map(work),
      volumes: withoutPasswd(spec.volumes),
    },
  };
}
