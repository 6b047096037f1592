import { KubeObject, displayName, isMap, isStandard, podTemplateOf, withoutOnDemand } from '../objects';
import { ObjectSet, idOf, inNamespace, mapsIn, namespaceOf } from '../updates';
import { operatorObjects } from './cloudnative-pg';
import { ClusterOptions, ClusterShape, clusterShape } from './cluster-shape';
import { Claim, claimOf } from './volumes';
import { sortedBy } from './wording';
import { Workload, workloadOf } from './workload';

/** What a set of manifests runs and stores. It doesn't depend on the order of the objects. */
export interface Topology {
  readonly objects: ObjectSet;
  readonly workloads: Workload[];
  /** The claims that belong to no template. */
  readonly claims: Claim[];
  readonly cluster: ClusterShape;
  readonly warnings: string[];
}

/** Fields by which a custom resource probably runs pods. */
const RUNS_PODS = /"(replicas|instances|members|containers|image|nodeSets|numberOfInstances)":/;

/** `namespace` is that of objects without one. Of equal objects, the last one counts, as in an apply. */
export function topologyOf(manifests: KubeObject[], options: ClusterOptions = {}, namespace = 'default'): Topology {
  const given = manifests.map((object) => ({ ...inNamespace(object, namespace), spec: isMap(object.spec) ? object.spec : {} }));
  const declared = withoutOnDemand(withoutCreated(given))
    .filter(({ metadata }) => !/^test/.test(metadata.annotations?.['helm.sh/hook']));
  const unique = new Map(declared.flatMap((object) => operatorObjects(object) ?? object).map((object) => [idOf(object), object]));
  const objects = new ObjectSet(sortedBy(unique.values(), ({ kind, metadata }) => `${metadata.namespace} ${metadata.name} ${kind}`));
  const workloads = objects.workloads.map((object) => workloadOf(object, objects));
  const unknown = objects.all.filter((object) => !isStandard(object) && !podTemplateOf(object) && RUNS_PODS.test(JSON.stringify(object.spec)));
  return {
    objects,
    workloads,
    claims: claimsOf(objects, workloads),
    cluster: clusterShape(workloads, options),
    warnings: unknown.map((object) => `${displayName(object)} is left out: its operator may create pods and volumes`),
  };
}

/** The output of `kubectl get` has a Deployment together with its ReplicaSets and pods. */
function withoutCreated(objects: KubeObject[]): KubeObject[] {
  const key = (object: KubeObject, kind: string, name: string) => `${namespaceOf(object)}/${kind}/${name}`;
  const owners = new Set(objects.filter((one) => podTemplateOf(one) || operatorObjects(one)).map((one) => key(one, one.kind, one.metadata.name)));
  return objects.filter((object) => !(podTemplateOf(object) || object.kind === 'PersistentVolumeClaim')
    || !mapsIn(object.metadata.ownerReferences).some(({ kind, name }) => owners.has(key(object, kind, name))
      || (kind === 'ReplicaSet' && owners.has(key(object, 'Deployment', String(name).replace(/-\w+$/, ''))))));
}

function claimsOf(objects: ObjectSet, workloads: Workload[]): Claim[] {
  const members = new Map<string, number>(workloads.flatMap(({ namespace, name, replicas, volumes }) =>
    volumes.perPod.map((template) => [`${namespace}/${template.name}-${name}`, replicas] as const)));
  const standalone = objects.ofType('PersistentVolumeClaim').map((object) => claimOf(object)).filter(({ namespace, name }) => {
    const [prefix, ordinal] = name.split(/-(?=\d+$)/);
    return !(Number(ordinal) < (members.get(`${namespace}/${prefix}`) ?? 0));
  });
  return [...new Map([...standalone, ...workloads.flatMap(({ volumes }) => volumes.shared)].map((claim) => [claim.id, claim])).values()];
}
