import { KubeObject, typeOf } from './kube-object';
import type { Container, PodSpec, PodTemplate } from './pod-spec';

const WITH_TEMPLATE = ['DaemonSet', 'Deployment', 'Job', 'ReplicaSet', 'ReplicationController', 'StatefulSet', 'Rollout.argoproj.io'];

/** Returns `metadata` and `spec` of the pods of a workload or Pod, and `undefined` for other objects. */
export function podTemplateOf(object: KubeObject): PodTemplate | undefined {
  const type = typeOf(object);
  const owner = type === 'CronJob' ? object.spec?.jobTemplate : WITH_TEMPLATE.includes(type) ? object : undefined;
  const template = type === 'Pod' ? object : owner?.spec?.template;
  return template?.spec ? template : undefined;
}

/** Returns the `spec` of the pods of an object that is known to have some. */
export function podSpecOf(workload: KubeObject): PodSpec {
  return podTemplateOf(workload)!.spec;
}

/** Returns the init containers, sidecars and containers in the `spec` of a pod. */
export function containersOf<T = Container>(pod?: { readonly initContainers?: T[]; readonly containers?: T[] }): T[] {
  return [...pod?.initContainers ?? [], ...pod?.containers ?? []];
}

/** Leaves out the CronJobs and ReplicaSets `<name>-now`, by which the library's programs start the Job of the CronJob `<name>`. */
export function withoutOnDemand<T extends KubeObject>(objects: T[]): T[] {
  const cronJobs = objects.filter(({ kind }) => kind === 'CronJob');
  const isCopy = ({ kind, metadata, spec }: T) => (kind === 'ReplicaSet' || (kind === 'CronJob' && /^@every /.test(spec?.schedule)))
    && cronJobs.some((one) => `${one.metadata.name}-now` === metadata.name && one.metadata.namespace === metadata.namespace);
  return objects.filter((object) => !isCopy(object));
}
