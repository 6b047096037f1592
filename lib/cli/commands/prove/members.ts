import { DECLARED, KubeObject, reportsName, reportsOf } from '../../../analysis/objects';
import { isReady, reportedReason } from '../../progress/diagnosis';
import type { Session } from '../../cluster';
import { Instance, partOf } from '../../databases';

export { isReady };

/** Returns the pods of the members if they, the controller and the load are ready. Otherwise throws the reasons that Kubernetes reports. */
export async function readyMembers({ cluster, namespace }: Session, instance: Instance): Promise<KubeObject[]> {
  const objects = await cluster.list(['StatefulSet.apps', 'Pod'], namespace);
  const pods = objects.filter(({ kind }) => kind === 'Pod');
  const ownedBy = (owner: string) => pods.filter(({ metadata }) => metadata.ownerReferences?.[0].kind === owner);
  const [members, { replicas }] = [ownedBy('StatefulSet'), partOf(instance, 'StatefulSet').spec];
  const problems = [
    ...members.length === replicas ? [] : [`${members.length} of ${replicas} members exist`],
    ...pods.filter((pod) => !isReady(pod) && !isRunningController(pod) && !ownedBy('Job').includes(pod))
      .map((pod) => `${pod.metadata.name}: ${reportedReason(pod)}`),
  ];
  if (problems.length > 0) {
    const name = reportsName(instance.name);
    const [status] = await cluster.find([{ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name } }], namespace);
    const reasons = objects.flatMap((object) => reportsOf(object, status).why || []);
    throw new Error([...problems, ...reasons].join('; '));
  }
  return members;
}

/** A controller is ready only when all that is declared exists, and the copy under test may lack parts such as links. */
function isRunningController({ metadata, status }: KubeObject): boolean {
  return metadata.annotations?.[DECLARED] !== undefined && status.containerStatuses?.every(({ started }: any) => started) === true;
}
