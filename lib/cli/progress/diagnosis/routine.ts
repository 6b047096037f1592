import type { KubeObject } from '../../../analysis/objects';
import { ClusterView, conditionOf, parsed, timeOf } from './cluster-view';
import { isReady, statusesOf } from './pods/pod-state';

/** For a member to start, or for all to start after a major upgrade. */
const START_SECONDS = 180;
/** What a controller reports of members that don't serve yet. */
const NOT_SERVING = /n't respond|must respond|no primary|not bootstrapped|has no pod yet|have to run/;

/** Returns the reason of a controller, with progress in place of its alarms about members that are only starting. */
export function withoutFalseAlarms(view: ClusterView, members: KubeObject, why: string): string {
  const parts = why.split('; ');
  const progress = parts.some((part) => NOT_SERVING.test(part)) ? progressOfMembers(view, members) : undefined;
  return progress === undefined ? why : [progress, ...parts.filter((part) => !NOT_SERVING.test(part))].join('; ');
}

function progressOfMembers(view: ClusterView, members: KubeObject): string | undefined {
  const pods = view.ownedBy(members, 'Pod');
  const unready = pods.filter((pod) => !isReady(pod));
  const isRecent = (time: string | number | undefined): boolean => view.secondsSince(time) < START_SECONDS;
  const hasFault = (pod: KubeObject): boolean => conditionOf(pod, 'PodScheduled')?.reason === 'Unschedulable'
    || view.eventsOf(pod, 'NodeNotReady').length > 0
    || statusesOf(pod).some(({ state, lastState }) => (state?.terminated ?? lastState?.terminated)?.exitCode > 0);
  if (unready.some(hasFault)) {
    return undefined;
  }
  const { annotations = {}, managedFields = [] } =
    view.find('ConfigMap', `${members.metadata.name}-config`, members)?.metadata ?? {};
  const { phase, major } = parsed(annotations['cdk8s-patterns/upgrade']) ?? {};
  if (phase === 'upgraded' && managedFields.some(({ time }: any) => isRecent(timeOf(time)))) {
    return `the members are starting after the major upgrade to ${major}`;
  }
  const isNew = ({ metadata }: KubeObject): boolean =>
    isRecent(metadata.deletionTimestamp ?? metadata.creationTimestamp);
  const isStarting = unready.every(isNew) && [members, ...pods].some(isNew);
  return isStarting ? `the members are starting: ${pods.length - unready.length} of ${members.spec.replicas} are ready`
    : undefined;
}
