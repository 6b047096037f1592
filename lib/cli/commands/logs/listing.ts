import { KubeObject, ObjectSet } from '../../../analysis/objects';
import { isRunningJob, reportedReason } from '../../progress/diagnosis';
import { Session, WORKLOAD_RESOURCES, workloadsCalled } from '../../cluster';
import { LogSource, lastJob, podsOf, sourcesOf } from './sources';

/** The logs that a name has at one time. */
export interface Listing {
  readonly sources: LogSource[];
  /** Why a log is missing. */
  readonly remarks: string[];
  /** Whether the name is that of one Job, which has ended. */
  readonly isFinal: boolean;
}

export async function listingOf(name: string | undefined, { cluster, namespace }: Session): Promise<Listing> {
  const objects = new ObjectSet(await cluster.list([...WORKLOAD_RESOURCES, 'Pod'], namespace));
  const workloads = workloadsCalled(name, namespace, objects);
  const [first] = workloads;
  const pods = podsOf(workloads, objects).map((pod) => ({ pod, sources: sourcesOf(pod, Date.now()) }));
  return {
    sources: pods.flatMap(({ sources }) => sources),
    remarks: pods.length === 0 ? [withoutPods(name!, workloads)] : pods.filter(({ sources }) => sources.length === 0)
      .map(({ pod }) => `${pod.metadata.name} has no log yet: ${reportedReason(pod)}`),
    isFinal: first.kind === 'Job' && first.metadata.name === name && !isRunningJob(first),
  };
}

function withoutPods(name: string, workloads: KubeObject[]): string {
  const job = lastJob(workloads);
  if (job === undefined) {
    return workloads[0].kind === 'CronJob' ? `${name} has no run that Kubernetes has kept` : `${name} has no pod`;
  }
  const { message } = job.status?.conditions?.at(-1) ?? {};
  const when = isRunningJob(job) ? 'yet' : 'any more';
  return `the Job ${job.metadata.name} has no pod ${when}${message ? `: ${message}` : ''}`;
}
