import { KubeObject, namespaceOf } from '../../../analysis/objects';
import { ConstructStatus, Snapshot, Status, stateOf } from '../../progress/diagnosis';

/** The reasons of the event with which the controller ends a Job that has failed. */
const FAILURES = [
  'BackoffLimitExceeded', 'DeadlineExceeded', 'FailedIndexes', 'MaxFailedIndexesExceeded', 'PodFailurePolicy',
];

/** Adds the failures of applied Jobs that their time to live has deleted between two readings. Their events remain. */
export function withExpiredJobs(status: Status, { live }: Snapshot, applied: KubeObject[]): Status {
  const uids = new Set(live.map(({ metadata }) => metadata.uid));
  const gone = applied.filter(({ kind, metadata }) => kind === 'Job' && !uids.has(metadata.uid));
  const failed = gone.flatMap((job): ConstructStatus[] => {
    const { name, uid } = job.metadata;
    const evidence = live
      .filter(({ involvedObject, reason }) => involvedObject?.uid === uid && FAILURES.includes(reason))
      .map((event) => event.message);
    const message = `the Job ${name} has failed, and was deleted with its logs`;
    const diagnoses = [{ state: 'failed', cause: 'job-failed', message, evidence } as const];
    return evidence.length > 0 ? [{ namespace: namespaceOf(job), name, kind: 'Job', state: 'failed', diagnoses }] : [];
  });
  const constructs = [...status.constructs, ...failed];
  const notChecked = status.notChecked.filter((object) => !failed.some(({ name }) => object === `Job ${name}`));
  return { ...status, constructs, notChecked, state: stateOf(constructs) };
}
