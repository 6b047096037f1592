import { KubeObject, ObjectSet, containersOf, selects } from '../../../analysis/objects';
import { addedContainer, mainContainerOf, newestOf, statusesOf, timeOf } from '../../progress/diagnosis';

/** After this time, a crash no longer explains the state of a ready container. */
const RECENT_CRASH_MS = 10 * 60 * 1000;

/** The log of one run of a container. */
export interface LogSource {
  /** It differs for each run. */
  readonly id: string;
  readonly pod: string;
  readonly container: string;
  /** The start of its lines. */
  readonly label: string;
  /** Whether the container has been restarted since. */
  readonly previous: boolean;
  readonly isRunning: boolean;
  /** How the run has failed. */
  readonly failure?: string;
}

/** Returns the pods of an app, or those of a job's last run. `workloads`: as `workloadsCalled` returns them. */
export function podsOf(workloads: KubeObject[], objects: ObjectSet): KubeObject[] {
  const [first] = workloads;
  if (!first.kind.endsWith('Job')) {
    return objects.ofType('Pod').filter(({ metadata }) => selects(first.spec.selector, metadata.labels));
  }
  const job = lastJob(workloads);
  const pods = objects.ofType('Pod')
    .filter(({ metadata }) => job && metadata.ownerReferences?.[0].uid === job.metadata.uid);
  // the other pods of a simple Job are earlier attempts
  return pods.length > 1 && job!.spec.completions === 1 ? [newestOf(pods)!] : pods;
}

export function lastJob(workloads: KubeObject[]): KubeObject | undefined {
  return newestOf(workloads.filter(({ kind }) => kind === 'Job'));
}

/** Returns the logs of a pod's own containers. An init container or a helper has one only if it holds the pod up. */
export function sourcesOf(pod: KubeObject, now: number): LogSource[] {
  const main = mainContainerOf(pod)!.name;
  return statusesOf(pod).flatMap(({ name, state, lastState, ready, restartCount }) => {
    const container = containersOf(pod.spec).find((one) => one.name === name)!;
    const isLasting = pod.spec.containers.includes(container) || container.restartPolicy === 'Always';
    // while a container waits for its restart, kubectl returns the run that has ended
    const ended = state.terminated ?? (state.waiting && lastState?.terminated);
    const isShown = name === main
      || (addedContainer(container) ? !isLasting && ended?.exitCode : isLasting || ended?.exitCode !== 0);
    if (!isShown || !(ended ?? state.running)) {
      return [];
    }
    const label = name === main ? pod.metadata.name : `${pod.metadata.name}/${name}`;
    const run = (count: number, end?: { exitCode: number; reason?: string }): LogSource => ({
      id: `${pod.metadata.uid}/${name}/${count}`,
      pod: pod.metadata.name,
      container: name,
      label,
      previous: count < restartCount,
      isRunning: end === undefined,
      failure: end?.exitCode
        ? `exit code ${end.exitCode}${end.reason === 'OOMKilled' ? ', out of memory' : ''}` : undefined,
    });
    const before = state.running && lastState?.terminated;
    const hasCrashed = before && (!ready || now - timeOf(before.finishedAt) < RECENT_CRASH_MS);
    return [...hasCrashed ? [run(restartCount - 1, before)] : [], run(restartCount, ended)];
  });
}
