import { KubeObject, containersOf, typeOf } from '../../objects';
import { Finding, finding } from '../finding';
import { componentOf } from '../library-objects';
import { namespaceOf } from '../object-set';
import { Update, runsInUpdate } from '../update';

/** Jobs that an apply starts. */
export function* jobs({ added, removed, changes, hooks, hooksChange }: Update): Iterable<Finding> {
  yield* added.filter((object) => typeOf(object) === 'Job' && !object.spec.suspend).map((job) => newJob(job, removed));
  // Argo CD and Flux don't apply unchanged manifests
  if (!hooksChange && added.length + removed.length === 0 && changes.every(({ fields }) => fields.length === 0)) {
    return;
  }
  yield* hooks.filter((hook) => typeOf(hook) === 'Job' && runsInUpdate(hook)).map((job) => finding('job-runs', job, 'the hook is recreated, and runs'));
  for (const { type, before, after, fields, status } of changes) {
    if (type === 'Job' && before.spec.suspend && !after.spec.suspend) {
      yield finding('job-runs', after, 'the Job is resumed');
    } else if (type === 'Job' && !status && before.spec.ttlSecondsAfterFinished !== undefined) {
      yield finding('job-runs', after, 'the Job runs again if ttlSecondsAfterFinished has deleted it');
    } else if (type === 'CronJob' && !after.spec.suspend && fields.some((field) => /^spec\.(suspend|schedule|timeZone)$/.test(field))) {
      yield finding('job-runs', after, 'a scheduled time since the last run counts as missed, so a Job can start at once', { solution: 'limit this with startingDeadlineSeconds' });
    }
  }
}

/** A `Migration` or a `OneOffJob` is named by its whole pod, so a new default runs the same command again. */
function newJob(job: KubeObject, removed: KubeObject[]): Finding {
  const previous = removed.find((old) => typeOf(old) === 'Job' && componentOf(old) === 'job' && workOf(old) === workOf(job));
  return previous === undefined
    ? finding('job-runs', job, 'the Job is new, and runs')
    : finding('job-runs', job, `it runs the image and the command of ${previous.metadata.name} again, because its pod has changed`,
        { solution: 'make sure that a second run is harmless, or remove a Job whose work is done' });
}

function workOf(job: KubeObject): string {
  const instance = job.metadata.labels?.['app.kubernetes.io/instance'];
  const { image, command, args } = containersOf(job.spec.template?.spec).find(({ name }) => name === instance) ?? {};
  return JSON.stringify([namespaceOf(job), instance, image, command, args]);
}
