import { KubeObject, componentOf, typeOf } from '../../../analysis/objects';
import { ClusterView, conditionOf } from './cluster-view';
import { hasEnded, isReady } from './pods/pod-state';

/** The type of a database of CloudNativePG. */
export const OPERATOR_CLUSTER = 'Cluster.postgresql.cnpg.io';
/** The annotation in which a controller confirms the digest of an apply and the generation. */
const REVISION = 'deployment.kubernetes.io/revision';

/** How far the rollout of a workload is. */
export interface Progress {
  /** The pods of the newest revision that aren't terminating. */
  readonly pods: KubeObject[];
  readonly ready: number;
  readonly wanted: number;
  /** What is left to do. */
  readonly pending?: string;
  /** The object that has yet to create pods. */
  readonly creator?: KubeObject;
}

/** Returns the name of the construct that an object belongs to. Other objects stand for themselves. */
export function constructName(object: KubeObject): string {
  return (componentOf(object) && object.metadata.labels!['app.kubernetes.io/instance']) ?? object.metadata.name;
}

/** Whether a Job has failed for good. */
export const hasFailed = (job: KubeObject): boolean => ['Failed', 'FailureTarget'].some((type) => conditionOf(job, type)?.status === 'True');

/** Whether a Job has neither succeeded nor failed. */
export const isRunningJob = (job: KubeObject): boolean => !hasFailed(job) && conditionOf(job, 'Complete')?.status !== 'True';

/** Whether the controller of a StatefulSet has finished the latest apply, or there is no such controller. */
export function isConfirmed(view: ClusterView, set: KubeObject): boolean {
  const [{ declared, applied }, { generation }] = [view.reportsOf(set), set.metadata];
  return declared === undefined || applied === `${declared}/${generation}`;
}

/** Returns the progress of a Deployment, a StatefulSet, a DaemonSet, or a database of CloudNativePG. */
export function progressOf(view: ClusterView, workload: KubeObject): Progress {
  if (typeOf(workload) === OPERATOR_CLUSTER) {
    return ofOperatorCluster(view, workload);
  }
  if ((workload.status?.observedGeneration ?? 0) < workload.metadata.generation!) {
    return { pods: [], ready: 0, wanted: workload.spec.replicas ?? 0, pending: 'Kubernetes hasn\'t processed the change yet' };
  }
  return (workload.kind === 'Deployment' ? ofDeployment : workload.kind === 'StatefulSet' ? ofStatefulSet : ofDaemonSet)(view, workload);
}

const staying = (pods: KubeObject[]): KubeObject[] => pods.filter(({ metadata }) => !metadata.deletionTimestamp);

const short = (count: number, wanted: number, what: string): string | undefined => count < wanted ? `${count} of ${wanted} pods are ${what}` : undefined;

function ofDeployment(view: ClusterView, deployment: KubeObject): Progress {
  const { metadata, spec: { replicas: wanted, paused }, status: { replicas = 0, updatedReplicas = 0, availableReplicas = 0 } } = deployment;
  const newest = view.ownedBy(deployment, 'ReplicaSet').find((set) => set.metadata.annotations?.[REVISION] === metadata.annotations?.[REVISION]);
  // with `Recreate`, the old revision is the newest until its pods are gone
  const pods = newest?.spec.replicas > 0 && updatedReplicas > 0 ? staying(view.ownedBy(newest!, 'Pod')) : [];
  const ready = pods.filter(isReady).length;
  const pending = short(ready, wanted, 'updated and ready')
    ?? (replicas > updatedReplicas ? 'old pods are being removed' : undefined)
    ?? short(availableReplicas, wanted, 'ready for minReadySeconds');
  const creator = pods.filter((pod) => !hasEnded(pod)).length < newest?.spec.replicas ? newest : undefined;
  return { pods, ready, wanted, creator, pending: pending && paused ? `the rollout is paused: ${pending}` : pending };
}

function ofStatefulSet(view: ClusterView, set: KubeObject): Progress {
  const { spec: { replicas: wanted, updateStrategy, ordinals }, status } = set;
  const all = view.ownedBy(set, 'Pod');
  const ordinalOf = (pod: KubeObject): number => Number(pod.metadata.name.split('-').pop()) - (ordinals?.start ?? 0);
  const members = staying(all).filter((pod) => ordinalOf(pod) < wanted);
  const isControlled = updateStrategy?.type === 'OnDelete' && view.reportsOf(set).declared !== undefined && componentOf(set) !== 'stateful';
  const pods = members.filter((pod) => (isControlled && isConfirmed(view, set)) || ordinalOf(pod) < (updateStrategy?.rollingUpdate?.partition ?? 0)
    || pod.metadata.labels?.['controller-revision-hash'] === status.updateRevision);
  const ready = members.filter(isReady).length;
  const pending = short(ready, wanted, 'ready')
    ?? short(pods.length, wanted, updateStrategy?.type === 'OnDelete' && !isControlled ? 'updated, and the others when they are deleted' : 'updated')
    ?? (all.length > wanted ? 'surplus pods are being removed' : undefined)
    ?? short(status.availableReplicas ?? 0, wanted, 'ready for minReadySeconds')
    ?? (wanted === 0 || isConfirmed(view, set) ? undefined : 'the controller hasn\'t finished this apply');
  return { pods, ready, wanted, pending, creator: all.length < wanted ? set : undefined };
}

function ofDaemonSet(view: ClusterView, set: KubeObject): Progress {
  const { desiredNumberScheduled: wanted, updatedNumberScheduled = 0, numberAvailable: ready = 0 } = set.status;
  const all = view.ownedBy(set, 'Pod');
  const generation = set.metadata.annotations?.['deprecated.daemonset.template.generation'];
  const pods = staying(all).filter(({ metadata }) => metadata.labels?.['pod-template-generation'] === generation);
  const pending = short(updatedNumberScheduled, wanted, 'updated') ?? short(ready, wanted, 'ready');
  return { pods, ready, wanted, pending, creator: all.length < wanted ? set : undefined };
}

function ofOperatorCluster(view: ClusterView, cluster: KubeObject): Progress {
  const { metadata, spec, status: { phase = 'the operator hasn\'t reported yet', phaseReason } = {} } = cluster;
  const pods = view.ownedBy(cluster, 'Pod');
  const ready = pods.filter(isReady).length;
  if (metadata.annotations?.['cnpg.io/hibernation'] === 'on') {
    return { pods, ready, wanted: 0, pending: pods.length > 0 ? 'the instances are stopping' : undefined };
  }
  const isHealthy = conditionOf(cluster, 'Ready')?.status === 'True' && phase === 'Cluster in healthy state';
  const pending = isHealthy ? short(ready, spec.instances, 'ready') : [phase, phaseReason].filter(Boolean).join(': ');
  return { pods, ready, wanted: spec.instances, pending };
}
