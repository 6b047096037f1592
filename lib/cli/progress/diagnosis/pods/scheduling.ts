import { KubeObject, isOfMembers, parseQuantity } from '../../../../analysis/objects';
import { ClusterView, conditionOf } from '../cluster-view';
import { Diagnosis, Solution, failedIf } from '../diagnosis';
import { MEBIBYTE, isMain, propSolution, setProp, sizeCode } from '../solutions';
import { claimProblem } from './claims';
import { PodContext, hasEnded } from './pod-state';

/** Cluster Autoscaler and Karpenter look at pending pods every 10 seconds, and then announce a node with an Event. */
const AUTOSCALER_SECONDS = 25;
const NODE_IS_ADDED = ['TriggeredScaleUp', 'Nominated'];
/** Nodes that start, restart or are drained. */
const PASSING_STATE = /were unschedulable|no nodes available|node\.(cloudprovider\.)?kubernetes\.io\/|not-ready|unbound immediate/;
/** The most that is suggested in place of a request that no node can meet. */
const MODEST = { millicores: 500, bytes: 1024 * MEBIBYTE };

/** Whether pods in the namespace of an object are about to free their resources. */
export function isRoomComing(view: ClusterView, beside: KubeObject): boolean {
  return view.list('Pod', beside).filter((pod) => !hasEnded(pod)).some(({ metadata, status }) =>
    metadata.deletionTimestamp || (metadata.ownerReferences?.[0].kind === 'Job' && status.phase === 'Running'));
}

/** Diagnoses a pod without a node. */
export function schedulingProblem(context: PodContext): Diagnosis | undefined {
  const { view, pod } = context;
  if (pod.spec.nodeName) {
    return undefined;
  }
  const ofClaim = claimProblem(context);
  const { reason, message: reported = '', lastTransitionTime } = conditionOf(pod, 'PodScheduled') ?? {};
  if (ofClaim || reason !== 'Unschedulable') {
    return ofClaim;
  }
  const filters = reported.replace(/\.? (no new claims|preemption:).*/, '');
  const [scaling] = view.eventsOf(pod, ...NODE_IS_ADDED, 'NotTriggerScaleUp');
  if (NODE_IS_ADDED.includes(scaling?.reason) || pod.status.nominatedNodeName) {
    return { state: 'waiting', cause: 'node-pending', message: 'a pod waits for a node', evidence: [scaling?.message ?? filters] };
  }
  const mayPass = PASSING_STATE.test(filters) || (/Insufficient|Too many|anti-affinity|spread|free ports/.test(filters) && isRoomComing(view, pod));
  return {
    state: failedIf(!mayPass && view.secondsSince(lastTransitionTime) >= AUTOSCALER_SECONDS),
    cause: 'unschedulable',
    message: 'a pod can\'t be scheduled',
    evidence: [filters],
    solutions: solutionsFor(context, filters),
  };
}

function solutionsFor(context: PodContext, filters: string): Solution[] {
  const solutions = [...filters.matchAll(/Insufficient ([\w./-]*\w)/g)].map(([, resource]) => smallerRequest(context, resource));
  if (/anti-affinity|topology spread/.test(filters)) {
    solutions.push(...fewerPods(context, Number(/(\d+) node\(s\) didn't \w+ (existing )?pods? anti/.exec(filters)?.[1] ?? 1)));
  }
  if (/volume node affinity|PersistentVolume's node affinity/.test(filters)) {
    solutions.push({ advice: 'the pod\'s volume is on another node or in another zone: make room there, or start that node' });
  }
  if (/node affinity\/selector/.test(filters)) {
    solutions.push(setProp(context, 'scheduling.nodeSelector', '{}', 'select only labels and zones that "kubectl get nodes --show-labels" shows'));
  }
  if (solutions.length === 0 && /untolerated taint/.test(filters)) {
    solutions.push(setProp(context, 'scheduling.tolerations', '[Toleration.of(\'<key>\')]', 'tolerate the taint of the nodes'));
  }
  return solutions;
}

function smallerRequest({ workload, pod }: PodContext, resource: string): Solution {
  const requestOf = ({ resources }: any): number => parseQuantity(resources?.requests?.[resource]) ?? 0;
  const [container] = [...pod.spec.containers, ...pod.spec.initContainers ?? []].sort((a, b) => requestOf(b) - requestOf(a));
  const place = { workload, container };
  const half = requestOf(container) / 2;
  const advice = `request less ${resource} than ${container.resources?.requests?.[resource]}`
    + `${isMain(place) ? '' : ` for ${container.name}`}, or add a node that has room`;
  switch (resource) {
    case 'cpu':
      return setProp(place, 'resources.cpu', `'${Math.ceil(Math.min(half * 1000, MODEST.millicores))}m'`, advice);
    case 'memory':
      return setProp(place, 'resources.memory', sizeCode(Math.min(half, MODEST.bytes)), advice);
    case 'ephemeral-storage':
      return setProp(place, 'resources.ephemeralStorageRequest', sizeCode(Math.min(half, MODEST.bytes)), advice);
    default:
      return setProp(place, 'resources.extended', '{}', advice);
  }
}

function fewerPods(context: PodContext, nodes: number): Solution[] {
  const { workload } = context;
  const shared = setProp(context, 'scheduling.hostSpread', 'HostSpread.PREFERRED', 'let pods share a node, whose loss then stops all of them');
  if (workload.kind !== 'StatefulSet' || shared.prop === undefined) {
    return [shared];
  }
  const odd = nodes - 1 + nodes % 2;
  const stage = { prop: 'stage', code: 'PatternDefaults.of(app).set({ stage: Stage.DEVELOPMENT });', advice: 'use the defaults for a test cluster' };
  return [propSolution('members', String(odd), 'each member needs its own node: add nodes, or use fewer members'), isOfMembers(workload) ? stage : shared];
}
