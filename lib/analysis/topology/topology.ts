import {
  KubeObject, ObjectSet, differs, displayName, idOf, inNamespace, isMap, isStandard, podTemplateOf, withoutOnDemand,
} from '../objects';
import { operatorObjects } from './cloudnative-pg';
import { ClusterOptions, ClusterShape, clusterShape } from './cluster-shape';
import { withoutCreated } from './live-objects';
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

/** Fields and kinds by which a custom resource probably runs pods or has volumes. */
const RUNS_PODS = /"(replicas|replicaCount|instances|members|containers|image|nodeSets|numberOfInstances|clusterSize|storage|persistence|volumeClaimTemplates?|requests)":/;
const INSTALLS = /^(HelmRelease|HelmChart|Kustomization|Application|ApplicationSet|Prometheus|Alertmanager|RabbitmqCluster)$/;
const WORKLOADS = ['CronJob', 'DaemonSet', 'Deployment', 'Job', 'Pod', 'ReplicaSet', 'ReplicationController', 'StatefulSet'];
/** The kinds whose definition decides a sum, a box or an arrow. */
const COUNTED = /^(PersistentVolumeClaim|Service|Ingress|\w+Route|\w*NetworkPolicy|HorizontalPodAutoscaler|ScaledObject|LimitRange)$/;

/** `namespace` is that of objects without one. Of objects with one name, the last one counts, as in an apply. */
export function topologyOf(manifests: KubeObject[], options: ClusterOptions = {}, namespace = 'default'): Topology {
  const given = manifests.map((object) => ({ ...inNamespace(object, namespace), spec: isMap(object.spec) ? object.spec : {} }));
  const { objects: own, pods } = withoutCreated(numbered(given));
  const declared = withoutOnDemand(own).filter(({ metadata }) => !/^test/.test(metadata.annotations?.['helm.sh/hook'] ?? ''))
    .flatMap((object) => operatorObjects(object) ?? object);
  const unique = new Map(declared.map((object) => [idOf(object), object]));
  const objects = new ObjectSet(sortedBy(unique.values(), ({ kind, metadata }) => `${metadata.namespace} ${metadata.name} ${kind}`));
  const workloads = objects.workloads.map((object) => workloadOf(object, objects, pods.get(idOf(object.declaredBy ?? object))));
  return {
    objects,
    workloads,
    claims: claimsOf(objects, workloads),
    cluster: clusterShape(workloads, options),
    warnings: [...new Set([...overwritten(declared, unique), ...objects.all.flatMap(leftOut)])].sort(),
  };
}

/** Each object with `generateName` is created, also if another has the same prefix. */
function numbered(objects: KubeObject[]): KubeObject[] {
  const counts = new Map<string, number>();
  const unnamed = sortedBy(objects.filter(({ metadata }) => !metadata.name), (object) => JSON.stringify(object)).map((object) => {
    const count = counts.set(idOf(object), (counts.get(idOf(object)) ?? 0) + 1).get(idOf(object))!;
    return count === 1 ? object : { ...object, metadata: { ...object.metadata, name: `${object.metadata.generateName}* (${count})` } };
  });
  return [...objects.filter(({ metadata }) => metadata.name), ...unnamed];
}

function overwritten(declared: KubeObject[], unique: Map<string, KubeObject>): string[] {
  // an export has the Services for which those of an operator's resource stand
  const standIns = new Set(declared.filter(({ kind, declaredBy }) => kind === 'Service' && declaredBy).map(idOf));
  return declared.filter((object) => (podTemplateOf(object) || COUNTED.test(object.kind)) && !standIns.has(idOf(object)))
    .filter((object) => differs(object, unique.get(idOf(object)), 'spec'))
    .map((object) => `${displayName(object)} has several definitions, and only the last counts: give each environment by itself`);
}

function leftOut(object: KubeObject): string[] {
  if (podTemplateOf(object)) {
    return [];
  }
  if (isStandard(object)) {
    return WORKLOADS.includes(object.kind) ? [`${displayName(object)} is left out: it has no pod template`] : [];
  }
  const mayRun = INSTALLS.test(object.kind) || RUNS_PODS.test(JSON.stringify(object.spec));
  return mayRun ? [`${displayName(object)} is left out: its operator may create pods and volumes`] : [];
}

function claimsOf(objects: ObjectSet, workloads: Workload[]): Claim[] {
  const members = new Set(workloads.flatMap(({ replicas, volumes }) =>
    volumes.perPod.flatMap((template) => template.members?.slice(0, replicas) ?? [])).map(({ id }) => id));
  const standalone = objects.ofType('PersistentVolumeClaim').map((object) => claimOf(object)).filter(({ id }) => !members.has(id));
  return [...new Map([...standalone, ...workloads.flatMap(({ volumes }) => volumes.shared)].map((claim) => [claim.id, claim])).values()];
}
