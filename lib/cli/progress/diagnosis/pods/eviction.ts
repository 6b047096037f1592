import { KubeObject, containersOf, parseQuantity, podTemplateOf } from '../../../../analysis/objects';
import { ClusterView, lastSeen, timeOf } from '../cluster-view';
import type { Diagnosis, Solution } from '../diagnosis';
import { setProp, sizeCode } from '../solutions';
import { mounted } from './claims';
import { statusesOf } from './pod-state';

/** The kubelet measures volumes every one to two minutes, so a replacement is evicted within this time if the cause remains. */
const RECURRENCE_SECONDS = 180;
/** A limit that was exceeded doesn't tell by how much. */
const GROWTH = 4;

/** Diagnoses the latest eviction of a workload's pods for a limit of their own disk. The replacement may be ready meanwhile. */
export function evictionProblem(view: ClusterView, workload: KubeObject, pods: KubeObject[]): Diagnosis | undefined {
  const [latest] = pods.flatMap((pod) => evictionsOf(view, workload, pod)).sort((a, b) => b.at - a.at);
  const solution = latest && solutionFor(workload, latest.message);
  return solution && {
    state: view.secondsSince(latest.at) < RECURRENCE_SECONDS ? 'failed' : 'done',
    cause: 'evicted',
    message: 'a pod was evicted, because it wrote more than its limit',
    evidence: [latest.message.trim()],
    solutions: [solution],
  };
}

function evictionsOf(view: ClusterView, workload: KubeObject, pod: KubeObject): { message: string; at: number }[] {
  if (pod.status?.reason === 'Evicted') {
    const times = [pod.metadata.creationTimestamp, ...statusesOf(pod).map(({ state }) => state?.terminated?.finishedAt)].map(timeOf);
    return [{ message: pod.status.message ?? '', at: Math.max(...times, ...view.eventsOf(pod, 'Evicted').map(lastSeen)) }];
  }
  // a StatefulSet deletes an evicted pod, and gives its name to the next
  const events = workload.kind === 'StatefulSet'
    ? view.list('Event', pod).filter(({ reason, involvedObject }) => reason === 'Evicted' && involvedObject.name === pod.metadata.name)
    : view.eventsOf(pod, 'Evicted');
  return events.map((event) => ({ message: event.message, at: lastSeen(event) }))
    .filter(({ at }) => at > timeOf(workload.metadata.creationTimestamp));
}

/** Returns nothing for other evictions, and if the limit was raised since. */
function solutionFor(workload: KubeObject, message: string): Solution | undefined {
  const pod = podTemplateOf(workload)!;
  const exceeded = parseQuantity(/limit (?:of containers )?"?([\d.]+[A-Za-z]*)/.exec(message)?.[1]);
  if (exceeded === undefined) {
    return undefined;
  }
  const larger = sizeCode(GROWTH * exceeded);
  const [, volumeName] = /EmptyDir volume "([^"]+)"/.exec(message) ?? [];
  if (volumeName !== undefined) {
    const volume = pod.spec.volumes?.find(({ name, emptyDir }) => name === volumeName && parseQuantity(emptyDir?.sizeLimit) === exceeded);
    return volume && mounted({ workload, pod }, volume, `Volume.scratch(${larger})`, 'give the folder more room');
  }
  const container = containersOf(pod.spec).find(({ name }) => message.startsWith(`Container ${name} `));
  const limits = (container ? [container] : pod.spec.containers).map(({ resources }) => parseQuantity(resources?.limits?.['ephemeral-storage']));
  return limits.some((limit = 0) => limit > exceeded)
    ? undefined
    : setProp({ workload, container }, 'resources.ephemeralStorage', larger, 'raise the limit for logs, scratch volumes and the root file system');
}
