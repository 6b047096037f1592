import { KubeObject, typeOf } from './kube-object';

const WITH_TEMPLATE = ['DaemonSet', 'Deployment', 'Job', 'ReplicaSet', 'ReplicationController', 'StatefulSet', 'Rollout.argoproj.io'];

/** Returns `metadata` and `spec` of the pods of a workload or Pod, and `undefined` for other objects. */
export function podTemplateOf(object: KubeObject): any {
  const type = typeOf(object);
  const owner = type === 'CronJob' ? object.spec?.jobTemplate : WITH_TEMPLATE.includes(type) ? object : undefined;
  const template = type === 'Pod' ? object : owner?.spec?.template;
  return template?.spec ? template : undefined;
}

/** Returns the init containers, sidecars and containers in the `spec` of a pod. */
export function containersOf(pod: any): any[] {
  return [...pod?.initContainers ?? [], ...pod?.containers ?? []];
}
