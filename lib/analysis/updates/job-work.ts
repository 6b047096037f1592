import { isDeepStrictEqual } from 'util';
import { KubeObject, podTemplateOf } from '../objects';
import { podWithoutDefaults } from './job-pod';

const OF_JOB = ['completions', 'completionMode', 'suspend', 'ttlSecondsAfterFinished'];
const OF_POD = ['annotations', 'volumes', 'serviceAccountName'];
const OF_CONTAINER = ['name', 'image', 'command', 'args', 'workingDir', 'env', 'envFrom', 'volumeMounts'];

/**
 * Whether two Jobs have the same images, commands, variables, files and connections. Their deadlines, retries,
 * resources and scheduling may differ, and so may their runtime defaults.
 */
export function doSameWork(one: KubeObject, other: KubeObject): boolean {
  return isDeepStrictEqual(workOf(one), workOf(other));
}

function workOf(job: KubeObject): unknown[] {
  const valuesOf = (fields: string[], object: any): unknown[] => fields.map((field) => object[field]);
  const pod = podWithoutDefaults(job);
  return [
    podTemplateOf(job)?.metadata?.labels,
    valuesOf(OF_JOB, job.spec),
    valuesOf(OF_POD, pod),
    [pod.initContainers, pod.containers].map((list = []) => list.map((one: object) => valuesOf(OF_CONTAINER, one))),
  ];
}
