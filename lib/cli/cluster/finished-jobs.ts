import { finishedTwinOf, isOneOff } from '../releases/rules';
import type { KubeObject } from '../../analysis/objects';
import type { ClusterReader } from './reader';

/** Puts each Job that has succeeded in the place of a new one that would do the same work. */
export async function withFinishedJobs(objects: KubeObject[], cluster: ClusterReader): Promise<KubeObject[]> {
  const namespaces = new Set(objects.filter(isOneOff).map(({ metadata }) => metadata.namespace));
  const live = (await Promise.all([...namespaces].map((namespace) => cluster.list(['Job.batch'], namespace)))).flat();
  return objects.map((object) => finishedTwinOf(object, live) ?? object);
}
