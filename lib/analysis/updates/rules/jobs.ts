import { KubeObject, ObjectSet, componentOf, namespaceOf, typeOf } from '../../objects';
import { Finding, finding } from '../finding';
import { doSameWork } from '../job-work';
import { Update, runsInUpdate } from '../update';

/** A `Migration` or a `OneOffJob` is named by its whole pod, so even a new default runs it. */
const NEW_POD = 'its pod is new or has changed, so it runs, even if its command has run before';
const SAME_WORK = 'it does the work of the previous Job: deploy keeps that if it is a OneOffJob that has succeeded, '
  + 'but other tools don\'t';

/** Jobs that an apply starts. */
export function* jobs(update: Update): Iterable<Finding> {
  const { added, removed, changes, hooks, hooksChange } = update;
  yield* added.filter((object) => typeOf(object) === 'Job' && !object.spec.suspend)
    .map((job) => newJob(job, update.before));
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

function newJob(job: KubeObject, before: ObjectSet): Finding {
  if (componentOf(job) !== 'job') {
    return finding('job-runs', job, 'the Job is new, and runs');
  }
  const earlier = before.ofType('Job')
    .filter((one) => componentOf(one) === 'job' && namespaceOf(one) === namespaceOf(job));
  const isRepeated = earlier.some((one) => doSameWork(one, job));
  return finding('job-runs', job, NEW_POD, isRepeated ? { solution: SAME_WORK } : {});
}
