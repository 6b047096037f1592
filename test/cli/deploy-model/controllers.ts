// The controllers and the kubelet of the simulated cluster. A container's manifest says how it behaves.
import {
  DECLARATION, DECLARED, KubeObject, containersOf, podTemplateOf, reportsName,
} from '../../../lib/analysis/objects';
import { gatesOf } from '../../../lib/cli/progress/diagnosis';
import { NO_PROGRAM, isMissing } from './items';

const RETRY_MS = 2000;
const CONDITIONS = ['Ready', 'Programmed', 'Synced', 'Accepted', 'ResolvedRefs']
  .map((type) => ({ type, status: 'True' }));

/** The start of the current pods of a workload. */
export interface Start {
  readonly revision: string;
  readonly at: number;
}

const fails = (container: any): boolean => isMissing(container) || container.command?.[0] === NO_PROGRAM;
const hasFault = (object: KubeObject): boolean => containersOf(podTemplateOf(object).spec).some(fails);

/** Returns an object with its status, and with the objects that the cluster has created for it. */
export function observed(object: KubeObject, start: Start, jobs: KubeObject[]): KubeObject[] {
  if (object.kind === 'Job') {
    return [ended(object)];
  }
  if (['DaemonSet', 'Deployment', 'StatefulSet'].includes(object.kind)) {
    const failed = jobs.filter(hasFault).map(({ metadata }) => metadata.name);
    return withPods(object, start, gatesOf(object.spec.template.spec).find(({ key }) => failed.includes(key)));
  }
  const status = { conditions: CONDITIONS, parents: [{ conditions: CONDITIONS }], loadBalancer: { ingress: [{}] } };
  return [{ ...object, status: object.status ?? status }];
}

/** Returns the ConfigMap of a controller's reports with a finished apply, and other objects as they are. */
export function withReports(object: KubeObject, all: KubeObject[]): KubeObject {
  const set = object.kind === 'ConfigMap' && all.find(({ metadata }) => metadata.annotations?.[DECLARATION]
    && reportsName(metadata.name) === object.metadata.name && metadata.namespace === object.metadata.namespace);
  if (!set) return object;
  const { uid, annotations } = set.metadata;
  return { ...object, data: { 'statefulset-uid': uid, 'applied': `${annotations[DECLARATION]}/1` } };
}

/** Returns a Job with its result, or only its last event if it has no time to live. */
function ended(job: KubeObject): KubeObject {
  const { name, namespace, uid } = job.metadata;
  const [count, type, reason] = hasFault(job)
    ? ['failed', 'Failed', 'BackoffLimitExceeded'] : ['succeeded', 'Complete', 'Completed'];
  const event = { metadata: { name, namespace, uid: `of ${uid}` }, involvedObject: { uid }, reason, message: reason };
  return job.spec.ttlSecondsAfterFinished === 0 ? { apiVersion: 'v1', kind: 'Event', ...event }
    : { ...job, status: { [count]: 1, conditions: [{ type, status: 'True', message: reason }] } };
}

function withPods(workload: KubeObject, start: Start, gate?: { name: string; key: string }): KubeObject[] {
  const { kind, metadata: { name, namespace, uid } } = workload;
  const spec = { ...workload.spec, replicas: workload.spec.replicas ?? 1 };
  const { replicas, template } = spec;
  const blocker = gate && `couldn't find key ${gate.key} in ConfigMap ${namespace}/${gate.name}`;
  const status = podStatus(template.spec, start, blocker);
  const available = status.conditions[0].status === 'True' ? replicas : 0;
  const set = { name, namespace, uid: `set ${uid}`, ownerReferences: [{ uid, kind }] };
  const ownerReferences = kind === 'Deployment' ? [{ uid: set.uid, kind: 'ReplicaSet' }] : set.ownerReferences;
  const pods = Array.from({ length: replicas }, (_, i) => ({
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { ...template.metadata, name: `${name}-${i}`, namespace, uid: `${start.revision}-${i}`, ownerReferences },
    spec: { ...template.spec, nodeName: 'node', restartPolicy: 'Always' },
    status,
  }));
  const declared = workload.metadata.annotations?.[DECLARED];
  const annotations = { ...workload.metadata.annotations, 'cdk8s-patterns/applied': declared && `${declared}/1` };
  const counts = kind === 'DaemonSet'
    ? { desiredNumberScheduled: 1, updatedNumberScheduled: 1, numberAvailable: available }
    : { replicas, updatedReplicas: replicas, availableReplicas: available };
  const metadata = { ...workload.metadata, annotations };
  return [
    { ...workload, metadata, spec, status: { observedGeneration: 1, ...counts, ...workload.status } },
    ...kind === 'Deployment' ? [{ apiVersion: 'apps/v1', kind: 'ReplicaSet', metadata: set, spec, status: {} }] : [],
    ...pods.flatMap((pod) => [pod, ...eventsOf(pod)]),
  ];
}

/** With the variable `MIGRATES`, an init container runs for that many seconds, and another responds with 503. */
function podStatus(pod: any, { at }: Start, blocker?: string): any {
  let waiting = blocker && { reason: 'CreateContainerConfigError', message: blocker } as object | undefined;
  const statusOf = (container: any): any => {
    const seconds = Number(container.env?.find(({ name }: any) => name === 'MIGRATES')?.value ?? -Infinity);
    const [isInit, isBusy] = [!pod.containers.includes(container), Date.now() < at + 1000 * seconds];
    const running = { startedAt: new Date(at).toISOString() };
    const terminated = { reason: 'StartError', exitCode: 128, message: 'exec: executable file not found' };
    const status = waiting ? { state: { waiting } }
      : isMissing(container) ? { state: { waiting: { reason: 'ErrImageNeverPull', message: 'not present' } } }
        : fails(container) ? { state: { terminated }, restartCount: Math.floor(Date.now() / RETRY_MS) }
          : isInit && !isBusy && !container.restartPolicy ? { state: { terminated: { exitCode: 0 } }, ready: true }
            : { state: { running }, started: true, ready: !isBusy };
    waiting ||= isInit && !status.ready ? { reason: 'PodInitializing' } : undefined;
    return { name: container.name, restartCount: 0, ...status };
  };
  const [initContainerStatuses, containerStatuses] = [pod.initContainers ?? [], pod.containers]
    .map((containers) => containers.map(statusOf));
  const status = containerStatuses.every(({ ready }: any) => ready) ? 'True' : 'False';
  const conditions = [{ type: 'Ready', status, lastTransitionTime: new Date(at).toISOString() }];
  return { phase: 'Running', conditions, initContainerStatuses, containerStatuses };
}

function eventsOf({ metadata: { name: pod, namespace, uid }, status }: KubeObject): KubeObject[] {
  return status.containerStatuses.filter(({ ready, state }: any) => !ready && !state.terminated)
    .map(({ name, state }: any) => ({
      apiVersion: 'v1',
      kind: 'Event',
      metadata: { name: `${pod}.${name}`, namespace, uid: `event ${uid} ${name}` },
      involvedObject: { uid, fieldPath: `{${name}}` },
      count: Math.floor(Date.now() / RETRY_MS),
      ...state.running
        ? { reason: 'Unhealthy', message: 'Readiness probe failed: HTTP probe failed with statuscode: 503' }
        : { message: `Container image "${name}" is ${state.waiting.message}` },
    }));
}
