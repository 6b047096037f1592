import { randomBytes } from 'crypto';
import type { KubeObject } from '../../../analysis/objects';
import type { LabelSet } from '../../../analysis/reachability';
import { TASK_LABEL } from '../../progress/diagnosis';
import { labelsOfObjects } from './labels';
import type { TaskPod } from './pod';

/** The name of a Job is a label value, and the names of its pods have six more characters. */
const MAX_APP_NAME = 46;
const MAX_LOG_SECONDS = 24 * 3600;

/** Returns a new name. Alerts select an app's pods by the start of their names, so it begins with `run`. */
export function taskName(app: string): string {
  return `run-${app.slice(0, MAX_APP_NAME).replace(/\W/g, '-')}-${randomBytes(3).toString('hex')}`;
}

/** Returns how long a task that has ended keeps its log, if no command has deleted it. */
export const logSeconds = (seconds: number): number => Math.min(seconds, MAX_LOG_SECONDS);

/**
 * Returns a Job that runs a pod at most once, and that Kubernetes deletes with its policies. It has no pod until its
 * `parallelism` is raised. Unlike that of a suspended Job, its time runs meanwhile, so a killed command leaves nothing.
 */
export function jobOfTask(namespace: string, labels: LabelSet, pod: TaskPod, seconds: number): KubeObject {
  return {
    apiVersion: 'batch/v1',
    kind: 'Job',
    metadata: { name: labels[TASK_LABEL], namespace, labels: labelsOfObjects(labels) },
    spec: {
      parallelism: 0,
      completions: 1,
      backoffLimit: 0,
      activeDeadlineSeconds: seconds,
      ttlSecondsAfterFinished: logSeconds(seconds),
      template: { metadata: { labels, annotations: pod.annotations }, spec: pod.spec },
    },
  };
}

/** An owner must be in the namespace of its dependents, so policies in another one get a Job without a pod. */
export function timerIn(namespace: string, job: KubeObject): KubeObject {
  return { ...job, metadata: { ...job.metadata, namespace }, spec: { ...job.spec, ttlSecondsAfterFinished: 0 } };
}
