import type { KubeObject } from '../../analysis/objects';
import { Instance, partOf } from './instance';
import type { KubectlCall } from './process';

export function isReady({ metadata, status }: { readonly metadata: any; readonly status?: any }): boolean {
  return status.conditions?.find(({ type }: { type: string }) => type === 'Ready')?.status === 'True' && !metadata.deletionTimestamp;
}

/** Returns the pods of the members if they, the controller and the load are ready. Otherwise throws the reasons that Kubernetes reports. */
export async function readyMembers(kubectl: KubectlCall, instance: Instance): Promise<KubeObject[]> {
  const objects: KubeObject[] = JSON.parse(await kubectl(['get', 'statefulsets,pods', '--output=json'])).items;
  const pods = objects.filter(({ kind }) => kind === 'Pod');
  const ownedBy = (owner: string) => pods.filter(({ metadata }) => metadata.ownerReferences?.[0].kind === owner);
  const [members, { replicas }] = [ownedBy('StatefulSet'), partOf(instance, 'StatefulSet').spec];
  const problems = [
    ...members.length === replicas ? [] : [`${members.length} of ${replicas} members exist`],
    ...pods.filter((pod) => !isReady(pod) && !ownedBy('Job').includes(pod)).map((pod) => `${pod.metadata.name}: ${whyNotReady(pod)}`),
  ];
  if (problems.length > 0) {
    throw new Error([...problems, ...objects.flatMap(({ metadata }) => metadata.annotations?.['cdk8s-patterns/why'] || [])].join('; '));
  }
  return members;
}

function whyNotReady({ status: { conditions = [], initContainerStatuses = [], containerStatuses = [] } }: KubeObject): string {
  const { message, reason } = conditions.find(({ type, status }: any) => type === 'PodScheduled' && status === 'False')
    ?? [...initContainerStatuses, ...containerStatuses].find(({ state }) => state.waiting)?.state.waiting ?? {};
  return message ?? reason ?? 'not ready';
}
