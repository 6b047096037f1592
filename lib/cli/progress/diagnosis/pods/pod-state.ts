import { KubeObject, containersOf } from '../../../../analysis/objects';
import { ClusterView, conditionOf, timeOf } from '../cluster-view';
import type { Place } from '../solutions';

/** A restarted container must outlive its previous run by this much. A crashing program is ready between its crashes. */
const OUTLIVE_SECONDS = 5;
/** After a longer run, a crash is no fault of the start. */
const MAX_PROBATION_SECONDS = 60;

/** A pod of the newest revision of a workload. */
export interface PodContext extends Place {
  readonly view: ClusterView;
  readonly pod: KubeObject;
}

/** A container of such a pod. */
export interface ContainerContext extends PodContext {
  readonly container: any;
  readonly status: any;
}

/** Whether a pod is ready, and isn't terminating. */
export function isReady(pod: { readonly metadata: any; readonly status?: any }): boolean {
  return conditionOf(pod, 'Ready')?.status === 'True' && !pod.metadata.deletionTimestamp;
}

/** Whether a pod has ended for good. */
export function hasEnded({ status }: KubeObject): boolean {
  return ['Failed', 'Succeeded'].includes(status?.phase);
}

/** Returns the statuses of the init containers, sidecars and containers. */
export function statusesOf({ status }: KubeObject): any[] {
  return [...status?.initContainerStatuses ?? [], ...status?.containerStatuses ?? []];
}

/** Returns the containers of a pod that have a status. */
export function containersIn(context: PodContext): ContainerContext[] {
  const containers = containersOf(context.pod.spec);
  return statusesOf(context.pod).map((status) => ({ ...context, status, container: containers.find(({ name }) => name === status.name) }));
}

/** Returns the Events of a container, the newest first. */
export function containerEvents({ view, pod, container }: ContainerContext, reason: string): KubeObject[] {
  return view.eventsOf(pod, reason).filter(({ involvedObject }) => involvedObject.fieldPath?.endsWith(`{${container.name}}`));
}

/** Returns the duration of a container's run. */
export function secondsOfRun({ startedAt, finishedAt }: any): number {
  return timeOf(startedAt) === 0 ? 0 : (timeOf(finishedAt) - timeOf(startedAt)) / 1000;
}

/** Whether a restarted container hasn't yet run for longer than it did before, if that was a short run. */
export function isOnProbation(view: ClusterView, { state, lastState }: any): boolean {
  if (!state?.running || !lastState?.terminated) {
    return false;
  }
  const before = secondsOfRun(lastState.terminated);
  return before <= MAX_PROBATION_SECONDS && view.secondsSince(state.running.startedAt) < before + OUTLIVE_SECONDS;
}

/** Returns what the scheduler or the kubelet reports of a pod that isn't ready. */
export function reportedReason(pod: KubeObject): string {
  const scheduled = conditionOf(pod, 'PodScheduled');
  const blocked = scheduled?.status === 'False' ? scheduled : statusesOf(pod).find(({ state }) => state?.waiting)?.state.waiting;
  return blocked?.message ?? blocked?.reason ?? 'not ready';
}
