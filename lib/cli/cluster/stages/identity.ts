import type { KubeObject } from '../../../analysis/objects';
import type { Context } from '../contexts';
import type { Kubectl } from '../kubectl';
import { ClusterReader } from '../reader';

/** It exists as long as its cluster does. */
const SYSTEM_NAMESPACE = 'kube-system';

/** What distinguishes a cluster from another one at the same address. An account reads what its rights allow. */
export interface Identity {
  /** The UID of the namespace kube-system. */
  readonly clusterId?: string;
  /** The UID of the stage's namespace, which needs only the rights of that namespace. */
  readonly namespaceId?: string;
}

/** A context whose cluster has responded. */
export interface Identified extends Context, Identity {}

/** Returns a Namespace with nothing but its name. */
export function namespaceCalled(name: string): KubeObject {
  return { apiVersion: 'v1', kind: 'Namespace', metadata: { name } };
}

/** Pins a context, and reads its identity. It sends nothing but the name of the namespace. */
export async function identified(kubectl: Kubectl, context: Context, namespace: string): Promise<Identified> {
  kubectl.use(context.name);
  const namespaces = [SYSTEM_NAMESPACE, namespace].map(namespaceCalled);
  const { objects: items } = await (await ClusterReader.ofBuiltIn(kubectl)).findPermitted(namespaces);
  const idOf = (name: string): string | undefined => items.find(({ metadata }) => metadata.name === name)?.metadata.uid;
  return { ...context, clusterId: idOf(SYSTEM_NAMESPACE), namespaceId: idOf(namespace) };
}

/** Whether two identities of a stage are one cluster. It returns nothing if they have no part in common. */
export function isSame(one: Identity, other: Identity): boolean | undefined {
  const parts = (['clusterId', 'namespaceId'] as const).filter((part) => one[part] && other[part]);
  return parts.length === 0 ? undefined : parts.some((part) => one[part] === other[part]);
}
