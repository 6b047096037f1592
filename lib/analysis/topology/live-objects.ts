import { KubeObject, idOf, mapsIn, namespaceOf, podTemplateOf } from '../objects';
import { operatorObjects } from './cloudnative-pg';

const keyOf = (object: KubeObject, kind: string, name: string): string => `${namespaceOf(object)}/${kind}/${name}`;

/** The objects of a source, without the ReplicaSets, Jobs and pods that its workloads have created. */
export interface Declared {
  readonly objects: KubeObject[];
  /** The pods that haven't finished, by the identity of their workload. */
  readonly pods: Map<string, KubeObject[]>;
}

/** The output of `kubectl get` has a Deployment together with its ReplicaSets and pods, which must count once. */
export function withoutCreated(objects: KubeObject[]): Declared {
  const owners = new Map(objects.filter((one) => podTemplateOf(one) || operatorObjects(one))
    .map((one) => [keyOf(one, one.kind, one.metadata.name), one]));
  const ownerOf = (object: KubeObject) => mapsIn(object.metadata.ownerReferences).map(({ kind, name }) =>
    (kind === 'ReplicaSet' ? owners.get(keyOf(object, 'Deployment', String(name).replace(/-\w+$/, ''))) : undefined)
    ?? owners.get(keyOf(object, kind, name))).find(Boolean);
  const pods = new Map<string, KubeObject[]>();
  const declared = objects.filter((object) => {
    const owner = podTemplateOf(object) || object.kind === 'PersistentVolumeClaim' ? ownerOf(object) : undefined;
    if (owner && object.kind === 'Pod' && !['Succeeded', 'Failed'].includes(object.status?.phase)) {
      pods.set(idOf(owner), pods.get(idOf(owner)) ?? []).get(idOf(owner))!.push(object);
    }
    // the claims of a StatefulSet have their own sizes, and can outlive their pods
    return !owner || (object.kind === 'PersistentVolumeClaim' && owner.kind === 'StatefulSet');
  });
  return { objects: declared, pods };
}
