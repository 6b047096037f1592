import { KubeObject, podTemplateOf } from '../../../analysis/objects';
import { TASK_LABEL } from './cluster-view';
import { isRunningJob } from './progress';
import { isOfTeam } from './versions';

/** The label of the pod of a copy of `--at`. Its value is the name of the construct. */
export const COPY_OF = 'cdk8s-patterns/copy-of';
/** The annotation of that pod with its time in UTC. */
export const COPY_TIME = 'cdk8s-patterns/time';

/** A task, a console, a copy or the run of a scheduled job, none of which a release ends. */
export interface RunningTask {
  /** That of its Job. */
  readonly name: string;
  readonly kind: 'task' | 'console' | 'copy' | 'scheduled';
  /** Its program, or the database and the time of a copy. Arguments are left out, because they may be secret. */
  readonly subject: string;
  readonly startedAt: string;
}

/** Returns those that haven't ended, the oldest first. */
export function runningTasks(live: KubeObject[]): RunningTask[] {
  const schedules = live.filter((one) => one.kind === 'CronJob' && isOfTeam(one)).map(({ metadata }) => metadata.name);
  const scheduleOf = ({ metadata }: KubeObject): string | undefined =>
    metadata.ownerReferences?.find(({ kind, name }: any) => kind === 'CronJob' && schedules.includes(name))?.name;
  const isTask = (job: KubeObject): boolean => job.metadata.labels?.[TASK_LABEL] !== undefined;
  // a Job without pods only owns the policies of a task in another namespace
  const jobs = live.filter((job) => job.kind === 'Job' && (isTask(job) || scheduleOf(job) !== undefined)
    && job.spec.parallelism > 0 && isRunningJob(job) && !job.metadata.deletionTimestamp);
  return jobs.map((job): RunningTask => {
    const [{ name }, startedAt] = [job.metadata, job.metadata.creationTimestamp!];
    const { metadata: { labels = {}, annotations = {} } = {}, spec } = podTemplateOf(job)!;
    const [{ command = [], tty }] = spec.containers;
    if (!isTask(job)) {
      return { name, kind: 'scheduled', subject: scheduleOf(job)!, startedAt };
    }
    if (labels[COPY_OF] !== undefined) {
      const subject = `${labels[COPY_OF]} at ${annotations[COPY_TIME]}`;
      return { name, kind: 'copy', subject, startedAt };
    }
    // a shell waits for the client, and then starts the command
    const program: string | undefined = command[1] === '-c' && command[3] === 'run' ? command[4] : command[0];
    return { name, kind: tty ? 'console' : 'task', subject: program ?? '', startedAt };
  }).sort((a, b) => a.startedAt.localeCompare(b.startedAt));
}
